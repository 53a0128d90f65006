package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of the reply to CHANGE_MESSAGE_INVISIBLETIME (200053); see {@link Receipt#after}.
 *
 * <p>Source: wire spec, requests-core, "POP".
 */
public record ChangeInvisibleTimeResponseHeader(long popTime, long invisibleTime, int reviveQid)
        implements CommandHeader {

    public static ChangeInvisibleTimeResponseHeader read(HeaderFields in) {
        return new ChangeInvisibleTimeResponseHeader(
                in.requireLong("popTime"),
                in.requireLong("invisibleTime"),
                in.requireInt("reviveQid"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("popTime", popTime);
        out.put("invisibleTime", invisibleTime);
        out.put("reviveQid", reviveQid);
    }
}
