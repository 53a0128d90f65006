package io.apogeemq.broker.pop;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;

/** Reads the message of a lease. */
final class OneMessage {
    private OneMessage() {}

    static ReadRequest at(PopQueue queue, long offset) {
        return new ReadRequest(
                queue.topic(), queue.queueId(), offset, 1, Integer.MAX_VALUE, EntryFilter.ALL);
    }

    /** Whether the read shows that the message has expired or is damaged, rather than not readable just now. */
    static boolean isGone(ReadResult result, long offset) {
        if (result instanceof ReadResult.Found found) { // the store skips what is damaged
            return found.nextOffset() > offset + 1
                    && found.slices().get(0).buffer().getLong(RecordLayout.QUEUE_OFFSET) > offset;
        }
        return (result instanceof ReadResult.NoMatchUntil none && none.nextOffset() > offset)
                || (result instanceof ReadResult.OutOfRange range && offset < range.minOffset());
    }
}
