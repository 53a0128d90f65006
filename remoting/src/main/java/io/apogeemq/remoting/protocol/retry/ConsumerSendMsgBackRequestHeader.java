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
        int maxReconsumeTimes, // -1: the group's limit
        long delayMillis) // ours: replaces the time of the level
        implements CommandHeader {

    public static final long BY_LEVEL = -1;

    /** A further field of ours: why the message has failed. Only a dead letter keeps that. */
    public static final String REASON = "reason";

    public ConsumerSendMsgBackRequestHeader {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(originMsgId, "originMsgId");
        Objects.requireNonNull(originTopic, "originTopic");
    }

    /** With the fields that RocketMQ knows. */
    public ConsumerSendMsgBackRequestHeader(
            long offset,
            String group,
            int delayLevel,
            String originMsgId,
            String originTopic,
            boolean unitMode,
            int maxReconsumeTimes) {
        this(
                offset,
                group,
                delayLevel,
                originMsgId,
                originTopic,
                unitMode,
                maxReconsumeTimes,
                BY_LEVEL);
    }

    public static ConsumerSendMsgBackRequestHeader read(HeaderFields in) {
        return new ConsumerSendMsgBackRequestHeader(
                in.requireLong("offset"),
                in.requireString("group"),
                in.requireInt("delayLevel"),
                in.stringOr("originMsgId", ""),
                in.stringOr("originTopic", ""),
                in.booleanOr("unitMode", false),
                in.intOr("maxReconsumeTimes", -1),
                in.longOr("delayMillis", BY_LEVEL));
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
        out.putUnless("delayMillis", delayMillis, BY_LEVEL);
    }

    /** This header with a {@link #REASON}, which may be empty. */
    public CommandHeader because(String reason) {
        return out -> {
            write(out);
            out.putUnlessEmpty(REASON, reason);
        };
    }
}
