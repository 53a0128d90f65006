package io.apogeemq.broker.topic;

import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.counters.Inflow;
import io.apogeemq.common.error.MqException;
import io.apogeemq.store.MessageReads;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

/**
 * Estimates how much of the log each topic takes. The messages since the broker's start are counted. Of the earlier ones it
 * reads the queue entries once: all of them, or evenly spread runs.
 *
 * <p>Threads: the admin executor.
 */
final class MessageSizes {
    private static final int RUNS = 64;
    private static final int RUN_ENTRIES = 256;

    /** Each may wait for the disk. Later lists get the other topics. */
    private static final int RUNS_OF_A_LIST = 2_000;

    /** Twice this standard error is a quarter. */
    private static final double MAX_ERROR = 0.125;

    private final TopicConfigs topics;
    private final MessageReads store;
    private final BrokerStats stats;
    private final Map<String, Sample> samples = new ConcurrentHashMap<>();

    private static final class Sample implements IntConsumer {
        private long count;
        private double sum;
        private double squares;
        private boolean isWhole = true;

        @Override
        public void accept(int bytes) {
            count++;
            sum += bytes;
            squares += (double) bytes * bytes;
        }

        boolean isReliable() {
            return count > 0
                    && (isWhole || squares / (sum * sum) - 1.0 / count < MAX_ERROR * MAX_ERROR);
        }
    }

    /** The estimates for one list of topics. */
    final class Round {
        private int runs;

        /** Returns 0 if the size is not known well enough. */
        long bytesOf(String topic, int queues, long messages) {
            Inflow inflow = stats.inflows().get(topic);
            long counted = inflow == null ? 0 : inflow.messages();
            long earlier = Math.max(0, messages - counted);
            double bytes =
                    counted == 0 ? 0 : (double) inflow.bytes() / counted * (messages - earlier);
            if (earlier == 0) {
                return Math.round(bytes);
            }
            if (!samples.containsKey(topic) && runs < RUNS_OF_A_LIST) {
                samples.put(topic, sample(topic, queues, earlier, messages));
            }
            Sample sample = samples.get(topic);
            return sample != null && sample.isReliable()
                    ? Math.round(bytes + earlier * sample.sum / sample.count)
                    : 0;
        }

        /** Takes the oldest messages of each queue for the earlier ones. Never waits for the archive. */
        private Sample sample(String topic, int queues, long earlier, long messages) {
            var sample = new Sample();
            long stride = Math.max(RUN_ENTRIES, earlier / RUNS);
            sample.isWhole = stride == RUN_ENTRIES;
            try {
                for (int queueId = 0; queueId < queues; queueId++) {
                    long first = store.logMinOffset(topic, queueId);
                    long stored = store.maxOffset(topic, queueId) - first;
                    long end = first + (long) Math.ceil((double) stored * earlier / messages);
                    for (long from = first; from < end; from += stride, runs++) {
                        int count = (int) Math.min(RUN_ENTRIES, end - from);
                        store.recordSizes(topic, queueId, from, count, sample);
                    }
                }
                return sample;
            } catch (IOException | MqException e) {
                // Consumers report a queue that can't be read, and the list must not fail for it.
                return new Sample();
            }
        }
    }

    MessageSizes(TopicConfigs topics, MessageReads store, BrokerStats stats) {
        this.topics = topics;
        this.store = store;
        this.stats = stats;
    }

    Round forOneList() {
        samples.keySet().removeIf(it -> topics.find(it).isEmpty());
        return new Round();
    }
}
