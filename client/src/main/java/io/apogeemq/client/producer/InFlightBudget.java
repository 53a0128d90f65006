package io.apogeemq.client.producer;

import io.apogeemq.client.error.ProducerBusyException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Limits the number and the bytes of a producer's sends in flight.
 *
 * <p>A message larger than the whole byte budget is admitted if nothing else is in flight.
 *
 * <p>Threads: safe for any thread; all fields guarded by {@code lock}, which is held for a few
 * instructions.
 */
final class InFlightBudget {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final long maxMessages;
    private final long maxBytes;
    private long messages; // guarded by lock
    private long bytes; // guarded by lock
    private int waiting; // guarded by lock

    InFlightBudget(long maxMessages, long maxBytes) {
        this.maxMessages = maxMessages;
        this.maxBytes = maxBytes;
    }

    /** Reserves room for a message of this size; false if there is none. */
    boolean tryTake(long size) {
        lock.lock();
        try {
            if (!hasRoom(size)) {
                return false;
            }
            messages++;
            bytes += size;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Reserves room beyond the limits. */
    void takeAnyway(long size) {
        release(-1, -size);
    }

    /** Reserves room, waiting up to the timeout; false if there is none. */
    boolean take(long size, long waitNanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            waiting++;
            try {
                long left = waitNanos;
                while (!hasRoom(size)) {
                    if (left <= 0) {
                        return false;
                    }
                    left = changed.awaitNanos(left);
                }
            } finally {
                waiting--;
            }
            messages++;
            bytes += size;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Releases the room of a message. */
    void release(long size) {
        release(1, size);
    }

    /** Releases the room of several messages with this size together. */
    void release(int count, long size) {
        lock.lock();
        try {
            messages -= count;
            bytes -= size;
            if (waiting > 0) {
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Waits until nothing is in flight; false after the timeout. */
    boolean awaitEmpty(long waitMillis) {
        boolean interrupted = false;
        lock.lock();
        try {
            waiting++;
            long left = TimeUnit.MILLISECONDS.toNanos(waitMillis);
            while (messages > 0 && left > 0 && !interrupted) {
                try {
                    left = changed.awaitNanos(left);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            waiting--;
            return messages == 0;
        } finally {
            lock.unlock();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The error if there is no room. */
    ProducerBusyException busy() {
        lock.lock();
        try {
            return new ProducerBusyException(messages, bytes, maxMessages, maxBytes);
        } finally {
            lock.unlock();
        }
    }

    private boolean hasRoom(long size) {
        return messages == 0 || (messages < maxMessages && bytes + size <= maxBytes);
    }
}
