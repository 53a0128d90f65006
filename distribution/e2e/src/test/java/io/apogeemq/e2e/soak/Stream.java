package io.apogeemq.e2e.soak;

import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;

/**
 * The numbered messages of one topic, and which of them were acknowledged.
 *
 * <p>Threads: safe for any thread.
 */
final class Stream {
    private final String topic;
    private final IntPredicate isDelivered;
    private final AtomicInteger next = new AtomicInteger();
    private final BitSet acknowledged = new BitSet(); // guarded by itself

    Stream(String topic) {
        this(topic, number -> true);
    }

    /** A stream of which some messages must never arrive, acknowledged or not. */
    Stream(String topic, IntPredicate isDelivered) {
        this.topic = topic;
        this.isDelivered = isDelivered;
    }

    String topic() {
        return topic;
    }

    int nextNumber() {
        return next.getAndIncrement();
    }

    boolean isDelivered(int number) {
        return isDelivered.test(number);
    }

    void acknowledge(int number) {
        synchronized (acknowledged) {
            acknowledged.set(number);
        }
    }

    /** A copy of the numbers that were acknowledged so far. */
    BitSet acknowledged() {
        synchronized (acknowledged) {
            return (BitSet) acknowledged.clone();
        }
    }
}
