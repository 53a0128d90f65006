package io.apogeemq.remoting.protocol.send;

import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of the reply to a send: the position of the message. A rejected send has only region and
 * trace switch.
 *
 * <p>Source: wire spec, requests-core, "Sending".
 *
 * <p>Hot path: one pass over the fields.
 */
public record SendMessageResponseHeader(
        String msgId, // offset id; for a batch all ids, joined with ','; empty: nothing stored
        int queueId,
        long queueOffset, // for a batch: of its first message
        String transactionId, // unique key of the message
        String batchUniqId, // topics with batch queues only
        String recallHandle, // messages delayed by time only
        String regionId,
        boolean traceOn)
        implements CommandHeader {

    /** Ours: this field is true in the responses to sends and pulls of a packed topic. */
    public static final String PACKED = "packed";

    public SendMessageResponseHeader {
        Objects.requireNonNull(msgId, "msgId");
        Objects.requireNonNull(transactionId, "transactionId");
        Objects.requireNonNull(batchUniqId, "batchUniqId");
        Objects.requireNonNull(recallHandle, "recallHandle");
        Objects.requireNonNull(regionId, "regionId");
    }

    /** The header of a rejected send. */
    public static SendMessageResponseHeader refused(String regionId, boolean traceOn) {
        return new SendMessageResponseHeader("", 0, 0, "", "", "", regionId, traceOn);
    }

    public static SendMessageResponseHeader read(HeaderFields in) {
        return new SendMessageResponseHeader(
                in.stringOr("msgId", ""),
                in.intOr("queueId", 0),
                in.longOr("queueOffset", 0),
                in.stringOr("transactionId", ""),
                in.stringOr("batchUniqId", ""),
                in.stringOr("recallHandle", ""),
                in.stringOr("MSG_REGION", ""),
                in.booleanOr("TRACE_ON", true));
    }

    @Override
    public void write(HeaderWriter out) {
        if (!msgId.isEmpty()) {
            out.put("msgId", msgId);
            out.put("queueId", queueId);
            out.put("queueOffset", queueOffset);
            out.putUnlessEmpty("transactionId", transactionId);
            out.putUnlessEmpty("batchUniqId", batchUniqId);
            out.putUnlessEmpty("recallHandle", recallHandle);
        }
        out.putUnlessEmpty("MSG_REGION", regionId);
        out.put("TRACE_ON", traceOn);
    }

    /** Adds what a client must know of the layout of its topic. */
    public static void writeLayout(HeaderWriter out, QueueLayout layout) {
        if (layout == QueueLayout.PACKED) {
            out.put(PACKED, true);
        }
    }
}
