package io.apogeemq.store;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.common.concurrent.Histogram;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.archive.StoredQueues;
import io.apogeemq.store.commitlog.QueueOffsets;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.file.Neighbours;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.file.TopicFolders;
import io.apogeemq.store.flush.FlushBacklog;
import io.apogeemq.store.loss.Losses;
import io.apogeemq.store.query.AppendedRecords;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.query.QueryResult;
import io.apogeemq.store.read.ArchivedQueues;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.read.TagMatches;
import io.apogeemq.store.read.TimeBoundary;
import io.apogeemq.store.recovery.DamageReport;
import io.apogeemq.store.repair.LogCopies;
import io.apogeemq.store.repair.LogRepairs;
import io.apogeemq.store.repair.Repairer;
import io.apogeemq.store.replica.NextOffset;
import io.apogeemq.store.replica.ReplicaLog;
import io.apogeemq.store.retention.RetentionTask;
import io.apogeemq.store.time.Timeline;
import io.apogeemq.store.timer.ClosedTimers;
import io.apogeemq.store.timer.TimerConfig;
import io.apogeemq.store.timer.TimerStore;
import io.apogeemq.store.verify.Scrub;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * Entry point of the store: appends messages, and reads them by queue, physical offset and key. It
 * only passes calls on. A class that needs one of its interfaces takes that.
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
public final class MessageStore
        implements MessageAppends, MessageReads, LogProgress, AutoCloseable {

    /**
     * Result of {@link #offsetByTime} and {@link #storeTimestamp} if there is no such queue or
     * message.
     */
    public static final long NONE = -1;

    private final StoreParts parts;

    private MessageStore(StoreParts parts) {
        this.parts = parts;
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
        var layout = new StoreLayout(config.rootDir(), config.commitLogDir());
        var alone = new Repairer(files, layout, config.commitLogFileBytes(), LogCopies.NONE, clock);
        return open(config, listener, clock, files, loops, alone);
    }

    /** Opens a store whose log has other copies. If it is damaged, this may wait for them. */
    public static MessageStore open(
            StoreConfig config,
            ArrivalListener listener,
            Clock clock,
            StoreFiles files,
            Loops loops,
            Repairer repairer) {
        return new MessageStore(StoreParts.open(config, listener, clock, files, loops, repairer));
    }

    /** Starts the threads; once. */
    public MessageStore start() {
        parts.start();
        return this;
    }

    /**
     * Calls the listener when the log may have grown. It must not block or throw: it runs on io
     * threads, before their messages are acknowledged.
     */
    public void onWritten(Runnable listener) {
        parts.onWritten(listener);
    }

    // ---- append

    @Override
    public AppendOutcome append(AppendRequest request) {
        return parts.pipeline.append(request);
    }

    @Override
    public void append(AppendRequest request, AppendReceipt receipt) {
        parts.pipeline.append(request, receipt);
    }

    @Override
    public void stage(AppendRequest request, AppendReceipt receipt) {
        parts.commitLog.appends().stage(request, receipt);
    }

    @Override
    public BatchOutcome appendBatch(BatchAppendRequest request) {
        return parts.pipeline.appendBatch(request);
    }

    @Override
    public BatchOutcome stageBatch(BatchAppendRequest request) {
        return parts.commitLog.appends().stageBatch(request);
    }

    /**
     * Appends a batch to the write buffer as one record, as {@link #stage} does. The caller has checked
     * that the body has this many messages, and no fewer bytes.
     */
    public void stagePacked(AppendRequest batch, int messages, AppendReceipt receipt) {
        parts.commitLog.appends().stagePacked(batch, messages, receipt);
    }

    @Override
    public void publish() {
        parts.pipeline.publish();
    }

    @Override
    public void confirm() {
        parts.pipeline.confirmAndShow();
    }

    // ---- replication

    /**
     * Refuses messages and copies from clients, and accepts a master's log instead. Call before
     * {@link #start}.
     */
    public void follow() {
        parts.follow();
    }

    /** Flushes as this role must. Call before it appends or confirms anything. Waits for the disk. */
    public void flushAs(boolean isMaster) {
        parts.pipeline.flushAs(isMaster);
    }

    /** Accepts messages from now on: ends {@link #follow}, at once. */
    public void lead() {
        parts.lead();
    }

    /**
     * Lets a started store {@link #follow} again, and drops its user's holds and listeners. Call when that user has
     * stopped, and sets no more limits.
     *
     * @return false if the store must be closed instead, because it is failing or a record is unconfirmed
     */
    public boolean resign() {
        return parts.resign();
    }

    /**
     * Brings a block of the log into the page cache for one who reads all of it, and returns where it ends. A page fault
     * in the map would hold up a garbage collection, and with it every thread. Not for io threads.
     */
    public long loadBlock(long physicalOffset) {
        return parts.reader.loadBlock(physicalOffset);
    }

    /** The same for every page of a slice of the log, before it is touched. */
    public void load(MappedSlice slice) {
        parts.reader.load(slice);
    }

    /** The log as bytes, to send to a replica or to receive from a master. */
    public ReplicaLog replicaLog() {
        return parts.replicaLog;
    }

    @Override
    public OffsetWatermark confirmed() {
        return parts.pipeline.visibility.confirmed();
    }

    @Override
    public long persistedOffset() {
        return parts.pipeline.visibility.persistedOffset();
    }

    @Override
    public void confirmUpTo(long bound) {
        limitConfirmed(bound);
        parts.pipeline.confirmAndShowSoon();
    }

    @Override
    public void limitConfirmed(long bound) {
        parts.pipeline.visibility.limit(bound);
    }

    /**
     * Puts the whole log into the queues, though the other replicas may lack its end. Call while
     * nobody appends or sets limits.
     */
    public void assumeConfirmed() {
        parts.pipeline.visibility.assumeConfirmed();
        confirm();
    }

    @Override
    public boolean hasUnconfirmedTail() {
        return parts.pipeline.visibility.isAssumed();
    }

    /**
     * Deleted topics, each with a physical offset: records below it belong to no queue. A replica
     * needs all of them, in {@link #deleteTopicBelow}.
     */
    public Map<String, Long> deletedTopics() {
        return parts.opened.deletedTopics().snapshot();
    }

    @Override
    public boolean wasDeletedAfter(String topic, long physicalOffset) {
        return parts.opened.deletedTopics().isDeleted(topic, physicalOffset);
    }

    /**
     * Deletes the messages of a topic below a physical offset, as the master did. Newer ones stay,
     * with their queue offsets. Completes when their files are deleted.
     */
    public CompletableFuture<Void> deleteTopicBelow(String topic, long physicalOffset) {
        return parts.deletions.deleteTopicBelow(topic, physicalOffset);
    }

    /** Visits every queue that has a next offset, also those without messages. */
    public void forEachNextOffset(QueueOffsets.Visitor visitor) {
        List<NextOffset> all = new ArrayList<>();
        parts.commitLog
                .numbering()
                .forEachQueue(
                        (topic, queueId, next) -> all.add(new NextOffset(topic, queueId, next)));
        all.forEach(next -> visitor.visit(next.topic(), next.queueId(), next.offset()));
    }

    /**
     * Raises the next offsets of queues to those of the master, durably. Only queues without
     * messages need it: the log has the others.
     */
    public void raiseNextOffsets(Collection<NextOffset> offsets) throws IOException {
        // A light queue that is here knows its end, and a number would outlast its deletion.
        parts.registryWriter.raise(
                offsets.stream()
                        .filter(it -> parts.lightQueues.find(it.topic()).isEmpty())
                        .toList());
    }

    /** Names the topics whose next offsets stay, although an earlier topic of their name was deleted. */
    public void keepNumbering(Predicate<String> isKept) {
        parts.deletions.keepNumbering(isKept);
    }

    // ---- read

    @Override
    public ReadResult read(ReadRequest request) {
        return ReadResults.of(queues(), request);
    }

    /** How the broker reads queues; internal. */
    public WholeQueues queues() {
        return parts.wholeQueues;
    }

    @Override
    public void readToEnd(String topic, int queueId, long queueOffset, Consumer<MappedSlice> use) {
        if (queueOffset >= logMinOffset(topic, queueId)) {
            queues().cursor(topic, queueId, queueOffset)
                    .readTo(Long.MAX_VALUE, () -> true, found -> found.slices().forEach(use));
        }
    }

    @Override
    public Optional<MappedSlice> record(long physicalOffset) {
        return parts.reader.record(physicalOffset);
    }

    @Override
    public Optional<MappedSlice> singleRecord(long physicalOffset) {
        return parts.reader.single(physicalOffset, record(physicalOffset), this::queued);
    }

    @Override
    public Optional<MappedSlice> message(long physicalOffset) {
        return parts.reader.single(physicalOffset, queued(physicalOffset), this::queued);
    }

    private Optional<MappedSlice> queued(long physicalOffset) {
        return parts.reader.message(physicalOffset, dispatched().value());
    }

    @Override
    public boolean hasExpired(MappedSlice record) {
        var scanner = new RecordScanner();
        scanner.inspect(record.buffer(), 0, record.length(), record.physicalOffset(), false);
        return parts.reader.hasExpired(scanner);
    }

    /** The queues of the local log alone, for the writer of the archive. */
    public StoredQueues storedQueues() {
        return new StoredQueues(parts.opened.queues(), parts.reader, parts.repairs);
    }

    /** Finds records that need not be confirmed yet; confined to one thread. */
    public AppendedRecords appendedRecords() {
        return parts.appendedRecords();
    }

    /** Reads the log record by record, and waits for the repair of damaged parts; confined to one thread. */
    public LogReplay replay() {
        return parts.replays.get().waitingWith(parts.repairs::awaitRepair);
    }

    @Override
    public long now() {
        return parts.commitLog.appends().now();
    }

    /** How long ago a record was stored, also if the clock was set back since. In doubt it is less. */
    public long ageMillis(long physicalOffset, long storeTimestamp) {
        return parts.opened.timeSteps().ageMillis(physicalOffset, storeTimestamp, now());
    }

    /** The same for a message of a queue; {@link #NONE} if it can't be read. */
    public long ageMillis(String topic, int queueId, long queueOffset) {
        long stored = storeTimestamp(topic, queueId, queueOffset);
        if (stored == NONE) {
            return NONE;
        }
        return hasClockSteppedSince(offsets().min())
                ? ageMillis(physicalOffset(topic, queueId, queueOffset), stored)
                : Math.max(0, parts.clock.millis() - stored);
    }

    /** The age of the oldest record; 0 if the log is empty. */
    public long logAgeMillis() {
        long stored = earliestStoreTimestamp();
        return stored == NONE ? 0 : ageMillis(offsets().min(), stored);
    }

    /** Whether a record's store time can't be compared with later ones, or with {@link #now}. */
    public boolean hasClockSteppedSince(long physicalOffset) {
        return parts.opened.timeSteps().upTo(now()).hasStepAfter(physicalOffset);
    }

    /** The times by which {@link #offsetByTime} goes. */
    public Timeline timeline() {
        return parts.reader.timeline();
    }

    /** The highest store time in the log, 0 if it is empty. */
    public long highestStoreTimestamp() {
        return parts.opened.timeSteps().highestMillis();
    }

    /**
     * Opens the timer wheel and the timer log of this store, which the caller closes. The log must
     * be flushed: call it before the store accepts messages.
     *
     * @param topic topic whose first queue holds the timers
     */
    public TimerStore openTimers(String topic, TimerConfig config) throws IOException {
        return TimerStore.open(
                parts.files,
                parts.layout,
                config,
                parts.clock,
                parts.wheelFile,
                parts.pipeline.flushed.value(),
                Math.max(now(), highestStoreTimestamp()),
                maxOffset(topic, 0),
                parts.queueReads::queueOffsetAt);
    }

    /** The progress of the timers while they are not open. */
    public ClosedTimers closedTimers() {
        return new ClosedTimers(
                parts.files,
                parts.layout,
                parts.clock,
                parts.wheelFile,
                parts.queueReads::queueOffsetAt);
    }

    /** Wakes the dispatch, gives it a second to reach an offset, and returns how far it is. */
    public long awaitDispatched(long offset) {
        return parts.pipeline.awaitDispatched(offset);
    }

    @Override
    public Optional<QueryResult> query(KeyQuery wanted) {
        return query(wanted, any -> true);
    }

    /** The same among the records that a test accepts. The others don't fill the result. */
    public Optional<QueryResult> query(KeyQuery wanted, Predicate<MappedSlice> isMeant) {
        parts.pipeline.awaitIndex();
        return parts.query.map(q -> q.find(wanted, isMeant));
    }

    @Override
    public long minOffset(String topic, int queueId) {
        return parts.wholeQueues.minOffset(topic, queueId);
    }

    /** Hides the first messages of a queue, which copies replace, until the store is closed; 0 shows them again. */
    public void replaceBelow(String topic, int queueId, long queueOffset) {
        parts.opened.queues().find(topic, queueId).ifPresent(it -> it.replaceBelow(queueOffset));
    }

    @Override
    public long logMinOffset(String topic, int queueId) {
        return parts.wholeQueues.logBegins(topic, queueId);
    }

    /** Serves from an archive what the log no longer has. */
    public void readArchive(ArchivedQueues archive) {
        parts.wholeQueues.use(archive);
    }

    @Override
    public long firstOffset(String topic, int queueId) {
        return parts.queueReads.firstOffset(topic, queueId);
    }

    /**
     * Queue offset of the first message that this store has taken into a queue, while that is recent; else -1. A group
     * that wants only new messages begins there. An adopted archive may have earlier ones. Reads files.
     */
    public long recentStart(String topic, int queueId) {
        long begin = parts.wholeQueues.logBegins(topic, queueId);
        boolean isFirst =
                begin == firstOffset(topic, queueId)
                        || parts.wholeQueues.beginsBehindArchive(topic, queueId);
        if (!isFirst || begin < minOffset(topic, queueId)) {
            return -1;
        }
        long first = physicalOffset(topic, queueId, begin);
        return first != Long.MAX_VALUE && !isCold(first) ? begin : -1;
    }

    @Override
    public long countFrom(String topic, int queueId) {
        long next = nextOffset(topic, queueId);
        boolean isAllDispatched =
                parts.commitLog.numbering().lastRecord(topic) < parts.pipeline.dispatched.value();
        return isAllDispatched && maxOffset(topic, queueId) == 0 ? next : minOffset(topic, queueId);
    }

    @Override
    public long maxOffset(String topic, int queueId) {
        return parts.wholeQueues.maxOffset(topic, queueId);
    }

    @Override
    public long nextOffset(String topic, int queueId) {
        return parts.commitLog.numbering().nextQueueOffset(topic, queueId);
    }

    @Override
    public SortedMap<String, Integer> queueCounts() {
        return parts.queueReads.queueCounts();
    }

    @Override
    public boolean isPacked(String topic) {
        return parts.opened.queues().isPacked(topic);
    }

    @Override
    public boolean hasQueue(String topic, int queueId) {
        return parts.queueReads.find(topic, queueId).exists()
                || parts.wholeQueues.hasArchived(topic, queueId);
    }

    @Override
    public long offsetByTime(String topic, int queueId, long timestamp, TimeBoundary boundary) {
        return parts.wholeQueues.offsetByTime(topic, queueId, timestamp, boundary);
    }

    @Override
    public long storeTimestamp(String topic, int queueId, long queueOffset) {
        return parts.wholeQueues.storeTimestamp(topic, queueId, queueOffset);
    }

    @Override
    public long physicalOffset(String topic, int queueId, long queueOffset) {
        return parts.queueReads.physicalOffset(topic, queueId, queueOffset);
    }

    @Override
    public void recordSizes(String topic, int queueId, long from, int count, IntConsumer use)
            throws IOException {
        parts.queueReads.recordSizes(topic, queueId, from, count, use);
    }

    /** Store time of the oldest record, {@link #NONE} if the log is empty. */
    public long earliestStoreTimestamp() {
        return parts.reader.storeTimestampAt(parts.commitLog.minOffset(), NONE);
    }

    @Override
    public boolean isCold(long physicalOffset) {
        return parts.reader.isCold(physicalOffset);
    }

    @Override
    public boolean mayBeCold(ReadRequest request) {
        return queues().mayBeCold(request);
    }

    @Override
    public boolean mayWaitForDisk(long physicalOffset) {
        return parts.reader.mayWaitForDisk(physicalOffset);
    }

    /** The messages from one queue offset to another whose tag a filter accepts. May block on the disk. */
    public TagMatches countByTag(
            String topic, int queueId, long from, long to, EntryFilter filter) {
        return parts.wholeQueues.count(topic, queueId, from, to, filter);
    }

    // ---- topics, state

    public LightQueueStore lightQueues() {
        return parts.lightQueues;
    }

    /**
     * Deletes the queues of a topic; completes when their files are deleted. If the topic is
     * created again before its last message has expired, its queue offsets continue, even after a
     * restart, so that consumers with old offsets neither skip nor repeat messages. The {@link
     * ArrivalListener} must not wait for the result.
     */
    public CompletableFuture<Void> deleteTopic(String topic) {
        return parts.deletions.deleteTopic(topic);
    }

    @Override
    public LogOffsets offsets() {
        return parts.pipeline.offsets();
    }

    @Override
    public OffsetWatermark flushed() {
        return parts.pipeline.flushed;
    }

    @Override
    public CompletableFuture<Void> flush() {
        return parts.pipeline.flush();
    }

    @Override
    public OffsetWatermark dispatched() {
        return parts.pipeline.dispatched;
    }

    public FlushBacklog flushBacklog() {
        return parts.pipeline.flushThread;
    }

    /** How long the flushes of the log took, in nanoseconds. */
    public Histogram.Snapshot flushTimes() {
        return parts.pipeline.flushThread.times();
    }

    public StoreState state() {
        Optional<WriteGate.Closed> closed = parts.gate.closed();
        return closed.isEmpty()
                ? new StoreState.Writable()
                : new StoreState.NotWritable(closed.get().reason(), closed.get().detail());
    }

    public TopicFolders topicFolders() {
        return new TopicFolders(parts.files, parts.layout);
    }

    /** File system for the small files of the broker, which can still be written on a full disk. */
    public DurableFiles smallFiles() {
        return parts.files;
    }

    /**
     * Current problems, and damage found on start, even if the store accepts messages. Empty if
     * there are none.
     */
    public List<String> troubles() {
        return StoreReport.troubles(parts);
    }

    /** The background tasks that fail: those of the store, and those that its user reports here. */
    public FailingTasks failingTasks() {
        return parts.failingTasks;
    }

    /**
     * Changes the largest body that is appended.
     *
     * @throws IllegalArgumentException if a log file can't hold it
     */
    public void limitMessageSize(int bytes) {
        parts.commitLog.appends().limitSizes(bytes, bytes + StoreConfig.MAX_RECORD_OVERHEAD_BYTES);
    }

    /** The other stores of this process. */
    public Neighbours neighbours() {
        return parts.files.neighbours();
    }

    /** Deletes old log files, also on request, and reports the disk usage. */
    public RetentionTask retention() {
        return parts.retention;
    }

    /** Bytes allocated ahead of the write position. */
    public long preallocatedBytes() {
        return Math.max(0, parts.commitLog.allocatedOffset() - parts.commitLog.writtenOffset());
    }

    /** Damage found by recovery. */
    public DamageReport damage() {
        return parts.opened.damage();
    }

    /**
     * Whether messages that consumers have seen can be missing at the end of the log: after a power cut of a
     * store that did not flush first, or when its last records are damaged. Their offsets are given to new ones.
     */
    public boolean mayHaveLostMessages() {
        return parts.opened.mayHaveLostMessages();
    }

    /** Whether the machine or a volume went down while the store was open. */
    public boolean hadPowerCut() {
        return parts.opened.hadPowerCut();
    }

    /** Whether the store was not closed cleanly before this start. */
    public boolean hadCrashed() {
        return parts.opened.hadCrashed();
    }

    /** Number of records read on start. */
    public long recordsScannedAtOpen() {
        return parts.opened.recordsScanned();
    }

    /** The confirmed messages that can't be read. */
    public Losses losses() {
        return parts.losses;
    }

    /** Repairs the log from its other copies. */
    public LogRepairs repairs() {
        return parts.repairs;
    }

    /** Reports a {@link #record} that must exist and could not be read; true if it is worth reading again soon. */
    public boolean awaitsRepair(long physicalOffset) {
        return parts.reader.awaitsRepair(physicalOffset);
    }

    /** Verifies the whole store in the background or on request. */
    public Scrub scrub() {
        return parts.scrub;
    }

    public StoreStats stats() {
        return StoreReport.stats(parts);
    }

    /**
     * Refuses new messages, flushes and dispatches the rest, writes queues and checkpoint, and
     * marks the store as cleanly closed if all of that succeeded. Open slices stay valid.
     */
    @Override
    public void close() {
        parts.close();
    }
}
