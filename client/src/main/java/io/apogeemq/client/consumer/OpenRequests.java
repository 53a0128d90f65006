package io.apogeemq.client.consumer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Counts a consumer's requests about leases, so that it does not close its connections under them.
 *
 * <p>Threads: safe for any thread.
 */
final class OpenRequests {
    private final Semaphore idle = new Semaphore(Integer.MAX_VALUE); // one is taken by each request
    private final Duration patience;

    OpenRequests(Duration requestTimeout) {
        this.patience = requestTimeout.multipliedBy(2);
    }

    /** Counts a request until it is done, and returns it. */
    <T> CompletableFuture<T> add(CompletableFuture<T> request) {
        if (idle.tryAcquire()) {
            request.whenComplete((done, failure) -> idle.release());
        }
        return request;
    }

    /** Waits until none is left, for two request timeouts at most. */
    void await() {
        try {
            if (idle.tryAcquire(Integer.MAX_VALUE, patience.toMillis(), TimeUnit.MILLISECONDS)) {
                idle.release(Integer.MAX_VALUE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
