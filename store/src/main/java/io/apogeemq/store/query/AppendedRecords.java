package io.apogeemq.store.query;

import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedSlice;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Finds records by physical offset as soon as they are staged. They may still be lost, so nothing
 * read here may reach a client before the log is confirmed up to there.
 *
 * <p>Threads: confined to one thread at a time, which may wait for the disk.
 */
public final class AppendedRecords {
    private final CommitLog log;
    private final RecordProbe probe;

    /**
     * @param checksumsFrom from this physical offset on a record without a checksum of the whole is damaged
     */
    public AppendedRecords(CommitLog log, LongSupplier checksumsFrom) {
        this.log = log;
        this.probe = new RecordProbe(new RecordScanner(checksumsFrom));
    }

    /** The verified record; empty if it has expired, is damaged, or could not be written. */
    public Optional<MappedSlice> at(long physicalOffset) {
        if (physicalOffset >= log.writtenOffset()) {
            log.appends().writeStaged();
        }
        long written = log.writtenOffset();
        MappedFile file = log.files().find(physicalOffset).orElse(null);
        if (file == null || physicalOffset >= written || !file.tryLease()) {
            return Optional.empty();
        }
        probe.forget();
        if (probe.inspect(file, physicalOffset, written) != RecordCheck.VALID) {
            file.release();
            return Optional.empty();
        }
        int position = (int) (physicalOffset - file.firstOffset());
        return Optional.of(file.leasedSlice(position, probe.scanner().recordBytes()));
    }
}
