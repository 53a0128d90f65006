package io.apogeemq.client.producer;

import io.apogeemq.common.concurrent.Clock;
import java.util.concurrent.TimeUnit;

/**
 * How much a batch to one topic may hold: what the producer's settings allow, or less if brokers
 * refused that. Some take smaller messages than the producer's maximum, and some topics no batches
 * at all. What was learned is forgotten after a minute, since settings change.
 *
 * <p>Threads: safe for any thread.
 */
final class BatchLimit {
    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final int messages;
    private final int bytes;
    private final Clock clock;
    private volatile Learned learned; // null: nothing

    private record Learned(int messages, int bytes, long untilNanos) {}

    BatchLimit(int messages, int bytes, Clock clock) {
        this.messages = messages;
        this.bytes = bytes;
        this.clock = clock;
    }

    boolean allowsBatches() {
        return messages > 1;
    }

    /** Creates a batch with this first message. */
    SendBatch open(PendingSend first, int maxMessages, int expectedBytes) {
        Learned less = learned;
        if (less == null) {
            return new SendBatch(first, Math.min(messages, maxMessages), bytes, expectedBytes);
        }
        if (clock.nanoTime() - less.untilNanos >= 0) {
            learned = null;
        }
        return new SendBatch(
                first, Math.min(less.messages, maxMessages), less.bytes, expectedBytes);
    }

    /** Called when a broker refused a batch of this size, but stored the same messages in halves. */
    void refused(int refusedMessages, int refusedBytes) {
        learned =
                new Learned(
                        Math.max(1, refusedMessages / 2),
                        Math.max(1, refusedBytes / 2),
                        clock.nanoTime() + REMEMBERED_NANOS);
    }
}
