package io.apogeemq.store;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.checkpoint.CheckpointThread;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.commitlog.CommitLogConfig;
import io.apogeemq.store.commitlog.LastRecord;
import io.apogeemq.store.commitlog.QueueOffsets;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.dispatch.DerivedStore;
import io.apogeemq.store.dispatch.DispatchThread;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.file.Misplaced;
import io.apogeemq.store.file.PageCacheId;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.flush.FlushThread;
import io.apogeemq.store.index.IndexStats;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.query.MessageQuery;
import io.apogeemq.store.query.QueryResult;
import io.apogeemq.store.queue.ConsumeQueue;
import io.apogeemq.store.read.ColdRead;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.MessageReader;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.read.TimeBoundary;
import io.apogeemq.store.read.Visibility;
import io.apogeemq.store.recovery.DamageReport;
import io.apogeemq.store.recovery.StoreOpener;
import io.apogeemq.store.replica.NextOffset;
import io.apogeemq.store.replica.ReplicaLog;
import io.apogeemq.store.retention.DeadLetterRetention;
import io.apogeemq.store.retention.DiskSpaceGuard;
import io.apogeemq.store.retention.LogHolds;
import io.apogeemq.store.retention.ReservedFiles;
import io.apogeemq.store.retention.RetentionTask;
import io.apogeemq.store.timer.ClosedTimers;
import io.apogeemq.store.timer.TimerConfig;
import io.apogeemq.store.timer.TimerStore;
import io.apogeemq.store.verify.OpenStore;
import io.apogeemq.store.verify.Scrub;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Entry point of the store: appends messages, and reads them by queue, physical offset and key.
 *
 * <p>{@link #open} recovers the files, {@link #start} starts the threads; in between, nothing
 * becomes visible and the listener is not called.
 *
 * <p>Threads: append and read from any thread, no lock is held across I/O. Owns the threads {@code
 * flush}, {@code dispatch}, {@code preallocate}, {@code checkpoint} and {@code retention}.
 *
 * <p>Errors: appends return an outcome. Reads throw {@link UncheckedIOException} if the disk fails.
 * Opening throws a {@link StoreException} that says what to do.
 */
public final class MessageStore implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(MessageStore.class);

    /**
     * Result of {@link #offsetByTime} and {@link #storeTimestamp} if there is no such queue or
     * message.
     */
    public static final long NONE = -1;

    private static final int MESSAGES_PER_READ = 1000;
    private static final int BYTES_PER_READ = 1 << 20;

    private final StoreFiles files;
    private final StoreLayout layout;
    private final Clock clock;
    private final Closeable lock;
    private final StoreOpener.Opened opened;
    private final WriteGate gate;
    private final OffsetWatermark flushed;
    private final OffsetWatermark dispatched;
    private final CommitLog commitLog;
    private final Visibility visibility;
    private final ReplicaLog replicaLog;
    private final FailingTasks failingTasks;
    private final FlushThread flushThread;
    private final DispatchThread dispatchThread;
    private final RegistryWriter registryWriter;
    private final CheckpointThread checkpointThread;
    private final RetentionTask retention;
    private final Scrub scrub;
    private final MessageReader reader;
    private final Optional<MessageQuery> query;
    private final boolean waitsForDisk;
    private final long newestAtOpen; // store time
    private final Supplier<LogReplay> replays;
    private volatile Runnable onWritten = () -> {};
    private final AtomicBoolean started = new AtomicBoolean();
    private final AtomicBoolean closed = new AtomicBoolean();

    private MessageStore(
            StoreConfig config,
            StoreFiles files,
            Closeable lock,
            StoreOpener.Opened opened,
            ArrivalListener listener,
            Clock clock,
            Loops threads,
            WriteGate gate,
            DiskSpaceGuard guard) {
        this.failingTasks = new FailingTasks(clock);
        Loops loops = failingTasks.watching(threads);
        this.gate = gate;
        this.files = files;
        this.layout = new StoreLayout(config.rootDir(), config.commitLogDir());
        this.clock = clock;
        this.lock = lock;
        this.opened = opened;
        this.waitsForDisk = config.flush().isSync();
        this.newestAtOpen = newestAtOpen(opened);
        this.flushed = new OffsetWatermark("flushed", opened.end());
        this.dispatched = new OffsetWatermark("dispatched", opened.end());
        this.commitLog =
                new CommitLog(
                        new CommitLogConfig(
                                files,
                                config.commitLogDir(),
                                config.commitLogFileBytes(),
                                config.maxMessageBytes(),
                                config.maxMessageBytes() + StoreConfig.MAX_RECORD_OVERHEAD_BYTES,
                                config.preallocateBytes(),
                                waitsForDisk,
                                config.appendPropertyCrc()),
                        opened.segments(),
                        opened.end(),
                        newestAtOpen,
                        opened.queueOffsets(),
                        gate,
                        clock,
                        loops);
        this.visibility = new Visibility(commitLog, flushed, waitsForDisk);
        this.dispatchThread =
                new DispatchThread(
                        commitLog,
                        opened.dispatcher(),
                        opened.index(),
                        visibility::confirmedOffset,
                        visibility::persistedOffset,
                        dispatched,
                        listener,
                        gate,
                        loops);
        this.flushThread =
                new FlushThread(
                        commitLog,
                        config.flush(),
                        flushed,
                        gate,
                        new FlushProgress(),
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
                        flushed,
                        dispatched,
                        this::newestStoreTimestamp,
                        this::storeTimestampAt,
                        config.checkpointInterval(),
                        clock,
                        loops);
        this.reader =
                new MessageReader(
                        commitLog,
                        opened.queues(),
                        visibility,
                        new ColdRead(config.hotBytes()),
                        opened.end(),
                        opened.checkpoint()::checksumsFrom,
                        clock);
        this.retention =
                new RetentionTask(
                        commitLog,
                        derived(opened),
                        guard,
                        this::coveredBelow,
                        new LogHolds(commitLog::appendedOffset, this::safeBelow, clock),
                        new DeadLetterRetention(opened.queues(), reader),
                        this::forgetDeletedTopics,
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
                                dispatched::value),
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
        this.replicaLog = new ReplicaLog(commitLog, gate, this::written);
        watchTasks();
    }

    private void watchTasks() {
        failingTasks.watch("preallocate", commitLog::trouble);
        failingTasks.watch("dispatch", dispatchThread::trouble);
        failingTasks.watch(
                "checkpoint", () -> String.join(" ", checkpointThread.troubles()).strip());
        failingTasks.watch("retention", retention::trouble);
        failingTasks.watch("scrub", scrub::trouble);
        failingTasks.watch("index", () -> stats().index().trouble().orElse(""));
    }

    /** Confirms what was flushed. */
    private final class FlushProgress implements FlushThread.Listener {
        @Override
        public void flushed() {
            confirm();
        }

        @Override
        public void failed(IOException cause) {
            if (waitsForDisk) {
                visibility.confirmed().fail(cause);
            }
        }
    }

    /** Store time of the newest message, 0 if there is none. */
    private static long newestAtOpen(StoreOpener.Opened opened) {
        return opened.segments()
                .find(opened.end() - 1)
                .map(
                        file -> {
                            int end = (int) (opened.end() - file.firstOffset());
                            return new LastRecord().storeTimestamp(file, end, 0);
                        })
                .orElse(0L);
    }

    private static List<DerivedStore> derived(StoreOpener.Opened opened) {
        List<DerivedStore> all = new ArrayList<>(opened.others());
        all.add(opened.queues());
        return all;
    }

    /** Opens a store on the local file system; creates an empty one if there is none. */
    public static MessageStore open(StoreConfig config, ArrivalListener listener, Clock clock) {
        return open(config, listener, clock, StoreFiles.onDisk(), Loops.threads());
    }

    /**
     * Opens a store with another file system and other loops, for tests that simulate a power
     * failure or control the threads.
     */
    public static MessageStore open(
            StoreConfig config,
            ArrivalListener listener,
            Clock clock,
            StoreFiles files,
            Loops loops) {
        StoreLayout layout = new StoreLayout(config.rootDir(), config.commitLogDir());
        try {
            files.createDirectories(config.rootDir());
            Misplaced.makeRoomForFile(files, layout.lockFile());
            Closeable lock = files.lock(layout.lockFile());
            boolean done = false;
            try {
                WriteGate gate = new WriteGate();
                DiskSpaceGuard guard = new DiskSpaceGuard(files, layout, gate);
                StoreFiles reserved = new ReservedFiles(files, guard);
                StoreOpener.Opened opened = new StoreOpener(config, reserved, layout, clock).open();
                MessageStore store =
                        new MessageStore(
                                config, reserved, lock, opened, listener, clock, loops, gate,
                                guard);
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

    /** Starts the threads; once. */
    public MessageStore start() {
        if (started.compareAndSet(false, true)) {
            retention.start();
            commitLog.start();
            dispatchThread.start();
            flushThread.start();
            checkpointThread.start();
            scrub.start();
        }
        return this;
    }

    /**
     * Keeps log files with messages that still have to be delivered. Call before {@link #start}.
     *
     * @param oldestNeeded physical offset of the oldest such message; asked by the retention thread
     */
    public void keepFrom(LongSupplier oldestNeeded) {
        retention.holds().add("waiting messages", oldestNeeded, () -> {});
    }

    /**
     * Calls the listener when the log may have grown. It must not block or throw: it runs on io
     * threads, before their messages are acknowledged.
     */
    public void onWritten(Runnable listener) {
        onWritten = listener;
    }

    private long safeBelow() {
        return Math.min(flushed.value(), dispatched.value());
    }

    /** End of the log that neither recovery nor a thread needs. */
    private long coveredBelow() {
        return Math.min(
                Math.min(opened.checkpoint().coveredBelow(), registryWriter.recordedBelow()),
                safeBelow());
    }

    private long storeTimestampAt(long physicalOffset) {
        return reader.storeTimestampAt(physicalOffset, NONE);
    }

    private long newestStoreTimestamp() {
        return Math.max(dispatchThread.lastStoreTimestamp(), newestAtOpen);
    }

    // ---- append

    /** Stores one message: stages and publishes it. */
    public AppendOutcome append(AppendRequest request) {
        AppendReceipt receipt = new AppendReceipt();
        append(request, receipt);
        return receipt.toOutcome();
    }

    /**
     * Stores one message: stages and publishes it. Hot: allocates nothing.
     *
     * @param receipt filled in
     */
    public void append(AppendRequest request, AppendReceipt receipt) {
        commitLog.stage(request, receipt);
        if (!isPublished()) {
            receipt.refused(notWritten().reason(), notWritten().detail());
        }
    }

    /**
     * Appends one message to the write buffer. It must not be acknowledged before {@link #publish},
     * which the same thread calls once for all messages that it has staged. Hot: allocates nothing.
     *
     * @param receipt filled in
     */
    public void stage(AppendRequest request, AppendReceipt receipt) {
        commitLog.stage(request, receipt);
    }

    /** Stores a client batch, all or nothing: stages and publishes it. */
    public BatchOutcome appendBatch(BatchAppendRequest request) {
        BatchOutcome outcome = commitLog.stageBatch(request);
        return isPublished()
                ? outcome
                : new BatchOutcome.Refused(notWritten().reason(), notWritten().detail());
    }

    /** Appends a client batch to the write buffer, as {@link #stage} does. */
    public BatchOutcome stageBatch(BatchAppendRequest request) {
        return commitLog.stageBatch(request);
    }

    /**
     * Writes the staged messages, and wakes flush and dispatch. Before that, none of them is in the
     * log or visible to consumers. Costs two reads if there is nothing new.
     *
     * @throws StoreException if it could not be written: none of it may be acknowledged
     */
    public void publish() {
        if (!isPublished()) {
            throw new StoreException(
                    "messages were not written and must not be acknowledged: "
                            + notWritten().detail());
        }
    }

    /**
     * @deprecated use {@link #stage}
     */
    @Deprecated
    public void appendUnannounced(AppendRequest request, AppendReceipt receipt) {
        stage(request, receipt);
    }

    /**
     * @deprecated use {@link #stageBatch}
     */
    @Deprecated
    public BatchOutcome appendBatchUnannounced(BatchAppendRequest request) {
        return stageBatch(request);
    }

    /**
     * @deprecated use {@link #publish}
     */
    @Deprecated
    public void announce() {
        publish();
    }

    /** The reason of a failed write, which has closed the gate for good. */
    private WriteGate.Closed notWritten() {
        return gate.closed().orElseThrow();
    }

    private boolean isPublished() {
        boolean isWritten = commitLog.publish();
        written();
        return isWritten;
    }

    /** The log may have grown. Hot. */
    private void written() {
        if (!waitsForDisk) {
            confirm();
        } else if (commitLog.writtenOffset() > flushed.value()) {
            flushThread.wake(); // confirms when the bytes are on disk
        }
        retention.onWritten();
        onWritten.run();
    }

    /** Confirms what is persisted and within the limit, and completes all who wait for it. */
    public void confirm() {
        visibility.update();
        if (visibility.confirmedOffset() > dispatched.value()) {
            dispatchThread.wake();
        }
    }

    // ---- replication

    /**
     * Refuses messages and copies from clients, and accepts a master's log instead. Call before
     * {@link #start}.
     */
    public void follow() {
        try {
            opened.checkpoint().recordsMayLackChecksums(); // those of RocketMQ have none
        } catch (IOException e) {
            throw new StoreException("the checkpoint can't be written: " + e.getMessage(), e);
        }
        gate.follow();
        opened.queues().mayHaveLightQueuesBelow(Long.MAX_VALUE);
        retention.followMaster(0);
    }

    /** Accepts messages from now on: ends {@link #follow}, at once. */
    public void lead() {
        replicaLog.lead();
        opened.queues().mayHaveLightQueuesBelow(commitLog.writtenOffset());
        retention.lead();
    }

    /** The log as bytes, to send to a replica or to receive from a master. */
    public ReplicaLog replicaLog() {
        return replicaLog;
    }

    /**
     * Everything below is persisted here and confirmed by replication. Acknowledgements wait here,
     * and consumers see nothing beyond.
     */
    public OffsetWatermark confirmed() {
        return visibility.confirmed();
    }

    /** End of the log that this broker keeps: flushed under SYNC_FLUSH, else written. */
    public long persistedOffset() {
        return visibility.persistedOffset();
    }

    /**
     * Sets a limit for {@link #confirmed}: on a master what its in-sync replicas have, on a replica
     * what its master has confirmed. {@link Long#MAX_VALUE}, the default, is no limit. What was
     * confirmed stays so.
     */
    public void confirmUpTo(long bound) {
        limitConfirmed(bound);
        confirm();
    }

    /** Only sets the limit, so that the caller can hold a lock; {@link #confirm} must follow. */
    public void limitConfirmed(long bound) {
        visibility.limit(bound);
    }

    /**
     * Puts the whole log into the queues, though the other replicas may lack its end. Call while
     * nobody appends or sets limits.
     */
    public void assumeConfirmed() {
        visibility.assumeConfirmed();
        confirm();
    }

    /** Whether queues may have messages that the next master lacks: until a limit covers them. */
    public boolean hasUnconfirmedTail() {
        return visibility.isAssumed();
    }

    /**
     * Deleted topics, each with a physical offset: records below it belong to no queue. A replica
     * needs all of them, in {@link #deleteTopicBelow}.
     */
    public Map<String, Long> deletedTopics() {
        return opened.deletedTopics().snapshot();
    }

    /** Whether a topic was deleted after the record at a physical offset was stored. */
    public boolean wasDeletedAfter(String topic, long physicalOffset) {
        return opened.deletedTopics().isDeleted(topic, physicalOffset);
    }

    /**
     * Deletes the messages of a topic below a physical offset, as the master did. Newer ones stay,
     * with their queue offsets. Completes when their files are deleted.
     */
    public CompletableFuture<Void> deleteTopicBelow(String topic, long physicalOffset) {
        return dispatchThread.run(
                () -> {
                    if (physicalOffset <= commitLog.minOffset()
                            || opened.deletedTopics().isDeleted(topic, physicalOffset - 1)) {
                        return;
                    }
                    delete(topic, physicalOffset);
                });
    }

    private void delete(String topic, long below) {
        opened.deletedTopics().delete(topic, below);
        try {
            registryWriter.recordDeletion();
            opened.queues().deleteTopicBelow(topic, below);
        } catch (IOException e) {
            throw new UncheckedIOException("topic '" + topic + "' can't be deleted", e);
        }
        log.info("topic deleted topic={} belowPhysicalOffset={}", topic, below);
    }

    /** Visits every queue that has a next offset, also those without messages. */
    public void forEachNextOffset(QueueOffsets.Visitor visitor) {
        List<NextOffset> all = new ArrayList<>();
        commitLog.forEachQueue(
                (topic, queueId, next) -> all.add(new NextOffset(topic, queueId, next)));
        all.forEach(next -> visitor.visit(next.topic(), next.queueId(), next.offset()));
    }

    /**
     * Raises the next offsets of queues to those of the master, durably. Only queues without
     * messages need it: the log has the others.
     */
    public void raiseNextOffsets(Collection<NextOffset> offsets) throws IOException {
        registryWriter.raise(offsets);
    }

    // ---- read

    /** Messages of a queue from an offset on. Hot. */
    public ReadResult read(ReadRequest request) {
        return reader.read(request);
    }

    /**
     * Passes all messages of a queue from an offset on to {@code use}, in order. What is damaged is
     * left out. Each slice is valid until that returns.
     */
    public void readToEnd(String topic, int queueId, long queueOffset, Consumer<MappedSlice> use) {
        long next = queueOffset;
        while (next != NONE) {
            ReadResult result =
                    read(
                            new ReadRequest(
                                    topic,
                                    queueId,
                                    next,
                                    MESSAGES_PER_READ,
                                    BYTES_PER_READ,
                                    EntryFilter.ALL));
            if (result instanceof ReadResult.Found found) {
                try (found) {
                    found.slices().forEach(use);
                }
                next = found.nextOffset();
            } else {
                next = result instanceof ReadResult.NoMatchUntil gap ? gap.nextOffset() : NONE;
            }
        }
    }

    /**
     * The record at an offset, verified; empty if there is none, or it is damaged or not stable.
     */
    public Optional<MappedSlice> record(long physicalOffset) {
        return reader.record(physicalOffset);
    }

    /** Reads the log record by record, also its damaged parts; confined to one thread. */
    public LogReplay replay() {
        return replays.get();
    }

    /**
     * The store time that a message would get now. It never goes back, even if the system clock
     * does.
     */
    public long now() {
        return commitLog.now();
    }

    /**
     * Opens the timer wheel and the timer log of this store, which the caller closes. The log must
     * be flushed: call it before the store accepts messages.
     *
     * @param topic topic whose first queue holds the timers
     */
    public TimerStore openTimers(String topic, TimerConfig config) throws IOException {
        return TimerStore.open(
                files,
                layout,
                config,
                clock,
                flushed.value(),
                now(),
                maxOffset(topic, 0),
                this::queueOffsetAt);
    }

    /** The progress of the timers while they are not open. */
    public ClosedTimers closedTimers() {
        return new ClosedTimers(files, layout, clock);
    }

    private long queueOffsetAt(long physicalOffset) {
        try (MappedSlice record = record(physicalOffset).orElse(null)) {
            return record == null ? NONE : record.buffer().getLong(RecordLayout.QUEUE_OFFSET);
        }
    }

    /** Finds messages by key; empty if this store has no index. */
    public Optional<QueryResult> query(KeyQuery wanted) {
        return query.map(q -> q.find(wanted));
    }

    /** Start offset of the queue; 0 if there is no such queue. */
    public long minOffset(String topic, int queueId) {
        return opened.queues().find(topic, queueId).map(ConsumeQueue::firstReadable).orElse(0L);
    }

    /**
     * Queue offset of the topic's first message in this queue. It is 0, except in a topic that was deleted
     * and created again, as long as the log reaches back to the deletion.
     */
    public long firstOffset(String topic, int queueId) {
        return opened.deletedTopics().isDeleted(topic, commitLog.minOffset())
                ? minOffset(topic, queueId)
                : 0;
    }

    /** End offset of the queue as consumers see it; 0 if there is no such queue. */
    public long maxOffset(String topic, int queueId) {
        return opened.queues().find(topic, queueId).map(ConsumeQueue::maxOffset).orElse(0L);
    }

    /** Queue offset of the next appended message; may be ahead of {@link #maxOffset}. */
    public long nextOffset(String topic, int queueId) {
        return commitLog.nextQueueOffset(topic, queueId);
    }

    /** Number of queues of each topic: its largest queue id plus one. O(number of queues). */
    public SortedMap<String, Integer> queueCounts() {
        SortedMap<String, Integer> counts = new TreeMap<>();
        opened.queues()
                .forEach(queue -> counts.merge(queue.topic(), queue.queueId() + 1, Math::max));
        return counts;
    }

    /** Whether the queue has, or had, visible messages. */
    public boolean hasQueue(String topic, int queueId) {
        return opened.queues().find(topic, queueId).isPresent();
    }

    /**
     * Finds an offset by store time, within [minOffset, maxOffset]; {@link #NONE} if there is no
     * such queue.
     */
    public long offsetByTime(String topic, int queueId, long timestamp, TimeBoundary boundary) {
        Optional<ConsumeQueue> queue = opened.queues().find(topic, queueId);
        return queue.isEmpty() ? NONE : reader.offsetByTime(queue.get(), timestamp, boundary);
    }

    /** Store time of one message, {@link #NONE} if there is none. */
    public long storeTimestamp(String topic, int queueId, long queueOffset) {
        Optional<ConsumeQueue> queue = opened.queues().find(topic, queueId);
        return queue.isEmpty() ? NONE : reader.storeTimestamp(queue.get(), queueOffset, NONE);
    }

    /**
     * Physical offset of the first message of a queue from an offset on; 2^63-1 if there is none, or
     * if the queue begins behind that offset.
     */
    public long physicalOffset(String topic, int queueId, long queueOffset) {
        long next = queueOffset;
        while (next != NONE) {
            ReadResult result = read(new ReadRequest(topic, queueId, next, 1, 1, EntryFilter.ALL));
            if (result instanceof ReadResult.Found found) {
                try (found) {
                    return found.slices().get(0).physicalOffset();
                }
            }
            next = result instanceof ReadResult.NoMatchUntil gap ? gap.nextOffset() : NONE;
        }
        return Long.MAX_VALUE;
    }

    /** Store time of the oldest record, {@link #NONE} if the log is empty. */
    public long earliestStoreTimestamp() {
        return reader.storeTimestampAt(commitLog.minOffset(), NONE);
    }

    /** Whether a read at this offset probably blocks on the disk. */
    public boolean isCold(long physicalOffset) {
        return reader.isCold(physicalOffset);
    }

    /** Whether a read probably blocks on the disk; does no I/O. */
    public boolean mayBeCold(ReadRequest request) {
        return reader.mayBeCold(request);
    }

    // ---- topics, state

    /**
     * Deletes the queues of a topic; completes when their files are deleted. If the topic is
     * created again before its last message has expired, its queue offsets continue, even after a
     * restart, so that consumers with old offsets neither skip nor repeat messages. The {@link
     * ArrivalListener} must not wait for the result.
     */
    public CompletableFuture<Void> deleteTopic(String topic) {
        long written = commitLog.writtenOffset();
        return dispatchThread.run(
                () -> {
                    if (!hasMessages(topic)) {
                        return;
                    }
                    delete(topic, Math.max(written, dispatched.value()));
                });
    }

    /** Whether a topic has queues, or records that are not dispatched yet. */
    private boolean hasMessages(String topic) {
        long last = commitLog.lastRecord(topic);
        return opened.queues().hasTopic(topic)
                || (last >= 0 && !opened.deletedTopics().isDeleted(topic, last));
    }

    /** Forgets deleted topics whose last record has expired. */
    private void forgetDeletedTopics() {
        long logMin = commitLog.minOffset();
        Map<String, Long> deleted = opened.deletedTopics().snapshot();
        if (deleted.values().stream().noneMatch(below -> below <= logMin)) {
            return;
        }
        dispatchThread.run(
                () -> {
                    Set<String> forgotten = new HashSet<>();
                    deleted.forEach(
                            (topic, below) -> {
                                boolean isOver =
                                        below <= logMin
                                                && (opened.queues().hasTopic(topic)
                                                        || commitLog.forgetNumbering(topic));
                                if (isOver) {
                                    opened.deletedTopics().forget(topic, below);
                                    forgotten.add(topic);
                                }
                            });
                    try {
                        registryWriter.recordForgotten(forgotten);
                    } catch (IOException e) {
                        log.warn("deleted topics stay in the list of queues for now", e);
                    }
                });
    }

    public LogOffsets offsets() {
        return new LogOffsets(
                commitLog.minOffset(),
                commitLog.writtenOffset(),
                flushed.value(),
                dispatched.value());
    }

    /** Everything below is on disk. Wait here under SYNC_FLUSH. */
    public OffsetWatermark flushed() {
        return flushed;
    }

    /** Completes when all that is written now is on disk, without waiting for the flush interval. */
    public CompletableFuture<Void> flush() {
        CompletableFuture<Void> done = flushed.reach(commitLog.writtenOffset());
        flushThread.hurry();
        return done;
    }

    /** Everything below is visible to consumers. */
    public OffsetWatermark dispatched() {
        return dispatched;
    }

    public StoreState state() {
        Optional<WriteGate.Closed> closed = gate.closed();
        return closed.isEmpty()
                ? new StoreState.Writable()
                : new StoreState.NotWritable(closed.get().reason(), closed.get().detail());
    }

    /** File system for the small files of the broker, which can still be written on a full disk. */
    public DurableFiles smallFiles() {
        return files;
    }

    /**
     * Current problems, and damage found on start, even if the store accepts messages. Empty if
     * there are none.
     */
    public List<String> troubles() {
        List<String> troubles = new ArrayList<>();
        troubles.add(commitLog.trouble());
        troubles.add(dispatchThread.trouble());
        troubles.addAll(checkpointThread.troubles());
        if (opened.queues().hasForceFailed()) {
            troubles.add("a queue file could not be flushed, the next start reads more of the log");
        }
        if (!damage().skippedRanges().isEmpty()) {
            troubles.add(
                    damage().skippedBytes()
                            + " bytes of the log were found damaged in "
                            + damage().skippedRanges().size()
                            + " places");
        }
        if (damage().lostBytes() > 0) {
            troubles.add(
                    "the log ended "
                            + damage().lostBytes()
                            + " bytes before what was once on disk");
        }
        troubles.removeIf(String::isEmpty);
        return troubles;
    }

    /** The background tasks that fail: those of the store, and those that its user reports here. */
    public FailingTasks failingTasks() {
        return failingTasks;
    }

    /**
     * Changes the largest body that is appended.
     *
     * @throws IllegalArgumentException if a log file can't hold it
     */
    public void limitMessageSize(int bytes) {
        commitLog.limitSizes(bytes, bytes + StoreConfig.MAX_RECORD_OVERHEAD_BYTES);
    }

    /** Deletes old log files, also on request, and reports the disk usage. */
    public RetentionTask retention() {
        return retention;
    }

    /** Bytes allocated ahead of the write position. */
    public long preallocatedBytes() {
        return Math.max(0, commitLog.allocatedOffset() - commitLog.writtenOffset());
    }

    /** Damage found by recovery. */
    public DamageReport damage() {
        return opened.damage();
    }

    /**
     * Whether messages that consumers have seen can be missing at the end of the log: after a power cut under
     * ASYNC_FLUSH, or when its last records are damaged. Their offsets are given to new ones.
     */
    public boolean mayHaveLostMessages() {
        return opened.mayHaveLostMessages();
    }

    /** Whether the store was not closed cleanly before this start. */
    public boolean hadCrashed() {
        return opened.hadCrashed();
    }

    /** Number of records read on start. */
    public long recordsScannedAtOpen() {
        return opened.recordsScanned();
    }

    /** Verifies the whole store in the background or on request. */
    public Scrub scrub() {
        return scrub;
    }

    public StoreStats stats() {
        LogOffsets at = offsets();
        return new StoreStats(
                commitLog.appendedMessages(),
                commitLog.appendedBytes(),
                commitLog.refusedAppends(),
                commitLog.rollOvers(),
                commitLog.allocationWaits(),
                dispatchThread.dispatchedRecords(),
                at.max() - at.dispatched(),
                at.max() - at.flushed(),
                flushThread.forces(),
                flushThread.forceNanos(),
                opened.dispatcher().undispatchable(),
                reader.badEntries(),
                reader.damagedRecords(),
                opened.index().map(index -> index.stats(at.dispatched())).orElse(IndexStats.NONE),
                scrub.status());
    }

    /**
     * Refuses new messages, flushes and dispatches the rest, writes queues and checkpoint, and
     * marks the store as cleanly closed if all of that succeeded. Open slices stay valid.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        boolean wasSound = gate.isSound();
        gate.close();
        replicaLog.restart(); // waits for an append
        scrub.close();
        commitLog.stop();
        flushThread.close();
        dispatchThread.close();
        visibility.confirmed().fail(new StoreException("the store is closed"));
        checkpointThread.close();
        retention.close();
        try {
            boolean complete =
                    wasSound
                            && flushed.value() == commitLog.writtenOffset()
                            && dispatched.value() == commitLog.writtenOffset();
            if (complete) {
                checkpointThread.finish();
                boolean isInFiles = !opened.queues().hasForceFailed();
                registryWriter.recordAll(
                        dispatched.value(), isInFiles ? PageCacheId.of(files, layout).text() : "");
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
