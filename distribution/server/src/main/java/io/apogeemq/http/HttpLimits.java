package io.apogeemq.http;

import java.time.Duration;

/**
 * What peers can take from an {@link HttpServer}.
 *
 * @param maxConnections a further one ends another: of the address that has the most, the one that has
 *     been idle longest
 * @param handlerThreads requests that are handled at a time; {@code maxConnections} more can wait
 * @param maxStreams streamed bodies and event streams at a time; more are answered with 503
 * @param maxBodyBytes of a request; a larger one is answered with 413
 * @param idleTime how long a peer may take to send a whole request, or to read a part of an answer
 */
public record HttpLimits(
        int maxConnections,
        int handlerThreads,
        int maxStreams,
        int maxBodyBytes,
        Duration idleTime) {
    /** For a port that serves metrics and health. */
    public static final HttpLimits SMALL =
            new HttpLimits(64, 2, 4, 16 * 1024, Duration.ofSeconds(60));

    static final int MAX_REQUEST_LINE_BYTES = 8 * 1024;
    static final int MAX_HEADER_BYTES = 16 * 1024;
    static final int MAX_HEADERS = 100;

    /** Requests that wait behind the one that is answered. The connection ends after them. */
    static final int MAX_PIPELINED = 8;

    /** With that many requests, each with all its headers. */
    static final int CONNECTION_BYTES = 128 << 10;

    public HttpLimits {
        if (maxConnections < 1 || handlerThreads < 1 || maxStreams < 1 || maxBodyBytes < 0) {
            throw new IllegalArgumentException("HTTP limits must be positive");
        }
    }
}
