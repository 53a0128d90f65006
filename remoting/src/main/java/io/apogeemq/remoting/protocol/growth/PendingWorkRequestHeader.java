package io.apogeemq.remoting.protocol.growth;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of GET_PENDING_WORK (30072), answered with {@link PendingWork}.
 *
 * @param topic empty: all
 * @param after only topics whose names sort behind this
 * @param timersFrom as in an earlier answer, to have delayed messages counted; or {@link #NO_DELAYED}
 */
public record PendingWorkRequestHeader(String topic, String after, long timersFrom)
        implements CommandHeader {
    public static final long NO_DELAYED = -1;

    public PendingWorkRequestHeader {
        requireNonNull(topic, "topic");
        requireNonNull(after, "after");
    }

    public static PendingWorkRequestHeader read(HeaderFields in) {
        return new PendingWorkRequestHeader(
                in.stringOr("topic", ""),
                in.stringOr("after", ""),
                in.longOr("timersFrom", NO_DELAYED));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("topic", topic);
        out.put("after", after);
        out.put("timersFrom", timersFrom);
    }
}
