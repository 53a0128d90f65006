package io.apogeemq.remoting.client;

import io.apogeemq.remoting.transport.ChannelConnection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * A connection that is being opened, and the requests that wait for it. They leave in the order in which they came,
 * whereas the callbacks of a future run in reverse.
 *
 * <p>Threads: safe for any thread.
 */
final class Opening extends CompletableFuture<ChannelConnection> {
    private final Queue<BiConsumer<ChannelConnection, Throwable>> waiting = new ArrayDeque<>(1);
    private volatile boolean isDrained; // both are written under this lock
    private volatile long endedNanos;
    private volatile boolean isAnswered;
    private volatile OptionalLong preparedNanos = OptionalLong.empty();

    Opening() {
        whenComplete((connection, failure) -> drain());
    }

    /** Like {@link #whenComplete}, but behind the earlier callers. */
    void inTurn(BiConsumer<ChannelConnection, Throwable> use) {
        synchronized (this) {
            if (!isDrained) {
                waiting.add(use);
                return;
            }
        }
        whenComplete(use);
    }

    /** Whether a request would overtake none. */
    boolean isDrained() {
        return isDrained;
    }

    /** The server has answered the beginning of a TLS handshake. */
    void noteAnswer() {
        isAnswered = true;
    }

    /** This process needs at most so much longer until it can begin a handshake. */
    void notePreparation(Duration left) {
        preparedNanos = OptionalLong.of(System.nanoTime() + left.toNanos());
    }

    boolean isFinishingHandshake(Duration time) {
        boolean beganLate =
                preparedNanos.stream().anyMatch(it -> System.nanoTime() - it < time.toNanos());
        return (isAnswered || beganLate) && !isDrained;
    }

    /** Valid once it is drained. */
    long endedNanos() {
        return endedNanos;
    }

    private void drain() {
        endedNanos = System.nanoTime();
        for (var use = next(); use != null; use = next()) {
            whenComplete(use);
        }
    }

    private synchronized BiConsumer<ChannelConnection, Throwable> next() {
        isDrained = waiting.isEmpty();
        return waiting.poll();
    }
}
