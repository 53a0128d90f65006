package io.apogeemq.store.read;

import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.queue.ConsumeQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which records need a checksum verification before they are returned. Records that this
 * process wrote and that are still in memory are trusted; others may have been damaged on disk.
 *
 * <p>Threads: safe for any thread.
 *
 * <p>Errors: a damaged record is counted, and logged once for each MiB of the log.
 */
final class RecordTrust {

    private static final Logger log = LoggerFactory.getLogger(RecordTrust.class);
    private static final int LOGGED_RANGE_BITS = 20;
    private static final int MAX_LOGGED_RANGES = 1000;
    private static final int MAX_HEAD_BYTES = 64 * 1024;

    private final CommitLog commitLog;
    private final ColdRead coldRead;
    private final long openedAt;
    private final LongSupplier checksumsFrom;
    private final ThreadLocal<RecordProbe> probes;
    private final LongAdder damaged = new LongAdder();
    private final Set<Long> loggedRanges = ConcurrentHashMap.newKeySet();

    /**
     * @param openedAt end of the log when the store was opened
     * @param checksumsFrom records from this physical offset on end with a checksum of the whole
     *     record
     */
    RecordTrust(CommitLog commitLog, ColdRead coldRead, long openedAt, LongSupplier checksumsFrom) {
        this.probes =
                ThreadLocal.withInitial(() -> new RecordProbe(new RecordScanner(checksumsFrom)));
        this.commitLog = commitLog;
        this.coldRead = coldRead;
        this.openedAt = openedAt;
        this.checksumsFrom = checksumsFrom;
    }

    /** Whether the checksum can be skipped. Hot: three comparisons. */
    boolean isTrusted(long physicalOffset) {
        return physicalOffset >= openedAt
                && !coldRead.mayBeEvicted(physicalOffset, commitLog.writtenOffset());
    }

    /** Whether the record must contain its queue offset, as ours do. Hot: one comparison. */
    boolean isNumberedByUs(long physicalOffset) {
        return physicalOffset >= checksumsFrom.getAsLong();
    }

    /** A probe for untrusted records. Taken once per read, while the data stays in memory. */
    RecordProbe probe() {
        RecordProbe probe = probes.get();
        probe.forget();
        return probe;
    }

    /** Parses records that are known to be readable; valid until the next call. */
    RecordScanner scanner() {
        return probes.get().scanner();
    }

    /**
     * Whether the beginning of a record can be read, which is all of a usual one; the file is leased.
     *
     * @param length as its entry has it, which may be damaged
     */
    boolean canReadHead(RecordProbe probe, MappedFile file, long physicalOffset, int length) {
        int position = (int) (physicalOffset - file.firstOffset());
        return probe.canRead(file, position, Math.min(length, MAX_HEAD_BYTES));
    }

    /** Verifies the checksum of a record and that it belongs to the queue, if any; the file is leased. */
    boolean isIntact(RecordProbe probe, MappedFile file, long physicalOffset, ConsumeQueue queue) {
        return probe.inspect(file, physicalOffset, file.endOffset()) == RecordCheck.VALID
                && (queue == null || queue.mayHold(probe.scanner()));
    }

    /**
     * Reports a record that could not be read; true if it is being repaired, or has just been.
     *
     * @param repairsBefore {@link DamageReports#repairs} before that read
     */
    boolean awaitsRepair(long physicalOffset, long repairsBefore) {
        DamageReports damage = commitLog.damage();
        if (physicalOffset < commitLog.minOffset() || physicalOffset >= commitLog.writtenOffset()) {
            return false;
        }
        if (!damage.isRepairable()) {
            damage.sighted(physicalOffset);
            return false;
        }
        if (!isValid(physicalOffset)) {
            return damage.report(physicalOffset);
        }
        return damage.firstPending() != DamageReports.NONE || damage.repairs() != repairsBefore;
    }

    private boolean isValid(long physicalOffset) {
        MappedFile file = commitLog.files().find(physicalOffset).orElse(null);
        if (file == null || !file.tryLease()) {
            return false;
        }
        try {
            return probe().inspect(file, physicalOffset, commitLog.writtenOffset())
                    == RecordCheck.VALID;
        } finally {
            file.release();
        }
    }

    /** Counts and logs a damaged record, which consumers don't get. */
    void report(ReadRequest at, long physicalOffset) {
        commitLog
                .damage()
                .passed(
                        new DamageReports.Passed(
                                at.topic(), at.queueId(), at.queueOffset(), physicalOffset));
        damaged.increment();
        commitLog.damage().sighted(physicalOffset);
        if (loggedRanges.size() < MAX_LOGGED_RANGES
                && loggedRanges.add(physicalOffset >>> LOGGED_RANGE_BITS)) {
            log.error(
                    "record is damaged or can't be read, consumers do not get it; more of them within the same MiB are only"
                            + " counted: run 'mqadmin storeVerify' file={} physicalOffset={}",
                    commitLog
                            .files()
                            .find(physicalOffset)
                            .map(file -> file.path().toString())
                            .orElse(""),
                    physicalOffset);
        }
    }

    /** Number of times a damaged record was skipped. */
    long damaged() {
        return damaged.sum();
    }
}
