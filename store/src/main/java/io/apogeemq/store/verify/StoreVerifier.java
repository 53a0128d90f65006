package io.apogeemq.store.verify;

import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.store.checkpoint.StoreCheckpoint;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogFileGone;
import io.apogeemq.store.commitlog.LogPeek;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.Dispatcher;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Verifies a whole store in steps of at most about 1 MiB: first the log with the derived data of
 * each record, then the remaining derived entries, then the small files.
 *
 * <p>Memory: one window of the log and a small object per queue, independent of the size of the
 * log.
 *
 * <p>Threads: confined to the one that takes the steps, except {@link #progress}.
 */
public final class StoreVerifier implements AutoCloseable {

    /** Phase of a verification. */
    public enum Phase {
        LOG,
        DERIVED,
        SMALL_FILES,
        DONE
    }

    /**
     * Progress of a verification.
     *
     * @param logBytes bytes of the log checked so far
     * @param logBytesTotal bytes of the log to check
     */
    public record Progress(Phase phase, long logBytes, long logBytesTotal, long records) {}

    private final VerifySource source;
    private final StoreFiles files;
    private final StoreLayout layout;
    private final ReadMeter meter;
    private final AtomicFile.Check json;
    private final Findings findings;
    private final List<LogFile> log;
    private final LogPeek peek;
    private final QueueCheck queues;
    private final IndexCheck index;
    private final LightQueueCheck light;
    private final List<DerivedCheck> checks;
    private final Dispatcher dispatcher;
    private final LogWalk walk;

    private Phase phase = Phase.LOG;
    private int check;
    private long records;
    private volatile Progress progress;

    private StoreVerifier(
            VerifySource source,
            StoreFiles files,
            StoreLayout layout,
            List<Duration> delayLevels,
            AtomicFile.Check json,
            Findings findings,
            ReadMeter meter)
            throws IOException {
        this.source = source;
        this.files = files;
        this.layout = layout;
        this.findings = findings;
        this.meter = meter;
        this.json = json;
        this.log = source.logFiles();
        long checksumsFrom =
                StoreCheckpoint.read(files, layout.checkpointFile()).found().checksumsFrom();
        this.peek = new LogPeek(files, log, new RecordScanner(() -> checksumsFrom), meter::read);
        this.queues = new QueueCheck(source, files, layout, findings, peek, meter);
        this.index = new IndexCheck(files, layout.indexDir(), source, findings, meter);
        this.light = new LightQueueCheck(files, layout, source, findings, meter);
        this.checks = List.of(queues, index, light);
        this.dispatcher = new Dispatcher(List.copyOf(checks), delayLevels, () -> checksumsFrom);
        this.walk =
                new LogWalk(
                        files,
                        log,
                        new LogWalk.Range(
                                source.from(),
                                source.limit(),
                                false,
                                LogWalk.Range.ALL.zerosAtEnd()),
                        dispatcher.scanner(),
                        queues::isStale,
                        meter::read);
        publish();
    }

    /** Verifies a closed store; the caller holds its lock. */
    public static StoreVerifier atRest(
            StoreFiles files,
            StoreLayout layout,
            StoreSizes sizes,
            List<Duration> delayLevels,
            AtomicFile.Check json,
            Findings findings,
            ReadMeter meter)
            throws IOException {
        StoreAtRest source = new StoreAtRest(files, layout, sizes, meter);
        StoreVerifier verifier =
                new StoreVerifier(source, files, layout, delayLevels, json, findings, meter);
        verifier.checkLogFiles(sizes);
        return verifier;
    }

    /** Verifies what an open store has dispatched so far. */
    static StoreVerifier of(
            VerifySource source,
            StoreFiles files,
            StoreLayout layout,
            List<Duration> delayLevels,
            AtomicFile.Check json,
            Findings findings,
            ReadMeter meter)
            throws IOException {
        return new StoreVerifier(source, files, layout, delayLevels, json, findings, meter);
    }

    private void checkLogFiles(StoreSizes sizes) throws IOException {
        for (int i = 0; i < log.size(); i++) {
            LogFile file = log.get(i);
            boolean isEmptyLast = file.bytes() == 0 && i == log.size() - 1;
            if (file.bytes() != sizes.logFileBytes() && !isEmptyLast) {
                findings.add(
                        Finding.ofFile(
                                FindingKind.LOG_FILE_LENGTH,
                                file.path(),
                                "has "
                                        + file.bytes()
                                        + " bytes, the others have "
                                        + sizes.logFileBytes()));
            }
        }
        for (Path path : files.listFiles(layout.commitLogDir())) {
            if (!StoreLayout.isSegmentName(path.getFileName().toString())) {
                findings.add(
                        Finding.ofFile(
                                FindingKind.FOREIGN_FILE, path, "its name is no log offset"));
            }
        }
    }

    /** Takes one bounded step; false when the verification is done. */
    public boolean step() throws IOException {
        switch (phase) {
            case LOG -> stepLog();
            case DERIVED -> stepDerived();
            case SMALL_FILES -> {
                long end = walk.position();
                new SmallFilesCheck(files, layout, findings, meter, json)
                        .run(end, source.limit() != Long.MAX_VALUE);
                phase = Phase.DONE;
            }
            case DONE -> {
                return false;
            }
        }
        publish();
        return phase != Phase.DONE;
    }

    private void stepLog() throws IOException {
        long stop = meter.bytes() + 1; // until something was read
        try {
            while (phase == Phase.LOG && meter.bytes() < stop) {
                if (!light.passEarlier()) {
                    stepRecord();
                }
            }
        } catch (LogFileGone e) {
            walk.passByFile(e.file()); // the file has expired
        }
    }

    private void stepRecord() throws IOException {
        switch (walk.next()) {
            case RECORD -> {
                records++;
                dispatcher.dispatch();
            }
            case SEARCHING -> {}
            case DAMAGE -> damage();
            case GAP -> {
                lost(walk.rangeFrom(), walk.rangeTo());
                findings.add(
                        Finding.ofLog(
                                FindingKind.LOG_MISSING,
                                walk.rangeFile(),
                                walk.rangeFrom(),
                                walk.rangeTo() - walk.rangeFrom(),
                                "no file has the bytes from '"
                                        + walk.rangeFrom()
                                        + "' to '"
                                        + walk.rangeTo()
                                        + "'"));
            }
            case END -> end();
        }
    }

    private void damage() {
        lost(walk.rangeFrom(), walk.rangeTo());
        findings.add(
                Finding.ofLog(
                        walk.isUnreadable()
                                ? FindingKind.LOG_UNREADABLE
                                : FindingKind.RECORD_DAMAGED,
                        walk.rangeFile(),
                        walk.rangeFrom(),
                        walk.rangeTo() - walk.rangeFrom(),
                        walk.why() + "; the next record begins at '" + walk.rangeTo() + "'"));
    }

    private void lost(long from, long to) {
        for (DerivedCheck derived : checks) {
            derived.damaged(from, to);
        }
    }

    private void end() throws IOException {
        if (walk.hasTail()) {
            String stale =
                    walk.staleRecords() == 0
                            ? ""
                            : "; among them "
                                    + walk.staleRecords()
                                    + " stale records of a truncated log";
            findings.add(
                    Finding.ofLog(
                            FindingKind.TORN_TAIL,
                            walk.rangeFile(),
                            walk.rangeFrom(),
                            tailEnd() - walk.rangeFrom(),
                            walk.why() + stale));
            lost(walk.rangeFrom(), Long.MAX_VALUE);
        }
        for (DerivedCheck derived : checks) {
            derived.logEnds(walk.position());
        }
        phase = Phase.DERIVED;
    }

    /** End of the tail, which may continue in the following files. */
    private long tailEnd() throws IOException {
        long end = walk.rangeFile().endOffset();
        for (LogFile file : log) {
            if (file.firstOffset() >= end && peek.isWritten(file)) {
                end = file.endOffset();
            }
        }
        return end;
    }

    private void stepDerived() throws IOException {
        long stop = meter.bytes() + (1 << 16);
        while (check < checks.size() && meter.bytes() < stop) {
            if (!checks.get(check).lookFurther()) {
                check++;
            }
        }
        if (check == checks.size()) {
            phase = Phase.SMALL_FILES;
        }
    }

    private void publish() {
        long begin = log.isEmpty() ? 0 : log.get(0).firstOffset();
        long last = log.isEmpty() ? 0 : log.get(log.size() - 1).endOffset();
        long total = Math.min(last, source.limit()) - begin;
        progress = new Progress(phase, walk.position() - begin, total, records);
    }

    /** The physical offset that it has reached. */
    long logPosition() {
        return walk.position();
    }

    /** Current progress. Any thread. */
    public Progress progress() {
        return progress;
    }

    @Override
    public void close() throws IOException {
        for (DerivedCheck derived : checks) {
            derived.close();
        }
        walk.close();
        peek.close();
    }
}
