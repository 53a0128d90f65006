package io.apogeemq.remoting.protocol.pop;

import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Lets ACK_MESSAGE, or a change of the invisible time, acknowledge further messages that the same pop took from the same queue. The master ends those leases
 * that are open and at hand, and names them in its answer. The others need requests of their own, which say what is
 * wrong. So do all at a master that ignores these fields. ApogeeMQ only.
 *
 * <p>{@link #ASKED} and {@link #DONE} are sets of bits. Bit i stands for the receipt's {@code startOffset + i}.
 */
public final class FurtherAcks {
    /** Of the request. */
    public static final String ASKED = "further";

    /**
     * Of the request, and true: the sender will name this message again in its later requests about the same
     * orderly pop. So a new master learns of it, and only the last of them must wait for the replicas. Not for lite topics,
     * whose receipts have no common start.
     */
    public static final String REMEMBERED = "remembered";

    /** Of a successful answer. */
    public static final String DONE = "furtherDone";

    private FurtherAcks() {}

    /** Adds the fields of a request. */
    public static void write(HeaderWriter out, long asked, boolean isRemembered) {
        if (asked != 0) {
            out.put(ASKED, asked);
        }
        if (isRemembered) {
            out.put(REMEMBERED, true);
        }
    }

    /** The bit of a message; 0 if it is too far from the start. */
    public static long bitOf(Receipt receipt) {
        long index = receipt.queueOffset() - receipt.startOffset();
        return index >= 0 && index < Long.SIZE ? 1L << index : 0;
    }
}
