package io.apogeemq.admin.operations;

import io.apogeemq.common.error.MqException;

/** The operation failed, at least in part; the exit code is 1. */
public final class CommandFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CommandFailed(String message) {
        super(message);
    }

    /** @param cause why a server failed, if all did */
    public CommandFailed(String message, MqException cause) {
        super(message, cause);
    }
}
