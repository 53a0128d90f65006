package io.apogeemq.broker.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.DataVersion;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Lets two sites compare the rules that don't travel in the log. The ACL files hold passwords, so whoever
 * sees their plain digest, or learns whether one is right, can test guesses.
 *
 * <pre>
 * accessDigest = SHA-256(int8 whether access control is on, the files)
 * accessHmac   = HMAC-SHA256(the servers' secret that signs the request, that digest)
 * </pre>
 *
 * <p>Threads: safe for any thread but io threads.
 */
public final class AccessDigest {
    private static final String PLAIN_FIELD = "accessDigest";
    private static final String HMAC_FIELD = "accessHmac";
    private static final String HMAC = "HmacSHA256";

    private final AccessConfig config;
    private final List<AclFile> files;

    AccessDigest(AccessConfig config, List<AclFile> files) {
        this.config = config;
        this.files = files;
    }

    /** The question to ask first; empty without access control or the servers' secret. */
    public Optional<CommandHeader> keyed() {
        return config.innerCredentials()
                .filter(any -> config.isEnabled())
                .map(key -> header(HMAC_FIELD, Optional.of(key)));
    }

    /** The question for a master that shares no secret with this broker. */
    public CommandHeader plain() {
        return header(PLAIN_FIELD, Optional.empty());
    }

    /** Whether the sender has the same rules; empty if it does not ask, or may not know. */
    public Optional<Boolean> answer(RemotingCommand request, Rights rights) {
        boolean isKeyed = request.fields().has(HMAC_FIELD);
        String theirs = request.fields().stringOr(isKeyed ? HMAC_FIELD : PLAIN_FIELD, "");
        if (theirs.isEmpty() || !rights.isSuperUser()) { // the test of Permission.SERVER
            return Optional.empty();
        }
        if (!config.isEnabled()) { // so it has read no files
            return Optional.of(matches(theirs, Optional.empty()));
        }
        if (!isKeyed) {
            return rights.isProven()
                    ? Optional.of(matches(theirs, Optional.empty()))
                    : Optional.empty();
        }
        Optional<Credentials> signer =
                Stream.of(config.innerCredentials(), config.secondInnerCredentials())
                        .flatMap(Optional::stream)
                        .filter(it -> RequestSignature.verify(request, it.secretKey()))
                        .findFirst();
        if (signer.isEmpty()) {
            // A stranger must not learn whether the secret or the files were wrong.
            return rights.isProven() ? Optional.empty() : Optional.of(false);
        }
        return Optional.of(matches(theirs, signer));
    }

    private CommandHeader header(String field, Optional<Credentials> key) {
        String digest = digest(key);
        return out -> out.put(field, digest);
    }

    private boolean matches(String theirs, Optional<Credentials> key) {
        return MessageDigest.isEqual(digest(key).getBytes(UTF_8), theirs.getBytes(UTF_8));
    }

    private String digest(Optional<Credentials> key) {
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            sha.update((byte) (config.isEnabled() ? 1 : 0));
            for (AclFile file : files) {
                var undated =
                        new AclFile(
                                file.path(),
                                file.whiteAddresses(),
                                file.accounts(),
                                DataVersion.NONE);
                sha.update(AclFileWriter.write(undated));
            }
            byte[] digest = sha.digest();
            if (key.isPresent()) {
                Mac mac = Mac.getInstance(HMAC);
                mac.init(new SecretKeySpec(key.get().secretKey().getBytes(UTF_8), HMAC));
                digest = mac.doFinal(digest);
            }
            return HexFormat.of().formatHex(digest);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime refuses SHA-256", e);
        }
    }
}
