package io.apogeemq.client.producer;

import io.apogeemq.common.topic.MessageQueue;
import java.util.Arrays;
import java.util.List;

/**
 * Spreads a burst, the messages since a line was idle, over the queues of its topic.
 *
 * <p>A batch holds at most one queue's share of the burst so far, and goes to the queue of its
 * broker that has got least. So wherever the burst ends, no queue has more than twice its share,
 * and a long burst still has full batches.
 *
 * <p>Threads: guarded by the lock of its {@link SendLine}.
 */
final class QueueSpread {
    /** Spreading fewer messages is not worth more requests. */
    private static final int SMALL_BATCH = 8;

    private long messages;
    private long[] counts = {}; // messages of each queue, by its index in the route

    /** Begins a burst. */
    void restart() {
        messages = 0;
        Arrays.fill(counts, 0);
    }

    /** Counts a message that has entered the line. */
    void added() {
        messages++;
    }

    /** How many messages the next batch may hold. */
    int maxBatch(int queues) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(SMALL_BATCH, messages / queues));
    }

    /**
     * The queue for a batch.
     *
     * @param turn index of the queue whose turn it is; another one of its broker may have got less
     */
    MessageQueue take(List<MessageQueue> queues, int turn, int batchMessages) {
        if (counts.length != queues.size()) {
            counts = new long[queues.size()];
        }
        String broker = queues.get(turn).brokerName();
        int least = turn;
        for (int i = 1; i < counts.length && counts[least] > 0; i++) {
            int other = (turn + i) % counts.length;
            if (counts[other] < counts[least] && queues.get(other).brokerName().equals(broker)) {
                least = other;
            }
        }
        counts[least] += batchMessages;
        return queues.get(least);
    }
}
