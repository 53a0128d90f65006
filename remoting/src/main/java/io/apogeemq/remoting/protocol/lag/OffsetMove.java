package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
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
        @Wire.Inline MessageQueue queue,
        OptionalLong from,
        long offset,
        OptionalLong skipped,
        OptionalLong repeated)
        implements BoundBody {

    /** A move of which only the target is known. */
    public static OffsetMove to(MessageQueue queue, long offset) {
        OptionalLong unknown = OptionalLong.empty();
        return new OffsetMove(queue, unknown, offset, unknown, unknown);
    }
}
