package io.apogeemq.remoting.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Locale;
import javax.net.ssl.SSLException;

/** Says why TLS failed on a connection, in words that tell what to change. */
public final class Failures {
    /** TLS 1.3 lets a client finish before the server has looked at its certificate. */
    public static final String CLOSED_AFTER_HANDSHAKE =
            "nothing came after the TLS handshake; if the server requires a client certificate,"
                    + " set tls.client.certPath and tls.client.keyPath to one that it trusts";

    private static final int MAX_REASON_CHARS = 200;

    private Failures() {}

    /** The innermost message, as one short line. */
    static String reason(Throwable failure) {
        Throwable inner = failure;
        while (inner.getCause() != null && inner.getCause().getMessage() != null) {
            inner = inner.getCause();
        }
        if (inner instanceof NotSslRecordException) {
            return "the peer sent something other than TLS"; // Netty may quote it
        }
        String text = String.valueOf(inner.getMessage()).replaceAll("\\p{Cc}", "?");
        return text.substring(0, Math.min(text.length(), MAX_REASON_CHARS));
    }

    /** For the log of the side that accepted the connection. */
    static String ofServer(Throwable failure) {
        String reason = reason(failure);
        return reason.toLowerCase(Locale.ROOT).contains("alert")
                ? "the client ended the TLS handshake; it may not trust the certificate: " + reason
                : "its TLS handshake failed: " + reason;
    }

    /** For the side that opened the connection. */
    public static TlsException ofClient(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof TlsException || cause instanceof ServerTrust.Rejected) {
                return new TlsException(cause.getMessage(), failure);
            }
        }
        if (failure instanceof SslHandshakeTimeoutException
                || failure instanceof SocketTimeoutException) {
            return new TlsException("the server did not finish the TLS handshake in time", failure);
        }
        boolean isClosed = failure instanceof IOException && !(failure instanceof SSLException);
        if (isClosed
                || failure instanceof SslClosedEngineException
                || failure instanceof NotSslRecordException) {
            return new TlsException(
                    "the server ended the TLS handshake; check that its tls.server.mode is not"
                            + " disabled, and that it needs no other client certificate; its log"
                            + " says why",
                    failure);
        }
        String reason = reason(failure);
        String advice =
                reason.toLowerCase(Locale.ROOT).contains("cert")
                        ? "; the server needs a client certificate that it trusts: set"
                                + " tls.client.certPath and tls.client.keyPath"
                        : "; compare tls.protocols and tls.ciphers of both sides, and check the"
                                + " client certificate";
        return new TlsException("the TLS handshake failed: " + reason + advice, failure);
    }
}
