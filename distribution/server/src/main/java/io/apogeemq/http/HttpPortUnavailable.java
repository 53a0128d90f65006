package io.apogeemq.http;

/** An {@link HttpServer} can't listen on its address. The caller knows which setting to name. */
public final class HttpPortUnavailable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    HttpPortUnavailable(String host, int port, String reason, Throwable cause) {
        super("cannot listen on " + host + ":" + port + " (" + reason + ")", cause);
    }

    /** The same failure, with what to do about it. */
    public HttpPortUnavailable(HttpPortUnavailable failure, String advice) {
        super(failure.getMessage() + "; " + advice, failure.getCause());
    }
}
