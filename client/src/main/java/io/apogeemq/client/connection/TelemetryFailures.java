package io.apogeemq.client.connection;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Catches what one meter or tracer throws, and logs the first failure. A library of the wrong version fails for every message.
 *
 * <p>Threads: safe for any thread.
 */
public final class TelemetryFailures {
    private static final Logger log = LoggerFactory.getLogger(TelemetryFailures.class);

    private final Class<?> telemetry;
    private final AtomicBoolean isReported = new AtomicBoolean();

    public TelemetryFailures(Class<?> telemetry) {
        this.telemetry = telemetry;
    }

    public void report(Throwable failure) {
        if (isReported.compareAndSet(false, true)) {
            log.warn(
                    "telemetry failed, so metrics or spans are missing; messages are not affected,"
                            + " and further failures are not logged telemetry={}",
                    telemetry.getName(),
                    failure);
        }
    }

    public void run(Runnable call) {
        try {
            call.run();
        } catch (Throwable failure) { // the boundary to the application's code
            report(failure);
        }
    }

    /** A copy of the outcome that reports what a callback of {@code whenComplete} throws. A plain future would hide that. */
    public <T> CompletionStage<T> watching(CompletionStage<T> outcome) {
        CompletableFuture<T> copy =
                new CompletableFuture<>() {
                    @Override
                    public CompletableFuture<T> whenComplete(
                            BiConsumer<? super T, ? super Throwable> callback) {
                        return super.whenComplete(
                                (value, failure) -> run(() -> callback.accept(value, failure)));
                    }
                };
        outcome.whenComplete(
                (value, failure) -> {
                    if (failure == null) {
                        copy.complete(value);
                    } else {
                        copy.completeExceptionally(failure);
                    }
                });
        return copy;
    }
}
