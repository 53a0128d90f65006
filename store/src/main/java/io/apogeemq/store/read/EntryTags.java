package io.apogeemq.store.read;

import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.queue.ConsumeQueueEntry;
import io.apogeemq.store.queue.EntryBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Returns the tag hash of an entry. RocketMQ may have written the address of an extension instead,
 * which may be missing and only repeats the record: then the record is read. Source: store spec,
 * "ConsumeQueue", section 3.
 *
 * <p>Entries have no checksum. So a hash lets a filter skip a message only after one record of that topic has shown it.
 *
 * <p>Threads: any, no locks.
 */
final class EntryTags {

    private static final int SLOT_BITS = 14;
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    /** Verified pairs of a topic and a hash. One that takes the slot of another costs that a further read. */
    private final AtomicLongArray verified = new AtomicLongArray(1 << SLOT_BITS);

    private final CommitLog commitLog;
    private final RecordChecks checks;

    EntryTags(CommitLog commitLog, RecordChecks checks) {
        this.commitLog = commitLog;
        this.checks = checks;
    }

    /** Hot: one comparison, unless RocketMQ wrote the entry. */
    long of(EntryBuffer entries, int index) {
        long code = entries.tagsCode(index);
        return ConsumeQueueEntry.isExtensionAddress(code)
                ? ofRecord(entries.physicalOffset(index), code)
                : code;
    }

    /** Whether a filter may skip an entry without a look at its record. Hot: allocates nothing. */
    boolean isVerified(String topic, EntryBuffer entries, int index) {
        long code = entries.tagsCode(index);
        long key = keyOf(topic, code);
        return verified.getOpaque(slotOf(key)) == key
                || ConsumeQueueEntry.isExtensionAddress(code)
                || topic.equals(TopicName.SCHEDULE); // its entries have due times
    }

    /** Whether the record of an entry is intact, and has the entry's hash. May wait for the disk. */
    boolean verify(String topic, EntryBuffer entries, int index) {
        long code = entries.tagsCode(index);
        if (ofRecord(entries.physicalOffset(index), ~code) != code) {
            return false;
        }
        long key = keyOf(topic, code);
        verified.setOpaque(slotOf(key), key);
        return true;
    }

    private static long keyOf(String topic, long code) {
        return ((topic.hashCode() | 1L << Integer.SIZE) * SPREAD + code) * SPREAD;
    }

    private static int slotOf(long key) {
        return (int) (key >>> (Long.SIZE - SLOT_BITS));
    }

    private long ofRecord(long physicalOffset, long otherwise) {
        Optional<MappedFile> found = commitLog.files().find(physicalOffset);
        if (found.isEmpty() || !found.get().tryLease()) {
            return otherwise;
        }
        MappedFile file = found.get();
        try {
            return checks.isValid(file, physicalOffset, file.endOffset())
                    ? checks.scanner().tagHash()
                    : otherwise;
        } finally {
            file.release();
        }
    }
}
