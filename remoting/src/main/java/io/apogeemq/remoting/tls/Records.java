package io.apogeemq.remoting.tls;

/**
 * The first bytes of TLS records (RFC 8446, section 5.1). No frame begins like one: its length is
 * at most 16 MiB.
 */
public final class Records {
    static final byte ALERT = 21;
    static final byte HANDSHAKE = 22;

    /** What a plaintext client says when it gets {@link #tlsRequired}. */
    public static final String TLS_REQUIRED =
            "the server requires TLS (tls.server.mode=enforcing); set tls.enable=true";

    private Records() {}

    /** The answer to plaintext where TLS is enforced: the fatal alert insufficient_security. */
    public static byte[] tlsRequired() {
        return new byte[] {ALERT, 3, 3, 0, 2, 2, 71};
    }

    /** Whether an answer with this first byte is an alert. */
    public static boolean isAlert(byte first) {
        return first == ALERT;
    }

    /** Whether a connection with this first byte begins with a handshake. */
    public static boolean isHandshake(byte first) {
        return first == HANDSHAKE;
    }
}
