package io.apogeemq.store;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.checkpoint.CheckpointThread;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.CommitLogConfig;
import io.apogeemq.store.commitlog.LogStart;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.dispatch.DerivedStore;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.file.Misplaced;
import io.apogeemq.store.file.PageCacheId;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreFolders;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.flush.FlushPolicy;
import io.apogeemq.store.loss.Losses;
import io.apogeemq.store.query.AppendedRecords;
import io.apogeemq.store.query.MessageQuery;
import io.apogeemq.store.read.ColdRead;
import io.apogeemq.store.read.MessageReader;
import io.apogeemq.store.recovery.DamageReport;
import io.apogeemq.store.recovery.StoreOpener;
import io.apogeemq.store.repair.LogRepairs;
import io.apogeemq.store.repair.LogSpan;
import io.apogeemq.store.repair.Repairer;
import io.apogeemq.store.repair.SkippedRecords;
import io.apogeemq.store.replica.ConfirmedFile;
import io.apogeemq.store.replica.ReplicaLog;
import io.apogeemq.store.retention.ClockGrace;
import io.apogeemq.store.retention.DeadLetterRetention;
import io.apogeemq.store.retention.DiskSpaceGuard;
import io.apogeemq.store.retention.LogHolds;
import io.apogeemq.store.retention.ReservedFiles;
import io.apogeemq.store.retention.RetentionTask;
import io.apogeemq.store.retention.TopicRetention;
import io.apogeemq.store.timer.WheelFile;
import io.apogeemq.store.verify.OpenStore;
import io.apogeemq.store.verify.Scrub;
import java.io.Closeable;
import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of an open store, and the order in which they are built, started and closed.
 *
 * <p>Threads: any; owns all threads of the store.
 */
final class StoreParts {
    private static final Logger log = LoggerFactory.getLogger(MessageStore.class);

    final StoreFiles files;
    final StoreLayout layout;
    final Clock clock;
    final StoreOpener.Opened opened;
    final WriteGate gate;
    final FailingTasks failingTasks;
    final CommitLog commitLog;
    final LogPipeline pipeline;
    final ReplicaLog replicaLog;
    final RegistryWriter registryWriter;
    final CheckpointThread checkpointThread;
    final MessageReader reader;
    final QueueReads queueReads;
    final WholeQueues wholeQueues;
    final LightQueueStore lightQueues;
    final TopicDeletions deletions;
    final RetentionTask retention;
    final Scrub scrub;
    final LogRepairs repairs;
    final Losses losses;
    final Optional<MessageQuery> query;
    final Supplier<LogReplay> replays;
    final WheelFile wheelFile;

    private final Closeable lock;
    private final long newestAtOpen; // store time
    private final AtomicBoolean started = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean hasFollowed;
    private volatile Runnable onWritten = () -> {};

    static StoreParts open(
            StoreConfig config,
            ArrivalListener listener,
            Clock clock,
            StoreFiles files,
            Loops loops,
            Repairer repairer) {
        StoreLayout layout = new StoreLayout(config.rootDir(), config.commitLogDir());
        try {
            StoreFolders.close(files, layout);
            Misplaced.makeRoomForFile(files, layout.lockFile());
            Closeable lock = files.lock(layout.lockFile());
            boolean done = false;
            try {
                WriteGate gate = new WriteGate();
                DiskSpaceGuard guard = new DiskSpaceGuard(files, layout, gate);
                StoreFiles reserved = new ReservedFiles(files, guard);
                var opened =
                        new StoreOpener(toOpen(config), reserved, layout, clock, repairer).open();
                StoreParts store =
                        new StoreParts(
                                config, reserved, lock, opened, listener, clock, loops, gate, guard,
                                repairer);
                done = true;
                return store;
            } finally {
                if (!done) {
                    lock.close();
                }
            }
        } catch (IOException e) {
            throw new StoreException(
                    "store '" + config.rootDir() + "' can't be opened: " + e.getMessage(), e);
        }
    }

    /** The stores of a process divide it, by a power of two so that it stays aligned. */
    private static int preallocateBytes(StoreConfig config, StoreFiles files) {
        int parts = Integer.highestOneBit(2 * files.neighbours().stores() - 1);
        return Math.max(1, config.preallocateBytes() / parts);
    }

    private static StoreOpener.Config toOpen(StoreConfig config) {
        return new StoreOpener.Config(
                config.commitLogFileBytes(),
                config.consumeQueueFileBytes(),
                config.openQueueFiles(),
                config.preallocateBytes(),
                config.maxMessageBytes(),
                config.appendPropertyCrc(),
                config.flush().isAwaited(),
                config.delayLevels(),
                config.index());
    }

