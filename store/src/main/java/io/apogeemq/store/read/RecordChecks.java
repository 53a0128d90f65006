package io.apogeemq.store.read;

import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedFile;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the records that are read, and reports the damaged ones.
 *
 * <p>Threads: safe for any thread.
 *
 * <p>Errors: a damaged record is counted, and logged once for each MiB of the log.
 */
final class RecordChecks {

    private static final Logger log = LoggerFactory.getLogger(RecordChecks.class);
    private static final int LOGGED_RANGE_BITS = 20;
    private static final int MAX_LOGGED_RANGES = 1000;

    private final CommitLog commitLog;
    private final ColdRead coldRead;
    private final LongSupplier checksumsFrom;
    private final ThreadLocal<RecordProbe> probes;
    private final LongAdder damaged = new LongAdder();
    private final Set<Long> loggedRanges = ConcurrentHashMap.newKeySet();

    /**
     * @param checksumsFrom records from this physical offset on end with a checksum of the whole
     *     record
     */
    RecordChecks(CommitLog commitLog, ColdRead coldRead, LongSupplier checksumsFrom) {
        this.probes =
                ThreadLocal.withInitial(() -> new RecordProbe(new RecordScanner(checksumsFrom)));
        this.commitLog = commitLog;
        this.coldRead = coldRead;
        this.checksumsFrom = checksumsFrom;
    }

    /** Verifies the record at an offset of a leased file, and leaves it in the {@link #scanner}. */
    boolean isValid(MappedFile file, long physicalOffset, long limit) {
        RecordCheck check =
                coldRead.isInMemory(file, physicalOffset)
                        ? probe().inspectInMemory(file, physicalOffset, limit)
                        : probe().inspect(file, physicalOffset, limit);
        return check == RecordCheck.VALID;
    }

    /** Whether the record must contain its queue offset, as ours do. Hot: one comparison. */
    boolean isNumberedByUs(long physicalOffset) {
        return physicalOffset >= checksumsFrom.getAsLong();
    }

    /** A probe for records on the disk. Taken once per read, while the data stays in memory. */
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
