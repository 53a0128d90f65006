package io.apogeemq.remoting.tls;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;

/** A certificate, a key or a peer is not fit for TLS; the message says what to change. */
public final class TlsException extends MqException {
    private static final long serialVersionUID = 1L;

    TlsException(String message) {
        super(ErrorCategory.CALLER, message);
    }

    TlsException(String message, Throwable cause) {
        super(ErrorCategory.CALLER, message, cause);
    }
}
