package io.apogeemq.remoting.access;

import io.apogeemq.common.access.AccessRules;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.User;
import io.apogeemq.remoting.access.Sender.Proof;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the server or user who signed a request.
 *
 * <p>A wrong signature always takes two computations, so its time tells neither whether the user
 * exists nor whether it has a second secret.
 *
 * <p>Threads: safe for any thread.
 */
final class Authenticator {
    private static final int SECRETS_TRIED = 2;
    private static final Secret DECOY = Secret.of("only takes time");

    /** A way to sign: the whole request, or a date. */
    private interface Scheme<T> {
        boolean isSigned(T signed, String secret);
    }

    /** The proof of an SDK that was verified last. SDKs send the same one for a whole second. */
    private static final class LastProof {
        private Forwarded client;
        private String secret;
        private String addressText = "";
        private IpAddress address;
    }

    /** Static, since the io threads outlive the guards of many roles. */
    private static final ThreadLocal<LastProof> LAST_PROOFS =
            ThreadLocal.withInitial(LastProof::new);

    private final List<Credentials> inner;
    private final List<User> servers;
    private final Scheme<Forwarded> signedDate = this::isSigned;

    Authenticator(AccessConfig config) {
        inner =
                Stream.concat(
                                config.innerCredentials().stream(),
                                config.secondInnerCredentials().stream())
                        .filter(Credentials::isPresent)
                        .toList();
        servers =
                inner.stream()
                        .map(it -> User.superUser(it.accessKey(), Secret.of(it.secretKey())))
                        .toList();
    }

    /** The sender of a request that names this access key; null if it is not proven. */
    Sender signer(RemotingCommand request, String name, IpAddress from, AccessRules rules) {
        for (int i = 0; i < servers.size(); i++) {
            User server = servers.get(i);
            Secret secret = server.secrets().get(0);
            if (server.name().equals(name) && RequestSignature.verify(request, secret.reveal())) {
                return new Sender(Proof.SERVER, name, secret, from, false);
            }
        }
        return user(request, RequestSignature::verify, name, from, false, rules);
    }

    boolean isNameOfServer(String name) {
        return servers.stream().anyMatch(it -> it.name().equals(name));
    }

    /** Whether these are inner credentials. Only for those from this process, since its time depends on the secret. */
    boolean isOfServer(Credentials shown) {
        return inner.contains(shown);
    }

    /** The client's address, which is parsed only when it differs from the last one. */
    IpAddress address(String forwardedFor) {
        LastProof last = LAST_PROOFS.get();
        if (last.address == null || !last.addressText.equals(forwardedFor)) {
            last.address = IpAddress.parse(forwardedFor.split("%", 2)[0]); // without a scope
            last.addressText = forwardedFor;
        }
        return last.address;
    }

    /** The client for which the gateway asks; null if it is not proven. */
    Sender signer(Forwarded client, IpAddress from, AccessRules rules) {
        return user(client, signedDate, client.accessKey(), from, true, rules);
    }

    private static <T> Sender user(
            T signed,
            Scheme<T> scheme,
            String name,
            IpAddress from,
            boolean isForwarded,
            AccessRules rules) {
        User user = rules.user(name).orElse(null);
        List<Secret> secrets = user == null || !user.isEnabled() ? List.of() : user.secrets();
        for (int i = 0; i < Math.max(SECRETS_TRIED, secrets.size()); i++) {
            boolean isReal = i < secrets.size();
            Secret secret = isReal ? secrets.get(i) : DECOY;
            if (scheme.isSigned(signed, secret.reveal()) && isReal) {
                return new Sender(Proof.USER, name, secret, from, isForwarded, i > 0);
            }
        }
        boolean isAtHome = user != null && user.isEnabled() && user.whiteAddresses().contains(from);
        return isAtHome ? new Sender(Proof.USER, name, null, from, isForwarded) : null;
    }

    @SuppressWarnings("ReferenceEquality") // a secret is always the same object
    private boolean isSigned(Forwarded client, String secret) {
        LastProof last = LAST_PROOFS.get();
        if (secret == last.secret && isSame(client, last.client)) {
            return true;
        }
        if (!client.isSignedWith(secret)) {
            return false;
        }
        last.client = client;
        last.secret = secret;
        return true;
    }

    /** In a time that does not depend on where the signatures differ. */
    private static boolean isSame(Forwarded given, Forwarded known) {
        String signature = known.signature();
        if (!given.dateTime().equals(known.dateTime())
                || given.signature().length() != signature.length()) {
            return false;
        }
        int difference = 0;
        for (int i = 0; i < signature.length(); i++) {
            difference |= given.signature().charAt(i) ^ signature.charAt(i);
        }
        return difference == 0;
    }
}
