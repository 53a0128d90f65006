package io.apogeemq.remoting.protocol.transaction;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of CHECK_TRANSACTION_STATE (39), broker to producer, one-way.
 *
 * <p>Source: wire spec, requests-core, "CHECK_TRANSACTION_STATE".
 */
public record CheckTransactionStateRequestHeader(
        String topic,
        long tranStateTableOffset, // queue offset of the half message
        long commitLogOffset,
        String msgId,
        String transactionId,
        String offsetMsgId,
        String brokerName)
        implements CommandHeader {

    public CheckTransactionStateRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(msgId, "msgId");
        Objects.requireNonNull(transactionId, "transactionId");
        Objects.requireNonNull(offsetMsgId, "offsetMsgId");
        Objects.requireNonNull(brokerName, "brokerName");
    }

    public static CheckTransactionStateRequestHeader read(HeaderFields in) {
        return new CheckTransactionStateRequestHeader(
                in.stringOr("topic", ""),
                in.requireLong("tranStateTableOffset"),
                in.requireLong("commitLogOffset"),
                in.stringOr("msgId", ""),
                in.stringOr("transactionId", ""),
                in.stringOr("offsetMsgId", ""),
                in.stringOr("bname", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("topic", topic);
        out.put("tranStateTableOffset", tranStateTableOffset);
        out.put("commitLogOffset", commitLogOffset);
        out.putUnlessEmpty("msgId", msgId);
        out.putUnlessEmpty("transactionId", transactionId);
        out.putUnlessEmpty("offsetMsgId", offsetMsgId);
        out.putUnlessEmpty("bname", brokerName);
    }
}
