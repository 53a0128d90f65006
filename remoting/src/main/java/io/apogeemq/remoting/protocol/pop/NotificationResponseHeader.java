package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of the reply to NOTIFICATION (200054).
 *
 * @param pollingFull whether it did not wait because too many requests do
 */
public record NotificationResponseHeader(boolean hasMsg, boolean pollingFull)
        implements CommandHeader {

    public static NotificationResponseHeader read(HeaderFields in) {
        return new NotificationResponseHeader(
                in.booleanOr("hasMsg", false), in.booleanOr("pollingFull", false));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("hasMsg", hasMsg);
        out.put("pollingFull", pollingFull);
    }
}
