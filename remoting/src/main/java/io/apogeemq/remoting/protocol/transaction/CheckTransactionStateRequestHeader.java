package io.apogeemq.remoting.protocol.transaction;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;
import io.apogeemq.remoting.command.HeaderFields;
import java.util.Objects;

/**
 * Header of CHECK_TRANSACTION_STATE (39), broker to producer, one-way.
 *
 * <p>Source: wire spec, requests-core, "CHECK_TRANSACTION_STATE".
 */
public record CheckTransactionStateRequestHeader(
        @Wire.Sparse String topic,
        long tranStateTableOffset, // queue offset of the half message
        long commitLogOffset,
        @Wire.Sparse String msgId,
        @Wire.Sparse String transactionId,
        @Wire.Sparse String offsetMsgId,
        @Wire.Name("bname") @Wire.Sparse String brokerName)
        implements BoundHeader {

    public CheckTransactionStateRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(msgId, "msgId");
        Objects.requireNonNull(transactionId, "transactionId");
        Objects.requireNonNull(offsetMsgId, "offsetMsgId");
        Objects.requireNonNull(brokerName, "brokerName");
    }

    public static CheckTransactionStateRequestHeader read(HeaderFields in) {
        return in.as(CheckTransactionStateRequestHeader.class);
    }
}
