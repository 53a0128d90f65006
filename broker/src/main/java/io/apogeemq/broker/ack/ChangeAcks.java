package io.apogeemq.broker.ack;

import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.LogProgress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Confirms changes of tables like messages under SYNC_FLUSH, whatever the flush mode.
 *
 * <p>Threads: safe for any thread.
 */
public final class ChangeAcks implements Confirmations {
    private static final Duration TIMEOUT = Duration.ofSeconds(4); // mqadmin waits for 5

    private final LogProgress store;
    private final Supplier<Replicas> replicas;
    private final Supplier<Optional<String>> obstacle;
    private final ScheduledExecutorService timer;

    /** @param obstacle why the broker takes no change, whatever its replicas do */
    public ChangeAcks(
            LogProgress store,
            Supplier<Replicas> replicas,
            Supplier<Optional<String>> obstacle,
            ScheduledExecutorService timer) {
        this.store = store;
        this.replicas = replicas;
        this.obstacle = obstacle;
        this.timer = timer;
    }

    @Override
    public void requireReplicas() {
        Optional<String> why = obstacle.get();
        if (why.isPresent()) {
            throw RequestRefused.unavailable("nothing was changed: " + why.get());
        }
        AckPolicy.require(replicas.get());
    }

    @Override
    public CompletableFuture<Optional<String>> confirm() {
        long end = store.offsets().max();
        CompletableFuture<Void> flushed = store.flush();
        CompletableFuture<Void> safe =
                CompletableFuture.allOf(flushed, store.confirmed().reach(end));
        Future<?> timeout =
                timer.schedule(
                        () ->
                                safe.completeExceptionally(
                                        new TimeoutException(
                                                flushed.isDone()
                                                        ? "a slave has not confirmed it yet"
                                                        : "it is not on disk yet")),
                        TIMEOUT.toNanos(),
                        TimeUnit.NANOSECONDS);
        return safe.thenApply(
                done -> {
                    timeout.cancel(false);
                    return warning(end);
                });
    }

    private Optional<String> warning(long end) {
        if (replicas.get().have(end)) {
            return Optional.empty();
        }
        if (replicas.get().mayDiscard(end)) {
            throw new MqException(ErrorCategory.BUSY, "another broker may be the master by now");
        }
        return Optional.of(
                "the change is stored, but too few slaves have it: 'mqadmin haStatus' shows them");
    }
}
