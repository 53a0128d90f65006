package io.apogeemq.broker.delay;

import io.apogeemq.broker.state.JsonTable;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.store.MessageStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves in {@code config/delayOffset.json} how far the delay levels have delivered, and up to which
 * physical offset that counts the copies in the log. A start reads the log from there on, so it
 * knows every delivery whatever the last stop was.
 *
 * <p>The file is written when the log is flushed beyond everything that it counts. So it is never
 * ahead of the log: a delivery that a power cut took back happens again.
 *
 * <p>Threads: progress is read on the thread {@code timer}, between two deliveries; an executor
 * writes the file.
 */
public final class DeliveryProgress implements TimedWork, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(DeliveryProgress.class);

    private static final long INTERVAL_MILLIS = 5_000;

    /** Limits how much of the log a start reads when nothing is delivered for a long time. */
    private static final long MOST_LOG_BYTES = 64 << 20;

    /** The same while a message waits: only then do the levels search that part for copies. */
    private static final long MOST_SEARCHED_BYTES = 64 << 10;

    private static final Duration FIRST_SAVE_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration LAST_FLUSH_TIMEOUT = Duration.ofSeconds(3);

    private final JsonTable<DelayOffsetTable> file;
    private final MessageStore store;
    private final Executor executor;
    private final Clock clock;
    private final DelayOffsetTable loaded;

    // Set before the start.
    private Supplier<Optional<SortedMap<Integer, Long>>> offsets = Optional::empty;
    private LongSupplier notCountedFrom = () -> Long.MAX_VALUE;

    private volatile DelayOffsetTable saved;
    private volatile CompletableFuture<Void> saving = CompletableFuture.completedFuture(null);

    /** Loads the file. */
    public DeliveryProgress(
            DurableFiles files,
            Path configDir,
            MessageStore store,
            Executor executor,
            Clock clock) {
        this.file = file(files, configDir);
        this.store = store;
        this.executor = executor;
        this.clock = clock;
        this.loaded = load(file);
        this.saved = loaded;
    }

    /** The file, in which a slave keeps the progress of its master. */
    public static JsonTable<DelayOffsetTable> file(DurableFiles files, Path configDir) {
        return new JsonTable<>(
                files, configDir.resolve("delayOffset.json"), it -> it.as(DelayOffsetTable.class));
    }

    /** Without a readable file, nothing counts as delivered. */
    public static DelayOffsetTable load(JsonTable<DelayOffsetTable> file) {
        return file.loadIfReadable()
                .orElseGet(() -> new DelayOffsetTable(DataVersion.NONE, new TreeMap<>(), 0));
    }

    /** Where each level continues. */
    public Map<Integer, Long> offsets() {
        return loaded.offsetTable();
    }

    /**
     * The offsets count all copies of delayed messages below this physical offset. After RocketMQ
     * has written the file that is the whole log: its copies don't name their sources.
     *
     * @param levels number of the configured ones
     */
    public long copiedBelow(int levels) {
        if (loaded.copiedBelow() == DelayOffsetTable.UNKNOWN) {
            return store.offsets().max();
        }
        long firstOpen = store.offsets().dispatched(); // a copy lies behind its source
        for (int level = 1; level <= levels || offsets().containsKey(level); level++) {
            long next = firstWaiting(level, offsets());
            firstOpen =
                    Math.min(firstOpen, store.physicalOffset(TopicName.SCHEDULE, level - 1, next));
        }
        return Math.max(loaded.copiedBelow(), firstOpen);
    }

    private long firstWaiting(int level, Map<Integer, Long> deliveredBelow) {
        return Math.max(
                deliveredBelow.getOrDefault(level, 0L),
                store.minOffset(TopicName.SCHEDULE, level - 1));
    }

    private boolean anyWaits(Map<Integer, Long> deliveredBelow) {
        return deliveredBelow.keySet().stream()
                .anyMatch(
                        it ->
                                firstWaiting(it, deliveredBelow)
                                        < store.maxOffset(TopicName.SCHEDULE, it - 1));
    }

    /**
     * Other progress counts all copies of other messages below this physical offset. RocketMQ's
     * commits do name their sources.
     */
    public long othersCopiedBelow() {
        return Math.max(0, loaded.copiedBelow());
    }

    /**
     * Saves these offsets from now on, if they are known. Call before the timer starts.
     *
     * @param othersNotCountedFrom no copy of another message below this physical offset is missing
     *     in the progress of others
     */
    public void follow(
            Supplier<Optional<SortedMap<Integer, Long>>> deliveredBelow,
            LongSupplier othersNotCountedFrom) {
        offsets = deliveredBelow;
        notCountedFrom = othersNotCountedFrom;
        if (loaded.copiedBelow() == DelayOffsetTable.UNKNOWN) {
            // From now on copies name their sources, also for the start after a crash.
            clock.awaitEnd(
                    CompletableFuture.allOf(save(loaded.offsetTable()), store.flush()),
                    FIRST_SAVE_TIMEOUT);
        }
    }

    /** The progress as last saved. */
    public DelayOffsetTable saved() {
        return saved;
    }

    @Override
    public long run() {
        Optional<SortedMap<Integer, Long>> now = offsets.get();
        if (now.isPresent() && saving.isDone()) {
            long uncounted = store.offsets().max() - saved.copiedBelow();
            boolean isChanged =
                    !now.get().equals(saved.offsetTable())
                            || uncounted > MOST_LOG_BYTES
                            || (uncounted > MOST_SEARCHED_BYTES && anyWaits(now.get()));
            if (isChanged) {
                saving = save(now.get());
            }
        }
        return INTERVAL_MILLIS;
    }

    private CompletableFuture<Void> save(SortedMap<Integer, Long> deliveredBelow) {
        long logEnd = store.offsets().max(); // first: copies may be appended meanwhile
        long counted = Math.min(logEnd, notCountedFrom.getAsLong());
        DelayOffsetTable table =
                new DelayOffsetTable(
                        saved.dataVersion().next(0, clock.millis()),
                        deliveredBelow,
                        Math.max(counted, saved.copiedBelow()));
        return store.flushed()
                .reach(logEnd)
                .thenRunAsync(
                        () -> {
                            file.write(table);
                            saved = table;
                        },
                        executor)
                .whenComplete(
                        (done, failure) -> {
                            store.failingTasks().completed("delay-offsets", failure);
                            if (failure != null) {
                                log.warn(
                                        "progress of delayed messages not saved, will retry",
                                        failure);
                            }
                        });
    }

    /**
     * Saves the last progress, after the timer has stopped. If that fails, the next start reads more
     * of the log.
     */
    @Override
    public void close() {
        SortedMap<Integer, Long> last = offsets.get().orElse(saved.offsetTable());
        try {
            clock.await(
                    store.flush() // a save would wait for the next regular one
                            .thenCompose(done -> saving.handle((written, failure) -> written))
                            .thenCompose(
                                    done ->
                                            last.equals(saved.offsetTable())
                                                    ? CompletableFuture.completedFuture(null)
                                                    : save(last)),
                    LAST_FLUSH_TIMEOUT);
        } catch (CompletionException e) {
            log.warn("progress of delayed messages not saved, the next start reads more", e);
        }
    }
}
