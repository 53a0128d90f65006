package io.apogeemq.store.repair;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.checkpoint.StoreCheckpoint;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogStart;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the files of one log from its copies, and counts the repairs. It outlives the openings of its store.
 *
 * <p>Threads: one at a time repairs, which may wait for the disk and the network; any reads the counts.
 */
public final class Repairer {

    private static final Logger log = LoggerFactory.getLogger(Repairer.class);

    /** Between two attempts to reach a copy. */
    static final Duration RETRY = Duration.ofMillis(200);

    /** An attempt that knows so many copies takes no further neighbour. */
    private static final int MAX_COPIES = 64;

    /**
     * The repairs so far.
     *
     * @param lastMillis when the last one ended
     * @param lastTook from the discovery of that damage until its bytes were flushed
     */
    public record Counts(long repairs, long bytes, long lastMillis, Duration lastTook) {}

    /**
     * What an attempt has done.
     *
     * @param left what is still damaged
     * @param trouble why a later attempt may do more; empty if all copies have answered
     * @param isUnproven whether a copy has records for what is left, which may be of another history
     * @param silent the copies that have not answered
     */
    record Outcome(
            List<LogSpan> mended,
            List<LogSpan> left,
            String trouble,
            boolean isUnproven,
            List<String> silent) {}

    private final StoreFiles files;
    private final StoreLayout layout;
    private final int fileBytes;
    private final LogCopies copies;
    private final Clock clock;
    private volatile Counts counts = new Counts(0, 0, 0, Duration.ZERO);
    private final AtomicLong attempts = new AtomicLong();
    private long waitedNanos; // for copies, since the store was last open
    private final List<LogSpan> mendedWhileClosed = new ArrayList<>();

    public Repairer(
            StoreFiles files, StoreLayout layout, int fileBytes, LogCopies copies, Clock clock) {
        this.files = files;
        this.layout = layout;
        this.fileBytes = fileBytes;
        this.copies = copies;
        this.clock = clock;
    }

    public Counts counts() {
        return counts;
    }

    /** Grows while a repair waits for other copies, but not while this disk hangs. */
    public long attempts() {
        return attempts.get();
    }

    public LogCopies copies() {
        return copies;
    }

    // ---- a store that is not open

    /** Restores the files that are missing or too short, if later ones have records. Takes the store's lock for that. */
    public void restoreFiles() throws IOException {
        List<LogFile> all = copies.mayExist() ? files().log() : List.of();
        if (all.isEmpty()
                || all.stream()
                        .anyMatch(
                                it ->
                                        it.firstOffset() % fileBytes != 0
                                                || it.bytes() > fileBytes)) {
            return; // the start says what is wrong with the size
        }
        long from = LogStart.read(files, layout.logStartFile());
        long end = from;
        long recovered = StoreCheckpoint.read(files, layout.checkpointFile()).coveredBelow();
        for (LogFile file : all) {
            if (end < file.firstOffset()) {
                Closeable lock = files.lock(layout.lockFile());
                try {
                    // An open store fills a gap too, so only what recovery reads delays the start.
                    restoreFiles(from, file.firstOffset(), file.firstOffset() > recovered);
                } finally {
                    lock.close();
                }
            }
            from = file.firstOffset();
            end = file.endOffset();
        }
    }

    private void restoreFiles(long from, long to, boolean waits) throws IOException {
        Path first = layout.commitLogDir().resolve(StoreLayout.segmentName(from));
        repair(from, to - 1, Long.MAX_VALUE, new RecordScanner(), waits);
        if (!files.exists(first) && from % fileBytes == 0) {
            // The log still begins here. So readers wait for a member that has the file,
            // and no replica takes its loss for retention.
            files.createMarker(first);
        }
    }

