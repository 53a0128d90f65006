package io.apogeemq.store.read;

import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.queue.ConsumeQueueEntry;
import io.apogeemq.store.queue.EntryBuffer;
import java.util.Optional;

/**
 * Returns the tag hash of an entry. RocketMQ may have written the address of an extension instead,
 * which may be missing and only repeats the record: then the record is read. Source: store spec,
 * "ConsumeQueue", section 3.
 *
 * <p>Threads: any, no locks.
 */
final class EntryTags {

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
