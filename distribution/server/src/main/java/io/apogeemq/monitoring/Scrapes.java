package io.apogeemq.monitoring;

import io.apogeemq.http.HttpError;
import io.apogeemq.http.Response;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Answers scrapes one at a time, so that several take no more memory than one.
 *
 * <p>Threads: safe for any thread. A scrape runs and waits on its stream's thread, which no probe
 * needs.
 */
final class Scrapes {
    /** Prometheus gives up after as long, by default. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(10);

    private final BooleanSupplier isReady;
    private final MetricSource servers;
    private final MetricSource brokers;
    private final Lock turn = new ReentrantLock(true);

    /** Created by the first scrape: loading the Prometheus client would slow down every start. */
    private Exposition exposition; // guarded by turn

    Scrapes(BooleanSupplier isReady, MetricSource servers, MetricSource brokers) {
        this.isReady = isReady;
        this.servers = servers;
        this.brokers = brokers;
    }

    Response response() {
        return Response.streamed(Exposition.CONTENT_TYPE, this::scrape);
    }

    private void scrape(OutputStream out) throws IOException {
        try {
            if (!turn.tryLock(MAX_WAIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new HttpError(503, "another scrape is still running; try again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the server is stopping");
        }
        try {
            if (exposition == null) {
                exposition = new Exposition(isReady, servers, brokers);
            }
            exposition.writeTo(out);
        } finally {
            turn.unlock();
        }
    }
}
