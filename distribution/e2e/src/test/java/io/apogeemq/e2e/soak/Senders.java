package io.apogeemq.e2e.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/**
 * Threads that repeat something at a steady rate, and can rest together.
 *
 * <p>Threads: confined to the test's thread, which owns the others.
 */
final class Senders implements AutoCloseable {
    private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Consumer<String> violations;
    private final List<Thread> threads = new ArrayList<>();
    private final ReadWriteLock resting = new ReentrantReadWriteLock(true); // write: all rest
    private volatile boolean isStopped;

    /**
     * @param violations is told about a task that throws, which ends its thread
     */
    Senders(Consumer<String> violations) {
        this.violations = violations;
    }

    /** Starts a thread that runs the task so many times a second, in bursts of 10 ms. */
    void start(String name, int perSecond, Runnable task) {
        Thread thread = new Thread(() -> run(perSecond, task), name);
        threads.add(thread);
        thread.start();
    }

    /** Runs this when no task is running, and lets none begin meanwhile. */
    void whileResting(Runnable action) {
        resting.writeLock().lock();
        try {
            action.run();
        } finally {
            resting.writeLock().unlock();
        }
    }

    /** Whether tasks should end early. */
    boolean isStopped() {
        return isStopped;
    }

    private void run(int perSecond, Runnable task) {
        try {
            repeat(perSecond, task);
        } catch (RuntimeException | AssertionError e) {
            violations.accept(Thread.currentThread().getName() + " ended with " + e);
        }
    }

    private void repeat(int perSecond, Runnable task) {
        int perBurst = Math.max(1, (int) (perSecond * BURST_NANOS / TimeUnit.SECONDS.toNanos(1)));
        long interval = TimeUnit.SECONDS.toNanos(perBurst) / perSecond;
        long next = System.nanoTime();
        while (!isStopped) {
            resting.readLock().lock();
            try {
                for (int i = 0; i < perBurst && !isStopped; i++) {
                    task.run();
                }
            } finally {
                resting.readLock().unlock();
            }
            next = Math.max(next + interval, System.nanoTime() - MAX_LAG_NANOS);
            LockSupport.parkNanos(next - System.nanoTime());
        }
    }

    @Override
    public void close() {
        isStopped = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while senders end", e);
            }
        }
    }
}
