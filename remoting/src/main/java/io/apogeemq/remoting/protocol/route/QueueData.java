package io.apogeemq.remoting.protocol.route;

import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.Objects;

/**
 * The queues and permissions of a topic on one broker.
 *
 * <p>Source: wire spec, requests-core, "Route". Some old peers spell the last member topicSynFlag.
 */
public record QueueData(
        String brokerName,
        int readQueueNums,
        int writeQueueNums,
        int perm, // bits of QueuePermission
        int topicSysFlag)
        implements JsonBody {

    public QueueData {
        Objects.requireNonNull(brokerName, "brokerName");
    }

    /** The queues of a topic with these settings. */
    public static QueueData of(String brokerName, TopicConfig topic) {
        return new QueueData(
                brokerName,
                topic.readQueueNums(),
                topic.writeQueueNums(),
                topic.perm(),
                topic.topicSysFlag());
    }

    public static QueueData read(JsonObject in) {
        return new QueueData(
                in.requireString("brokerName"),
                in.intOr("readQueueNums", 0),
                in.intOr("writeQueueNums", 0),
                in.intOr("perm", 0),
                in.intOr("topicSysFlag", in.intOr("topicSynFlag", 0)));
    }

    /** A copy with another permission. */
    public QueueData withPerm(int newPerm) {
        return new QueueData(brokerName, readQueueNums, writeQueueNums, newPerm, topicSysFlag);
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("brokerName", brokerName)
                .member("perm", perm)
                .member("readQueueNums", readQueueNums)
                .member("topicSysFlag", topicSysFlag)
                .member("writeQueueNums", writeQueueNums)
                .endObject();
    }
}
