package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of CLONE_GROUP_OFFSET (314) and of PREVIEW_CLONE_OFFSET (30052).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 *
 * @param topic empty: all topics of the source
 * @param offline whether all topics include those that the source's members no longer subscribe to
 */
public record CloneGroupOffsetRequestHeader(
        String srcGroup, String destGroup, String topic, boolean offline) implements CommandHeader {

    public CloneGroupOffsetRequestHeader {
        topic = topic.strip();
    }

    public static CloneGroupOffsetRequestHeader read(HeaderFields in) {
        return new CloneGroupOffsetRequestHeader(
                in.requireString("srcGroup"),
                in.requireString("destGroup"),
                in.stringOr("topic", ""),
                in.booleanOr("offline", false));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("srcGroup", srcGroup);
        out.put("destGroup", destGroup);
        out.putUnlessEmpty("topic", topic);
        out.put("offline", offline);
    }
}
