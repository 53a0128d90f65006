package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of CONSUME_MESSAGE_DIRECTLY (309).
 *
 * <p>Source: wire spec, requests-core, "Broker-to-consumer calls".
 */
public record ConsumeMessageDirectlyRequestHeader(
        String consumerGroup,
        String clientId,
        String msgId, // offset id
        String brokerName,
        String topic,
        int topicSysFlag,
        int groupSysFlag)
        implements CommandHeader {

    public ConsumeMessageDirectlyRequestHeader {
        Objects.requireNonNull(consumerGroup, "consumerGroup");
        Objects.requireNonNull(clientId, "clientId");
        Objects.requireNonNull(msgId, "msgId");
        Objects.requireNonNull(brokerName, "brokerName");
        Objects.requireNonNull(topic, "topic");
    }

    public static ConsumeMessageDirectlyRequestHeader read(HeaderFields in) {
        return new ConsumeMessageDirectlyRequestHeader(
                in.requireString("consumerGroup"),
                in.stringOr("clientId", ""),
                in.stringOr("msgId", ""),
                in.stringOr("brokerName", ""),
                in.stringOr("topic", ""),
                in.intOr("topicSysFlag", 0),
                in.intOr("groupSysFlag", 0));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("consumerGroup", consumerGroup);
        out.putUnlessEmpty("clientId", clientId);
        out.putUnlessEmpty("msgId", msgId);
        out.putUnlessEmpty("brokerName", brokerName);
        out.putUnlessEmpty("topic", topic);
        out.put("topicSysFlag", topicSysFlag);
        out.put("groupSysFlag", groupSysFlag);
    }
}
