package io.apogeemq.broker.state;

import io.apogeemq.common.io.BinarySearch;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageReads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the changes in the log in order, as far as they are confirmed. Damaged ones are skipped: each entry stands
 * alone, so those behind the damage are still true.
 *
 * <p>Threads: guarded by the lock of the journal.
 */
final class StateReader {
    private static final Logger log = LoggerFactory.getLogger(StateReader.class);
    private static final String TOPIC = TopicName.BROKER_STATE;

    /** Takes one change, with its physical offsets. */
    interface Target {
        void apply(List<StateEntry> entries, long startOffset, long endOffset);
    }

    private final MessageReads store;
    private final StateRecords records;
    private long next; // queue offset
    private long changeStart; // physical offset

    /** Begins at a physical offset. */
    StateReader(MessageReads store, long from, StateRecords records) {
        this.store = store;
        this.records = records;
        next =
                BinarySearch.first(
                        store.minOffset(TOPIC, 0),
                        store.maxOffset(TOPIC, 0),
                        it -> store.physicalOffset(TOPIC, 0, it) >= from);
    }

    boolean hasMore() {
        return next < store.maxOffset(TOPIC, 0);
    }

    /** Physical offset of the first change that is not read yet; 2^63-1 if there is none. */
    long firstUnread() {
        return store.physicalOffset(TOPIC, 0, next);
    }

    /** Reads the changes below a physical offset. */
    void read(long below, Target target) {
        store.readToEnd(
                TOPIC,
                0,
                Math.max(next, store.minOffset(TOPIC, 0)),
                slice -> {
                    ByteBuffer bytes = slice.buffer().duplicate();
                    int first = bytes.position();
                    while (bytes.hasRemaining()) {
                        MessageExt record = RecordDecoder.decode(bytes);
                        if (record.physicalOffset() < below) {
                            take(record, slice.physicalOffset() + bytes.position() - first, target);
                        }
                    }
                });
    }

    private void take(MessageExt record, long endOffset, Target target) {
        if (record.queueOffset() != next) {
            records.discard();
        }
        next = record.queueOffset() + 1;
        if (records.waitingParts() == 0) {
            changeStart = record.physicalOffset();
        }
        try {
            List<StateEntry> entries = records.accept(record.body());
            if (!entries.isEmpty()) {
                target.apply(entries, changeStart, endOffset);
            }
        } catch (IOException | RuntimeException e) { // or no later change would ever be applied
            log.error(
                    "a change of the broker's tables can't be read and is skipped physicalOffset={}",
                    record.physicalOffset(),
                    e);
        }
    }
}
