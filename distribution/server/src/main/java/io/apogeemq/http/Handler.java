package io.apogeemq.http;

/** Answers requests. It runs on several threads at once, and may block. */
@FunctionalInterface
public interface Handler {
    /**
     * Returns the answer.
     *
     * @throws HttpError to refuse the request; anything else is logged and answered with 500
     */
    Response handle(Request request);
}
