package io.apogeemq.remoting.protocol.transaction;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of END_TRANSACTION (37), one-way in practice.
 *
 * <p>Source: wire spec, requests-core, "END_TRANSACTION".
 */
public record EndTransactionRequestHeader(
        String topic, // real topic, 5.x only
        String producerGroup,
        long tranStateTableOffset, // queue offset of the half message
        long commitLogOffset,
        int commitOrRollback, // COMMIT, ROLLBACK or UNKNOWN
        boolean fromTransactionCheck,
        String msgId,
        String transactionId)
        implements CommandHeader {

    /** Value of commitOrRollback: deliver the message. */
    public static final int COMMIT = 8;

    /** Value of commitOrRollback: drop the message. */
    public static final int ROLLBACK = 12;

    /** Value of commitOrRollback: check again later. */
    public static final int UNKNOWN = 0;

    public EndTransactionRequestHeader {
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(producerGroup, "producerGroup");
        Objects.requireNonNull(msgId, "msgId");
        Objects.requireNonNull(transactionId, "transactionId");
    }

    public static EndTransactionRequestHeader read(HeaderFields in) {
        return new EndTransactionRequestHeader(
                in.stringOr("topic", ""),
                in.requireString("producerGroup"),
                in.requireLong("tranStateTableOffset"),
                in.requireLong("commitLogOffset"),
                in.requireInt("commitOrRollback"),
                in.booleanOr("fromTransactionCheck", false),
                in.requireString("msgId"),
                in.stringOr("transactionId", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("topic", topic);
        out.put("producerGroup", producerGroup);
        out.put("tranStateTableOffset", tranStateTableOffset);
        out.put("commitLogOffset", commitLogOffset);
        out.put("commitOrRollback", commitOrRollback);
        out.put("fromTransactionCheck", fromTransactionCheck);
        out.put("msgId", msgId);
        out.putUnlessEmpty("transactionId", transactionId);
    }
}
