package io.apogeemq.store.light;

import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.store.commitlog.LightNumbering;
import io.apogeemq.store.commitlog.LightQueues;
import io.apogeemq.store.commitlog.QueueNumbering;
import io.apogeemq.store.dispatch.DerivedStore;
import io.apogeemq.store.dispatch.DispatchRecord;
import io.apogeemq.store.dispatch.LastStop;
import io.apogeemq.store.dispatch.RecordRun;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.queue.ConsumeQueueTable;
import io.apogeemq.store.queue.DeletedTopics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All light queues of the store. A store that never had one has no file for them.
 *
 * <p>RocketMQ keeps a ConsumeQueue for each. Those are left as they are: the light queues are built from
 * the log, and only one whose messages have all expired is still read from its ConsumeQueue.
 *
 * <p>Threads: as {@link DerivedStore} has it; any thread reads.
 */
public final class LightQueueTable implements DerivedStore, LightNumbering.Dispatched {

    private static final Logger log = LoggerFactory.getLogger(LightQueueTable.class);

    private final QueueDirectory queues = new QueueDirectory();
    private final LightFiles files;
    private final ConsumeQueueTable consumeQueues;
    private final DeletedTopics deletedTopics;
    private final LongSupplier logMin;
    private final Map<String, Long> expiredBelow = new ConcurrentHashMap<>(); // by parent
    private final List<Consumer<String>> deletionListeners = new CopyOnWriteArrayList<>();

    private volatile boolean isUsed; // written by: the opener, then dispatch
    private volatile long acceptedBelow; // the same
    private volatile String damage = ""; // written by readers
    private long restoredBelow; // written by the opener
    private volatile boolean hasLateEntries; // written by: dispatch
    private boolean isDistrusted; // guarded by this

    /** @param fileBytes size of the files of entries */
    public LightQueueTable(
            StoreFiles files,
            StoreLayout layout,
            long fileBytes,
            ConsumeQueueTable consumeQueues,
            DeletedTopics deletedTopics,
            LongSupplier logMin) {
        this.files = new LightFiles(files, layout, fileBytes, queues);
        this.consumeQueues = consumeQueues;
        this.deletedTopics = deletedTopics;
        this.logMin = logMin;
    }

    public QueueDirectory directory() {
        return queues;
    }

    /** A queue as it is now; null if there is none. */
    public LightQueueView viewOrNull(String name) {
        LightQueue queue = queues.findOrNull(name);
        if (queue == null) {
            return null;
        }
        long floor = Math.max(logMin.getAsLong(), deletedTopics.below(queue.parent.name));
        floor = Math.max(floor, expiredBelow.getOrDefault(queue.parent.name, 0L));
        return new LightQueueView(queue, floor, files.entries(), this::onDamage);
    }

    /** Hides the messages before a physical offset in the queues of a parent. */
    public void expireBelow(String parent, long physicalOffset) {
        expiredBelow.merge(parent, physicalOffset, Math::max);
    }

    /** Undoes {@link #expireBelow}. */
    public void unexpire(String parent) {
        expiredBelow.remove(parent);
    }

    private void onDamage(IOException cause) {
        if (damage.isEmpty()) {
            damage = "light queues are damaged, restart the broker to rebuild them: " + cause;
            log.error("light queues are damaged, restart the broker to rebuild them", cause);
        }
    }

    /** Empty if there is none. */
    @Override
    public String trouble() {
        return damage.isEmpty() && hasLateEntries
                ? "light queues have got repaired messages, and their files grow until you restart the broker"
                : damage;
    }

    /** Calls a listener on the dispatch thread for each deleted queue, until the result is run. */
    public Runnable onDeletion(Consumer<String> listener) {
        deletionListeners.add(listener);
        return () -> deletionListeners.remove(listener);
    }

    public void removeListeners() {
        deletionListeners.clear();
    }

    // ---- opening

    @Override
    public String name() {
        return "light queues";
    }

    /** The ConsumeQueues are loaded already. */
    @Override
    public long load(LastStop stop) throws IOException {
        isUsed = files.exist() || hasQueuesOfRocketMq();
        if (isUsed) {
            // Our checkpoint is written before the store's. If it is older, another broker has run.
            boolean trustsQueues = stop.isOurs() && stop.writtenBelow() > stop.logMinOffset();
            restore(
                    files.readCheckpoint()
                            .filter(it -> trustsQueues && it.completeBelow() >= stop.forcedBelow()),
                    Long.MAX_VALUE);
        }
        return restoredBelow;
    }

