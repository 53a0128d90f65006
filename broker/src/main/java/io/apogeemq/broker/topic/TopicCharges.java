package io.apogeemq.broker.topic;

import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.Ledger;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.group.GroupName;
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

    /** Each group of a topic gets an offset in each new queue, may pop it, and is not refused for that. */
    private static final int READER_BYTES = 448;

    private final Ledger<String> ledger = new Ledger<>(Holding.TOPICS);
    private volatile ToIntFunction<String> readers = topic -> 0;
    private volatile Predicate<String> hasOffsets = group -> false;

    /** Tells how many groups have offsets in a topic. */
    public void countReaders(ToIntFunction<String> groups) {
        readers = groups;
    }

    /** Tells whether a group has offsets. Its queues could block if it got no retry or dead-letter topic. */
    public void neverRefuse(Predicate<String> consumers) {
        hasOffsets = consumers;
    }

    /** For a topic that a send creates, or a message that is sent back. */
    public void creating(TopicConfig topic, Reply reply) {
        boolean isOfConsumer =
                GroupName.ofRetryOrDeadLetterTopic(topic.topicName())
                        .filter(hasOffsets)
                        .isPresent();
        charge(topic, 0, reply, !isOfConsumer);
    }

    private void charge(TopicConfig topic, long groups, Reply reply, boolean mayRefuse) {
        long queues = topic.maxQueueNums();
        long ofQueue = QUEUE_BYTES + groups * READER_BYTES;
        long bytes = TOPIC_BYTES + COUNTERS_BYTES + queues * ofQueue;
        for (String value : topic.attributes().values()) {
            bytes += 128 + 2L * value.length();
        }
        long price = reply.account().priceOfOneIn(AutoCreate.MAX_TOPICS, Holding.TOPICS);
        ledger.charge(topic.topicName(), reply.account(), Math.max(bytes, price), mayRefuse);
    }

    /** For a request of an administrator. Super users have no limit. */
    void saving(TopicConfig topic, Reply reply) {
        if (!reply.rights().isSuperUser()) {
            charge(topic, readers.applyAsInt(topic.topicName()), reply, true);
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
