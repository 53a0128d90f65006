package io.apogeemq.remoting.protocol.topic;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;

/**
 * A topic on one broker at a glance. Immutable.
 *
 * @param messageType its attribute {@code message.type}; empty if it has none
 * @param messages how many are stored, or {@link #UNKNOWN}
 * @param putTps messages stored a second, over the last minute
 */
public record TopicSummary(
        String topic,
        int readQueues,
        int writeQueues,
        int perm,
        String messageType,
        long messages,
        double putTps)
        implements JsonBody {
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

    public static TopicSummary read(JsonObject in) {
        return new TopicSummary(
                in.requireString("topic"),
                in.requireInt("read"),
                in.requireInt("write"),
                in.requireInt("perm"),
                in.stringOr("type", ""),
                in.requireLong("messages"),
                in.doubleOr("putTps", 0));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().member("messages", messages).member("perm", perm);
        if (Double.compare(putTps, 0) != 0) {
            out.member("putTps", putTps);
        }
        out.member("read", readQueues)
                .member("topic", topic)
                .memberUnlessEmpty("type", messageType)
                .member("write", writeQueues)
                .endObject();
    }
}
