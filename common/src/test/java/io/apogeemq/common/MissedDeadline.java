package io.apogeemq.common;

/**
 * A failure that a busy machine can cause, so the test may get a second try. Never use it for a
 * missing message, a wrong order, a duplicate or an access decision.
 */
public final class MissedDeadline extends AssertionError {
    private static final long serialVersionUID = 1L;

    public MissedDeadline(String message) {
        super(message);
    }

    public MissedDeadline(String message, Throwable cause) {
        super(message, cause);
    }
}
