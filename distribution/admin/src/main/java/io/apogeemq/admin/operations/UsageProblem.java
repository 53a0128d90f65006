package io.apogeemq.admin.operations;

/** The command line is invalid; the exit code is 2. */
public final class UsageProblem extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UsageProblem(String message) {
        super(message, null, false, false);
    }
}
