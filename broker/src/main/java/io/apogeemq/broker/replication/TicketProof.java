package io.apogeemq.broker.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Shows on the replication port that a replica knows the servers' secret.
 *
 * <pre>
 * proof = HMAC-SHA256(secret, "ApogeeHP", int64 ticket)
 * </pre>
 *
 * The ticket alone would not do: a signed request can be recorded and sent again, for a new ticket. So
 * the ticket is the challenge. It is random and valid once, which makes a recorded proof worthless.
 */
final class TicketProof {
    static final int BYTES = 32;

    private static final String ALGORITHM = "HmacSHA256";

    private TicketProof() {}

    static byte[] of(long ticket, String secret) {
        ByteBuffer signed = ByteBuffer.allocate(2 * Long.BYTES);
        signed.putLong(StreamFormat.GREETING_WITH_PROOF).putLong(ticket);
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM));
            return mac.doFinal(signed.array());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime refuses " + ALGORITHM, e);
        }
    }

    /** Whether the proof was made with one of the secrets; compares in constant time. */
    static boolean isValid(byte[] proof, long ticket, List<String> secrets) {
        return secrets.stream().anyMatch(it -> MessageDigest.isEqual(of(ticket, it), proof));
    }
}
