package io.apogeemq.broker.topic;

import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.common.error.MqException;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToDoubleBiFunction;

/**
 * Estimates how large the messages of each topic are, since an exact sum would read all their queue entries. It takes the
 * messages since the broker's start, or else reads a few of the newest once.
 *
 * <p>Threads: the admin executor.
 */
final class MessageSizes {
    private static final int SAMPLED_MESSAGES = 4;
    private static final int SAMPLED_BYTES = 64 << 10;

    /** Each may wait for the disk. Later lists get the other topics. */
    private static final int SAMPLES_OF_A_LIST = 200;

    private final TopicConfigs topics;
    private final MessageReads store;
    private final BrokerStats stats;
    private final Map<String, Double> sampled = new ConcurrentHashMap<>();

    MessageSizes(TopicConfigs topics, MessageReads store, BrokerStats stats) {
        this.topics = topics;
        this.store = store;
        this.stats = stats;
    }

    /** The mean bytes of a message, by the topic and one of its queues that has some; 0 if that is not known yet. */
    ToDoubleBiFunction<String, Integer> forOneList() {
        sampled.keySet().removeIf(it -> topics.find(it).isEmpty());
        var samples = new AtomicInteger();
        return (topic, queueId) -> {
            OptionalDouble counted = stats.meanBytes(topic);
            if (counted.isPresent()) {
                return counted.getAsDouble();
            }
            if (!sampled.containsKey(topic) && samples.incrementAndGet() <= SAMPLES_OF_A_LIST) {
                sampled.put(topic, sample(topic, queueId));
            }
            return sampled.getOrDefault(topic, 0.0);
        };
    }

    /** Never waits for the archive. */
    private double sample(String topic, int queueId) {
        long from =
                Math.max(
                        store.logMinOffset(topic, queueId),
                        store.maxOffset(topic, queueId) - SAMPLED_MESSAGES);
        var request =
                new ReadRequest(
                        topic,
                        queueId,
                        from,
                        SAMPLED_MESSAGES,
                        SAMPLED_BYTES,
                        EntryFilter.ALL,
                        true);
        try {
            if (store.read(request) instanceof ReadResult.Found found) {
                try (found) {
                    return (double) found.bytes() / found.messages();
                }
            }
        } catch (MqException e) {
            // Consumers report a queue that can't be read, and the list must not fail for it.
        }
        return 0;
    }
}
