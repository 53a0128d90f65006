package io.apogeemq.broker.send;

import io.apogeemq.broker.send.PropertyNames.Treatment;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.BatchCheck;

/**
 * Does for the messages of a batch what {@link PropertyRewrite} does for a single one, within the
 * record: removes broker-only properties, and adds region, trace switch and cluster.
 *
 * <p>The messages of a batch arrive at once, so {@link BatchedWaits} refuses one that has to wait. Delays and
 * transactions that are over are removed, so that consumers don't take the message for such a one.
 *
 * <p>Hot path: no allocation; a second pass only for messages with such properties.
 *
 * <p>Threads: confined to one thread.
 */
final class BatchRewrite implements BatchCheck {
    private static final byte VALUE_END = (byte) MessageProperties.VALUE_END;
    private static final int MAX_BYTES =
            RecordLayout.MAX_PROPERTIES_BYTES - RecordLayout.RECORD_CRC_BYTES;

    private final PropertyNames names;
    private final byte[] suffix;
    private BatchedWaits waits; // null between batches
    private String topic = "";
    private boolean needsFilter; // the current message
    private boolean mayWait; // the same

    /**
     * @param suffix encoded properties added to every message
     */
    BatchRewrite(PropertyNames names, byte[] suffix) {
        this.names = names;
        this.suffix = suffix;
    }

    BatchRewrite begin(String topic, BatchedWaits waits) {
        this.topic = topic;
        this.waits = waits;
        return this;
    }

    void end() {
        waits = null;
    }

    @Override
    public void message(int index, int bodyBytes) {
        needsFilter = false;
        mayWait = false;
    }

    @Override
    public boolean looksAt(byte first) {
        return names.mayBeForbidden(first);
    }

    @Override
    public void property(byte[] text, int start, int end) {
        Treatment treatment = treatmentOf(text, start, end);
        needsFilter |= !stays(treatment);
        mayWait |=
                treatment == Treatment.START_TIME
                        || (treatment != Treatment.DROP && !stays(treatment));
    }

    @Override
    public int maxAddedBytes() {
        return 1 + suffix.length;
    }

    @Override
    public int rewrite(byte[] text, int start, int end) {
        if (mayWait) {
            waits.check(topic, text, start, end - start);
        }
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
        int to = start;
        int from = start;
        while (from < end) {
            int entryEnd = PropertyScanner.valueEnd(text, from, end);
            if (stays(treatmentOf(text, from, entryEnd))) {
                System.arraycopy(text, from, text, to, entryEnd - from);
                to += entryEnd - from;
                text[to++] = VALUE_END;
            }
            from = entryEnd + 1;
        }
        return to;
    }

    private Treatment treatmentOf(byte[] text, int start, int end) {
        int nameEnd = PropertyScanner.nameEnd(text, start, end);
        boolean isMalformed = nameEnd == start || nameEnd >= end - 1;
        return isMalformed ? Treatment.DROP : names.of(text, start, nameEnd - start);
    }

    private static boolean stays(Treatment treatment) {
        return switch (treatment) {
            case KEEP, UNIQUE_KEY, WAIT, START_TIME, SHARDING_KEY, PRIORITY, REQUESTER -> true;
            case DROP, TRANSACTION, DELAY_LEVEL, DELAY_SECONDS, DELAY_MILLIS, DELIVER_AT -> false;
            case ADDRESS, DROPPED_ADDRESS -> throw LightSends.inBatch();
        };
    }
}
