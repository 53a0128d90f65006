package io.apogeemq.remoting.tls;

/** Which connections a server accepts. */
public enum TlsMode {
    /** Plaintext only. */
    DISABLED,
    /** TLS and plaintext, on the same port. */
    PERMISSIVE,
    /** TLS only. */
    ENFORCING
}
