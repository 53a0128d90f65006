package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of NOTIFICATION (200054): waits until a pop may find a message, and takes none.
 *
 * <p>Source: wire spec, requests-core, "POP". The fields are those of {@link PopMessageRequestHeader}.
 */
public record NotificationRequestHeader(
        String consumerGroup,
        String topic,
        int queueId,
        long pollTime,
        long bornTime,
        boolean order,
        String attemptId,
        String expType,
        String exp)
        implements CommandHeader {

    public static NotificationRequestHeader read(HeaderFields in) {
        return new NotificationRequestHeader(
                in.requireString("consumerGroup"),
                in.requireString("topic"),
                in.requireInt("queueId"),
                in.requireLong("pollTime"),
                in.longOr("bornTime", 0),
                in.booleanOr("order", false),
                in.stringOr("attemptId", ""),
                in.stringOr("expType", ""),
                in.stringOr("exp", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("consumerGroup", consumerGroup);
        out.put("topic", topic);
        out.put("queueId", queueId);
        out.put("pollTime", pollTime);
        out.put("bornTime", bornTime);
        out.put("order", order);
        out.putUnlessEmpty("attemptId", attemptId);
        out.putUnlessEmpty("expType", expType);
        out.putUnlessEmpty("exp", exp);
    }
}
