package io.apogeemq.store.repair;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.replica.RecordMark;
import io.apogeemq.store.replica.ReplicaLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the log of an open store, wherever {@link DamageReports} has a report.
 *
 * <p>Threads: owns {@code repair} from the first report on, which waits for the disk and the network. The public
 * methods are for any thread that may wait for the disk.
 */
public final class LogRepairs implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LogRepairs.class);

    private static final Duration RETRY_IF_UNANSWERED = Duration.ofSeconds(30);
    private static final Duration RETRY_IF_LACKING = Duration.ofMinutes(10);

    /** The dispatch does not run before the store is started. It restores the entries then. */
    private static final Duration DISPATCH_PATIENCE = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofMillis(10);

    private static final String UNPROVEN =
            "nothing proves that the records of another member are of this log's history";

    private final Repairer repairer;
    private final CommitLog commitLog;
    private final DamageReports reports;
    private final ReplicaLog records;
    private final SkippedRecords skipped;
    private final LongSupplier checksumsFrom;
    private final ThreadLocal<RecordProbe> probes;
    private final Clock clock;
    private final Loops loops;
    private Loop thread; // guarded by this; null before the first report
    private volatile boolean isClosed; // written under this

    private volatile List<LogSpan> mendedAtStart = List.of();
    private volatile boolean hasNewPatience;
    private final AtomicBoolean hasNewCopy = new AtomicBoolean();

    // confined to repair
    private String trouble = ""; // of this turn
    private boolean isTroubled; // were all turns since troubledNanos
    private long troubledNanos;
    private long retryNanos; // when what is lost is tried again

    public LogRepairs(
            Repairer repairer,
            CommitLog commitLog,
            ReplicaLog records,
            SkippedRecords skipped,
            LongSupplier checksumsFrom,
            Clock clock,
            Loops loops) {
        this.repairer = repairer;
        this.commitLog = commitLog;
        this.reports = commitLog.damage();
        this.records = records;
        this.skipped = skipped;
        this.checksumsFrom = checksumsFrom;
        this.probes =
                ThreadLocal.withInitial(() -> new RecordProbe(new RecordScanner(checksumsFrom)));
        this.clock = clock;
        this.loops = loops;
    }

    /** Takes reports from now on. */
    public void open() {
        mendedAtStart = repairer.opened();
        LogCopies copies = repairer.copies();
        reports.repairedBy(copies::mayExist, copies::holdsConsumers, this::wake);
        if (reports.isRepairable()) {
            expectCopies();
        }
    }

    /** An earlier run may have skipped what this start has repaired. Call when the dispatch runs, before any append. */
    public void restoreSkipped() {
        for (LogSpan mended : mendedAtStart) {
            long end = Math.min(mended.to(), commitLog.writtenOffset()); // a cut may have followed
            try {
                if (mended.from() < end) {
                    clock.awaitEnd(
                            skipped.restore(new LogSpan(mended.from(), end)), DISPATCH_PATIENCE);
                }
            } catch (IOException e) {
                log.error(
                        "repaired messages can't be put into their queues, run 'mqstore rebuild' from={}",
                        mended.from(),
                        e);
            }
        }
    }

    /** Another broker has this log too, so a lost oldest file is worth noticing. */
    public void expectCopies() {
        try {
            commitLog.logStart().keep();
        } catch (IOException e) {
            log.warn("the start of the log can't be saved, check the disk", e);
        }
    }

    private synchronized void wake() {
        if (thread != null) {
            thread.wake();
        } else if (!isClosed) {
            thread = loops.loop("repair", this::turn, this::ended).start();
        }
    }

    private void ended(Throwable cause) {
        log.error("the log is no longer repaired, restart this broker", cause);
        stopTakingReports();
    }

    private void stopTakingReports() {
        reports.repairedBy(() -> false, () -> false, () -> {});
        reports.pending().keySet().forEach(reports::settle);
    }

    // ---- finders

    /** The reports, and what has become of them. */
    public DamageReports reports() {
        return reports;
    }

    public Repairer.Counts counts() {
        return repairer.counts();
    }

    /**
     * Verifies the records between two offsets, both included, and the rest of their batches.
     *
     * @return whether one of them is damaged and is being repaired
     */
    public boolean isRepairing(long from, long to) {
        if (!reports.isRepairable()
                || from >= commitLog.writtenOffset()
                || to < commitLog.minOffset()) {
            return false;
        }
        RecordProbe probe = probes.get();
        probe.forget();
        long written = commitLog.writtenOffset();
        long last = to;
        long at = reports.behindLost(from) > from ? from : recordBefore(from);
        while (at <= last && at < written) {
            MappedFile file = commitLog.files().find(at).filter(MappedFile::tryLease).orElse(null);
            RecordScanner.RecordCheck check = RecordScanner.RecordCheck.DAMAGED;
            if (file != null) {
                try {
                    check = probe.inspect(file, at, written);
                } finally {
                    file.release();
                }
            }
            if (check == RecordScanner.RecordCheck.VALID) {
                at += probe.scanner().recordBytes();
                last = Math.max(last, at + probe.scanner().batchBytesBehind() - 1);
            } else if (check == RecordScanner.RecordCheck.BLANK
                    || (file != null && file.endOffset() - at < RecordLayout.BLANK_BYTES)) {
                at = file.endOffset();
            } else if (reports.behindLost(at) > at) {
                at = reports.behindLost(at);
            } else {
                return at >= commitLog.minOffset() && reports.report(at);
            }
        }
        return false;
    }

    /** Returns when the log at an offset is intact, or given up. */
    public void awaitRepair(long physicalOffset) {
        while (isRepairing(physicalOffset, physicalOffset)) {
            pause();
        }
    }

    /**
     * Waits for the repair of the end of the log. No later record proves the history there, so the repair may stop
     * although another member has the rest.
     *
     * @return in that case the end of the last intact record, from which replication can fetch the rest
     */
    public OptionalLong awaitRepairOfEnd() {
        long end = commitLog.writtenOffset();
        long from = recordBefore(end);
        while (reports.lost().stream().noneMatch(it -> it.to() > from)
                && isRepairing(from, end - 1)) {
            pause();
        }
        return isEndUnproven()
                ? records.lastRecord(end).stream().mapToLong(RecordMark::endOffset).findAny()
                : OptionalLong.empty();
    }

    /** Whether the log ends in damage for which another member has records, which only replication can fetch. */
    public boolean isEndUnproven() {
        long end = commitLog.writtenOffset();
        return reports.lost().stream().anyMatch(it -> it.to() >= end && it.why().equals(UNPROVEN));
    }

    /** Lets readers wait again for what was given up: the members may have been waiting for this broker to serve. */
    public void tryAgain() {
        if (!reports.lost().isEmpty()) {
            hasNewPatience = true;
            reports.reportLostAgain();
        }
    }

    /** Asks a member that is new or back for what was given up, before more readers pass it. */
    public void askNewCopy() {
        hasNewCopy.set(true);
        if (reports.firstPending() != DamageReports.NONE || !reports.lost().isEmpty()) {
            wake();
        }
    }

    /** Waits a moment for the repair that a read has found under way. */
    public void pause() {
        if (isClosed) {
            throw new UncheckedIOException(
                    new IOException("the store was closed during a repair of its log"));
        }
        clock.awaitEnd(new CompletableFuture<>(), POLL);
    }

    /** Unverified bytes of this log for another member, up to the end of their file. */
    public ByteBuffer read(long from, int maxBytes) throws IOException {
        long length = Math.min(maxBytes, commitLog.writtenOffset() - from);
        return length <= 0 ? ByteBuffer.allocate(0) : repairer.read(from, (int) length);
    }

    /** The damaged part of the log that has an offset, if there is one. */
    public Optional<LogSpan> damageAt(long offset) throws IOException {
        long written = commitLog.writtenOffset();
        if (offset < commitLog.minOffset() || offset >= written) {
            return Optional.empty();
        }
        return repairer.find(
                        recordBefore(offset), offset, written, new RecordScanner(checksumsFrom))
                .map(Damage::span)
                .filter(it -> it.from() <= offset);
    }

    /** The first damaged part between two record boundaries. */
    public Optional<LogSpan> damageBetween(long from, long to) throws IOException {
        return repairer.find(from, to - 1, to, new RecordScanner(checksumsFrom)).map(Damage::span);
    }

    /** Whether damage begins between a record boundary and any offset. */
    public boolean hasDamage(long from, long to) throws IOException {
        return repairer.find(
                        from, to - 1, commitLog.writtenOffset(), new RecordScanner(checksumsFrom))
                .filter(it -> it.span().from() < to)
                .isPresent();
    }

    /** Where the last intact record begins that ends at or below an offset; else the log. */
    private long recordBefore(long physicalOffset) {
        return records.lastRecord(physicalOffset)
                .map(RecordMark::physicalOffset)
                .orElse(commitLog.minOffset());
    }

    // ---- the thread

    private long turn() {
        SortedMap<Long, Long> pending = reports.pending();
        boolean isHurried = hasNewCopy.getAndSet(false);
        boolean retries =
                !reports.lost().isEmpty() && (isHurried || clock.nanoTime() - retryNanos >= 0);
        if (retries) {
            reports.lost().forEach(lost -> pending.putIfAbsent(lost.from(), clock.nanoTime()));
        }
        if (!pending.isEmpty()) {
            boolean hadLost = !reports.lost().isEmpty();
            repair(pending);
            long next =
                    clock.nanoTime()
                            + (isTroubled ? RETRY_IF_UNANSWERED : RETRY_IF_LACKING).toNanos();
            retryNanos = retries || !hadLost || next - retryNanos < 0 ? next : retryNanos;
        }
        if (reports.firstPending() != DamageReports.NONE) {
            return isTroubled ? Repairer.RETRY.toNanos() : 0;
        }
        return reports.lost().isEmpty()
                ? Loop.UNTIL_WOKEN
                : Math.max(1, retryNanos - clock.nanoTime());
    }

    private void repair(SortedMap<Long, Long> pending) {
        if (!isTroubled || hasNewPatience) {
            hasNewPatience = false;
            troubledNanos = clock.nanoTime();
        }
        trouble = "";
        try (Repairer.Attempt attempt = repairer.attempt(() -> !isClosed)) {
            while (!pending.isEmpty() && !isClosed) {
                long offset = pending.firstKey();
                Tried tried = tryAt(attempt, offset, pending.get(offset));
                SortedMap<Long, Long> covered = pending.headMap(Math.max(tried.end(), offset + 1));
                if (tried.isSettled()) {
                    covered.keySet().forEach(reports::settle);
                }
                covered.clear();
            }
        }
        isTroubled = !trouble.isEmpty();
    }

    /** The end of what was looked at, and whether the readers there can go on. */
    private record Tried(long end, boolean isSettled) {}

    private Tried tryAt(Repairer.Attempt attempt, long offset, long foundNanos) {
        try {
            return repairAt(attempt, offset, foundNanos);
        } catch (IOException | UncheckedIOException e) {
            var span = new LogSpan(offset, offset + 1);
            return conclude(
                    span,
                    new Repairer.Outcome(
                            List.of(),
                            List.of(span),
                            "this store fails: " + e.getMessage(),
                            false,
                            List.of()));
        }
    }

    private Tried repairAt(Repairer.Attempt attempt, long offset, long foundNanos)
            throws IOException {
        long written = commitLog.writtenOffset();
        RecordScanner scanner = new RecordScanner(checksumsFrom);
        Optional<Damage> found =
                offset < commitLog.minOffset() || offset >= written
                        ? Optional.empty()
                        : repairer.find(recordBefore(offset), offset, written, scanner);
        if (found.isEmpty() || found.get().span().from() > offset) {
            if (found.isPresent() || scanner.physicalOffset() != offset) {
                reports.isWithinRecord(offset);
            }
            if (offset >= commitLog.minOffset() && offset < written) {
                // An operator, or a repair that has failed halfway, may have added its file.
                commitLog.openRestoredFiles(offset, offset + 1);
            }
            reports.replaceLost(offset, offset + 1, List.of());
            reports.replaceAwaited(offset, offset + 1, List.of());
            return new Tried(offset, true);
        }
        LogSpan span = found.get().span();
        Repairer.Outcome outcome = attempt.mend(found.get(), scanner, foundNanos);
        try {
            commitLog.openRestoredFiles(span.from(), span.to());
            for (LogSpan mended : outcome.mended()) {
                clock.awaitEnd(skipped.restore(mended), DISPATCH_PATIENCE);
            }
        } finally {
            if (!outcome.mended().isEmpty()) {
                reports.repaired();
            }
        }
        if (span.to() <= offset) { // only an intact record can lie in between
            reports.isWithinRecord(offset);
        }
        return conclude(span, outcome);
    }

    private Tried conclude(LogSpan span, Repairer.Outcome outcome) {
        List<LogSpan> left = outcome.left();
        String why = outcome.trouble();
        trouble = why.isEmpty() ? trouble : why;
        reports.forgetAwaitedBelow(commitLog.minOffset());
        reports.replaceAwaited(
                span.from(),
                span.to(),
                left.stream()
                        .filter(any -> !outcome.silent().isEmpty())
                        .map(it -> new DamageReports.Awaited(it.from(), it.to(), outcome.silent()))
                        .toList());
        boolean mayWait =
                hasNewPatience
                        || clock.nanoTime() - troubledNanos
                                < repairer.copies().patience().toNanos();
        if (isClosed || (!why.isEmpty() && mayWait)) {
            return new Tried(span.to(), false);
        }
        String lack = why.isEmpty() ? "no other member has it intact" : why;
        String reason = outcome.isUnproven() ? UNPROVEN : lack;
        for (LogSpan lost : left) {
            if (reports.behindLost(lost.from()) == lost.from()) {
                log.error(
                        "the log is damaged and can't be repaired, {} from={} to={} why={}",
                        reports.firstAwaited(lost.from(), lost.from()) == DamageReports.NONE
                                ? "readers go on after it"
                                : "its consumers wait until the member is back or 'mqadmin skipMessage' moves them",
                        lost.from(),
                        lost.to(),
                        reason);
            }
        }
        reports.replaceLost(
                span.from(),
                span.to(),
                left.stream()
                        .map(it -> new DamageReports.Lost(it.from(), it.to(), reason))
                        .toList());
        return new Tried(span.to(), true);
    }

    @Override
    public void close() {
        Loop last;
        synchronized (this) {
            isClosed = true;
            last = thread;
        }
        if (last != null) {
            last.close();
        }
    }
}
