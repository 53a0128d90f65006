package io.apogeemq.admin.cli.bench;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Spaces requests evenly, from the first one on. Threads: safe for any thread; they share the rate. */
final class Pacer {
    private static final long NOT_BEGUN = Long.MIN_VALUE;

    private final long intervalNanos;
    private final AtomicLong lastDueNanos = new AtomicLong(NOT_BEGUN);

    /** @param ratePerSecond 0: no limit */
    Pacer(double ratePerSecond) {
        this.intervalNanos = ratePerSecond > 0 ? (long) (1e9 / ratePerSecond) : 0;
    }

    /** Waits until the next request is due, or for an interrupt. Returns the time from which its latency counts. */
    long awaitTurn() {
        long now = System.nanoTime();
        if (intervalNanos == 0) {
            return now;
        }
        long due =
                lastDueNanos.updateAndGet(last -> last == NOT_BEGUN ? now : last + intervalNanos);
        while (due - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(due - System.nanoTime());
        }
        return due;
    }
}
