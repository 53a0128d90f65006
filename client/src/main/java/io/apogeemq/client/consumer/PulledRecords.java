package io.apogeemq.client.consumer;

import io.apogeemq.client.compress.UnpackedMessages;
import io.apogeemq.common.message.MessageExt;
import java.time.Duration;
import java.util.List;

/**
 * The records of one answer. Compressed batches are unpacked part by part, as their queue gets room.
 * So a large answer takes little memory, and the threads that consume it share the work.
 *
 * <p>Threads: owned by the running step of its {@link PullLoop}.
 */
final class PulledRecords {
    /** The last part takes all that is left, since the steps of a loop may call each other. */
    private static final int MAX_PARTS = 16;

    /** An older rest is pulled again, so that a consumer that has become slow learns of resets. */
    private static final long FRESH_NANOS = Duration.ofSeconds(1).toNanos();

    private final long nextOffset;
    private final long arrivedNanos;
    private final boolean hasBatch;
    private List<MessageExt> rest;
    private int parts;

    /** @param nextOffset behind the records, as the broker says */
    PulledRecords(List<MessageExt> records, long nextOffset, long arrivedNanos) {
        this.rest = records;
        this.nextOffset = nextOffset;
        this.arrivedNanos = arrivedNanos;
        this.hasBatch = UnpackedMessages.hasBatch(records);
    }

    static PulledRecords none() {
        return new PulledRecords(List.of(), 0, 0);
    }

    /** Whether the answer came with a batch to unpack. */
    boolean hasBatch() {
        return hasBatch;
    }

    boolean hasNext(long nowNanos) {
        return !rest.isEmpty() && nowNanos - arrivedNanos < FRESH_NANOS;
    }

    /** Unpacks the records that begin within so many messages from the offset on, and at least one. */
    UnpackedMessages next(long fromOffset, int messages) {
        List<MessageExt> records = rest;
        rest = List.of(); // if unpacking fails or stops early, the rest would follow a gap
        if (!hasBatch) {
            return new UnpackedMessages(records, nextOffset);
        }
        int end = ++parts < MAX_PARTS ? 1 : records.size();
        while (end < records.size() && records.get(end).queueOffset() < fromOffset + messages) {
            end++;
        }
        if (end == records.size()) {
            return UnpackedMessages.of(records, fromOffset, nextOffset);
        }
        long endOffset = records.get(end).queueOffset();
        UnpackedMessages part = UnpackedMessages.of(records.subList(0, end), fromOffset, endOffset);
        if (part.nextOffset() == endOffset) {
            rest = records.subList(end, records.size());
        }
        return part;
    }
}
