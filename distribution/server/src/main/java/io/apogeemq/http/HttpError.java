package io.apogeemq.http;

/** Refuses a request with a status. The message goes to the peer and says what to do. */
public final class HttpError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    public HttpError(int status, String detail) {
        super(detail, null, false, false);
        this.status = status;
    }

    /** The HTTP status. */
    public int status() {
        return status;
    }
}
