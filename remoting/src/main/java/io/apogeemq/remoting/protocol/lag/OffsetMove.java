package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.MessageQueueJson;
import java.util.OptionalLong;

/**
 * What a reset does to a group in one queue. Immutable.
 *
 * @param from the offset before; empty if there was none, or it is unknown
 * @param offset the offset afterwards
 * @param skipped stored messages that the group will not get; empty if unknown
 * @param repeated messages that it gets again; empty if unknown
 */
public record OffsetMove(
        MessageQueue queue,
        OptionalLong from,
        long offset,
        OptionalLong skipped,
        OptionalLong repeated)
        implements JsonBody {

    /** A move of which only the target is known. */
    public static OffsetMove to(MessageQueue queue, long offset) {
        OptionalLong unknown = OptionalLong.empty();
        return new OffsetMove(queue, unknown, offset, unknown, unknown);
    }

    public static OffsetMove read(JsonObject in) {
        return new OffsetMove(
                MessageQueueJson.read(in),
                Lag.optional(in, "from"),
                in.requireLong("offset"),
                Lag.optional(in, "skipped"),
                Lag.optional(in, "repeated"));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().member("brokerName", queue.brokerName());
        from.ifPresent(it -> out.member("from", it));
        out.member("offset", offset).member("queueId", queue.queueId());
        repeated.ifPresent(it -> out.member("repeated", it));
        skipped.ifPresent(it -> out.member("skipped", it));
        out.member("topic", queue.topic()).endObject();
    }
}
