package io.apogeemq.store.retention;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.LastRecord;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.DerivedStore;
import io.apogeemq.store.file.LogHolders;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.Neighbours;
import io.apogeemq.store.time.TimeSteps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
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

    /** Interval of checks while messages are refused, or several stores take turns to delete. */
    private static final Duration REFUSING_INTERVAL = Duration.ofSeconds(1);

    /** Interval of checks while waiting messages are carried out of the oldest files. */
    private static final Duration CARRYING_INTERVAL = Duration.ofMillis(200);

    /** After this time the check of the copies is asked for again, since its role may have ended. */
    private static final long CHECK_NANOS = Duration.ofSeconds(20).toNanos();

    /** The log grows by at least this much before it causes an early check. */
    private static final long LEAST_GROWTH_BYTES = 1 << 20;

    private final CommitLog commitLog;
    private final List<DerivedStore> derived;
    private final DiskSpaceGuard guard;
    private final Neighbours neighbours;
    private final LongSupplier notNeededBelow;
    private final LogHolds holds;
    private final UnreadHold unread;
    private final DeadLetterRetention deadLetters;
    private final TopicRetention topics;
    private final TimeSteps steps;
    private final ClockGrace grace;
    private final LogThrottle heldWarnings;
    private final Runnable forgetDeletedTopics;
    private final Clock clock;
    private final ZoneId zone;
    private final Loop loop;
    private final LastRecord lastRecord = new LastRecord();

    /** Value of {@link #masterLogStart} on a master. */
    private static final long LEADS = -1;

    private volatile long masterLogStart = LEADS;
    private volatile long expiresBelow; // on a replica
    private volatile LongSupplier replicasFrom = () -> Long.MAX_VALUE;
    private volatile BooleanSupplier keepsUnexpired = () -> false;
    private volatile LongFunction<CompletableFuture<?>> checkCopies =
            below -> CompletableFuture.completedFuture(null);
    private volatile DiskRoom room = DiskRoom.TIGHT; // written by: retention
    private volatile DiskRoom roomToLead = DiskRoom.TIGHT; // written by: retention
    private volatile long lookAtLogEnd = Long.MAX_VALUE; // written by: retention
    private volatile RetentionConfig config;
    private volatile boolean isCheckDue; // the present wait was chosen in another situation
    private final AtomicInteger endedRoles = new AtomicInteger();
    private final AtomicInteger requestedFiles = new AtomicInteger();
    private volatile boolean derivedIsDue; // set by any thread, cleared by the retention thread
    private volatile boolean expiryIsDue; // likewise

    // confined to the retention thread
    private final Map<Long, Long> lastTimestamps = new HashMap<>(); // by the file's first offset
    private final List<MappedFile> stillMapped = new ArrayList<>();
    private long nextNanos;
    private int deletedInRound;
    private boolean waitsForHolders;
    private CompletableFuture<?> check; // null while no file is due
    private long checkEndNanos;
    private long nextExpiryNanos;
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
            LogHolds holds,
            DeadLetterRetention deadLetters,
            TopicRetention topics,
            TimeSteps steps,
            ClockGrace grace,
            Runnable forgetDeletedTopics,
            RetentionConfig config,
            Clock clock,
            ZoneId zone,
            Loops loops) {
        this.commitLog = commitLog;
        this.derived = List.copyOf(derived);
        this.guard = guard;
        this.neighbours = guard.neighbours();
        this.notNeededBelow = notNeededBelow;
        this.holds = holds;
        this.unread = new UnreadHold(neighbours);
        this.deadLetters = deadLetters;
        this.topics = topics;
        this.steps = steps;
        this.grace = grace;
        this.heldWarnings = new LogThrottle(Duration.ofMinutes(10), clock);
        this.forgetDeletedTopics = forgetDeletedTopics;
        this.config = config;
        this.clock = clock;
        this.zone = zone;
        this.nextNanos = clock.nanoTime();
        this.nextExpiryNanos = nextNanos;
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
        grace.keepUp();
        try {
            guard.judge(guard.logDisk(), guard.rootDisk(), config, LogHolders.NONE);
            expireMessages(config);
        } catch (IOException | UncheckedIOException e) {
            log.warn("disk usage or dead letters can't be read, will retry", e);
        }
        loop.start();
    }

    /** Why the last round failed; empty if it did not. */
    public String trouble() {
        return trouble;
    }

    /** What keeps log files, whatever their age. */
    public LogHolds holds() {
        return holds;
    }

    /** What keeps the files that have not expired. */
    public UnreadHold unread() {
        return unread;
    }

    /** Expires the messages of topics by their own retention: before this returns, and from now on. */
    public void expireTopics(TopicRetention.Rules rules) {
        topics.follow(rules);
        try {
            topics.expire(clock.millis(), grace);
        } catch (UncheckedIOException e) {
            log.warn("the expired messages of topics can't be found, will retry", e);
        }
    }

    /** The store time before which messages have outlived a retention. A recent jump of the clock does not count. */
    public long expiresBefore(Duration retention) {
        return grace.timeAgo(retention.toMillis());
    }

    /** Starts to apply a change of those rules. */
    public void requestExpiry() {
        expiryIsDue = true;
        loop.wake();
    }

    /** See {@link TopicRetention.Rules#heldFrom}. */
    public long heldFrom(String topic, int queueId) {
        return topics.heldFrom(topic, queueId);
    }

    /** Changes the settings. */
    public void change(RetentionConfig other) {
        RetentionConfig before = config;
        config = other;
        if (!other.interval().equals(before.interval())
                || !other.pauseBetweenFiles().equals(before.pauseBetweenFiles())) {
            isCheckDue = true;
        }
        loop.wake();
    }

    /**
     * Deletes only whole files below the start of the master's log from now on: when they have
     * expired, or when the disk is short of space.
     */
    public void followMaster(long logStart) {
        expiresBelow = logStart;
        makeRoomBelow(logStart);
    }

    /**
     * The same for a replica that lacks its master's tables so far: it deletes these files only for their space. Only
     * those tables may tell where the archive has their messages.
     */
    public void makeRoomBelow(long masterStart) {
        if (masterLogStart != masterStart) {
            masterLogStart = masterStart;
            loop.wake();
        }
    }

    /**
     * Drops what an ended role has set to keep files. Nothing is deleted until {@link #followMaster} or {@link #lead}.
     * The rules of topics stay until they are replaced, or expired messages would show again.
     */
    public void forgetHolders() {
        followMaster(0);
        endedRoles.incrementAndGet();
        holds.removeAll();
        unread.forget();
        replicasFrom = () -> Long.MAX_VALUE;
        keepsUnexpired = () -> false;
        checkCopies = below -> CompletableFuture.completedFuture(null);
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

    /**
     * Deletes no unexpired file while a condition holds, however full the disk is.
     *
     * @param condition asked by the retention thread
     */
    public void keepUnexpiredWhile(BooleanSupplier condition) {
        keepsUnexpired = condition;
    }

    /**
     * Runs a check right before each deletion, so that a holder can keep files whose other copy is
     * gone. A disk that is near its limit does not wait for it.
     *
     * @param start takes the end of what would go; must not block
     */
    public void checkBeforeDeleting(LongFunction<CompletableFuture<?>> start) {
        checkCopies = start;
    }

    /** Starts that check for the log below a physical offset. */
    public CompletableFuture<?> checkCopiesBelow(long physicalOffset) {
        return checkCopies.apply(physicalOffset);
    }

    /** The result of the last check; does not wait for the disk. */
    public DiskRoom room() {
        return room;
    }

    /** As {@link #room}, but a disk at its limit has no ample room just because it has deleted a file before the others. */
    public DiskRoom roomToLead() {
        return roomToLead;
    }

    /** The log has grown. A burst must not fill a small disk between two checks. Hot. */
    public void onWritten() {
        if (commitLog.writtenOffset() >= lookAtLogEnd) {
            loop.wake();
        }
    }

    /** Starts to delete expired files, whatever the hour. */
    public void requestExpired() {
        requestedFiles.set(ROUNDS_PER_REQUEST * config.mostFilesPerRound());
        loop.wake();
    }

    /** Starts a check of the disk, since a file may have lost its holders. */
    public void requestCheck() {
        isCheckDue = true;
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

    /** Bytes by which the log can grow before unexpired files are deleted or messages refused. */
    public long bytesToLimit() throws IOException {
        DiskUsage disk = guard.logDisk();
        return (long) (Math.max(0, config.limitRatio() - disk.usedRatio()) * disk.totalBytes());
    }

    /** Bytes that the log must lose until then; 0 if it is below that limit. */
    public long bytesOverLimit() throws IOException {
        DiskUsage disk = guard.logDisk();
        return (long) (Math.max(0, disk.usedRatio() - config.limitRatio()) * disk.totalBytes());
    }

    /** The size of each log file. */
    public int fileBytes() {
        return commitLog.currentFile().fileBytes();
    }

    /** Current usage of the disk of queues and small files. */
    public DiskUsage rootDisk() throws IOException {
        return guard.rootDisk();
    }

    private long turn() {
        boolean isAsked =
                requestedFiles.get() > 0
                        || isCheckDue
                        || derivedIsDue
                        || expiryIsDue
                        || isChecked()
                        || commitLog.writtenOffset() >= lookAtLogEnd;
        long wait = nextNanos - clock.nanoTime();
        if (wait > 0 && !isAsked) {
            return wait;
        }
        isCheckDue = false;
        RetentionConfig now = config;
        boolean goesOn = false;
        lookAtLogEnd = Long.MAX_VALUE;
        try {
            if (expiryIsDue) {
                expiryIsDue = false;
                topics.expire(clock.millis(), grace);
            }
            goesOn = look(now);
            trouble = "";
        } catch (IOException | RuntimeException e) { // also from what keeps old files
            check = null;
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
        boolean isPressed = room.isShort() || (neighbours.shareTheDisk() && room != DiskRoom.AMPLE);
        Duration most = guard.isRefusing() || isPressed ? REFUSING_INTERVAL : now.interval();
        boolean awaitsCopies = waitsForHolders || requestedFiles.get() > 0;
        return Collections.min(List.of(now.interval(), awaitsCopies ? CARRYING_INTERVAL : most));
    }

    /** Deletes at most one file; returns whether to continue at once. */
    private boolean look(RetentionConfig now) throws IOException {
        boolean wasChecked = isChecked(); // first, since the plan must know the result
        boolean wasRequested = requestedFiles.get() > 0; // a later request is for the next round
        List<RetentionPlan.Removal> plan = plan(now);
        if (!plan.isEmpty() && !wasChecked && room == DiskRoom.AMPLE) {
            if (check == null || clock.nanoTime() - checkEndNanos >= 0) {
                CompletableFuture<?> next = checkCopiesBelow(plan.get(0).file().endOffset());
                // A slow check still counts when it ends.
                check = check == null ? next : CompletableFuture.anyOf(check, next);
                if (!check.isDone()) {
                    check.thenRun(loop::wake);
                }
                checkEndNanos = clock.nanoTime() + CHECK_NANOS;
            }
            expireMessages(now);
            return isChecked() && look(now);
        }
        check = null;
        if (!plan.isEmpty() && deletedInRound < now.mostFilesPerRound()) {
            delete(plan.get(0));
            return true;
        }
        boolean isRequestUnfinished = !plan.isEmpty() && (requestedFiles.get() > 0 || isGivenUp());
        deletedInRound = 0;
        if (wasRequested && !isRequestUnfinished) {
            // A request waits for some rounds while messages are carried out of its files.
            requestedFiles.updateAndGet(left -> holds.dueBelow() > 0 ? Math.max(0, left - 1) : 0);
        }
        if (derivedIsDue) {
            derivedIsDue = false;
            deleteDerived();
        }
        expireMessages(now);
        return isRequestUnfinished;
    }

    private boolean isGivenUp() {
        return commitLog.files().first().endOffset() <= unread.givenUpBelow();
    }

    private boolean isChecked() {
        return check != null && check.isDone();
    }

    private void expireMessages(RetentionConfig now) {
        if (clock.nanoTime() - nextExpiryNanos >= 0) {
            nextExpiryNanos = clock.nanoTime() + now.interval().toNanos();
            deadLetters.expire(clock.millis(), expiresBefore(now.fileReservedTime()));
            topics.expire(clock.millis(), grace);
        }
    }

    private List<RetentionPlan.Removal> plan(RetentionConfig now) throws IOException {
        int role = endedRoles.get();
        long logEnd = commitLog.writtenOffset();
        DiskUsage logDisk = guard.logDisk();
        DiskUsage rootDisk = guard.rootDisk();
        DiskUsage fuller = logDisk.usedRatio() >= rootDisk.usedRatio() ? logDisk : rootDisk;
        boolean isShort =
                now.early() == RetentionConfig.Early.READ && fuller.usedRatio() > now.limitRatio();
        boolean isGivenUp = isGivenUp();
        long followed = masterLogStart;
        long unreadFrom = followed == LEADS ? unread.from(isShort || isGivenUp) : 0;
        LogHolders holders =
                new LogHolders(String.join(", ", holds.blockers()), Set.of())
                        .and(neighbours.holders());
        guard.judge(logDisk, rootDisk, now, holders);
        boolean isUnread = isShort && followed == LEADS && !unread.holders().names().isEmpty();
        guard.lendReserve(waitsForHolders || isUnread, logEnd, logDisk, rootDisk, now);
        lookAtLogEnd =
                commitLog.writtenOffset()
                        + Math.max(LEAST_GROWTH_BYTES, logDisk.usableBytes() / 16);
        long promised = freeingBytes();
        boolean isOneDisk = logDisk.isSameDiskAs(rootDisk);
        long millis = clock.millis();
        grace.keepUp();
        long trustedMillis =
                expiresBefore(now.fileReservedTime()) + now.fileReservedTime().toMillis();
        DiskUsage logAfter = logDisk.withFreed(promised);
        DiskUsage rootAfter = isOneDisk ? rootDisk.withFreed(promised) : rootDisk;
        boolean isRequested = requestedFiles.get() > 0;
        boolean needsRoom =
                guard.isRefusing()
                        || Math.max(logAfter.usedRatio(), rootAfter.usedRatio()) > now.cleanRatio();
        RetentionPlan.Situation situation =
                new RetentionPlan.Situation(
                        isRequested || needsRoom ? millis : trustedMillis,
                        Instant.ofEpochMilli(millis).atZone(zone).getHour(),
                        logAfter,
                        rootAfter,
                        notNeededBelow.getAsLong(),
                        replicasFrom.getAsLong(),
                        unreadFrom,
                        unread.givenUpBelow(),
                        isRequested);

        List<RetentionPlan.LogFile> oldest = oldestFiles(now, situation.notNeededBelow(), millis);
        neighbours.publishOldest(
                oldest.isEmpty() ? Neighbours.NO_FILE : oldest.get(0).lastStoreTimestamp(),
                logEnd - commitLog.minOffset());
        List<RetentionPlan.Removal> due =
                followed == LEADS
                        ? RetentionPlan.of(oldest, situation, now)
                        : RetentionPlan.ofReplica(
                                oldest.stream().map(this::agelessUnlessKnown).toList(),
                                situation,
                                now,
                                followed,
                                guard.isRefusing() && promised == 0);
        List<RetentionPlan.Removal> harmless =
                due.stream().takeWhile(it -> !it.why().isEarly()).toList();
        boolean isUrgent = isAboutToRefuse(situation, now);
        boolean expectsHandOver = keepsUnexpired.getAsBoolean();
        boolean waits =
                expectsHandOver || (due.size() > harmless.size() && isTurnOfOthers(now, isUrgent));
        List<RetentionPlan.Removal> free =
                notHeld(
                        waits ? harmless : due,
                        isGivenUp || situation.fullest() > now.cleanRatio(),
                        logDisk);
        boolean isHeld =
                situation.fullest() > now.limitRatio()
                        && free.isEmpty()
                        && (due.isEmpty() || !waits);
        boolean isLarge = isHeld && !expectsHandOver && !oldest.isEmpty() && !neighbours.isSmall();
        long heldBytes = isLarge ? logEnd - commitLog.minOffset() : 0;
        long roomBytes = (long) ((now.refuseRatio() - fuller.usedRatio()) * fuller.totalBytes());
        var shortage = new UnreadHold.Shortage(fuller, roomBytes, isHeld, heldBytes, holders);
        unread.report(isShort ? Optional.of(shortage) : Optional.empty());
        room =
                neighbours.isStuck(isUrgent, clock.nanoTime())
                        ? DiskRoom.STUCK
                        : DiskRoom.of(
                                situation.fullest(),
                                guard.isRefusing(),
                                !harmless.isEmpty() && !free.isEmpty(),
                                now);
        if (needsRoom || isGivenUp || room != DiskRoom.AMPLE) {
            hurryOldestFile();
        }
        double withOneMoreFile =
                situation.fullest() + (double) fileBytes() / Math.max(1, logDisk.totalBytes());
        boolean isFarFromLimit = DiskRoom.of(withOneMoreFile, false, false, now) == DiskRoom.AMPLE;
        roomToLead = room == DiskRoom.AMPLE && !isFarFromLimit ? DiskRoom.TIGHT : room;
        return role == endedRoles.get() ? free : List.of(); // or it may have missed a holder
    }

    private boolean isTurnOfOthers(RetentionConfig now, boolean isUrgent) {
        return now.isForced()
                ? neighbours.goFirst(isUrgent, clock.nanoTime())
                : !isUrgent && neighbours.goFirstBriefly(clock.nanoTime());
    }

    /** Many queues lag by up to half a log file, which a small disk can't wait for. */
    private void hurryOldestFile() {
        long end = commitLog.files().first().endOffset();
        if (end <= commitLog.writtenOffset()) {
            derived.forEach(it -> it.hurryBelow(end));
        }
    }

    private RetentionPlan.LogFile agelessUnlessKnown(RetentionPlan.LogFile file) {
        return file.endOffset() <= expiresBelow
                ? file
                : new RetentionPlan.LogFile(
                        file.firstOffset(), file.endOffset(), RetentionPlan.UNKNOWN_TIME);
    }

    /** The space of deleted files that readers still hold, in any store on this disk. */
    private long freeingBytes() {
        stillMapped.removeIf(file -> !file.isMapped());
        long own = stillMapped.stream().mapToLong(MappedFile::fileBytes).sum();
        neighbours.publishFreeing(own);
        return own + neighbours.freeingBytes();
    }

    private boolean isAboutToRefuse(RetentionPlan.Situation situation, RetentionConfig now) {
        double halfway = (now.forceRatio() + now.refuseRatio()) / 2;
        return guard.isRefusing() || situation.fullest() > Math.max(halfway, now.limitRatio());
    }

    /** The part of a plan that no waiting message holds; if that is none, tells the holders. */
    private List<RetentionPlan.Removal> notHeld(
            List<RetentionPlan.Removal> due, boolean isUrgent, DiskUsage logDisk) {
        long keptFrom = holds.keptFrom();
        List<RetentionPlan.Removal> free =
                due.stream().takeWhile(it -> it.file().endOffset() <= keptFrom).toList();
        boolean isHeld = free.isEmpty() && !due.isEmpty();
        holds.due(commitLog.minOffset(), isHeld ? carryLimit(due, logDisk) : 0, isUrgent);
        waitsForHolders = isHeld && isUrgent;
        if (waitsForHolders
                && !holds.blockers().isEmpty()
                && heldWarnings.pass() != LogThrottle.SUPPRESSED) {
            log.warn(
                    "the disk fills and waiting messages hold the oldest log file; they are copied"
                            + " forward, which helps unless they fill the disk heldBy={} used={}",
                    String.join(", ", holds.blockers()),
                    logDisk.percentText());
        }
        return free;
    }

    /** Copies take space before their files give any back: one file, or half of what is free. */
    private static long carryLimit(List<RetentionPlan.Removal> due, DiskUsage logDisk) {
        RetentionPlan.LogFile first = due.get(0).file();
        long fileBytes = first.endOffset() - first.firstOffset();
        long room =
                first.firstOffset()
                        + Math.max(1, logDisk.usableBytes() / 2 / fileBytes) * fileBytes;
        return Math.min(room, due.get(due.size() - 1).file().endOffset());
    }

    private List<RetentionPlan.LogFile> oldestFiles(
            RetentionConfig now, long limit, long nowMillis) {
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
                    new RetentionPlan.LogFile(
                            file.firstOffset(),
                            file.endOffset(),
                            agesFrom(file, lastTimestamp, nowMillis)));
        }
        return files;
    }

    /** A file counts as older than its last record says only if that record is from the future. */
    private long agesFrom(MappedFile file, long lastTimestamp, long nowMillis) {
        if (lastTimestamp == RetentionPlan.UNKNOWN_TIME) {
            return lastTimestamp;
        }
        long ordered = steps.timeline(nowMillis).orderedTime(file.endOffset() - 1, lastTimestamp);
        return lastTimestamp > nowMillis ? ordered : Math.max(ordered, lastTimestamp);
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
        Long last = lastTimestamps.remove(file.firstOffset());
        log.info(
                "log file deleted file={} why={} lastMessage={}",
                file.path(),
                removal.why(),
                last == null || last == RetentionPlan.UNKNOWN_TIME
                        ? "unknown"
                        : Instant.ofEpochMilli(last));
        if (removal.why() == RetentionPlan.Why.DISK_NEARLY_FULL) {
            log.warn(
                    "that file had not expired and may have had unread messages: add space, or remove cleanFileForciblyEnable=true");
        }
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
        neighbours.publishFreeing(0);
    }
}