    /**
     * Repairs the damage between two records, if others follow it. Takes the store's lock for that.
     *
     * @return where the first damage begins in which the logs of the copies end. All copies have answered, and one has
     *     records there, but no later record proves their history
     */
    public OptionalLong repairClosed(long from, long until) throws IOException {
        Closeable lock = files.lock(layout.lockFile());
        try {
            var found = StoreCheckpoint.read(files, layout.checkpointFile()).found();
            return repair(
                    from, until, Long.MAX_VALUE, new RecordScanner(found::checksumsFrom), true);
        } finally {
            lock.close();
        }
    }

    /** Unverified bytes of the log, up to the end of their file. Safe for any thread. */
    public ByteBuffer read(long from, int maxBytes) throws IOException {
        return files().read(from, maxBytes).bytes();
    }

    /**
     * Repairs all damage from a record boundary on. All calls before the store opens share one patience.
     *
     * @param until the search for damage ends with the record at this offset
     * @param limit where the log is known to end. With {@link Long#MAX_VALUE}, what no record follows is left alone
     * @return the number of bytes that were repaired
     */
    public long repair(long from, long until, long limit, RecordScanner scanner)
            throws IOException {
        long before = counts.bytes();
        repair(from, until, limit, scanner, true);
        return counts.bytes() - before;
    }

    private OptionalLong repair(
            long from, long until, long limit, RecordScanner scanner, boolean waits)
            throws IOException {
        OptionalLong unproven = OptionalLong.empty();
        long at = from;
        while (copies.mayExist() && at <= until && at < limit) {
            long foundNanos = clock.nanoTime();
            Optional<Damage> damage = find(at, until, limit, scanner);
            if (damage.isEmpty()) {
                break;
            }
            Outcome outcome;
            try (Attempt attempt = attempt(() -> true)) {
                outcome = attempt.mend(damage.get(), scanner, foundNanos);
            }
            mendedWhileClosed.addAll(outcome.mended());
            if (!waits
                    || outcome.trouble().isEmpty()
                    || waitedNanos >= copies.patience().toNanos()) {
                for (LogSpan left : outcome.left()) {
                    log.warn(
                            "no copy has repaired a damaged part of the log from={} to={}",
                            left.from(),
                            left.to());
                }
                if (unproven.isEmpty()
                        && outcome.isUnproven()
                        && outcome.trouble().isEmpty()
                        && !outcome.left().isEmpty()) {
                    unproven = OptionalLong.of(damage.get().span().from());
                }
                at = damage.get().span().to();
                continue;
            }
            if (waitedNanos == 0) {
                log.warn(
                        "the log is damaged, waiting for another copy from={} seconds={} why={}",
                        damage.get().span().from(),
                        copies.patience().toSeconds(),
                        outcome.trouble());
            }
            at = Math.max(at, damage.get().recordBefore());
            clock.awaitEnd(new CompletableFuture<>(), RETRY);
            waitedNanos += clock.nanoTime() - foundNanos;
        }
        return unproven;
    }

    /** Repairs the whole log of a store whose lock the caller holds; returns the number of bytes. */
    public long repairAll() throws IOException {
        List<LogFile> all = files().log();
        if (all.isEmpty()) {
            return 0;
        }
        StoreCheckpoint.Found checkpoint =
                StoreCheckpoint.read(files, layout.checkpointFile()).found();
        RecordScanner scanner = new RecordScanner(checkpoint::checksumsFrom);
        long start =
                Math.min(all.get(0).firstOffset(), LogStart.read(files, layout.logStartFile()));
        long flushed = Math.max(start, checkpoint.flushedOffset());
        return repair(start, flushed, flushed, scanner)
                + repair(flushed, Long.MAX_VALUE, Long.MAX_VALUE, scanner);
    }

    /** The store is open: its next start has all patience again. Returns what this start has repaired. */
    List<LogSpan> opened() {
        waitedNanos = 0;
        List<LogSpan> mended = List.copyOf(mendedWhileClosed);
        mendedWhileClosed.clear();
        return mended;
    }

    // ---- one damage

    Optional<Damage> find(long from, long until, long limit, RecordScanner scanner)
            throws IOException {
        return Damage.find(files(), fileBytes, scanner, from, until, limit);
    }

