package io.apogeemq.broker.pop;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does for leases what takes time: ends those that are over, shelves those that wait, records them once a second, and records those of
 * ordered pops and receipts before these are answered.
 *
 * <p>Threads: owns {@code pop}, which begins with the first pop and may wait for the disk.
 */
final class LeaseKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaseKeeper.class);
    private static final String TASK = "pop";
    private static final long EXPIRY_NANOS = Duration.ofMillis(100).toNanos();
    private static final long RECORD_NANOS = Duration.ofSeconds(1).toNanos();

    /** For all fetches and repairs of a batch, during which no other lease of its queue ends. Then the rest is not copied. */
    private static final long FETCH_NANOS = Duration.ofSeconds(10).toNanos();

    /** Copies between two looks at the orderly pops. */
    private static final int BATCH = 256;

    /** @param then is told whether the leases are in the log */
    private record Recording(List<PopQueue> queues, Consumer<Boolean> then) {}

    /** Leases whose time is over, and the first of which waits for its message from the archive. */
    private record Postponed(List<Leased> leases, CompletableFuture<?> fetched, long untilNanos) {}

    private final FeatureHost host;
    private final MessageStore store;
    private final Clock clock;
    private final PopTopics popped;
    private final PopGate gate;
    private final LeaseTable table;
    private final ChannelLeases channels;
    private final Redelivery redelivery;
    private final Switchover switchover;
    private final GroupConfigs groups;
    private final Predicate<PopTopic> exists;
    private final LogThrottle failures;
    private final Queue<Recording> recordings = new ConcurrentLinkedQueue<>();

    private volatile Loop thread; // null until there is work; written under this monitor
    private boolean isOpen; // guarded by this
    private volatile boolean isClosed;

    // confined to pop
    private final Map<PopQueue, Postponed> postponed = new HashMap<>();
    private long expiryDueNanos;
    private long recordDueNanos;

    /** @param exists whether both its group and its topic do */
    LeaseKeeper(
            FeatureHost host,
            PopTopics popped,
            PopGate gate,
            LeaseTable table,
            ChannelLeases channels,
            Redelivery redelivery,
            Switchover switchover,
            GroupConfigs groups,
            Predicate<PopTopic> exists) {
        this.host = host;
        this.store = host.store();
        this.clock = host.clock();
        this.popped = popped;
        this.gate = gate;
        this.table = table;
        this.channels = channels;
        this.redelivery = redelivery;
        this.switchover = switchover;
        this.groups = groups;
        this.exists = exists;
        this.failures = new LogThrottle(Duration.ofMinutes(1), clock);
    }

    /** Call when the journal takes records. */
    void start() {
        synchronized (this) {
            isOpen = true;
        }
        popped.onWork(this::wakeForExpiry);
        if (!popped.all().isEmpty()) {
            wake();
        }
    }

    /** Records queues soon, together with those of other callers, and continues on the thread {@code pop}. */
    void record(List<PopQueue> queues, Consumer<Boolean> then) {
        recordings.add(new Recording(queues, then));
        wake();
        if (isClosed) {
            refuseRecordings();
        }
    }

    /** Records what has changed, on the caller's thread. The journal then records the channels. */
    void recordForSuccessor() {
        long now = clock.millis(); // the successor knows no holders
        popped.watched().forEach(it -> it.receipts().renewHeld(any -> true, now));
        channels.all().forEach(it -> it.queue().receipts().renewHeld(any -> true, now));
        table.record(popped.watched());
        channels.all().forEach(ChannelQueue::describe);
    }

    /** Whether a new lease would be unknown to the next master. Hot. */
    boolean isResigning() {
        return table.isResigning();
    }

    /** False once this broker has begun to stop, or to give up its role. */
    boolean isServing() {
        return !isClosed && table.isOfMaster();
    }

    private void wake() {
        Loop running = thread;
        if (running != null) {
            running.wake();
        } else {
            begin();
        }
    }

    /** Under light traffic nearly every pop finds its queue at rest, so many share one wake-up. */
    private void wakeForExpiry() {
        Loop running = thread;
        if (running != null) {
            running.wakeWithin(EXPIRY_NANOS);
        } else {
            begin();
        }
    }

    private synchronized void begin() {
        if (thread == null && isOpen) {
            expiryDueNanos = clock.nanoTime();
            recordDueNanos = expiryDueNanos + RECORD_NANOS;
            thread = host.loop(TASK, this::turn, "popped messages no longer come again");
            thread.start();
        }
    }

    private long turn() {
        try {
            recordAsked();
            long now = clock.nanoTime();
            if (now - expiryDueNanos >= 0) {
                expiryDueNanos = now + EXPIRY_NANOS;
                List<PopQueue> leasing = popped.withLeases();
                expire(leasing);
                shelve(leasing);
            }
            if (now - recordDueNanos >= 0) {
                recordDueNanos = now + RECORD_NANOS;
                recordAll();
                store.failingTasks().succeeded(TASK);
            }
        } catch (RuntimeException e) { // the next turn tries again
            store.failingTasks().failed(TASK, e);
            failures.warn(log, "leases can't be ended or recorded, will retry", e);
        }
        long due = popped.allLeases() > 0 ? expiryDueNanos : recordDueNanos;
        return Math.max(0, due - clock.nanoTime());
    }

    private void recordAsked() {
        if (recordings.isEmpty()) {
            return;
        }
        List<Recording> asked = new ArrayList<>();
        for (Recording next = recordings.poll(); next != null; next = recordings.poll()) {
            asked.add(next);
        }
        boolean isRecorded = false;
        try {
            List<PopQueue> queues =
                    asked.stream()
                            .flatMap(it -> it.queues().stream())
                            .filter(it -> !it.isChannel())
                            .distinct()
                            .toList();
            asked.forEach(it -> it.queues().forEach(PopQueue::describe));
            boolean hasChannels = asked.stream().anyMatch(it -> it.queues().get(0).isChannel());
            // The next master ends the leases of a group that it does not know.
            queues.forEach(it -> groups.saveIfNew(it.owner().group()));
            isRecorded = table.record(queues) && (!hasChannels || channels.record());
        } finally {
            for (Recording recording : asked) {
                recording.then().accept(isRecorded);
            }
        }
    }

    private void expire(List<PopQueue> queues) {
        if (store.hasUnconfirmedTail() || isResigning()) {
            return;
        }
        expireChannels();
        List<PopQueue> copiedFrom = new ArrayList<>();
        postponed
                .keySet()
                .removeIf(it -> it.ledger().size() == 0); // it may not be watched any more
        for (PopQueue queue : queues) {
            Postponed before = postponed.get(queue);
            long now = clock.nanoTime();
            long untilNanos = before == null ? now + FETCH_NANOS : before.untilNanos;
            boolean isInTime = now - untilNanos < 0;
            if (before != null && !before.fetched.isDone() && isInTime) {
                continue;
            }
            postponed.remove(queue);
            boolean isLeft = switchover.isLeft(queue.owner());
            List<Leased> ending =
                    before == null
                            ? queue.endings().expire(clock.millis(), isLeft, BATCH)
                            : before.leases.stream()
                                    .filter(it -> queue.endings().isEnding(it.offset()))
                                    .toList();
            boolean mayWait =
                    before == null || (isInTime && !before.fetched.isCompletedExceptionally());
            int left = end(queue, ending, isLeft, mayWait, untilNanos);
            if (left > 0) {
                copiedFrom.add(queue);
            }
            if (ending.size() == BATCH && (left > 0 || !isLeft)) {
                expiryDueNanos = clock.nanoTime();
                if (isLeft) {
                    collectRetries(queue.owner());
                }
            } else if (before == null
                    && ending.size() < BATCH
                    && popped.shelver().fetchDue(queue, () -> gate.room(queue.owner()) > 0)) {
                expiryDueNanos = clock.nanoTime();
            }
            recordAsked();
        }
        if (!copiedFrom.isEmpty() && expiryDueNanos - clock.nanoTime() > 0) {
            table.record(copiedFrom); // or a crash would make second copies
        }
    }

    private void shelve(List<PopQueue> queues) {
        long putOff = queues.stream().mapToLong(it -> it.shelving().putOffInHeap()).sum();
        for (PopQueue queue : queues) {
            if (queue.shelving().putOffInHeap() >= Shelf.MIN_LEASES
                    && gate.isTimeToShelve(queue.owner(), putOff)) {
                popped.shelver().shelve(queue);
            }
            popped.shelver().write(queue);
            recordAsked();
        }
    }

    /** Returns how many messages have left the queue. */
    private int end(
            PopQueue queue, List<Leased> ending, boolean isLeft, boolean mayWait, long untilNanos) {
        int left = 0;
        for (int i = 0; i < ending.size(); i++) {
            QueueRead read = redelivery.read(queue, ending.get(i));
            if (mayWait && read instanceof Later later) {
                postponed.put(
                        queue,
                        new Postponed(
                                ending.subList(i, ending.size()), later.fetched(), untilNanos));
                break;
            }
            boolean hasLeft = redelivery.sendOn(queue, ending.get(i), isLeft, read);
            queue.endings().end(ending.get(i).offset(), hasLeft);
            left += hasLeft ? 1 : 0;
        }
        return left;
    }

    /** Channels have no retry topic: a message leaves only as a dead letter. */
    private void expireChannels() {
        boolean hasCopied = false;
        for (ChannelQueue channel : channels.all()) {
            PopQueue queue = channel.queue();
            for (Leased lease : queue.endings().expire(clock.millis(), false, BATCH)) {
                boolean hasLeft =
                        redelivery.sendOn(queue, lease, false, redelivery.read(queue, lease));
                queue.endings().end(lease.offset(), hasLeft);
                hasCopied |= hasLeft;
                recordAsked();
            }
            channel.describe();
        }
        if (hasCopied) {
            channels.record(); // or a crash would make second copies
        }
    }

    private void recordAll() {
        for (PopTopic topic : popped.all()) {
            if (!exists.test(topic)) {
                popped.remove(topic);
            } else {
                collectRetries(topic);
            }
        }
        List<PopQueue> watched = popped.watched();
        watched.forEach(it -> it.ledger().restIfIdle()); // those that had no change for a second
        table.record(watched);
    }

    private void collectRetries(PopTopic topic) {
        for (PopQueue queue : switchover.leftBehind(topic)) {
            queue.endings()
                    .collect(
                            store.minOffset(queue.topic(), queue.queueId()),
                            store.maxOffset(queue.topic(), queue.queueId()),
                            BATCH);
        }
    }

    private void refuseRecordings() {
        for (Recording next = recordings.poll(); next != null; next = recordings.poll()) {
            next.then().accept(false);
        }
    }

    /** Call when no more requests come. */
    @Override
    public void close() {
        synchronized (this) {
            isOpen = false;
        }
        isClosed = true;
        if (thread != null) {
            thread.close();
            refuseRecordings();
            table.keep(popped.watched());
            channels.all().forEach(ChannelQueue::describe);
        }
    }
}
