package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of SKIP_MESSAGE (30053): that of a reset to the next offset, and a condition.
 *
 * @param ifAt the broker refuses unless this is the group's next offset
 */
public record SkipMessageRequestHeader(
        String topic, String group, int queueId, long queueOffset, long ifAt)
        implements CommandHeader {
    private static final String IF_AT = "ifAt";

    public static SkipMessageRequestHeader read(HeaderFields in) {
        var reset = in.as(ResetOffsetRequestHeader.class);
        return new SkipMessageRequestHeader(
                reset.topic(),
                reset.group(),
                reset.queueId(),
                reset.offset() - 1,
                in.requireLong(IF_AT));
    }

    @Override
    public void write(HeaderWriter out) {
        new ResetOffsetRequestHeader(topic, group, queueId, queueOffset + 1, -1, true).write(out);
        out.put(IF_AT, ifAt);
    }
}
