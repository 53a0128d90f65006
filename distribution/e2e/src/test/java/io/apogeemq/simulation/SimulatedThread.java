package io.apogeemq.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * A thread of a simulated process, as far as a slow disk holds it up. A task can't wait within a write, because it holds
 * real locks there. So it runs to its end, and what it sends and the thread's next tasks wait instead.
 */
final class SimulatedThread {
    private static final long NEVER = -1;

    private final Timeline time;
    private final String name;
    private final Deque<Runnable> waiting = new ArrayDeque<>(0);
    private CompletableFuture<Void> unblocked = CompletableFuture.completedFuture(null);
    private long blockedAt;
    private long releasedAt = NEVER;

    SimulatedThread(Timeline time, String name) {
        this.time = time;
        this.name = name;
    }

    String name() {
        return name;
    }

    boolean isFlush() {
        return name.equals("flush") || name.endsWith("/flush");
    }

    /** Adds one operation to what it waits for. */
    void block(DiskPace disk) {
        if (unblocked.isDone()) {
            blockedAt = time.now();
        }
        unblocked =
                unblocked
                        .thenCompose(any -> disk.operation())
                        .thenRun(() -> time.after(0, this::release));
    }

    CompletableFuture<Void> unblocked() {
        return unblocked;
    }

    /** Only while it is blocked. */
    void enqueue(Runnable task) {
        waiting.add(task);
    }

    private void release() {
        if (unblocked.isDone() && !waiting.isEmpty()) {
            releasedAt = time.now();
            time.after(0, this::release);
            waiting.remove().run();
        }
    }

    boolean isCatchingUp() {
        return releasedAt == time.now();
    }

    long stallNanos() {
        return unblocked.isDone() ? 0 : time.now() - blockedAt;
    }
}
