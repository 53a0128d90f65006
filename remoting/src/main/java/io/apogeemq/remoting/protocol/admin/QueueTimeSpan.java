package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonBody;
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
        @Wire.Name("messageQueue") MessageQueue queue,
        @Wire.Name("minTimeStamp") long minTimestamp,
        @Wire.Name("maxTimeStamp") long maxTimestamp,
        @Wire.Name("consumeTimeStamp") long consumeTimestamp,
        @Wire.Name("delayTime") long delayMillis)
        implements BoundBody {

    /** The body of the reply. */
    public static JsonBody body(List<QueueTimeSpan> spans) {
        return out -> out.beginObject().objects("consumeTimeSpanSet", spans).endObject();
    }
}
