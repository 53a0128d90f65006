package io.apogeemq.broker.access;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Admits only servers until a broker that has started has the cluster's users. It opens once in a process, so a failover does not wait.
 *
 * <p>Threads: safe for any thread.
 */
public final class UserGate {
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(5);

    private final Clock clock;
    private final CompletableFuture<Void> opened = new CompletableFuture<>();
    private volatile boolean beganEmpty;

    private volatile long deadlineNanos;

    public UserGate(Clock clock) {
        this.clock = clock;
    }

    /** Hot. */
    public boolean isOpen() {
        return opened.isDone();
    }

    /** Returns when it is open, or a little after it should be. */
    public void await() {
        clock.awaitEnd(opened.copy(), LONGEST_WAIT.plusSeconds(1));
    }

    /** A role is built over a store, which may have neither users nor a log. */
    void noteStore(boolean isEmpty) {
        if (isEmpty) {
            beganEmpty = true;
        }
    }

    /** Whether the first password is all that this broker may know. */
    boolean lacksUsers() {
        return beganEmpty && !isOpen();
    }

    void beginWait() {
        deadlineNanos = clock.nanoTime() + LONGEST_WAIT.toNanos();
    }

    boolean hasWaitedEnough() {
        return clock.nanoTime() - deadlineNanos >= 0;
    }

    void open() {
        opened.complete(null);
    }
}
