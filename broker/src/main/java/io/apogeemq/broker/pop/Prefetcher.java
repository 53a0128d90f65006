package io.apogeemq.broker.pop;

/**
 * One of Apache's push consumers. It pops more than it can work on, drops what expires meanwhile without calling its
 * listener, and reports a failure by changing the invisible time.
 *
 * <p>If it is overloaded and gets messages all the time, its listener always begins with one that is about to expire,
 * and nothing is acknowledged. So it then gets nothing until all that it has is expired.
 *
 * <p>Threads: guarded by its monitor, under which no other lock is taken.
 */
final class Prefetcher {
    /** More than a few listeners that hang. */
    private static final int OVERLOAD_LAPSES = 16;

    private int lapses; // since its last pop or ack
    private long lastDeadline;

    synchronized void popped(long deadline) {
        lapses = 0;
        lastDeadline = deadline;
    }

    synchronized void acknowledged() {
        lapses = 0;
    }

    synchronized void lapsed() {
        lapses++;
    }

    synchronized boolean isOverloaded(long now) {
        return lapses >= OVERLOAD_LAPSES && now < lastDeadline;
    }
}
