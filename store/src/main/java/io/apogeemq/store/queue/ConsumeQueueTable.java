package io.apogeemq.store.queue;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.dispatch.DerivedStore;
import io.apogeemq.store.dispatch.DispatchRecord;
import io.apogeemq.store.dispatch.LastStop;
import io.apogeemq.store.dispatch.RecordRun;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.file.TopicPaths;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All ConsumeQueues of the store.
 *
 * <p>The cost of a record, or of an idle second, does not depend on the number of queues: entries
 * are buffered in memory up to a limit, and queues are flushed oldest first.
 *
 * <p>Threads: the dispatch thread creates and deletes queues; any thread looks them up. {@link
 * #forceProgress} runs on the checkpoint thread; {@code removal} excludes deletion during a flush,
 * one queue at a time.
 */
public final class ConsumeQueueTable implements DerivedStore {

    private static final Logger log = LoggerFactory.getLogger(ConsumeQueueTable.class);

    /** Further ones are only logged, until these are taken. */
    private static final int MAX_DISPLACED = 1000;

    /** So many queues are written before the first is flushed: they share the flushes of folders and of the file system's journal. */
    private static final int GROUP = 32;

    /** Intact messages that have lost their entries, and the physical offsets between which they lie. */
    public record Displaced(String topic, long messages, long from, long to) {}

    private final Queue<Displaced> displaced = new ConcurrentLinkedQueue<>();
    private final StoreFiles files;
    private final StoreLayout layout;
    private final QueueTableConfig config;

    private final Clock clock;
    private final Set<String> batchTopics = ConcurrentHashMap.newKeySet();
    private final DeletedTopics deletedTopics;
    private final QueueRegistry.Content registered;
    private final LogView logView;
    private final QueueFiles queueFiles;
    private final EntryRepair repair;
    private final DirtyQueues dirty = new DirtyQueues();
    private final Tails tails;
    private final FlushPace pace;

    /** Fair, or a deletion would hold up the dispatch for a whole round of flushes. */
    private final ReentrantLock removal = new ReentrantLock(true);

    private final ConcurrentHashMap<String, ConsumeQueue[]> topics = new ConcurrentHashMap<>();

    // confined to the checkpoint thread, later to the closing one
    private List<ConsumeQueue> forcedLastTime = List.of();

    private volatile boolean isBehind; // written by the checkpoint thread
    private volatile LastStop loadedAs; // written by the opening thread
    private volatile long completeBelow; // written by the opening thread, then left alone

    /**
     *
     * @param registered the registry, as of the last clean stop
     * @param logView to check entries against the log
     */
    public ConsumeQueueTable(
            StoreFiles files,
            StoreLayout layout,
            QueueTableConfig config,
            DeletedTopics deletedTopics,
            QueueRegistry.Content registered,
            LogView logView,
            Clock clock) {
        this.files = files;
        this.layout = layout;
        this.config = config;

        this.deletedTopics = deletedTopics;
        this.registered = registered;
        this.logView = logView;
        this.clock = clock;
        this.queueFiles = new QueueFiles(files, config.fileBytes(), config.openFiles());
        this.tails = new Tails(config.mostTailBytes(), files.neighbours());
        this.pace = new FlushPace(config);
        this.repair = new EntryRepair(logView, queueFiles, removal);
    }

    /** A queue, if it exists. */
    public Optional<ConsumeQueue> find(String topic, int queueId) {
        return Optional.ofNullable(findOrNull(topic, queueId));
    }

    private ConsumeQueue findOrNull(String topic, int queueId) {
        ConsumeQueue[] queues = topics.get(topic);
        return queues == null || queueId < 0 || queueId >= queues.length ? null : queues[queueId];
    }

    public boolean isPacked(String topic) {
        return batchTopics.contains(topic);
    }

    /** Whether a record belongs to a topic that was deleted since. */
    public boolean wasDeletedAfter(String topic, long physicalOffset) {
        return deletedTopics.isDeleted(topic, physicalOffset);
    }

    /** Whether a topic has any queue. */
    public boolean hasTopic(String topic) {
        return topics.containsKey(topic);
    }

    @Override
    public String name() {
        return "queues";
    }

    @Override
    public long load(LastStop stop) throws IOException {
        files.deleteTree(layout.batchEntriesDir());
        KnownQueues known = new KnownQueues(registered, stop, logView, loadedAs == null);
        loadedAs = stop;
        QueueLoader loader =
                new QueueLoader(files, layout, config.fileBytes(), stop, known, logView);
        List<QueueLoader.Loaded> loaded = loader.load();
        if (loader.hasBroken()) {
            logView.distrustQueues(
                    loaded.stream().mapToLong(QueueLoader.Loaded::missingFrom).min().orElseThrow());
            loader.removeBroken();
        }
        List<BatchQueueLoader.Found> packed =
                new BatchQueueLoader(files, queueFiles, stop, known, logView)
                        .load(layout.batchConsumeQueueDir());
        boolean hasNone = loaded.isEmpty() && (packed.isEmpty() || !stop.isOurs());
        long from = hasNone ? stop.logMinOffset() : stop.writtenBelow();
        boolean isSure = stop.writtenBelow() > stop.logMinOffset();
        for (QueueLoader.Loaded queue : loaded) {
            put(queue.topic(), queue.queueId()).load(queue, isSure);
            if (!queue.isOnDisk()) {
                find(queue.topic(), queue.queueId())
                        .ifPresent(notForced -> dirty.add(notForced, queue.dirtyFrom()));
            }
            from = Math.min(from, queue.missingFrom());
        }
        for (BatchQueueLoader.Found found : packed) {
            QueueLoader.Loaded queue = found.queue();
            BatchQueue made = batchQueue(queue.topic(), queue.queueId(), found.units());
            batchTopics.add(queue.topic());
            put(made);
            made.load(found, isSure);
            if (!queue.isOnDisk()) {
                dirty.add(made, queue.dirtyFrom());
            }
            from = Math.min(from, queue.missingFrom());
        }
        dirty.sort();
        finishDeletions();
        if (known.knowsLengths() || registered.asOfPhysicalOffset() <= stop.writtenBelow()) {
            // else it counts entries that come again from the log anyway
            from = Math.min(from, shortQueues(known, stop.logMinOffset(), from));
        }
        completeBelow = from;
        return from;
    }

    /** Deletes the entries of topics whose deletion was interrupted by a crash. */
    private void finishDeletions() throws IOException {
        for (Map.Entry<String, Long> deleted : deletedTopics.snapshot().entrySet()) {
            deleteTopicBelow(deleted.getKey(), deleted.getValue());
        }
    }

    /**
     * Deletes a topic's entries of records below a physical offset. Queues with newer ones stay, and
     * begin with them.
     */
    @Override
    public void deleteTopicBelow(String topic, long physicalOffset) throws IOException {
        ConsumeQueue[] queues = topics.get(topic);
        if (queues == null) {
            return;
        }
        List<ConsumeQueue> deleted = new ArrayList<>();
        boolean hasNewer = false;
        EntryBuffer last = new EntryBuffer(1);
        for (ConsumeQueue queue : queues) {
            if (queue != null) {
                last.clear();
                if (queue.maxOffset() > 0) {
                    queue.readOne(queue.maxOffset() - 1, last);
                }
                if (last.count() > 0 && last.physicalOffset(0) >= physicalOffset) {
                    dropBelow(queue, physicalOffset);
                    hasNewer = true;
                } else {
                    deleted.add(queue);
                }
            }
        }
        if (!hasNewer) {
            log.info("deleting the queues of a deleted topic topic={}", topic);
            deleteTopic(topic);
            return;
        }
        for (ConsumeQueue queue : deleted) {
            topics.computeIfPresent(topic, (name, all) -> without(all, queue));
            delete(queue);
        }
        tails.forgetDeleted();
    }

    /** A damaged entry counts as kept. Reading restores it, which shows whether it is. */
    private static void dropBelow(ConsumeQueue queue, long physicalOffset) throws IOException {
        EntryBuffer entry = new EntryBuffer(1);
        queue.beginAt(physicalOffset);
        long first;
        do {
            first = queue.firstKnown();
            queue.readStored(first, 1, entry);
            if (!queue.isPacked() && entry.recordBytes(0) == ConsumeQueueEntry.NO_MESSAGE) {
                return; // a gap, for which each start would search the log in vain
            }
            queue.readOne(first, entry);
            queue.beginAt(physicalOffset);
        } while (queue.firstKnown() > first);
    }

    private static ConsumeQueue[] without(ConsumeQueue[] queues, ConsumeQueue queue) {
        ConsumeQueue[] copy = queues.clone();
        copy[queue.queueId()] = null;
        return copy;
    }

    /** Offset from which the log must be replayed for queues that are shorter than registered. */
    private long shortQueues(KnownQueues knownQueues, long min, long otherwise) throws IOException {
        long from = otherwise;
        EntryBuffer last = new EntryBuffer(1);
        for (QueueRegistry.Queue known : knownQueues.all()) {
            Optional<ConsumeQueue> queue = find(known.topic(), known.queueId());
            long max = queue.map(ConsumeQueue::maxOffset).orElse(0L);
            if (max < known.maxOffset()) {
                log.warn(
                        "queue is missing or too short, rebuilding it from the log topic={}"
                                + " queueId={}"
                                + " entries={} expected={}",
                        known.topic(),
                        known.queueId(),
                        max,
                        known.maxOffset());
                if (max > 0) {
                    queue.orElseThrow().readOne(max - 1, last);
                }
                boolean hasEntries = max > 0 && last.physicalOffset(0) >= min;
                long missingFrom =
                        hasEntries
                                ? last.physicalOffset(0)
                                : knownQueues.rebuildFrom(known.topic(), known.queueId());
                // Mark it dirty again: replayed entries are not flushed.
                queue.ifPresent(shortQueue -> dirty.add(shortQueue, missingFrom));
                from = Math.min(from, missingFrom);
            } else if (known.hasFiles()) {
                queue.ifPresent(found -> found.beginsAs(known));
            }
        }
        return from;
    }

    /** The value found by {@link #load}; afterwards the dispatch passes every record in order. */
    @Override
    public long completeBelow() {
        return completeBelow;
    }

    /** Reloads the entries below the new end of the log. */
    @Override
    public void truncate(long logEnd) throws IOException {
        topics.clear();
        batchTopics.clear();
        dirty.clear();
        tails.clear();
        queueFiles.close(); // the loader may delete files: don't keep them open
        load(loadedAs.withLogEnd(logEnd, completeBelow));
    }

    /** RocketMQ does not start if a packed topic has queues of the other kind. */
    private ConsumeQueue put(String topic, int queueId) {
        String name = topic.intern(); // as in the broker's table: lookups then compare no text
        if (batchTopics.contains(topic)) {
            Path directory = layout.batchConsumeQueueDir(topic).resolve(Integer.toString(queueId));
            return put(
                    batchQueue(
                            topic,
                            queueId,
                            new UnitFiles(queueFiles, directory, UnitFiles.USUAL_FILE_BYTES)));
        }
        return put(
                new ConsumeQueue(
                        name,
                        queueId,
                        layout.consumeQueueDir(topic, queueId),
                        queueFiles,
                        dirty,
                        tails,
                        logView,
                        repair));
    }

    private BatchQueue batchQueue(String topic, int queueId, UnitFiles units) {
        return new BatchQueue(
                topic.intern(),
                queueId,
                units,
                dirty,
                tails,
                logView,
                deletedTopics,
                repair,
                removal);
    }

    private ConsumeQueue put(ConsumeQueue queue) {
        topics.compute(queue.topic(), (name, queues) -> with(queues, queue));
        return queue;
    }

    private static ConsumeQueue[] with(ConsumeQueue[] queues, ConsumeQueue queue) {
        int length = queues == null ? 0 : queues.length;
        ConsumeQueue[] copy =
                queues == null
                        ? new ConsumeQueue[queue.queueId() + 1]
                        : Arrays.copyOf(queues, Math.max(length, queue.queueId() + 1));
        copy[queue.queueId()] = queue;
        return copy;
    }

    @Override
    public Accepted accept(DispatchRecord record) throws IOException {
        if (!record.isQueued()) {
            return Accepted.NOTHING_TO_DO;
        }
        if (record.isOfPackedTopic()
                && !topics.containsKey(record.topic())
                && !deletedTopics.isDeleted(record.topic(), record.physicalOffset())) {
            batchTopics.add(record.topic());
        }
        return add(
                record, record.topic(), record.queueId(), record.queueOffset(), record.messages());
    }

    /** Whether the queue of a record should have an entry for it, and has none. Any thread. */
    public boolean lacks(DispatchRecord record) throws IOException {
        if (!record.isQueued()
                || deletedTopics.isDeleted(record.topic(), record.physicalOffset())) {
            return false;
        }
        ConsumeQueue queue = findOrNull(record.topic(), record.queueId());
        return queue == null
                || record.queueOffset() < queue.minOffset()
                || !queue.pointsTo(record.queueOffset(), record.physicalOffset());
    }

    /**
     * Adds the entry of a repaired record that the dispatch has skipped; on the dispatch thread.
     *
     * @return false if the queue has no place for it any more
     */
    public boolean restore(DispatchRecord record) throws IOException {
        if (lacks(record)) {
            accept(record);
            ConsumeQueue queue = findOrNull(record.topic(), record.queueId());
            if (queue != null && queue.hasPlace(record.queueOffset())) {
                queue.restoreBlank(record);
            }
        }
        return !lacks(record);
    }

    @Override
    public int acceptRun(RecordRun run, int count) {
        DispatchRecord first = run.record(0);
        ConsumeQueue queue = inMemoryFor(first);
        return queue == null ? 0 : queue.addInMemory(first.queueOffset(), run, count);
    }

    /** The queue whose tail buffer may take a record, or null. */
    private ConsumeQueue inMemoryFor(DispatchRecord record) {
        ConsumeQueue queue = findOrNull(record.topic(), record.queueId());
        return queue == null
                        || queue.isPacked()
                        || deletedTopics.isDeleted(record.topic(), record.physicalOffset())
                ? null
                : queue;
    }

    @Override
    public boolean acceptInMemory(DispatchRecord record) {
        ConsumeQueue queue = inMemoryFor(record);
        return queue != null
                && queue.addInMemory(
                        record.queueOffset(),
                        record.physicalOffset(),
                        record.recordBytes(),
                        record.tagsCode());
    }

    /**
     * The registry entries for a log that ends at this physical offset, below which all queues are
     * on disk.
     *
     * @param withoutFiles registered queues without files
     */
    public List<QueueRegistry.Queue> registeredBelow(
            long physicalOffset, List<QueueRegistry.Queue> withoutFiles) throws IOException {
        return registeredBelow(physicalOffset, withoutFiles, topic -> true);
    }

    /** The same for some topics. Each queue that has grown beyond the offset is read. */
    public List<QueueRegistry.Queue> registeredBelow(
            long physicalOffset, List<QueueRegistry.Queue> withoutFiles, Predicate<String> isWanted)
            throws IOException {
        List<QueueRegistry.Queue> all = new ArrayList<>();
        for (ConsumeQueue[] queues : topics.values()) {
            for (ConsumeQueue queue : queues) {
                if (queue != null && isWanted.test(queue.topic()) && !isDeleted(queue)) {
                    long deletedBelow = deletedTopics.below(queue.topic());
                    all.add(queue.registeredBelow(physicalOffset, deletedBelow));
                }
            }
        }
        for (QueueRegistry.Queue queue : withoutFiles) {
            Optional<ConsumeQueue> now = find(queue.topic(), queue.queueId());
            if (isWanted.test(queue.topic()) && (now.isEmpty() || isDeleted(now.get()))) {
                all.add(queue);
            }
        }
        return all;
    }

    /**
     * Whether the queue is about to be deleted: it has no messages newer than the deletion of its
     * topic.
     */
    private boolean isDeleted(ConsumeQueue queue) {
        return deletedTopics.isDeleted(queue.topic(), queue.lastPhysicalOffset());
    }

    /**
     * Ends recovery.
     *
     * @param known registered queues, as far as valid for the remaining log
     */
    public void endRecovery(QueueRegistry.Content known) throws IOException {

        for (QueueRegistry.Queue queue : known.queues()) {
            Optional<ConsumeQueue> found = find(queue.topic(), queue.queueId());
            long end = found.map(ConsumeQueue::maxOffset).orElse(0L);
            // Its last offsets may have been given out again since.
            boolean isNewer =
                    end > 0
                            && found.orElseThrow().lastPhysicalOffset()
                                    > queue.lastPhysicalOffset();
            if (end < queue.maxOffset() && !isNewer) {
                log.warn(
                        "queue is too short, its entries are restored on read topic={} queueId={}"
                                + " entries={} expected={}",
                        queue.topic(),
                        queue.queueId(),
                        end,
                        queue.maxOffset());
                found.orElseGet(() -> put(queue.topic(), queue.queueId())).hadMore(queue);
            }
        }
        dirty.sort(); // some began further down in the log than others that were listed before
    }

    private Accepted add(
            DispatchRecord record, String topic, int queueId, long queueOffset, int messages)
            throws IOException {
        if (queueId < 0 || queueId > AppendRequest.MAX_QUEUE_ID || topic.isEmpty()) {
            return Accepted.INVALID;
        }
        if (deletedTopics.isDeleted(topic, record.physicalOffset())) {
            return Accepted.NOTHING_TO_DO;
        }
        ConsumeQueue[] queues = topics.get(topic);
        ConsumeQueue queue = queues == null || queueId >= queues.length ? null : queues[queueId];
        if (queue == null && !TopicPaths.isSafe(topic)) {
            return Accepted.INVALID;
        }
        if (queue != null
                && queueOffset >= 0
                && queueOffset < queue.maxOffset()
                && record.physicalOffset() > queue.lastPhysicalOffset()
                && !queue.isEndUnsure(queueOffset)) {
            queue = makeRoom(queue, record);
        }
        return switch (forAdding(queue, topic, queueId).add(record, queueOffset, messages)) {
            case NEW -> Accepted.YES;
            case ALREADY_THERE -> Accepted.NOTHING_TO_DO;
            case INVALID -> Accepted.INVALID;
        };
    }

    /**
     * Lets a new record take an offset that is in use. A master that has no entries for some records gives their offsets
     * out again, and every copy of its log must serve what it serves.
     *
     * @return the queue, or null if nothing is left of it
     */
    private ConsumeQueue makeRoom(ConsumeQueue queue, DispatchRecord record) throws IOException {
        long from = record.queueOffset();
        Optional<Displaced> intact = repair.intactFrom(queue, from);
        boolean isOffsetVerified = !record.isScanned() || record.scanner().hasChecksum();
        if (queue.pointsTo(from, record.physicalOffset())
                || !isOffsetVerified && (intact.isPresent() || !queue.hasPlace(from))) {
            return queue;
        }
        log.warn(
                "new messages have got the offsets of older ones topic={} queueId={} from={} to={}",
                queue.topic(),
                queue.queueId(),
                from,
                queue.maxOffset());
        intact.filter(it -> displaced.size() < MAX_DISPLACED).ifPresent(displaced::add);
        if (!queue.hasPlace(from)) {
            topics.computeIfPresent(queue.topic(), (name, all) -> without(all, queue));
            delete(queue);
            return null;
        }
        removal.lock();
        try {
            queue.endAt(from);
        } finally {
            removal.unlock();
        }
        return queue;
    }

    /** The next messages that have lost their entries to newer ones; each is returned once. Any thread. */
    public Optional<Displaced> takeDisplaced() {
        return Optional.ofNullable(displaced.poll());
    }

    /** Keeps the tails within their limit, and creates the queue if {@code found} is null. */
    ConsumeQueue forAdding(ConsumeQueue found, String topic, int queueId) throws IOException {
        tails.shrink();
        return found != null ? found : put(topic, queueId);
    }

    /** Visits every queue; O(number of queues). */
    public void forEach(Consumer<ConsumeQueue> action) {
        for (ConsumeQueue[] queues : topics.values()) {
            for (ConsumeQueue queue : queues) {
                if (queue != null) {
                    action.accept(queue);
                }
            }
        }
    }

    /** Deletes the queues of a topic and their files. */
    public void deleteTopic(String topic) throws IOException {
        ConsumeQueue[] queues = topics.remove(topic);
        if (queues == null) {
            return;
        }
        for (ConsumeQueue queue : queues) {
            if (queue != null) {
                delete(queue);
            }
        }
        tails.forgetDeleted();
        files.deleteTree(layout.extensionDir(topic));
        if (batchTopics.remove(topic)) {
            files.deleteTree(layout.batchConsumeQueueDir(topic));
            files.forceDirectory(layout.batchConsumeQueueDir());
        } else {
            files.delete(layout.consumeQueueDir(topic));
            files.forceDirectory(layout.consumeQueueDir());
        }
    }

    private void delete(ConsumeQueue queue) throws IOException {
        removal.lock();
        try {
            queue.delete();
        } finally {
            removal.unlock();
        }
    }

    /** Flushes the queues that have waited longest, as many as the {@link FlushPace} asks for and has time for. */
    @Override
    public long forceProgress(long dispatchedBelow) throws IOException {
        forcedLastTime.forEach(ConsumeQueue::releaseTailIfIdle);
        forcedLastTime = List.of();
        pace.beginRound(dispatchedBelow, onDiskBelow(dispatchedBelow), dirty.size());
        if (pace.isDue(onDiskBelow(dispatchedBelow))) {
            forceOldest(
                    spentNanos -> {
                        pace.flushedOne();
                        long onDiskBelow = onDiskBelow(dispatchedBelow);
                        return pace.isDue(onDiskBelow)
                                && spentNanos < pace.budgetNanos(onDiskBelow);
                    });
        }
        long onDiskBelow = onDiskBelow(dispatchedBelow);
        isBehind = pace.isDue(onDiskBelow);
        return onDiskBelow;
    }

    @Override
    public void hurryBelow(long physicalOffset) {
        pace.hurryBelow(physicalOffset);
    }

    @Override
    public boolean isBehind() {
        return isBehind;
    }

    @Override
    public boolean isFarBehind() {
        return pace.isOverdue(onDiskBelow(Long.MAX_VALUE)) && !hasForceFailed();
    }

    /**
     * Flushes as much as the time allows on close; the rest is written, and recorded in the
     * registry as not flushed.
     */
    @Override
    public long finish(long dispatchedBelow) throws IOException {
        forceOldest(spentNanos -> spentNanos < config.lastForce().toNanos());
        long complete = onDiskBelow(dispatchedBelow);
        for (Optional<DirtyQueues.Listed> next = dirty.poll();
                next.isPresent();
                next = dirty.poll()) {
            next.get().queue().writeOut();
        }
        return complete;
    }

    /**
     * Flushes at least one queue, but none after a failed flush.
     *
     * @param goesOn is asked after each queue, with the time that has been spent
     */
    private void forceOldest(LongPredicate goesOn) throws IOException {
        long start = clock.nanoTime();
        int waiting = dirty.size();
        List<ConsumeQueue> forced = new ArrayList<>();
        Set<Path> forcedParents = new HashSet<>();
        boolean wantsMore = true;
        while (forced.size() < waiting && wantsMore && !queueFiles.hasForceFailed()) {
            if (forced.size() % GROUP == 0) {
                writeOldest();
                forcedParents.clear();
            }
            DirtyQueues.Listed oldest = dirty.poll().orElseThrow();
            forceOut(oldest, forcedParents);
            forced.add(oldest.queue());
            wantsMore = goesOn.test(clock.nanoTime() - start);
        }
        forcedLastTime = forced;
    }

    private void writeOldest() throws IOException {
        for (DirtyQueues.Listed listed : dirty.oldest(GROUP)) {
            removal.lock();
            try {
                listed.queue().writeOut();
            } finally {
                removal.unlock();
            }
        }
    }

    private void forceOut(DirtyQueues.Listed oldest, Set<Path> forcedParents) throws IOException {
        boolean done = false;
        removal.lock();
        try {
            oldest.queue().forceOut(forcedParents);
            done = true;
        } finally {
            removal.unlock();
            if (!done) {
                oldest.queue().isDirtyFrom(oldest.physicalOffset());
                dirty.putBack(oldest);
            }
        }
    }

    /** End of the records whose entries are all on disk, at most {@code dispatchedBelow}. */
    public long onDiskBelow(long dispatchedBelow) {
        return dirty.completeBelow(dispatchedBelow);
    }

    /** Whether a flush has failed, so that it is unknown which entries are on disk. */
    public boolean hasForceFailed() {
        return queueFiles.hasForceFailed();
    }

    /** Memory used by tail buffers. */
    public long tailBytes() {
        return tails.bytes();
    }

    /**
     * Deletes queue files whose messages are gone, but never the newest file of a queue, which
     * keeps its next offset. O(number of queues); reads only queues with several files.
     */
    @Override
    public int deleteBelow(long logMin) throws IOException {
        int deleted = 0;
        for (ConsumeQueue[] queues : topics.values()) {
            for (ConsumeQueue queue : queues) {
                if (queue != null) {
                    deleted += deleteDeadFiles(queue);
                }
            }
        }
        return deleted;
    }

    private int deleteDeadFiles(ConsumeQueue queue) throws IOException {
        removal.lock();
        try {
            return queue.deleteDeadFiles();
        } finally {
            removal.unlock();
        }
    }

    /** Number of open queue files. */
    public int openFileCount() {
        return queueFiles.openCount();
    }

    @Override
    public void close() {
        queueFiles.close();
    }
}
