package io.apogeemq.store.recovery;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.store.checkpoint.AbortMarker;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.checkpoint.StoreCheckpoint;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.QueueOffsets;
import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.dispatch.DerivedStore;
import io.apogeemq.store.dispatch.DispatchTarget;
import io.apogeemq.store.dispatch.Dispatcher;
import io.apogeemq.store.dispatch.LastStop;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.MappedFileQueue;
import io.apogeemq.store.file.Misplaced;
import io.apogeemq.store.file.PageCacheId;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.index.IndexConfig;
import io.apogeemq.store.index.MessageIndex;
import io.apogeemq.store.light.LightQueueTable;
import io.apogeemq.store.loss.LossesAtStart;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.DeletedTopics;
import io.apogeemq.store.queue.QueueTableConfig;
import io.apogeemq.store.repair.FileCopy;
import io.apogeemq.store.repair.Repairer;
import io.apogeemq.store.time.TimeSteps;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the files of a store in five steps:
 *
 * <ol>
 *   <li>{@link #lookBack}: how was the store left, and up to where can the queues be trusted?
 *   <li>{@link #loadDerived}: load queues and index up to there
 *   <li>{@link #replayLog}: read the log from the first record that one of them lacks, find its end,
 *       truncate the rest
 *   <li>{@link #nextOffsets}: the next offset of every queue
 *   <li>{@link #writeDown}: update checkpoint, registry and abort marker
 * </ol>
 *
 * <p>The caller holds the lock already. Runs on the thread that opens.
 */
public final class StoreOpener {

    private static final Logger logger = LoggerFactory.getLogger(StoreOpener.class);

    /**
     * After a clean stop of RocketMQ the log is checked from its third-last file on, as RocketMQ
     * does.
     */
    private static final int PEER_FILES_CHECKED = 3;

    /**
     * After a crash of RocketMQ, messages older than its checkpoint by this much are certainly in
     * the queues.
     */
    private static final long PEER_CHECKPOINT_SLACK_MILLIS = 60_000;

    /** Maximum size of the log replayed for the index alone before the store opens. */
    private static final long INDEXED_AT_OPEN_BYTES = 64 << 20;

    /** An entry of a light queue is a few times smaller than a small record. */
    private static final int LIGHT_FILES_PER_LOG_FILE = 4;

    private final Config config;
    private final StoreFiles files;
    private final StoreLayout layout;
    private final Clock clock;
    private final Repairer repairer;

    /** The settings of the store that opening needs. */
    public record Config(
            int commitLogFileBytes,
            int consumeQueueFileBytes,
            int openQueueFiles,
            int preallocateBytes,
            int maxMessageBytes,
            boolean appendPropertyCrc,
            boolean flushesFirst,
            List<Duration> delayLevels,
            IndexConfig index) {}

    /**
     * A store that is ready to be started.
     *
     * @param end where the log ends; everything before is dispatched
     * @param registered what the registry says that still holds
     * @param mayHaveLostMessages whether a power cut may have taken confirmed records, or the log ends before
     *     what was on disk
     * @param hadPowerCut whether the machine or a volume went down while the store was open
     * @param hadCrashed whether the store was not closed cleanly
     */
    public record Opened(
            MappedFileQueue segments,
            long end,
            ConsumeQueueTable queues,
            LightQueueTable lightQueues,
            Optional<MessageIndex> index,
            TimeSteps timeSteps,
            QueueOffsets queueOffsets,
            DeletedTopics deletedTopics,
            Dispatcher dispatcher,
            StoreCheckpoint checkpoint,
            QueueRegistry registry,
            QueueRegistry.Content registered,
            AbortMarker abortMarker,
            DamageReport damage,
            LossesAtStart losses,
            long recordsScanned,
            boolean mayHaveLostMessages,
            boolean hadPowerCut,
            boolean hadCrashed) {

        /** Derived stores other than the queues. */
        public List<DerivedStore> others() {
            return index.<List<DerivedStore>>map(it -> List.of(timeSteps, it, lightQueues))
                    .orElse(List.of(timeSteps, lightQueues));
        }
    }

    /**
     * Up to where the queues are trusted, and from where the log is read.
     *
     * @param forcedBelow the queues are flushed for all records below
     * @param writtenBelow the queues are written for all records below
     */
    private record Plan(boolean isClean, long forcedBelow, long writtenBelow, long scanFrom) {}

    /**
     * State of the store before it was opened.
     *
     * @param written content of the registry file
     * @param registered the part of it that is still valid
     */
    private record Before(
            MappedFileQueue segments,
            boolean isLogNew,
            StoreCheckpoint checkpoint,
            QueueRegistry registry,
            QueueRegistry.Content written,
            QueueRegistry.Content registered,
            AbortMarker abortMarker,
            DamageReport damage,
            Plan plan,
            LastStop lastStop,
            boolean afterPowerCut,
            boolean flushedFirst) {

        /** Call after the replay. A hole may be damage, which only looks like a lost write. */
        boolean mayHaveLostMessages() {
            return damage.lostBytes() > 0
                    || (afterPowerCut && !(flushedFirst && damage.skippedRanges().isEmpty()));
        }

        StoreCheckpoint.Found found() {
            return checkpoint.found();
        }
    }

    /**
     * Data derived from the log.
     *
     * @param queuesFrom the queues may lack records from this physical offset on
     */
    private record Derived(
            ConsumeQueueTable queues,
            LightQueueTable lightQueues,
            Optional<MessageIndex> index,
            TimeSteps timeSteps,
            DeletedTopics deletedTopics,
            Dispatcher dispatcher,
            long queuesFrom) {

        /** Offset from which records must be replayed. */
        long firstMissing(long queuesMissFrom) {
            long from =
                    lightQueues.isUsed()
                            ? Math.min(queuesMissFrom, lightQueues.completeBelow())
                            : queuesMissFrom;
            return index.filter(i -> !i.isLagging())
                    .map(i -> Math.min(from, i.completeBelow()))
                    .orElse(from);
        }

        long completeBelow(long queuesBelow) {
            return Math.max(
                    Math.max(queuesBelow, lightQueues.completeBelow()),
                    index.map(MessageIndex::completeBelow).orElse(0L));
        }

        boolean hasEntries(QueueRegistry.Queue queue) {
            return queues.find(queue.topic(), queue.queueId())
                    .filter(found -> found.maxOffset() > 0)
                    .isPresent();
        }

        void truncate(long logEnd) throws IOException {
            queues.truncate(logEnd);
            lightQueues.truncate(logEnd);
            timeSteps.truncate(logEnd);
            truncateIndex(logEnd);
        }

        void truncateIndex(long logEnd) throws IOException {
            if (index.isPresent()) {
                index.get().truncate(logEnd);
            }
        }
    }

    /** Result of the replay. */
    private record Replayed(long end, long records) {}

    public StoreOpener(
            Config config, StoreFiles files, StoreLayout layout, Clock clock, Repairer repairer) {
        this.repairer = repairer;
        this.config = config;
        this.files = files;
        this.layout = layout;
        this.clock = clock;
    }

    public Opened open() throws IOException {
        makeRoom();
        var losses = new LossesAtStart(files, layout, clock);
        Before before = lookBack(losses);
        Derived derived = loadDerived(before);
        Replayed log = replayLog(before, derived);
        losses.checkEnd(log.end(), before.found(), before.registered(), derived.queues());
        excuseLostWrites(before, losses);
        long wholeBelow =
                Math.min(before.damage().firstOffset(before.found().flushedOffset()), log.end());
        QueueRegistry.Content known =
                before.registered()
                        .forLog(
                                before.lastStop().logMinOffset(),
                                wholeBelow,
                                log.end(),
                                derived::hasEntries);
        QueueOffsets queueOffsets = nextOffsets(derived, known);
        QueueRegistry.Content registered = writeDown(before, derived, known, log.end());
        logger.info(
                "store opened clean={} logEnd={} recordsScanned={} damagedRanges={}",
                before.plan().isClean(),
                log.end(),
                log.records(),
                before.damage().skippedRanges().size());
        return new Opened(
                before.segments(),
                log.end(),
                derived.queues(),
                derived.lightQueues(),
                derived.index(),
                derived.timeSteps(),
                queueOffsets,
                derived.deletedTopics(),
                derived.dispatcher(),
                before.checkpoint(),
                before.registry(),
                registered,
                before.abortMarker(),
                before.damage(),
                losses,
                log.records(),
                before.mayHaveLostMessages(),
                before.afterPowerCut(),
                before.lastStop().crashed());
    }

    // ---- 1. how the store was left

    private Before lookBack(LossesAtStart losses) throws IOException {
        files.createPrivateDirectory(layout.commitLogDir());
        files.createPrivateDirectory(layout.consumeQueueDir());
        AbortMarker abortMarker = new AbortMarker(files, layout.abortFile());
        StoreCheckpoint checkpoint = StoreCheckpoint.read(files, layout.checkpointFile());
        StoreCheckpoint.Found found = checkpoint.found();
        QueueRegistry registry = new QueueRegistry(files, layout.queuesFile());
        boolean isRegistryIntact = registry.isIntact(); // reading moves a damaged file away
        QueueRegistry.Content written = registry.readOrEmpty();
        QueueRegistry.Content registered = found.wasChanged() ? written.withoutLengths() : written;
        refuseAnEmptyLog(found, registered);
        losses.checkFiles(found);

        DamageReport damage = new DamageReport();
        LogFiles logFiles =
                new LogFiles(
                        files,
                        layout.commitLogDir(),
                        config.commitLogFileBytes(),
                        found.flushedOffset(),
                        damage);
        MappedFileQueue segments = logFiles.open();
        boolean crashed = abortMarker.isPresent();
        boolean flushedFirst = abortMarker.flushedFirst(found.isOurs());
        // A crash may have interrupted the replacement of the file.
        reportLostFiles(found, written, !isRegistryIntact && !crashed, damage);
        String pageCacheId = crashed ? abortMarker.pageCacheId() : registered.pageCacheId();
        PageCacheId cache = PageCacheId.of(files, layout);
        boolean sameCache = cache.isSameAs(pageCacheId);
        boolean wasOnlyTruncated = abortMarker.wasOnlyTruncated(cache);
        // Data written but not flushed by a clean stop survives as long as the page cache.
        boolean isInFiles =
                cache.isSameAs(registered.pageCacheId())
                        && (wasOnlyTruncated
                                || !crashed
                                        && registered.asOfPhysicalOffset()
                                                == found.flushedOffset());
        Plan plan = plan(segments, found, registered, crashed, isInFiles);
        LastStop lastStop =
                new LastStop(
                        plan.isClean(),
                        crashed,
                        found.isOurs(),
                        segments.first().firstOffset(),
                        plan.forcedBelow(),
                        plan.writtenBelow(),
                        !sameCache && !(plan.isClean() && isAllOnDisk(found)),
                        found.indexTimestamp());
        if (wasOnlyTruncated) {
            abortMarker.putAsAfterPowerCut(flushedFirst); // this start may cut the queue files
        } else if (!crashed) {
            // Files change from here on: an interrupted start counts as a crash.
            if (sameCache || !lastStop.mayHaveLost() || registered.queues().isEmpty()) {
                abortMarker.put(cache, true);
            } else {
                abortMarker.putAsAfterPowerCut(true); // the queue files may still be torn
            }
        }
        return new Before(
                segments,
                logFiles.isNew(),
                checkpoint,
                registry,
                written,
                registered,
                abortMarker,
                damage,
                plan,
                lastStop,
                crashed && !sameCache,
                flushedFirst);
    }

    /**
     * Renames anything that is in the place of the store's files or directories, except the log,
     * since all others can be rebuilt.
     */
    private void makeRoom() throws IOException {
        for (Path directory :
                List.of(
                        layout.consumeQueueDir(),
                        layout.indexDir(),
                        layout.lightQueuesDir(),
                        layout.batchEntriesDir(),
                        layout.batchConsumeQueueDir())) {
            Misplaced.makeRoomForDirectory(files, directory);
        }
        for (Path file :
                List.of(
                        layout.checkpointFile(),
                        layout.lightCheckpointFile(),
                        layout.abortFile())) {
            Misplaced.makeRoomForFile(files, file);
        }
    }

    /** Each of the two files shows that the other was written. A store of RocketMQ has neither of ours. */
    private void reportLostFiles(
            StoreCheckpoint.Found found,
            QueueRegistry.Content written,
            boolean lacksRegistry,
            DamageReport damage) {
        if (!found.isOurs() && !found.wasChanged() && written.asOfPhysicalOffset() > 0) {
            logger.warn(
                    "checkpoint is missing or overwritten, the log is read instead file={}",
                    layout.checkpointFile());
            damage.rebuilt(layout.checkpointFile(), clock.millis());
        }
        if (lacksRegistry && found.flushedOffset() > 0) {
            logger.warn(
                    "list of queues is missing or damaged, rebuilding it file={}",
                    layout.queuesFile());
            damage.rebuilt(layout.queuesFile(), clock.millis());
        }
    }

    /** Refuses to open an empty log if the store had messages: the disk is probably not mounted. */
    private void refuseAnEmptyLog(StoreCheckpoint.Found found, QueueRegistry.Content registered)
            throws IOException {
        long before = Math.max(found.flushedOffset(), registered.asOfPhysicalOffset());
        if (before > 0 && LogFiles.segmentsOf(files, layout.commitLogDir()).isEmpty()) {
            throw new IOException(
                    "the log directory '"
                            + layout.commitLogDir()
                            + "' is empty, but the store had messages up to offset '"
                            + before
                            + "': bring its files back (is the disk mounted?), or remove '"
                            + layout.checkpointFile()
                            + "', '"
                            + layout.queuesFile()
                            + "' and its .bak to start without the messages");
        }
    }

    /**
     * Plans the recovery from the checkpoint: ours has offsets, RocketMQ's only times.
     *
     * @param isInFiles whether the queue files have all that the registry counts, flushed or not
     */
    private Plan plan(
            MappedFileQueue segments,
            StoreCheckpoint.Found found,
            QueueRegistry.Content registered,
            boolean crashed,
            boolean isInFiles) {
        long lengthsKnownBelow = registered.asOfPhysicalOffset();
        long min = segments.first().firstOffset();
        if (!found.wasChanged() && isOutdated(segments, found, registered, crashed)) {
            return new Plan(false, min, min, min);
        }
        if (found.isOurs()) {
            long logEnd = Math.min(segments.last().endOffset(), found.flushedOffset());
            long known = Math.min(found.queuesOffset(), lengthsKnownBelow);
            long forced = Math.max(min, Math.min(known, logEnd));

            long written =
                    isInFiles ? Math.max(forced, Math.min(lengthsKnownBelow, logEnd)) : forced;
            return new Plan(!crashed, forced, written, written);
        }
        if (!crashed) {
            int index = Math.max(0, segments.fileCount() - PEER_FILES_CHECKED);
            long from = segments.file(index).firstOffset();
            return new Plan(false, from, from, from);
        }
        long sure =
                Math.min(found.logTimestamp(), found.queuesTimestamp())
                        - PEER_CHECKPOINT_SLACK_MILLIS;
        RecordProbe probe = new RecordProbe(new RecordScanner());
        for (int i = segments.fileCount() - 1; i > 0; i--) {
            MappedFile file = segments.file(i);
            boolean valid =
                    probe.inspect(file, file.firstOffset(), file.endOffset()) == RecordCheck.VALID;
            if (valid && probe.scanner().storeTimestamp() <= sure) {
                return new Plan(false, file.firstOffset(), file.firstOffset(), file.firstOffset());
            }
        }
        return new Plan(false, min, min, min);
    }

    /** Whether the checkpoint is missing or an older copy: the registry knows more of the log. */
    private static boolean isOutdated(
            MappedFileQueue segments,
            StoreCheckpoint.Found found,
            QueueRegistry.Content registered,
            boolean crashed) {
        if (registered.asOfPhysicalOffset() <= found.flushedOffset()) {
            return false;
        }
        // A truncation lowers the flushed offset before it cuts the log, and the next start lowers
        // the other.
        boolean isTruncated =
                crashed
                        && found.isOurs()
                        && (registered.onDiskBelow() <= found.queuesOffset()
                                || LogFiles.isEmptyAt(segments, found.flushedOffset()));
        return !isTruncated;
    }

    private static boolean isAllOnDisk(StoreCheckpoint.Found found) {
        return found.isOurs() && found.queuesOffset() >= found.flushedOffset();
    }

    // ---- 2. what is derived from the log

    private Derived loadDerived(Before before) throws IOException {
        DeletedTopics deletedTopics = new DeletedTopics();
        before.registered()
                .deletedTopics()
                .forEach(d -> deletedTopics.delete(d.topic(), d.belowPhysicalOffset()));
        SegmentsView log =
                new SegmentsView(before.segments(), before.checkpoint(), config.delayLevels());
        ConsumeQueueTable queues =
                new ConsumeQueueTable(
                        files,
                        layout,
                        QueueTableConfig.of(
                                config.consumeQueueFileBytes(),
                                config.openQueueFiles(),
                                config.commitLogFileBytes()),
                        deletedTopics,
                        before.registered(),
                        log,
                        clock);
        long queuesFrom = queues.load(before.lastStop());
        before.checkpoint().distrustQueues(queuesFrom); // replayed entries are not flushed
        Optional<MessageIndex> index = loadIndex(before, log.replay(), queuesFrom);
        var lightQueues =
                new LightQueueTable(
                        files,
                        layout,
                        config.commitLogFileBytes() / LIGHT_FILES_PER_LOG_FILE,
                        queues,
                        deletedTopics,
                        log::minOffset);
        lightQueues.load(before.lastStop());
        var timeSteps =
                new TimeSteps(
                        new AtomicFile(files, layout.timeStepsFile()),
                        before.segments(),
                        offset -> LogFiles.storeTimestamp(before.segments(), offset),
                        clock);
        timeSteps.load(before.lastStop());
        List<DispatchTarget> targets = new ArrayList<>(List.of(timeSteps, queues, lightQueues));
        index.ifPresent(targets::add);
        Dispatcher dispatcher =
                new Dispatcher(targets, config.delayLevels(), before.checkpoint()::checksumsFrom);
        return new Derived(
                queues, lightQueues, index, timeSteps, deletedTopics, dispatcher, queuesFrom);
    }

    /**
     * Loads the index, if enabled. It takes part in the recovery if that is cheap; otherwise it
     * catches up in the background.
     */
    private Optional<MessageIndex> loadIndex(Before before, LogReplay replay, long queuesFrom)
            throws IOException {
        if (!config.index().enabled()) {
            return Optional.empty();
        }
        MessageIndex index =
                new MessageIndex(
                        files,
                        layout.indexDir(),
                        config.index(),
                        clock,
                        offset -> LogFiles.storeTimestamp(before.segments(), offset),
                        replay,
                        () -> before.damage().rebuilt(layout.indexDir(), clock.millis()));
        long indexFrom = index.load(before.lastStop());
        if (queuesFrom - indexFrom <= INDEXED_AT_OPEN_BYTES) {
            index.follow();
        }
        return Optional.of(index);
    }

    // ---- 3. the log

    private Replayed replayLog(Before before, Derived derived) throws IOException {
        Plan plan = before.plan();
        StoreCheckpoint.Found found = before.found();
        DamageReport damage = before.damage();
        CommitLogRecovery recovery = recovery(before, derived);
        long derivedBelow = derived.completeBelow(plan.writtenBelow());
        long missing = derived.queuesFrom();
        long from = derived.firstMissing(missing);
        // A clean stop leaves no file behind the end, but a copy of a running log has one.
        boolean isAsLeft =
                plan.isClean() && before.segments().last().firstOffset() <= found.flushedOffset();
        boolean endsAtZeros = isAsLeft || before.isLogNew();
        long end = recovery.findEnd(Math.min(plan.scanFrom(), from), from, missing, endsAtZeros);
        // The last crash can't have damaged flushed data, which is already in the queues.
        long whole = Math.min(damage.firstOffset(found.flushedOffset()), end);
        boolean isAhead = whole < derivedBelow || isShorterThanBefore(found, end);
        while (isAhead) {
            // Queues or index are ahead of the remaining log: drop their entries of lost messages,
            // and replay the rest.
            before.checkpoint().distrustQueues(whole);
            derived.truncate(whole);
            damage.startAgain();
            recovery = recovery(before, derived);
            // Entries replayed so far were only in memory: replay them again.
            missing = Math.min(missing, Math.min(whole, derived.queues().completeBelow()));
            from = derived.firstMissing(missing);
            end = recovery.findEnd(from, from, missing, false);
            // This reading may have begun earlier, and found that more is lost.
            long truncated = whole;
            whole = Math.min(damage.firstOffset(found.flushedOffset()), end);
            isAhead = whole < truncated;
        }
        reportLoss(found, end, damage);
        derived.truncateIndex(end);
        MappedFileQueue segments = before.segments();
        if (!isAsLeft || end != found.flushedOffset()) {
            recovery.cut(end);
            long unflushedFrom = Math.max(plan.scanFrom(), Math.min(found.flushedOffset(), end));
            force(segments, unflushedFrom, end, before.lastStop().crashed());
        }
        segments.last().assumeAllocated((int) (end - segments.last().firstOffset()));
        derived.timeSteps().truncate(end);
        return new Replayed(end, recovery.recordsScanned());
    }

    private CommitLogRecovery recovery(Before before, Derived derived) {
        return new CommitLogRecovery(
                files,
                before.segments(),
                derived.dispatcher(),
                derived.queues(),
                before.damage(),
                repairer,
                Math.max(config.preallocateBytes(), config.maxMessageBytes()),
                before.found().flushedOffset());
    }

    private static boolean isShorterThanBefore(StoreCheckpoint.Found found, long end) {
        return found.isOurs() && end < Math.max(found.flushedOffset(), found.queuesOffset());
    }

    /**
     * Flushes the recovered log, which may only be in the page cache after a crash. A failed flush
     * before the crash may have left pages that the kernel wrongly considers clean.
     */
    private static void force(MappedFileQueue segments, long from, long end, boolean crashed)
            throws IOException {
        for (int i = 0; i < segments.fileCount(); i++) {
            MappedFile file = segments.file(i);
            if (file.endOffset() > from) {
                if (crashed) {
                    file.writeAgain(
                            (int) (Math.max(from, file.firstOffset()) - file.firstOffset()),
                            (int) (Math.min(end, file.endOffset()) - file.firstOffset()));
                }
                file.force(0, file.fileBytes());
            }
        }
    }

    private static void reportLoss(StoreCheckpoint.Found found, long end, DamageReport damage) {
        if (found.isOurs() && end < found.flushedOffset()) {
            damage.lost(found.flushedOffset() - end);
            logger.error(
                    "flushed messages are missing at the end of the log: files are missing or"
                            + " damaged end={}"
                            + " flushedBefore={}",
                    end,
                    found.flushedOffset());
        }
    }

    /** If the store flushed first, nobody was promised the records that a power cut has kept from the disk. */
    private void excuseLostWrites(Before before, LossesAtStart losses) throws IOException {
        if (!before.flushedFirst()
                || !before.afterPowerCut()
                || before.damage().skippedRanges().isEmpty()) {
            return;
        }
        var log = new FileCopy("this store", files, LogFile.of(files, layout.commitLogDir()));
        long flushed =
                log.flushedInTime(
                        before.found().flushedOffset(),
                        new RecordScanner(before.found()::checksumsFrom));
        for (DamageReport.Range hole : before.damage().skippedRanges()) {
            long from = hole.fromPhysicalOffset();
            long to = hole.toPhysicalOffset();
            if (from >= flushed && log.mayBeLostWrite(from, to, config.commitLogFileBytes())) {
                losses.excuseUnlessConfirmed(from, to, repairer.copies().mayExist());
            }
        }
    }

    // ---- 4. the next queue offsets

    /** @param known registered queues, as far as valid for the remaining log */
    private static QueueOffsets nextOffsets(Derived derived, QueueRegistry.Content known)
            throws IOException {
        ConsumeQueueTable queues = derived.queues();
        queues.endRecovery(known);
        QueueOffsets next = new QueueOffsets(derived.lightQueues());
        queues.forEach(q -> next.raise(q.topic(), q.queueId(), q.maxOffset()));
        for (QueueRegistry.Queue queue : known.queues()) {
            next.raise(queue.topic(), queue.queueId(), queue.nextOffset());
            queues.find(queue.topic(), queue.queueId())
                    .ifPresent(found -> found.isNumberedBelow(queue.nextOffset()));
        }
        return next;
    }

    // ---- 5. the small files

    /** Writes checkpoint, registry and abort marker; returns the new content of the registry. */
    private QueueRegistry.Content writeDown(
            Before before, Derived derived, QueueRegistry.Content known, long end)
            throws IOException {
        StoreCheckpoint checkpoint = before.checkpoint();
        StoreCheckpoint.Found found = before.found();
        long onDisk = derived.queues().onDiskBelow(end);
        boolean isRegistryOutdated =
                !known.equals(before.written()) || known.asOfPhysicalOffset() == 0 && end > 0;
        checkpoint.recordsEndInChecksums(config.appendPropertyCrc(), end);
        if (!found.isOurs()
                || isShorterThanBefore(found, end)
                || isRegistryOutdated
                || checkpoint.checksumsFrom() != found.checksumsFrom()) {
            // Its old offsets may now belong to other records, and RocketMQ's times to queues that
            // we have truncated.
            long logTimestamp = found.logTimestamp();
            long reached =
                    onDisk < end
                            ? LogFiles.storeTimestamp(before.segments(), onDisk)
                            : logTimestamp;
            long queuesTimestamp = Math.max(0, Math.min(logTimestamp, reached));
            checkpoint.write(logTimestamp, queuesTimestamp, end, onDisk);
        }
        QueueRegistry.Content registered = known;
        if (isRegistryOutdated) {
            // Otherwise it would describe lost records, whose offsets are about to be reused.
            derived.deletedTopics().endAt(end);
            registered =
                    new QueueRegistry.Content(
                            onDisk,
                            "",
                            derived.queues().registeredBelow(onDisk, known.numbers()),
                            known.deletedTopics());
            before.registry().write(registered);
        }
        // After a loss the role notes the mode, when it has noted that consumers may be ahead.
        boolean flushesFirst =
                config.flushesFirst() && (before.flushedFirst() || !before.afterPowerCut());
        before.abortMarker().put(PageCacheId.of(files, layout), flushesFirst);
        return registered;
    }
}
