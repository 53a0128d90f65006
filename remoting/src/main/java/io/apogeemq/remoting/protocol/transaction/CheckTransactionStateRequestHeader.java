package io.apogeemq.remoting.protocol.transaction;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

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
    /** Begins the transaction id of a check whose rollback does not count. Clients repeat the id in their answer. */
    public static final String COMMIT_ONLY = "commit-only:";

    /** The same check, with {@link #COMMIT_ONLY}. */
    public CheckTransactionStateRequestHeader commitOnly() {
        return new CheckTransactionStateRequestHeader(
                topic,
                tranStateTableOffset,
                commitLogOffset,
                msgId,
                COMMIT_ONLY + msgId,
                offsetMsgId,
                brokerName);
    }
}
