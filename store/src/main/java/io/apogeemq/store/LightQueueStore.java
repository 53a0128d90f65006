package io.apogeemq.store;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.append.LightTargets;
import io.apogeemq.store.commitlog.LogAppends;
import io.apogeemq.store.light.LightQueueState;
import io.apogeemq.store.light.LightQueueTable;
import io.apogeemq.store.light.LightQueueView;
import io.apogeemq.store.time.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The part of the store that fills, lists and deletes light queues. Their messages are read through
 * {@link MessageReads}, with the name as the topic and queue 0.
 *
 * <p>Threads: any.
 */
public final class LightQueueStore {

    private static final int DELETED_PER_RECORD =
            RecordLayout.MAX_PROPERTIES_BYTES / (LightQueueName.MAX_BYTES + 1) - 1;

    private final LightQueueTable table;
    private final LogAppends appends;
    private final LogPipeline pipeline;
    private final Supplier<Timeline> timeline;

    LightQueueStore(
            LightQueueTable table,
            LogAppends appends,
            LogPipeline pipeline,
            Supplier<Timeline> timeline) {
        this.table = table;
        this.appends = appends;
        this.pipeline = pipeline;
        this.timeline = timeline;
    }

    /** As {@link MessageAppends#stage}; the message also gets the next offset of each light queue. */
    public void stage(AppendRequest request, LightTargets targets, AppendReceipt receipt) {
        appends.stage(request, targets, receipt);
    }

    /** Refuses the copies of jobs if the store would then have more light queues than this. */
    public void limitCopies(IntSupplier maxQueues) {
        appends.limitLightQueues(maxQueues);
    }

    public Optional<LightQueueState> find(String name) {
        return table.directory().find(name);
    }

    /**
     * Where a queue ended when the log ended at a physical offset; 0 if there is no such queue. It may read a
     * few entries.
     */
    public long endAt(String name, long physicalOffset) {
        LightQueueView queue = table.viewOrNull(name);
        return queue == null ? 0 : queue.firstFrom(physicalOffset);
    }

    /** Whether a queue exists and has no message left. Reads no file. */
    public boolean isExpired(String name) {
        LightQueueView queue = table.viewOrNull(name);
        return queue != null && queue.isExpired();
    }

    public int count() {
        return table.directory().count();
    }

    public int count(String parent) {
        return table.directory().count(parent);
    }

    /**
     * A page of the queues whose names have a prefix, by name. The first call sorts all names, which takes
     * seconds for a million.
     *
     * @param after the last name of the page before, or empty
     */
    public List<LightQueueState> list(String prefix, String after, int limit) {
        return table.directory().list(prefix, after, limit);
    }

    /** Queues of a parent topic whose last message is older than a time, the longest idle first. */
    public List<LightQueueState> idle(String parent, long sentBeforeMillis, int limit) {
        return table.directory().idle(parent, sentBeforeMillis, limit, timeline.get());
    }

    /**
     * Deletes queues through records in the log, so that replicas and recovery follow. They are gone when
     * those are dispatched. A later message begins a new queue at offset 0.
     *
     * @param sentBeforeMillis a queue that has got a message since then stays
     * @return the queues that are deleted
     * @throws StoreException if the log takes no record
     */
    public List<String> delete(List<String> names, long sentBeforeMillis, HostAddress storeHost) {
        List<String> valid =
                names.stream()
                        .distinct()
                        .filter(it -> LightQueueName.problem(it).isEmpty())
                        .toList();
        List<String> deleted = new ArrayList<>();
        AppendReceipt receipt = new AppendReceipt();
        for (int from = 0; from < valid.size(); from += DELETED_PER_RECORD) {
            var part = valid.subList(from, Math.min(valid.size(), from + DELETED_PER_RECORD));
            deleted.addAll(appends.stageDeletion(part, sentBeforeMillis, storeHost, receipt));
            if (!receipt.isStored()) {
                throw new StoreException("light queues can't be deleted: " + receipt.detail());
            }
            pipeline.publish();
        }
        return deleted;
    }

    /**
     * Calls a listener with the name of each queue that is deleted, also with its parent, until the result
     * is run. It runs on the dispatch thread, and must not block or throw.
     */
    public Runnable onDeletion(Consumer<String> listener) {
        return table.onDeletion(listener);
    }
}
