package io.apogeemq.broker.topic;

import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.Ledger;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.server.Reply;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * Charges users for the topics that they create, as if all queues had messages.
 *
 * <p>Threads: safe for any thread. Errors: {@code MqException} (busy) if the user has no room.
 */
public final class TopicCharges {
    public static final int TOPIC_BYTES = 384;
    public static final int COUNTERS_BYTES = 2304;
    public static final int QUEUE_BYTES = 320;

    /** Each group of a topic gets an offset in each new queue. */
    private static final int OFFSET_BYTES = 128;

    private final Ledger<String> ledger = new Ledger<>(Holding.TOPICS);
    private volatile ToIntFunction<String> readers = topic -> 0;

    /** Tells how many groups have offsets in a topic. */
    public void countReaders(ToIntFunction<String> groups) {
        readers = groups;
    }

    /** For a topic that a send creates. */
    public void creating(TopicConfig topic, Reply reply) {
        long queues = Math.max(topic.readQueueNums(), topic.writeQueueNums());
        long ofQueue = QUEUE_BYTES + (long) readers.applyAsInt(topic.topicName()) * OFFSET_BYTES;
        long bytes = TOPIC_BYTES + COUNTERS_BYTES + queues * ofQueue;
        for (String value : topic.attributes().values()) {
            bytes += 128 + 2L * value.length();
        }
        long price = reply.account().priceOfOneIn(AutoCreate.MAX_TOPICS, Holding.TOPICS);
        ledger.charge(topic.topicName(), reply.account(), Math.max(bytes, price), true);
    }

    /** For a request of an administrator. Super users have no limit. */
    void saving(TopicConfig topic, Reply reply) {
        if (!reply.rights().isSuperUser()) {
            creating(topic, reply);
        }
    }

    /** See {@link Ledger#settle}. */
    public void settle(MemoryBudget budget, Predicate<String> isTopic, long bytesOfAll) {
        ledger.forget(isTopic.negate());
        ledger.settle(budget, bytesOfAll);
    }

    public void close() {
        ledger.close();
    }
}