    private boolean hasQueuesOfRocketMq() {
        AtomicBoolean found = new AtomicBoolean();
        consumeQueues.forEach(
                queue -> found.compareAndSet(false, LightQueueName.isLight(queue.topic())));
        return found.get();
    }

    private void restore(Optional<LightCheckpoint> found, long logEnd) throws IOException {
        restoredBelow = Math.min(logEnd, found.map(LightCheckpoint::completeBelow).orElse(-1L));
        if (restoredBelow < logMin.getAsLong() || !files.restore(found.get(), restoredBelow)) {
            restoredBelow = logMin.getAsLong();
            log.info("building the light queues from the log from={}", restoredBelow);
            files.reset(restoredBelow);
        }
        for (var deleted : deletedTopics.snapshot().entrySet()) {
            deleteTopicBelow(deleted.getKey(), deleted.getValue());
        }
    }

    /** Whether the store has files of light queues. If not, it needs no replay of its own. */
    public boolean isUsed() {
        return isUsed;
    }

    /** What was found on disk; afterwards the dispatch passes every record in order. */
    @Override
    public long completeBelow() {
        return restoredBelow;
    }

    @Override
    public void truncate(long logEnd) throws IOException {
        acceptedBelow = 0;
        if (isUsed) {
            restore(files.readCheckpoint(), logEnd);
        }
    }

    // ---- dispatching

    /** Hot: records that name light queues are always read from the log, so most cost one check. */
    @Override
    public Accepted accept(DispatchRecord record) throws IOException {
        if (!record.isScanned() || record.physicalOffset() < restoredBelow) {
            return Accepted.NOTHING_TO_DO;
        }
        List<LightQueues.Place> places = record.lightPlaces();
        List<String> deleted = LightQueues.deletedBy(record.scanner());
        if (places.isEmpty() && deleted.isEmpty()) {
            return Accepted.NOTHING_TO_DO;
        }
        if (!isUsed) {
            files.create(record.physicalOffset());
            restoredBelow = record.physicalOffset();
            isUsed = true;
        }
        boolean isLive = !deletedTopics.isDeleted(record.topic(), record.physicalOffset());
        for (int i = 0; isLive && i < places.size(); i++) {
            add(record, places.get(i));
        }
        for (String name : deleted) {
            delete(name, record.physicalOffset());
        }
        acceptedBelow = record.physicalOffset() + record.recordBytes();
        return isLive && !places.isEmpty() ? Accepted.YES : Accepted.NOTHING_TO_DO;
    }

    @Override
    public int acceptRun(RecordRun run, int count) {
        return count; // plain records are in no light queue
    }

    private void add(DispatchRecord record, LightQueues.Place place) throws IOException {
        LightQueue queue = queues.findOrNull(place.queue());
        if (queue != null && queue.last.physicalOffset >= record.physicalOffset()) {
            return;
        }
        LightEntry before = queue == null ? null : entryBefore(queue, place.queueOffset());
        if (queue != null && before == null) {
            delete(queue.name, record.physicalOffset()); // as the master has done, without a record
            queue = null;
        }
        long position = files.entries().end();
        files.append(
                queue == null
                        ? new StoredEntry(
                                place.queue(),
                                LightQueues.parentOf(place.queue(), record.topic()),
                                LightEntry.first(position, record, place.queueOffset()))
                        : new StoredEntry(
                                queue.name,
                                queue.parent.name,
                                before.next(position, record, place.queueOffset())));
    }

    /**
     * The entry that a new one follows; null if it begins a new queue. A master uses offsets again
     * when it could not read their records. The newer message then gets the place.
     */
    private LightEntry entryBefore(LightQueue queue, long queueOffset) {
        if (queueOffset > queue.last.queueOffset) {
            return queue.last;
        }
        try {
            return viewOrNull(queue.name).lastBelowOrNull(queueOffset);
        } catch (UncheckedIOException e) {
            return null; // reported as damage, so the next start rebuilds the queue
        }
    }

