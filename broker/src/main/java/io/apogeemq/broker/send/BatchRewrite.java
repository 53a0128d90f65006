package io.apogeemq.broker.send;

import io.apogeemq.broker.send.PropertyNames.Treatment;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.BatchCheck;
import java.nio.charset.StandardCharsets;

/**
 * Does for the messages of a batch what {@link PropertyRewrite} does for a single one, within the
 * record: removes broker-only properties, and adds region, trace switch and cluster.
 *
 * <p>A batch can't wait, so a delay or transaction rejects it. But a received message that is sent
 * on has waited already, and just loses these properties.
 *
 * <p>Hot path: no allocation; a second pass only for messages with such properties.
 *
 * <p>Threads: confined to one thread. Errors: throws {@link IllegalMessage}.
 */
final class BatchRewrite implements BatchCheck {
    private static final byte VALUE_END = (byte) MessageProperties.VALUE_END;
    private static final int MAX_BYTES =
            RecordLayout.MAX_PROPERTIES_BYTES - RecordLayout.RECORD_CRC_BYTES;
    private static final byte[] REAL_TOPIC =
            PropertyKeys.REAL_TOPIC.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TRANSACTION_ID =
            PropertyKeys.TRANSACTION_ID.getBytes(StandardCharsets.US_ASCII);

    private final PropertyNames names;
    private final DeliveryTime deliveryTime;
    private final byte[] suffix;
    private boolean needsFilter; // the current message

    /**
     * @param suffix encoded properties added to every message
     */
    BatchRewrite(PropertyNames names, DeliveryTime deliveryTime, byte[] suffix) {
        this.names = names;
        this.deliveryTime = deliveryTime;
        this.suffix = suffix;
    }

    @Override
    public void message(int index, int bodyBytes) {
        if (bodyBytes == 0) {
            throw IllegalMessage.emptyBodyInBatch(index);
        }
        needsFilter = false;
    }

    @Override
    public boolean looksAt(byte first) {
        return names.mayBeForbidden(first);
    }

    @Override
    public void property(byte[] text, int start, int end) {
        needsFilter =
                needsFilter
                        || treatment(text, start, PropertyScanner.nameEnd(text, start, end), end)
                                != Treatment.KEEP;
    }

    @Override
    public int maxAddedBytes() {
        return 1 + suffix.length;
    }

    @Override
    public int rewrite(byte[] text, int start, int end) {
        int at = needsFilter ? filter(text, start, end) : end;
        if (at > start && text[at - 1] != VALUE_END) {
            text[at++] = VALUE_END;
        }
        if (at - start + suffix.length > MAX_BYTES) {
            return at; // RocketMQ stores such a message, too
        }
        System.arraycopy(suffix, 0, text, at, suffix.length);
        return at + suffix.length;
    }

    /** Moves the properties that stay together; returns their end. */
    private int filter(byte[] text, int start, int end) {
        boolean hasWaited =
                PropertyScanner.find(text, start, end - start, REAL_TOPIC)
                                != PropertyScanner.NOT_FOUND
                        || PropertyScanner.find(text, start, end - start, TRANSACTION_ID)
                                != PropertyScanner.NOT_FOUND;
        int to = start;
        int from = start;
        while (from < end) {
            int entryEnd = PropertyScanner.valueEnd(text, from, end);
            if (stays(text, from, entryEnd, hasWaited)) {
                System.arraycopy(text, from, text, to, entryEnd - from);
                to += entryEnd - from;
                text[to++] = VALUE_END;
            }
            from = entryEnd + 1;
        }
        return to;
    }

    private boolean stays(byte[] text, int start, int end, boolean hasWaited) {
        int nameEnd = PropertyScanner.nameEnd(text, start, end);
        Treatment treatment = treatment(text, start, nameEnd, end);
        return switch (treatment) {
            case KEEP, UNIQUE_KEY, WAIT, SHARDING_KEY -> true;
            case DROP -> false;
            case TRANSACTION -> {
                if (!hasWaited && DeliveryTime.isTransactional(text, nameEnd + 1, end)) {
                    throw IllegalMessage.transactionInBatch();
                }
                yield !hasWaited;
            }
            case DELAY_LEVEL, DELAY_SECONDS, DELAY_MILLIS, DELIVER_AT -> {
                if (!hasWaited) {
                    deliveryTime.requireNow(treatment, text, start, nameEnd, end);
                }
                yield !hasWaited;
            }
        };
    }

    private Treatment treatment(byte[] text, int start, int nameEnd, int end) {
        boolean isMalformed = nameEnd == start || nameEnd >= end - 1;
        Treatment treatment = isMalformed ? Treatment.DROP : names.of(text, start, nameEnd - start);
        return treatment == Treatment.SHARDING_KEY ? Treatment.KEEP : treatment; // needs no filter
    }
}
