package io.apogeemq.store.retention;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.LastRecord;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.DerivedStore;
import io.apogeemq.store.file.MappedFile;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes old log files according to the {@link RetentionPlan}, then the queue and index files that
 * pointed to them, and reports the disk usage to the {@link DiskSpaceGuard}.
 *
 * <p>Threads: runs on the loop {@code retention}; requests come from any thread.
 *
 * <p>Errors: if a file can't be deleted, it and all newer ones stay until the next round.
 */
public final class RetentionTask implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RetentionTask.class);

    /** A request lasts for this many rounds. */
    private static final int ROUNDS_PER_REQUEST = 20;

    /** Interval of checks while messages are refused. */
    private static final Duration REFUSING_INTERVAL = Duration.ofSeconds(1);

    private final CommitLog commitLog;
    private final List<DerivedStore> derived;
    private final DiskSpaceGuard guard;
    private final LongSupplier notNeededBelow;
    private final Runnable forgetDeletedTopics;
    private final Clock clock;
    private final ZoneId zone;
    private final Loop loop;
    private final LastRecord lastRecord = new LastRecord();

    /** Value of {@link #masterLogStart} on a master. */
    private static final long LEADS = -1;

    private volatile long masterLogStart = LEADS;
    private volatile LongSupplier replicasFrom = () -> Long.MAX_VALUE;
    private volatile RetentionConfig config;
    private final AtomicInteger requestedFiles = new AtomicInteger();
    private volatile boolean derivedIsDue; // set by any thread, cleared by the retention thread

    // confined to the retention thread
    private final Map<Long, Long> lastTimestamps = new HashMap<>(); // by the file's first offset
    private final List<MappedFile> stillMapped = new ArrayList<>();
    private long nextNanos;
    private int deletedInRound;
    private volatile String trouble = ""; // any thread reads

    /**
     * @param notNeededBelow end of the log that is flushed, dispatched and covered by the
     *     checkpoint
     * @param forgetDeletedTopics runs after log files were deleted
     * @param zone time zone of the delete hours
     */
    public RetentionTask(
            CommitLog commitLog,
            List<DerivedStore> derived,
            DiskSpaceGuard guard,
            LongSupplier notNeededBelow,
            Runnable forgetDeletedTopics,
            RetentionConfig config,
            Clock clock,
            ZoneId zone,
            Loops loops) {
        this.commitLog = commitLog;
        this.derived = List.copyOf(derived);
        this.guard = guard;
        this.notNeededBelow = notNeededBelow;
        this.forgetDeletedTopics = forgetDeletedTopics;
        this.config = config;
        this.clock = clock;
        this.zone = zone;
        this.nextNanos = clock.nanoTime();
        this.loop =
                loops.loop(
                        "retention",
                        this::turn,
                        e -> log.error("retention stopped, old files are no longer deleted", e));
    }

    /**
     * Creates the reserve, refuses messages if the disk is already too full, and starts the loop.
     */
    public void start() {
        try {
            guard.judge(guard.logDisk(), guard.rootDisk(), config);
        } catch (IOException e) {
            log.warn("disk usage can't be read, will retry", e);
        }
        loop.start();
    }

    /** Why the last round failed; empty if it did not. */
    public String trouble() {
        return trouble;
    }

    /** Changes the settings. */
    public void change(RetentionConfig other) {
        config = other;
        loop.wake();
    }

    /**
     * Deletes only whole files below the start of the master's log from now on, whatever their age
     * and the disk usage.
     */
    public void followMaster(long logStart) {
        masterLogStart = logStart;
        loop.wake();
    }

    /** Ends {@link #followMaster}. */
    public void lead() {
        masterLogStart = LEADS;
    }

    /**
     * Keeps expired files that attached replicas still need, until the disk fills.
     *
     * @param oldestNeeded physical offset from which they need the log; {@link Long#MAX_VALUE}:
     *     nothing. Asked by the retention thread
     */
    public void keepForReplicas(LongSupplier oldestNeeded) {
        replicasFrom = oldestNeeded;
    }

    /** Starts to delete expired files, whatever the hour. */
    public void requestExpired() {
        requestedFiles.set(ROUNDS_PER_REQUEST * config.mostFilesPerRound());
        loop.wake();
    }

    /** Starts to delete queue and index files whose messages are gone. */
    public void requestDerived() {
        derivedIsDue = true;
        loop.wake();
    }

    /** Current usage of the log's disk. */
    public DiskUsage logDisk() throws IOException {
        return guard.logDisk();
    }

    /** Current usage of the disk of queues and small files. */
    public DiskUsage rootDisk() throws IOException {
        return guard.rootDisk();
    }

    private long turn() {
        boolean isAsked = requestedFiles.get() > 0 || derivedIsDue;
        long wait = nextNanos - clock.nanoTime();
        if (wait > 0 && !isAsked) {
            return wait;
        }
        RetentionConfig now = config;
        boolean goesOn = false;
        try {
            goesOn = look(now);
            trouble = "";
        } catch (IOException | RuntimeException e) { // also from what keeps old files
            requestedFiles.set(0);
            if (trouble.isEmpty()) {
                log.warn("old files can't be deleted, will retry", e);
            }
            trouble = "old files can't be deleted: " + e;
        }
        wait = (goesOn ? now.pauseBetweenFiles() : interval(now)).toNanos();
        nextNanos = clock.nanoTime() + wait;
        return wait;
    }

    private Duration interval(RetentionConfig now) {
        boolean isImpatient = guard.isRefusing() && now.interval().compareTo(REFUSING_INTERVAL) > 0;
        return isImpatient ? REFUSING_INTERVAL : now.interval();
    }

    /** Deletes at most one file; returns whether to continue at once. */
    private boolean look(RetentionConfig now) throws IOException {
        List<RetentionPlan.Removal> plan = plan(now);
        if (!plan.isEmpty() && deletedInRound < now.mostFilesPerRound()) {
            delete(plan.get(0));
            return true;
        }
        boolean isRequestUnfinished = !plan.isEmpty() && requestedFiles.get() > 0;
        deletedInRound = 0;
        if (!isRequestUnfinished) {
            requestedFiles.set(0);
        }
        if (derivedIsDue) {
            derivedIsDue = false;
            deleteDerived();
        }
        return isRequestUnfinished;
    }

    private List<RetentionPlan.Removal> plan(RetentionConfig now) throws IOException {
        DiskUsage logDisk = guard.logDisk();
        DiskUsage rootDisk = guard.rootDisk();
        guard.judge(logDisk, rootDisk, now);
        stillMapped.removeIf(file -> !file.isMapped());
        long promised = stillMapped.stream().mapToLong(MappedFile::fileBytes).sum();
        boolean isOneDisk = logDisk.isSameDiskAs(rootDisk);
        long millis = clock.millis();
        RetentionPlan.Situation situation =
                new RetentionPlan.Situation(
                        millis,
                        Instant.ofEpochMilli(millis).atZone(zone).getHour(),
                        logDisk.withFreed(promised),
                        isOneDisk ? rootDisk.withFreed(promised) : rootDisk,
                        notNeededBelow.getAsLong(),
                        replicasFrom.getAsLong(),
                        requestedFiles.get() > 0);
        List<RetentionPlan.LogFile> oldest = oldestFiles(now, situation.notNeededBelow());
        long followed = masterLogStart;
        return followed == LEADS
                ? RetentionPlan.of(oldest, situation, now)
                : RetentionPlan.ofReplica(oldest, situation.notNeededBelow(), followed);
    }

    private List<RetentionPlan.LogFile> oldestFiles(RetentionConfig now, long limit) {
        List<RetentionPlan.LogFile> files = new ArrayList<>();
        List<MappedFile> log = commitLog.files().snapshot();
        int most = Math.min(now.mostFilesPerRound(), log.size() - 1);
        for (int i = 0; i < most && log.get(i).endOffset() <= limit; i++) {
            MappedFile file = log.get(i);
            MappedFile next = log.get(i + 1);
            long lastTimestamp =
                    lastTimestamps.computeIfAbsent(
                            file.firstOffset(), first -> lastTimestamp(file, next));
            files.add(
                    new RetentionPlan.LogFile(file.firstOffset(), file.endOffset(), lastTimestamp));
        }
        return files;
    }

    /** Store time of the last record; if that is damaged, of the first one in the next file. */
    private long lastTimestamp(MappedFile file, MappedFile next) {
        long last = lastRecord.storeTimestamp(file, file.fileBytes(), RetentionPlan.UNKNOWN_TIME);
        return last != RetentionPlan.UNKNOWN_TIME
                ? last
                : new RecordProbe(new RecordScanner())
                        .storeTimestamp(next, next.firstOffset(), RetentionPlan.UNKNOWN_TIME);
    }

    private void delete(RetentionPlan.Removal removal) throws IOException {
        MappedFile file = commitLog.deleteFirst();
        log.info(
                "log file deleted file={} why={} lastMessage={}",
                file.path(),
                removal.why(),
                Instant.ofEpochMilli(removal.file().lastStoreTimestamp()));
        lastTimestamps.remove(file.firstOffset());
        stillMapped.add(file);
        derivedIsDue = true;
        deletedInRound++;
        requestedFiles.updateAndGet(left -> Math.max(0, left - 1));
    }

    private void deleteDerived() throws IOException {
        int count = 0;
        for (DerivedStore each : derived) {
            count += each.deleteBelow(commitLog.minOffset());
        }
        forgetDeletedTopics.run();
        if (count > 0) {
            log.info(
                    "queue and index files without messages deleted count={} logBegins={}",
                    count,
                    commitLog.minOffset());
        }
    }

    /** Ends the loop. */
    @Override
    public void close() {
        loop.close();
    }
}