    private FileCopy files() throws IOException {
        return new FileCopy("this store", files, LogFile.of(files, layout.commitLogDir()));
    }

    /** @param goesOn false ends a long repair early */
    Attempt attempt(BooleanSupplier goesOn) {
        attempts.incrementAndGet();
        return new Attempt(copies.open(), goesOn);
    }

    /** One try of the copies that are known now. One that has failed is not asked again. */
    final class Attempt implements AutoCloseable {

        private final LogCopies.Session session;
        private final List<LogCopy> answering;
        private final Set<String> names = new HashSet<>();
        private final List<String> silent = new ArrayList<>();
        private final BooleanSupplier goesOn;
        private String trouble;

        private Attempt(LogCopies.Session session, BooleanSupplier goesOn) {
            this.session = session;
            this.answering = new ArrayList<>(session.copies());
            answering.forEach(it -> names.add(it.name()));
            this.goesOn = goesOn;
            this.trouble = answering.isEmpty() ? "no other member is known" : "";
        }

        Outcome mend(Damage damage, RecordScanner scanner, long foundNanos) {
            List<LogSpan> mended = new ArrayList<>();
            boolean isUnproven = false;
            Deque<LogCopy> toAsk = new ArrayDeque<>(answering);
            while (!toAsk.isEmpty()) {
                LogCopy copy = toAsk.remove();
                List<LogSpan> left = without(damage.span(), mended);
                if (left.isEmpty()) {
                    break;
                }
                List<LogSpan> written = new ArrayList<>();
                try (var mender =
                        new LogMender(
                                damage,
                                layout.commitLogDir(),
                                fileBytes,
                                scanner,
                                copy,
                                span -> join(written, span))) {
                    for (LogSpan span : left) {
                        isUnproven |= mender.mend(span, goesOn);
                    }
                } catch (IOException e) {
                    answering.remove(copy);
                    silent.add(copy.name());
                    trouble = "the repair from '" + copy.name() + "' has failed: " + e.getMessage();
                }
                count(written, copy, foundNanos);
                mended.addAll(written);
                for (LogCopy other : copy.neighbours()) {
                    if (names.size() < MAX_COPIES && names.add(other.name())) {
                        answering.add(other);
                        toAsk.add(other);
                    }
                }
            }
            List<LogSpan> left = without(damage.span(), mended);
            return new Outcome(
                    mended, left, left.isEmpty() ? "" : trouble, isUnproven, List.copyOf(silent));
        }

        @Override
        public void close() {
            session.close();
        }
    }

    private static void join(List<LogSpan> spans, LogSpan next) {
        int last = spans.size() - 1;
        if (last >= 0 && spans.get(last).to() == next.from()) {
            spans.set(last, new LogSpan(spans.get(last).from(), next.to()));
        } else {
            spans.add(next);
        }
    }

    private static List<LogSpan> without(LogSpan whole, List<LogSpan> parts) {
        List<LogSpan> rest = new ArrayList<>();
        long at = whole.from();
        for (LogSpan part :
                parts.stream().sorted(Comparator.comparingLong(LogSpan::from)).toList()) {
            if (at < part.from()) {
                rest.add(new LogSpan(at, part.from()));
            }
            at = Math.max(at, part.to());
        }
        if (at < whole.to()) {
            rest.add(new LogSpan(at, whole.to()));
        }
        return rest;
    }

    private void count(List<LogSpan> written, LogCopy copy, long foundNanos) {
        if (written.isEmpty()) {
            return;
        }
        long bytes = written.stream().mapToLong(LogSpan::bytes).sum();
        Duration took = Duration.ofNanos(clock.nanoTime() - foundNanos);
        counts = new Counts(counts.repairs() + 1, counts.bytes() + bytes, clock.millis(), took);
        log.warn(
                "the log was damaged and is repaired from another copy, check the disk from={} bytes={} copy={} millis={}",
                written.get(0).from(),
                bytes,
                copy.name(),
                took.toMillis());
    }
}
