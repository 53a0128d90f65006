package io.apogeemq.remoting.protocol.send;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of PUSH_REPLY_MESSAGE_TO_CLIENT (326), broker to client: the response of a request-reply
 * call.
 *
 * <p>Source: wire spec, requests-core, "PUSH_REPLY_MESSAGE_TO_CLIENT".
 */
public record PushReplyMessageRequestHeader(
        String producerGroup,
        String topic,
        String defaultTopic,
        int defaultTopicQueueNums,
        int queueId,
        int sysFlag,
        long bornTimestamp,
        int flag,
        String properties,
        int reconsumeTimes,
        boolean unitMode,
        String bornHost, // ip:port
        String storeHost, // ip:port
        long storeTimestamp)
        implements CommandHeader {

    public PushReplyMessageRequestHeader {
        Objects.requireNonNull(producerGroup, "producerGroup");
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(defaultTopic, "defaultTopic");
        Objects.requireNonNull(properties, "properties");
        Objects.requireNonNull(bornHost, "bornHost");
        Objects.requireNonNull(storeHost, "storeHost");
    }

    public static PushReplyMessageRequestHeader read(HeaderFields in) {
        return new PushReplyMessageRequestHeader(
                in.requireString("producerGroup"),
                in.requireString("topic"),
                in.stringOr("defaultTopic", ""),
                in.intOr("defaultTopicQueueNums", 0),
                in.requireInt("queueId"),
                in.requireInt("sysFlag"),
                in.requireLong("bornTimestamp"),
                in.intOr("flag", 0),
                in.stringOr("properties", ""),
                in.intOr("reconsumeTimes", 0),
                in.booleanOr("unitMode", false),
                in.stringOr("bornHost", ""),
                in.stringOr("storeHost", ""),
                in.longOr("storeTimestamp", 0));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("producerGroup", producerGroup);
        out.put("topic", topic);
        out.putUnlessEmpty("defaultTopic", defaultTopic);
        out.put("defaultTopicQueueNums", defaultTopicQueueNums);
        out.put("queueId", queueId);
        out.put("sysFlag", sysFlag);
        out.put("bornTimestamp", bornTimestamp);
        out.put("flag", flag);
        out.putUnlessEmpty("properties", properties);
        out.put("reconsumeTimes", reconsumeTimes);
        out.put("unitMode", unitMode);
        out.putUnlessEmpty("bornHost", bornHost);
        out.putUnlessEmpty("storeHost", storeHost);
        out.put("storeTimestamp", storeTimestamp);
    }
}
