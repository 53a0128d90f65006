package io.apogeemq.remoting.protocol.pop;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;

/**
 * Names one delivery of a popped message, for acknowledging it or changing its invisible time.
 *
 * <pre>
 * text: the eight components in their order, separated by spaces
 *   0 1795336156195 20000 0 0 brk-a 1 0
 * </pre>
 *
 * Source: wire spec, requests-core, "POP".
 *
 * @param startOffset of the first message that the same pop took from the queue
 * @param invisibleTime milliseconds from {@code popTime}
 * @param reviveQid {@link #ORDERLY} for an orderly pop; otherwise it means nothing to our broker
 */
public record Receipt(
        long startOffset,
        long popTime,
        long invisibleTime,
        int reviveQid,
        TopicMark mark,
        String brokerName,
        int queueId,
        long queueOffset) {

    public static final int ORDERLY = 999;

    private static final int MAX_SHOWN_CHARS = 200;

    public Receipt {
        requireNonNull(mark, "mark");
        requireNonNull(brokerName, "brokerName");
    }

    /**
     * Reads the text. Further parts behind the eighth are ignored: proxies add their own.
     *
     * @throws MqException (caller) if it is no receipt
     */
    public static Receipt parse(String text) {
        try {
            Parts in = new Parts(text);
            return new Receipt(
                    in.number(),
                    in.number(),
                    in.number(),
                    Math.toIntExact(in.number()),
                    TopicMark.of(in.number()),
                    in.word(),
                    Math.toIntExact(in.number()),
                    in.number());
        } catch (NumberFormatException
                | ArithmeticException
                | IndexOutOfBoundsException
                | MqException e) {
            throw new MqException(
                    ErrorCategory.CALLER,
                    "'"
                            + text.substring(0, Math.min(text.length(), MAX_SHOWN_CHARS))
                            + "' is no receipt: pass on the one that came with the message",
                    e);
        }
    }

    /** The form of {@code extraInfo} and of the property POP_CK. */
    public String text() {
        return startOffset
                + " "
                + popTime
                + " "
                + invisibleTime
                + " "
                + reviveQid
                + " "
                + mark.code()
                + " "
                + brokerName
                + " "
                + queueId
                + " "
                + queueOffset;
    }

    public boolean isOrderly() {
        return reviveQid == ORDERLY;
    }

    /** When the invisible time ends, in milliseconds since 1970 by the broker's clock. A held lease lasts longer. */
    public long visibleAt() {
        return popTime + invisibleTime;
    }

    /** The receipt that replaces this one after a change of the invisible time. */
    public Receipt after(ChangeInvisibleTimeResponseHeader change) {
        return new Receipt(
                queueOffset,
                change.popTime(),
                change.invisibleTime(),
                change.reviveQid(),
                mark,
                brokerName,
                queueId,
                queueOffset);
    }

    /** Walks through the text without splitting it: every acknowledgement passes here. */
    private static final class Parts {
        private final String text;
        private int start;
        private int end = -1;

        Parts(String text) {
            this.text = text;
        }

        long number() {
            advance();
            return Long.parseLong(text, start, end, 10);
        }

        String word() {
            advance();
            return text.substring(start, end);
        }

        private void advance() {
            start = end + 1;
            int space = text.indexOf(' ', start);
            end = space < 0 ? text.length() : space;
        }
    }
}