    private StoreParts(
            StoreConfig config,
            StoreFiles files,
            Closeable lock,
            StoreOpener.Opened opened,
            ArrivalListener listener,
            Clock clock,
            Loops threads,
            WriteGate gate,
            DiskSpaceGuard guard,
            Repairer repairer)
            throws IOException {
        this.failingTasks = new FailingTasks(clock);
        Loops loops = failingTasks.watching(threads);
        this.gate = gate;
        this.files = files;
        this.layout = new StoreLayout(config.rootDir(), config.commitLogDir());
        this.wheelFile = new WheelFile(files, layout);
        this.clock = clock;
        this.lock = lock;
        this.opened = opened;
        this.newestAtOpen = opened.timeSteps().newestMillis();
        var policy = new FlushPolicy(config.flush().mode(), opened.abortMarker());
        this.commitLog =
                new CommitLog(
                        new CommitLogConfig(
                                files,
                                config.commitLogDir(),
                                config.commitLogFileBytes(),
                                config.maxMessageBytes(),
                                config.maxMessageBytes() + StoreConfig.MAX_RECORD_OVERHEAD_BYTES,
                                preallocateBytes(config, files),
                                policy::flushesFirst,
                                config.appendPropertyCrc()),
                        opened.segments(),
                        new LogStart(files, layout.logStartFile(), opened.segments().minOffset()),
                        opened.end(),
                        newestAtOpen,
                        opened.queueOffsets(),
                        gate,
                        clock,
                        loops);
        this.pipeline =
                new LogPipeline(
                        config,
                        policy,
                        opened,
                        commitLog,
                        gate,
                        listener,
                        this::grown,
                        clock,
                        loops);
        this.registryWriter =
                new RegistryWriter(
                        opened.registry(),
                        opened.registered(),
                        commitLog,
                        opened.queues(),
                        opened.deletedTopics());
        this.checkpointThread =
                new CheckpointThread(
                        opened.queues(),
                        registryWriter,
                        opened.others(),
                        opened.checkpoint(),
                        pipeline.flushed,
                        pipeline.dispatched,
                        this::newestStoreTimestamp,
                        this::storeTimestampAt,
                        config.checkpointInterval(),
                        clock,
                        loops);
        this.reader =
                new MessageReader(
                        commitLog,
                        opened.queues(),
                        pipeline.visibility,
                        new ColdRead(config.hotBytes(), commitLog::writtenOffset, clock),
                        opened.timeSteps(),
                        opened.checkpoint()::checksumsFrom,
                        clock);
        this.queueReads =
                new QueueReads(
                        commitLog,
                        opened.queues(),
                        opened.lightQueues(),
                        opened.deletedTopics(),
                        reader);
        this.lightQueues =
                new LightQueueStore(
                        opened.lightQueues(), commitLog.appends(), pipeline, reader::timeline);
        this.wholeQueues =
                new WholeQueues(
                        queueReads,
                        opened.queues(),
                        reader,
                        commitLog.damage(),
                        this::pauseForRepair);
        this.deletions =
                new TopicDeletions(
                        commitLog,
                        opened.queues(),
                        opened.others(),
                        opened.deletedTopics(),
                        registryWriter,
                        pipeline.dispatchThread);
        this.retention =
                new RetentionTask(
                        commitLog,
                        derived(opened),
                        guard,
                        this::coveredBelow,
                        new LogHolds(commitLog::appendedOffset, pipeline::safeBelow, clock),
                        new DeadLetterRetention(opened.queues(), reader),
                        new TopicRetention(opened.queues(), opened.lightQueues(), reader),
                        opened.timeSteps(),
                        new ClockGrace(
                                new AtomicFile(files, layout.clockGraceFile()),
                                clock,
                                newestAtOpen),
                        deletions::forgetDeletedTopics,
                        config.retention(),
                        clock,
                        ZoneId.systemDefault(),
                        loops);
        this.scrub =
                new Scrub(
                        new OpenStore(
                                files,
                                layout,
                                config.consumeQueueFileBytes(),
                                config.index(),
                                commitLog,
                                opened.queues(),
                                opened.deletedTopics(),
                                () -> pipeline.awaitDispatched(commitLog.writtenOffset())),
                        config.delayLevels(),
                        config.scrub(),
                        clock,
                        loops);
        this.query = opened.index().map(index -> new MessageQuery(index, reader));
        this.replays =
                () ->
                        new LogReplay(
                                commitLog.files(),
                                config.delayLevels(),
                                opened.checkpoint()::checksumsFrom);
        this.replicaLog =
                new ReplicaLog(
                        commitLog,
                        clock,
                        gate,
                        new ConfirmedFile(files, layout.confirmedFile(), opened.end()),
                        reader::isInItsQueue,
                        config.maxMessageBytes() + StoreConfig.MAX_RECORD_OVERHEAD_BYTES,
                        pipeline::received);
        this.repairs =
                new LogRepairs(
                        repairer,
                        commitLog,
                        replicaLog,
                        new SkippedRecords(
                                commitLog,
                                opened.queues(),
                                opened.lightQueues(),
                                opened.index(),
                                pipeline.dispatchThread,
                                pipeline.dispatched,
                                replays,
                                this::displaced),
                        opened.checkpoint()::checksumsFrom,
                        clock,
                        loops);
        this.losses =
                new Losses(
                        opened.losses(),
                        commitLog,
                        replicaLog,
                        opened.queues(),
                        pipeline.dispatched,
                        repairs);
        watchTasks();
        repairs.open();
        for (DamageReport.Range skipped : opened.damage().skippedRanges()) {
            commitLog.damage().report(skipped.fromPhysicalOffset());
            commitLog.damage().sighted(skipped.fromPhysicalOffset());
        }
        losses.open();
    }

