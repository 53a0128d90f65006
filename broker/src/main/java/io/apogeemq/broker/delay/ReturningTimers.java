package io.apogeemq.broker.delay;

/**
 * The timers that were put in the timer topic again and are not taken in yet. Their second waits for
 * them: else a message would miss its recall, or be delivered beside its own copy.
 *
 * <p>Threads: the thread {@code timer}.
 */
final class ReturningTimers {
    private long queueEnd; // behind the last of them
    private long earliestSecond = Long.MAX_VALUE;

    void add(long queueOffset, long dueMillis) {
        queueEnd = queueOffset + 1;
        earliestSecond = Math.min(earliestSecond, dueMillis / 1000);
    }

    void takenInBelow(long queueOffset) {
        if (queueOffset >= queueEnd) {
            earliestSecond = Long.MAX_VALUE;
        }
    }

    boolean holdUp(long second) {
        return second >= earliestSecond;
    }
}
