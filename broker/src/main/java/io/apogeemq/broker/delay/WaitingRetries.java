package io.apogeemq.broker.delay;

import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Counts the retries that wait in delay levels and timers, for each retry topic. The counts come
 * from the log, so they hold after a restart or a failover, and cost sends and deliveries nothing.
 *
 * <p>Nothing is read until somebody asks. From then on only what has changed is read, in steps of
 * limited time, until nobody has asked for a while.
 *
 * <p>Threads: any that may block on the disk; guarded by {@code lock}, which no other work waits for.
 */
public final class WaitingRetries {
    private static final Duration STEP = Duration.ofMillis(200);
    private static final Duration WATCHED_FOR = Duration.ofMinutes(10);

    private final MessageStore store;
    private final DelayLevels levels;
    private final Timers timers;
    private final TopicConfigs topics;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile long watchedUntilNanos;

    // guarded by lock
    private final Map<Integer, LevelTally> inLevels = new HashMap<>();
    private TimerTally inTimers;
    private Map<String, Long> deletedTopics = Map.of();
    private boolean isCounted;

    public WaitingRetries(
            MessageStore store, Deliveries deliveries, TopicConfigs topics, Clock clock) {
        this.topics = topics;
        this.store = store;
        this.levels = deliveries.levels();
        this.timers = deliveries.timers();
        this.clock = clock;
        this.inTimers = new TimerTally(store, timers, topics);
        this.watchedUntilNanos = clock.nanoTime();
    }

    /** Brings the counts up to date for a reader, or takes one step towards that. */
    public void refresh() {
        watchedUntilNanos = clock.nanoTime() + WATCHED_FOR.toNanos();
        lock.lock();
        try {
            step();
        } finally {
            lock.unlock();
        }
    }

    /** The count as of the last step; empty while there is more to read than one step takes. */
    public OptionalLong count(String retryTopic) {
        lock.lock();
        try {
            long count = inTimers.count(retryTopic);
            for (LevelTally level : inLevels.values()) {
                count += level.count(retryTopic);
            }
            return isCounted ? OptionalLong.of(count) : OptionalLong.empty();
        } finally {
            lock.unlock();
        }
    }

    /** Whether {@link #keepUp} is worth calling. Never blocks. */
    public boolean isWatched() {
        return watchedUntilNanos - clock.nanoTime() > 0;
    }

    /** Takes a step between two readers, unless one is under way. */
    public void keepUp() {
        if (lock.tryLock()) {
            try {
                step();
            } finally {
                lock.unlock();
            }
        }
    }

    private void step() {
        isCounted = false;
        Optional<SortedMap<Integer, Long>> delivered = levels.offsets();
        if (delivered.isEmpty()) {
            return;
        }
        recountAfterDeletion();
        long deadline = clock.nanoTime() + STEP.toNanos();
        BooleanSupplier hasTime = () -> deadline - clock.nanoTime() > 0;
        boolean isComplete = true;
        for (Map.Entry<Integer, Long> level : delivered.get().entrySet()) {
            isComplete &=
                    inLevels.computeIfAbsent(level.getKey(), it -> new LevelTally(store, it))
                            .update(level.getValue(), hasTime);
        }
        isCounted = inTimers.update(hasTime) && isComplete;
    }

    /** The retries of a deleted topic are never delivered, even if it is created again. */
    private void recountAfterDeletion() {
        Map<String, Long> deleted = new HashMap<>(store.deletedTopics());
        deleted.keySet().removeIf(topic -> !TopicName.isRetry(topic));
        if (!deletedTopics.entrySet().containsAll(deleted.entrySet())) {
            inLevels.clear();
            inTimers = new TimerTally(store, timers, topics);
        }
        deletedTopics = deleted;
    }
}
