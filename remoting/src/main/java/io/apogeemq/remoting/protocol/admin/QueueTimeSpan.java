package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.MessageQueueJson;
import java.util.List;

/**
 * One queue in the reply to QUERY_CONSUME_TIME_SPAN (303): store times of its first message, its last
 * one, and the last one that a group consumed; -1 where there is none.
 *
 * <p>Source: wire spec, requests-admin, "Others".
 *
 * @param delayMillis age of the first message that the group has not consumed; 0 if there is none
 */
public record QueueTimeSpan(
        MessageQueue queue,
        long minTimestamp,
        long maxTimestamp,
        long consumeTimestamp,
        long delayMillis)
        implements JsonBody {

    /** The body of the reply. */
    public static JsonBody body(List<QueueTimeSpan> spans) {
        return out -> out.beginObject().objects("consumeTimeSpanSet", spans).endObject();
    }

    public static QueueTimeSpan read(JsonObject in) {
        return new QueueTimeSpan(
                MessageQueueJson.read(in.requireObject("messageQueue")),
                in.requireLong("minTimeStamp"),
                in.requireLong("maxTimeStamp"),
                in.requireLong("consumeTimeStamp"),
                in.requireLong("delayTime"));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("consumeTimeStamp", consumeTimestamp)
                .member("delayTime", delayMillis)
                .member("maxTimeStamp", maxTimestamp)
                .member("messageQueue", MessageQueueJson.body(queue))
                .member("minTimeStamp", minTimestamp)
                .endObject();
    }
}
