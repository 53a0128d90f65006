package io.apogeemq.broker.send;

import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.BatchCheck;

/**
 * Does for the messages of a batch what {@link PropertyRewrite} does for a single one, within the
 * record: removes broker-only properties, and adds region, trace switch and cluster.
 *
 * <p>As in RocketMQ, the messages of a batch arrive at once, whatever their properties say. Those that
 * ask for a delay or a transaction are removed, so that consumers don't take the message for such a one.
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
    private StartTimes startTimes; // null between batches
    private String topic = "";
    private boolean needsFilter; // the current message

    /**
     * @param suffix encoded properties added to every message
     */
    BatchRewrite(PropertyNames names, byte[] suffix) {
        this.names = names;
        this.suffix = suffix;
    }

    BatchRewrite begin(String topic, StartTimes startTimes) {
        this.topic = topic;
        this.startTimes = startTimes;
        return this;
    }

    void end() {
        startTimes = null;
    }

    @Override
    public void message(int index, int bodyBytes) {
        needsFilter = false;
    }

    @Override
    public boolean looksAt(byte first) {
        return names.mayBeForbidden(first);
    }

    @Override
    public void property(byte[] text, int start, int end) {
        startTimes.checkInBatch(topic, text, start, end);
        needsFilter = needsFilter || !stays(text, start, end);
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
        int to = start;
        int from = start;
        while (from < end) {
            int entryEnd = PropertyScanner.valueEnd(text, from, end);
            if (stays(text, from, entryEnd)) {
                System.arraycopy(text, from, text, to, entryEnd - from);
                to += entryEnd - from;
                text[to++] = VALUE_END;
            }
            from = entryEnd + 1;
        }
        return to;
    }

    private boolean stays(byte[] text, int start, int end) {
        int nameEnd = PropertyScanner.nameEnd(text, start, end);
        if (nameEnd == start || nameEnd >= end - 1) {
            return false; // malformed
        }
        return switch (names.of(text, start, nameEnd - start)) {
            case KEEP, UNIQUE_KEY, WAIT, START_TIME, SHARDING_KEY, PRIORITY, REQUESTER -> true;
            case DROP, TRANSACTION, DELAY_LEVEL, DELAY_SECONDS, DELAY_MILLIS, DELIVER_AT -> false;
            case ADDRESS, DROPPED_ADDRESS -> throw LightSends.inBatch();
        };
    }
}
