package io.apogeemq.remoting.protocol.pop;

/**
 * Lets ACK_MESSAGE name further messages that the same pop took from the same queue. The master ends those leases
 * that are open and at hand, and names them in its answer. The others need requests of their own, which say what is
 * wrong. So do all at a master that ignores these fields. ApogeeMQ only.
 *
 * <p>Both fields are sets of bits. Bit i stands for the receipt's {@code startOffset + i}.
 */
public final class FurtherAcks {
    /** Of the request. */
    public static final String ASKED = "further";

    /** Of a successful answer. */
    public static final String DONE = "furtherDone";

    private FurtherAcks() {}

    /** The bit of a message; 0 if it is too far from the start. */
    public static long bitOf(Receipt receipt) {
        long index = receipt.queueOffset() - receipt.startOffset();
        return index >= 0 && index < Long.SIZE ? 1L << index : 0;
    }
}