    private void displaced(LogSpan span, Map<String, Long> messages) {
        losses.displaced(span, messages);
    }

    private void pauseForRepair() {
        repairs.pause();
    }

    private static List<DerivedStore> derived(StoreOpener.Opened opened) {
        List<DerivedStore> all = new ArrayList<>(opened.others());
        all.add(opened.queues());
        return all;
    }

    private void watchTasks() {
        failingTasks.watch("preallocate", commitLog::trouble);
        failingTasks.watch("dispatch", pipeline.dispatchThread::trouble);
        failingTasks.watch(
                "checkpoint", () -> String.join(" ", checkpointThread.troubles()).strip());
        failingTasks.watch("retention", retention::trouble);
        failingTasks.watch("light-queues", opened.lightQueues()::trouble);
        failingTasks.watch("scrub", scrub::trouble);
        failingTasks.watch("index", () -> StoreReport.stats(this).index().trouble().orElse(""));
    }

    /** End of the log that neither recovery nor a thread needs. */
    private long coveredBelow() {
        return Math.min(
                Math.min(opened.checkpoint().coveredBelow(), registryWriter.recordedBelow()),
                pipeline.safeBelow());
    }

    private long storeTimestampAt(long physicalOffset) {
        return reader.storeTimestampAt(physicalOffset, MessageStore.NONE);
    }

    private long newestStoreTimestamp() {
        long dispatched = pipeline.dispatchThread.lastStoreTimestamp();
        return dispatched > 0 ? dispatched : newestAtOpen;
    }

    AppendedRecords appendedRecords() {
        return new AppendedRecords(commitLog, opened.checkpoint()::checksumsFrom);
    }

    private void grown() {
        retention.onWritten();
        onWritten.run();
    }

    void onWritten(Runnable listener) {
        onWritten = listener;
    }

    void start() {
        if (started.compareAndSet(false, true)) {
            retention.start();
            commitLog.start();
            pipeline.dispatchThread.start();
            pipeline.flushThread.start();
            checkpointThread.start();
            repairs.restoreSkipped();
            scrub.start();
        }
    }

    void follow() {
        try {
            opened.checkpoint().recordsMayLackChecksums(); // those of RocketMQ have none
        } catch (IOException e) {
            throw new StoreException("the checkpoint can't be written: " + e.getMessage(), e);
        }
        hasFollowed = true;
        gate.follow();

        retention.followMaster(0);
    }

    void lead() {
        losses.lead(hasFollowed ? commitLog.writtenOffset() : opened.end());
        replicaLog.lead();

        retention.lead();
    }

    boolean resign() {
        follow();
        commitLog.appends().writeStaged(); // waits for an append that has passed the gate
        pipeline.confirm();
        // Sends wait for offsets, so the next master's bytes would confirm one that still waits.
        if (pipeline.visibility.confirmedOffset() < commitLog.appendedOffset()
                || !gate.isSound()
                || !pipeline.dispatchThread.trouble().isEmpty()
                || !failingTasks.endedThreads().isEmpty()) {
            return false;
        }
        pipeline.visibility.assumeConfirmed();
        retention.forgetHolders();
        opened.lightQueues().removeListeners();
        lightQueues.limitCopies(() -> Integer.MAX_VALUE);
        wholeQueues.use(null);
        onWritten = () -> {};
        failingTasks.reset();
        watchTasks();
        return true;
    }

    void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        boolean wasSound = gate.isSound();
        gate.close();
        replicaLog.restart(); // waits for an append
        replicaLog.knownConfirmed().close();
        scrub.close();
        repairs.close();
        commitLog.stop();
        pipeline.flushThread.close();
        pipeline.dispatchThread.close();
        pipeline.visibility.confirmed().fail(new StoreException("the store is closed"));
        checkpointThread.close();
        retention.close();
        losses.close();
        try {
            boolean complete =
                    wasSound
                            && pipeline.flushed.value() == commitLog.writtenOffset()
                            && pipeline.dispatched.value() == commitLog.writtenOffset();
            if (complete) {
                opened.timeSteps().finish(pipeline.dispatched.value()); // before the checkpoint
                checkpointThread.finish();
                boolean isInFiles = !opened.queues().hasForceFailed();
                registryWriter.recordAll(
                        pipeline.dispatched.value(),
                        isInFiles ? PageCacheId.of(files, layout).text() : "");
                opened.abortMarker().remove();
            }
            log.info("store closed clean={} logEnd={}", complete, commitLog.writtenOffset());
        } catch (IOException e) {
            log.error("store could not be closed cleanly, the next start recovers", e);
        } finally {
            commitLog.closeFiles();
            opened.others().forEach(DerivedStore::close);
            opened.queues().close();
            releaseLock();
        }
    }

    private void releaseLock() {
        try {
            lock.close();
        } catch (IOException e) {
            log.warn("store lock could not be released, the end of the process does it", e);
        }
    }
}
