package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * A topic on one broker at a glance. Immutable.
 *
 * @param messageType its attribute {@code message.type}; empty if it has none
 * @param messages how many are stored, or {@link #UNKNOWN}
 * @param putTps messages stored a second, over the last minute
 * @param bytes an estimate of what the messages take in the log; 0 if the broker does not tell
 */
public record TopicSummary(
        String topic,
        @Wire.Name("read") int readQueues,
        @Wire.Name("write") int writeQueues,
        int perm,
        @Wire.Name("type") @Wire.Sparse String messageType,
        long messages,
        @Wire.Sparse double putTps,
        @Wire.Sparse long bytes,
        @Wire.Sparse double putBytesPerSecond)
        implements BoundBody {

    public TopicSummary(
            String topic,
            int readQueues,
            int writeQueues,
            int perm,
            String messageType,
            long messages,
            double putTps) {
        this(topic, readQueues, writeQueues, perm, messageType, messages, putTps, 0, 0);
    }

    /** The broker tells neither the number of messages nor their rate. */
    public static final long UNKNOWN = -1;

    public static TopicSummary of(TopicConfig config, long messages, double putTps) {
        return new TopicSummary(
                config.topicName(),
                config.readQueueNums(),
                config.writeQueueNums(),
                config.perm(),
                config.attributes().getOrDefault(TopicConfig.ATTRIBUTE_MESSAGE_TYPE, ""),
                messages,
                putTps);
    }

    public TopicSummary withBytes(long stored, double perSecond) {
        return new TopicSummary(
                topic,
                readQueues,
                writeQueues,
                perm,
                messageType,
                messages,
                putTps,
                stored,
                perSecond);
    }
}
