package io.apogeemq.remoting.protocol.retry;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of CONSUMER_SEND_MSG_BACK (36): a consumer sends back a message that it could not consume.
 *
 * <p>Source: wire spec, requests-core, "CONSUMER_SEND_MSG_BACK".
 */
public record ConsumerSendMsgBackRequestHeader(
        long offset, // physical offset of the failed message
        String group,
        int delayLevel, // 0: chosen by the broker; negative: dead letter
        String originMsgId,
        String originTopic,
        boolean unitMode,
        int maxReconsumeTimes) // -1: the group's limit
        implements CommandHeader {

    public ConsumerSendMsgBackRequestHeader {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(originMsgId, "originMsgId");
        Objects.requireNonNull(originTopic, "originTopic");
    }

    public static ConsumerSendMsgBackRequestHeader read(HeaderFields in) {
        return new ConsumerSendMsgBackRequestHeader(
                in.requireLong("offset"),
                in.requireString("group"),
                in.requireInt("delayLevel"),
                in.stringOr("originMsgId", ""),
                in.stringOr("originTopic", ""),
                in.booleanOr("unitMode", false),
                in.intOr("maxReconsumeTimes", -1));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("offset", offset);
        out.put("group", group);
        out.put("delayLevel", delayLevel);
        out.putUnlessEmpty("originMsgId", originMsgId);
        out.putUnlessEmpty("originTopic", originTopic);
        out.put("unitMode", unitMode);
        out.putUnless("maxReconsumeTimes", maxReconsumeTimes, -1);
    }
}