    private void delete(String name, long physicalOffset) throws IOException {
        if (consumeQueues.hasTopic(name)) { // RocketMQ's, which would show through
            deletedTopics.delete(name, physicalOffset + 1);
            consumeQueues.deleteTopic(name);
        }
        if (queues.findOrNull(name) != null) {
            LightEntry deletion = LightEntry.deletion(files.entries().end(), physicalOffset);
            files.append(new StoredEntry(name, "", deletion));
            deletionListeners.forEach(listener -> listener.accept(name));
        }
    }

    /** Deletes the queues of a parent topic that have no record from a physical offset on. */
    @Override
    public void deleteTopicBelow(String topic, long physicalOffset) throws IOException {
        LightQueue queue = queues.longestIdleOrNull(topic);
        while (queue != null && queue.last.physicalOffset < physicalOffset) {
            delete(queue.name, files.newest());
            queue = queues.longestIdleOrNull(topic);
        }
    }

    // ---- late repairs

    /** Whether a record has no entry at one of its places, though it has not expired. Any thread. */
    public boolean lacks(DispatchRecord record, LightQueues.Place place) {
        LightQueueView view = viewOrNull(place.queue());
        try {
            return !deletedTopics.isDeleted(record.topic(), record.physicalOffset())
                    && (view == null || view.lacks(place.queueOffset(), record.physicalOffset()));
        } catch (UncheckedIOException e) {
            return false; // reported as damage, so the next start rebuilds the queue
        }
    }

    /**
     * Adds the entry of a repaired record that the dispatch has skipped; on the dispatch thread. The
     * files can't take it in the order of the log, so the next start rebuilds them.
     *
     * @return false if a newer message has got its place
     */
    public boolean restore(DispatchRecord record, LightQueues.Place place, QueueNumbering numbering)
            throws IOException {
        if (!isUsed) {
            files.create(record.physicalOffset());
            isUsed = true;
        }
        distrust();
        hasLateEntries = true;
        long offset = place.queueOffset();
        LightQueue queue = queues.findOrNull(place.queue());
        if (queue != null && offset <= queue.last.queueOffset) {
            boolean isFree = viewOrNull(queue.name).read(offset, offset + 1).isEmpty();
            if (isFree) {
                queue.addLate(LightEntry.first(LightEntry.NONE, record, offset));
            }
            return isFree;
        }
        if ((queue != null && queue.last.physicalOffset >= record.physicalOffset())
                || !numbering.reserve(place, record.topic(), record.storeTimestamp())) {
            return false;
        }
        try {
            add(record, place);
            return true;
        } finally {
            numbering.release(place);
        }
    }

    // ---- for the appenders

    @Override
    public long acceptedBelow() {
        return acceptedBelow;
    }

    @Override
    public int count() {
        return queues.count();
    }

    @Override
    public LightNumbering.Newest newestOrNull(String name) {
        LightQueue queue = queues.findOrNull(name);
        if (queue == null) {
            return null;
        }
        LightEntry last = queue.last;
        return new LightNumbering.Newest(
                queue.parent.name, last.queueOffset + 1, last.storeTimestamp);
    }

    // ---- saving

    @Override
    public synchronized long forceProgress(long dispatchedBelow) throws IOException {
        if (flush(dispatchedBelow)) {
            files.compact(logMin.getAsLong());
        }
        return dispatchedBelow;
    }

    @Override
    public long finish(long dispatchedBelow) throws IOException {
        flush(dispatchedBelow);
        return dispatchedBelow;
    }

    /** Returns whether there are files to keep up. */
    private synchronized boolean flush(long dispatchedBelow) throws IOException {
        if (!damage.isEmpty()) {
            distrust();
        }
        if (!isUsed || isDistrusted) {
            return false;
        }
        files.flush(dispatchedBelow);
        return true;
    }

    private synchronized void distrust() throws IOException {
        if (!isDistrusted) {
            files.distrust();
            isDistrusted = true;
        }
    }

    /** Files go in {@link #forceProgress}, since a snapshot has to come first. */
    @Override
    public int deleteBelow(long logMinOffset) {
        return 0;
    }

    @Override
    public void close() {
        files.entries().close();
    }
}
