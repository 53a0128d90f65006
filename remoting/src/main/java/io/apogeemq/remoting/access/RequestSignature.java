package io.apogeemq.remoting.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.OutgoingFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.FastThreadLocal;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * RocketMQ's signature of a request, the same in 4.x and 5.x and in both header encodings.
 *
 * <pre>
 * Signature = Base64(HMAC-SHA1(secret, values of all other fields in the order of their names, body))
 * </pre>
 *
 * <p>It covers neither the request code nor a time, so only TLS keeps an eavesdropper from using it
 * again. Source: wire specification, "Authentication fields in extFields".
 *
 * <p>Threads: safe for any thread. Each has its own buffers, and keyed Macs for the latest secrets.
 */
public final class RequestSignature {
    /** The field that names the user. */
    public static final String ACCESS_KEY = "AccessKey";

    public static final String SIGNATURE = "Signature";
    public static final String SECURITY_TOKEN = "SecurityToken";

    /** Clients up to 4.9.3 add this field after they have signed. */
    private static final String UNIQUE_KEY_QUERY = "_UNIQUE_KEY_QUERY";

    private static final int V4_9_3 = 399;
    private static final int ABSENT = -1;

    private static final String ALGORITHM = "HmacSHA1";
    private static final int SIGNATURE_CHARS = 28;
    private static final int CHUNK_BYTES = 4096;
    private static final int KEPT_SECRETS = 64; // a power of two

    private static final FastThreadLocal<RequestSignature> OF_THREAD =
            new FastThreadLocal<>() {
                @Override
                protected RequestSignature initialValue() {
                    return new RequestSignature();
                }
            };

    private final String[] secrets = new String[KEPT_SECRETS];
    private final Mac[] macs = new Mac[KEPT_SECRETS];
    private final OutgoingFields outgoing = new OutgoingFields();
    private final byte[] chunk = new byte[CHUNK_BYTES];
    private final byte[] signature = new byte[SIGNATURE_CHARS];

    private RequestSignature() {}

    /**
     * Returns the request with access key, token and signature; without credentials, the request
     * itself. The result takes over the body. The header must not have these fields already.
     */
    public static RemotingCommand sign(RemotingCommand request, Credentials credentials) {
        if (!credentials.isPresent()) {
            return request;
        }
        String token = credentials.securityToken();
        RemotingCommand named =
                request.withMoreFields(
                        out -> {
                            out.put(ACCESS_KEY, credentials.accessKey());
                            out.put(SECURITY_TOKEN, token.isEmpty() ? null : token);
                        });
        RequestSignature own = OF_THREAD.get();
        HeaderFields fields = own.outgoing.of(named);
        byte[] signature =
                own.compute(credentials.secretKey(), fields, ABSENT, ABSENT, named.body()).clone();
        return named.withMoreFields(out -> out.putPlain(SIGNATURE, signature));
    }

    /**
     * Whether a received request was signed with this secret. The time does not depend on where a
     * wrong signature differs.
     *
     * <p>Hot: allocates only the 20 bytes of the JDK's digest, and reads the body once.
     */
    public static boolean verify(RemotingCommand request, String secret) {
        HeaderFields fields = request.fields();
        int given = fields.indexOf(SIGNATURE);
        if (given == ABSENT || fields.valueLength(given) != SIGNATURE_CHARS || secret.isEmpty()) {
            return false;
        }
        int unsigned = request.version() <= V4_9_3 ? fields.indexOf(UNIQUE_KEY_QUERY) : ABSENT;
        byte[] expected = OF_THREAD.get().compute(secret, fields, given, unsigned, request.body());
        byte[] header = fields.bytes();
        int offset = fields.valueOffset(given);
        int difference = 0;
        for (int i = 0; i < SIGNATURE_CHARS; i++) {
            difference |= expected[i] ^ header[offset + i];
        }
        return difference == 0;
    }

    /** The signature without two of the fields; valid until the next call. */
    private byte[] compute(
            String secret, HeaderFields fields, int skipped, int alsoSkipped, ByteBuf body) {
        Mac mac = macFor(secret);
        mac.reset(); // in case that an earlier call was ended by an exception
        int filled = 0;
        int previous = ABSENT;
        for (int rank = 0; rank < fields.size(); rank++) {
            int index = fields.indexByName(rank);
            // With binary headers, Apache's clients write the fields of signed sends and pulls
            // twice.
            boolean isRepeated = previous != ABSENT && fields.areEqual(previous, index);
            previous = index;
            if (isRepeated || index == skipped || index == alsoSkipped) {
                continue;
            }
            int length = fields.valueLength(index);
            if (length <= CHUNK_BYTES - filled) {
                System.arraycopy(fields.bytes(), fields.valueOffset(index), chunk, filled, length);
                filled += length;
            } else {
                mac.update(chunk, 0, filled);
                mac.update(fields.bytes(), fields.valueOffset(index), length);
                filled = 0;
            }
        }
        int at = body.readerIndex();
        do {
            int length = Math.min(body.writerIndex() - at, CHUNK_BYTES - filled);
            body.getBytes(at, chunk, filled, length);
            mac.update(chunk, 0, filled + length);
            at += length;
            filled = 0;
        } while (at < body.writerIndex());
        Base64.getEncoder().encode(mac.doFinal(), signature);
        return signature;
    }

    @SuppressWarnings(
            "ReferenceEquality") // comparing secrets would take a time that depends on them
    private Mac macFor(String secret) {
        int slot = System.identityHashCode(secret) & KEPT_SECRETS - 1;
        if (secrets[slot] != secret) {
            try {
                if (macs[slot] == null) {
                    macs[slot] = Mac.getInstance(ALGORITHM);
                }
                macs[slot].init(new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("this Java runtime refuses " + ALGORITHM, e);
            }
            secrets[slot] = secret;
        }
        return macs[slot];
    }
}
