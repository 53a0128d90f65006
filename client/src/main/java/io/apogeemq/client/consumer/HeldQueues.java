package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.offset.ConsumeOffsets;
import io.apogeemq.client.offset.QueueOffsets;
import io.apogeemq.client.offset.StartOffsets;
import io.apogeemq.common.topic.MessageQueue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the queues of a consumer: takes them, starts pulling, stores offsets and releases them.
 *
 * <p>A queue stays in the table until the listener has finished all its messages, so that a
 * consumer never consumes a queue twice at the same time.
 *
 * <p>Threads: the rebalancer or the application takes and releases queues, the timer stores
 * offsets. Any thread may restart a queue at another offset, guarded by {@code moveLock}. {@code
 * storeLock} guards stored offsets, so that an older offset can't overwrite one that was set.
 */
final class HeldQueues {
    private static final Logger log = LoggerFactory.getLogger(HeldQueues.class);

    /** Safety net: requests have their own, shorter timeouts. */
    private static final int LIMITS_TO_WAIT = 4;

    private final String group;
    private final ClientConnections connections;
    private final ConsumeOffsets offsets;
    private final StartOffsets startOffsets;
    private final Optional<QueueLocks> locks; // of orderly consumption
    private final FlowLimits limits;
    private final Delivery delivery;
    private final ConsumerTimings timings;
    private final Starter starter;
    private final QueueGate gate;
    private final Health health;
    private final Object moveLock = new Object(); // taken before storeLock
    private final Object storeLock = new Object();
    private final ConcurrentMap<MessageQueue, HeldQueue> table = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, TopicRates> rates = new ConcurrentHashMap<>();

    /** Queues that it has failed to take. Their broker may have granted the lock all the same. */
    private final Set<MessageQueue> notTaken = ConcurrentHashMap.newKeySet();

    private volatile boolean closing;

    /** Starts pulling a queue. */
    @FunctionalInterface
    interface Starter {
        void start(HeldQueue queue);
    }

    HeldQueues(
            GroupMember.Settings settings,
            ClientConnections connections,
            ConsumeOffsets offsets,
            Delivery delivery,
            QueueGate gate,
            Health health,
            Starter starter) {
        QueueCalls calls = new QueueCalls(connections);
        this.group = settings.group();
        this.gate = gate;
        this.health = health;
        this.connections = requireNonNull(connections, "connections");
        this.offsets = requireNonNull(offsets, "offsets");
        this.startOffsets =
                new StartOffsets(
                        offsets,
                        new QueueOffsets(calls),
                        settings.consumeFrom(),
                        settings.sinceMillis());
        this.locks =
                settings.isLocking()
                        ? Optional.of(new QueueLocks(calls, group, connections.clientId()))
                        : Optional.empty();
        this.limits = settings.limits();
        this.delivery = requireNonNull(delivery, "delivery");
        this.timings = settings.timings();
        this.starter = requireNonNull(starter, "starter");
    }

    Collection<HeldQueue> all() {
        return table.values();
    }

    /** Holds back the queues that the gate has closed, and delivers what waits in the others. */
    void applyGate() {
        for (HeldQueue held : table.values()) {
            gate.applyTo(held.messages());
            if (held.messages().hasUntaken()) {
                delivery.deliver(held);
            }
        }
    }

    /** Fetches the unfinished messages of a topic again, for a new filter. */
    void refetch(String topic) {
        for (HeldQueue held : table.values()) {
            if (held.queue().topic().equals(topic)) {
                startOver(held, progress -> progress);
            }
        }
    }

    /** Releases all other queues of the topic; returns true if there were any. */
    boolean giveUpOthers(String topic, Set<MessageQueue> share) {
        boolean isChanged = false;
        for (HeldQueue held : table.values()) {
            if (held.queue().topic().equals(topic) && !share.contains(held.queue())) {
                isChanged |= giveUp(held);
            }
        }
        unlockNotTaken(queue -> queue.topic().equals(topic) && !share.contains(queue));
        health.clearIf(
                part ->
                        part.topic().equals(topic)
                                && part.what() instanceof MessageQueue queue
                                && !share.contains(queue));
        return isChanged;
    }

    /** The queues of the share that are neither held nor just released. */
    List<MessageQueue> missing(Set<MessageQueue> share) {
        return share.stream().filter(queue -> !table.containsKey(queue)).toList();
    }

    /** Whether every queue of the share is held. */
    boolean holdsAll(Set<MessageQueue> share) {
        return share.stream()
                .allMatch(queue -> table.containsKey(queue) && !table.get(queue).isRetired());
    }

    /**
     * Takes queues and starts each as soon as its broker has responded, so that a hung broker only
     * delays its own queues. Waits for all; unavailable queues need a retry.
     */
    void takeAndStart(List<MessageQueue> wanted) {
        wanted.forEach(queue -> health.expect(Health.Part.queue(queue)));
        Map<MessageQueue, CompletableFuture<Optional<HeldQueue>>> starting = new HashMap<>();
        take(wanted)
                .forEach(
                        (queue, taking) ->
                                starting.put(
                                        queue,
                                        taking.thenApply(
                                                taken -> {
                                                    taken.ifPresent(this::start);
                                                    return taken;
                                                })));
        starting.forEach(
                (queue, taking) ->
                        await(
                                queue,
                                taking,
                                failure -> health.fail(Health.Part.queue(queue), failure)));
    }

    /** Takes the available queues without starting them. */
    List<HeldQueue> takeNow(List<MessageQueue> wanted) {
        List<HeldQueue> taken = new ArrayList<>();
        take(wanted)
                .forEach(
                        (queue, taking) ->
                                await(queue, taking, health::report).ifPresent(taken::add));
        return taken;
    }

    /** Starts to consume a queue. */
    void start(HeldQueue held) {
        table.put(held.queue(), held);
        log.info(
                "queue assigned group={} queue={} offset={}",
                group,
                held.queue(),
                held.messages().progress());
        pull(held);
    }

    private void pull(HeldQueue held) {
        if (closing) {
            giveUp(held);
        } else {
            gate.applyTo(held.messages());
            starter.start(held);
        }
    }

    /**
     * Restarts a queue at another offset and discards pulled messages. May write a file.
     *
     * @return false if the queue is not held
     */
    boolean startOver(MessageQueue queue, long offset) {
        synchronized (moveLock) {
            HeldQueue held = table.get(queue);
            if (held == null) {
                return false;
            }
            startOver(held, progress -> offset);
            return true;
        }
    }

    /**
     * Like {@link #startOver(MessageQueue, long)}, unless the queue has been restarted since.
     *
     * @param start returns the new offset for the current one
     */
    void startOver(HeldQueue held, LongUnaryOperator start) {
        synchronized (moveLock) {
            if (held.retire()) { // else it is being released
                delivery.settle(held).thenRun(() -> replace(held, start));
            }
        }
    }

    /**
     * Called if another member may have consumed the queue in the meantime: restarts at the stored
     * offset if that is higher. The future fails if the lookup fails.
     */
    CompletableFuture<Void> catchUp(HeldQueue held) {
        return offsets.stored(held.queue())
                .thenAccept(
                        stored -> {
                            if (stored > held.messages().progress()) {
                                log.info(
                                        "another member consumed the queue meanwhile, skipping ahead group={}"
                                                + " queue={} from={} to={}",
                                        group,
                                        held.queue(),
                                        held.messages().progress(),
                                        stored);
                                startOver(held, progress -> Math.max(progress, stored));
                            }
                        });
    }

    /** The next offset to consume of every queue. */
    Map<MessageQueue, Long> progress() {
        Map<MessageQueue, Long> progress = new HashMap<>();
        for (HeldQueue held : table.values()) {
            progress.put(held.queue(), held.messages().progress());
        }
        return progress;
    }

    /** Stores the offsets of all queues. */
    void store() {
        synchronized (storeLock) {
            offsets.store(progress());
        }
    }

    /** Renews the locks of all queues without waiting. */
    void renewLocks() {
        locks.ifPresent(
                queueLocks -> {
                    for (List<MessageQueue> ofOneBroker :
                            QueueLocks.byBroker(List.copyOf(table.keySet()))) {
                        renew(queueLocks, ofOneBroker, connections.clock().nanoTime(), false);
                    }
                });
    }

    /** Stops pulling and new deliveries. */
    void retireAll() {
        closing = true;
        table.values().forEach(HeldQueue::retire);
    }

    /** After {@link #retireAll}: stores offsets and releases all queues, within a second. */
    void leaveAll() {
        CompletableFuture<Void> prepared;
        synchronized (storeLock) {
            prepared = offsets.prepareLastStore(progress());
        }
        prepared.join();
        table.values().forEach(this::leave);
        unlockNotTaken(any -> true);
    }

    /** Otherwise the next consumer would wait until the lock expires. */
    private void unlockNotTaken(Predicate<MessageQueue> isGivenUp) {
        for (MessageQueue queue : notTaken) {
            if (isGivenUp.test(queue) && notTaken.remove(queue) && !table.containsKey(queue)) {
                locks.ifPresent(queueLocks -> queueLocks.unlock(queue));
            }
        }
    }

    private HeldQueue held(MessageQueue queue, long offset) {
        return new HeldQueue(new ProcessQueue(queue, offset, limits), rates(queue.topic()));
    }

    /** They outlast the queues, which come and go with each rebalance. */
    TopicRates rates(String topic) {
        return rates.computeIfAbsent(topic, any -> new TopicRates(connections.clock()));
    }

    private boolean giveUp(HeldQueue held) {
        if (!held.retire()) {
            return false;
        }
        delivery.settle(held).thenRun(() -> leave(held));
        if (locks.isPresent()) {
            connections.timer().after(timings.lockReleaseWait(), () -> leave(held));
        }
        return true;
    }

    private void leave(HeldQueue held) {
        if (!held.leave()) {
            return;
        }
        MessageQueue queue = held.queue();
        long progress;
        synchronized (storeLock) {
            progress = held.messages().drop();
            offsets.store(Map.of(queue, progress));
            offsets.forget(queue);
            health.clear(Health.Part.queue(queue));
            table.remove(queue, held);
        }
        locks.ifPresent(queueLocks -> queueLocks.unlock(queue));
        log.info("queue released group={} queue={} offset={}", group, queue, progress);
    }

    private void replace(HeldQueue held, LongUnaryOperator start) {
        HeldQueue fresh;
        synchronized (storeLock) {
            long offset = start.applyAsLong(held.messages().drop());
            fresh = held(held.queue(), offset);
            held.copyLockTo(fresh);
            if (!held.leave() || !table.replace(held.queue(), held, fresh)) {
                return;
            }
            offsets.store(Map.of(held.queue(), offset));
        }
        pull(fresh);
    }

    /**
     * Requests locks and offsets of all queues concurrently; empty if another client has the lock.
     */
    private Map<MessageQueue, CompletableFuture<Optional<HeldQueue>>> take(
            List<MessageQueue> wanted) {
        wanted.forEach(notTaken::remove);
        Map<MessageQueue, CompletableFuture<Optional<HeldQueue>>> taking = new HashMap<>();
        for (List<MessageQueue> ofOneBroker : QueueLocks.byBroker(wanted)) {
            long lockEnd = connections.clock().nanoTime() + timings.lockLife().toNanos();
            CompletableFuture<Set<MessageQueue>> granted =
                    locks.isPresent()
                            ? locks.get().lock(ofOneBroker)
                            : CompletableFuture.completedFuture(Set.copyOf(ofOneBroker));
            for (MessageQueue queue : ofOneBroker) {
                taking.put(
                        queue,
                        granted.thenCompose(
                                free ->
                                        free.contains(queue)
                                                ? take(queue, lockEnd)
                                                : CompletableFuture.completedFuture(
                                                        Optional.empty())));
            }
        }
        return taking;
    }

    private CompletableFuture<Optional<HeldQueue>> take(MessageQueue queue, long lockEndNanos) {
        return startOffsets
                .of(queue)
                .thenApply(
                        offset -> {
                            HeldQueue held = held(queue, offset);
                            held.lockUntil(lockEndNanos, connections.clock().millis());
                            return Optional.of(held);
                        });
    }

    /** After a failure it tries until the next regular renewal, since the locks may end before that one. */
    private void renew(
            QueueLocks queueLocks, List<MessageQueue> wanted, long dueNanos, boolean isRetry) {
        List<MessageQueue> ofOneBroker = wanted.stream().filter(table::containsKey).toList();
        long now = connections.clock().nanoTime();
        if (ofOneBroker.isEmpty() || now - dueNanos > timings.lockPeriod().toNanos()) {
            return;
        }
        long end = now + timings.lockLife().toNanos();
        queueLocks
                .lock(ofOneBroker)
                .whenComplete(
                        (granted, failure) -> {
                            if (failure == null) {
                                ofOneBroker.forEach(
                                        queue -> noteLock(queue, granted.contains(queue), end));
                                return;
                            }
                            if (!isRetry) {
                                log.warn(
                                        "locks not renewed, trying again group={} broker={} reason={}",
                                        group,
                                        ofOneBroker.get(0).brokerName(),
                                        failure.toString());
                            }
                            connections
                                    .timer()
                                    .after(
                                            timings.pullRetryDelay(),
                                            () -> renew(queueLocks, ofOneBroker, dueNanos, true),
                                            () -> {});
                        });
    }

    private void noteLock(MessageQueue queue, boolean isGranted, long endNanos) {
        HeldQueue held = table.get(queue);
        if (held == null) {
            if (isGranted) { // released during the renewal
                locks.ifPresent(queueLocks -> queueLocks.unlock(queue));
            }
            return;
        }
        if (!isGranted) {
            log.warn(
                    "queue lock lost, consumption is suspended until it is back group={} queue={}",
                    group,
                    queue);
            held.unlock();
        } else if (held.isLocked(connections.clock().nanoTime())) {
            held.lockUntil(endNanos, connections.clock().millis());
        } else { // if the offset lookup fails, the next renewal retries
            catchUp(held).thenRun(() -> resume(queue, endNanos));
        }
    }

    /** Resumes deliveries that waited for the lock. */
    private void resume(MessageQueue queue, long lockEndNanos) {
        HeldQueue held = table.get(queue); // a new one if restarted
        if (held != null) {
            held.lockUntil(lockEndNanos, connections.clock().millis());
            delivery.deliver(held);
        }
    }

    private Optional<HeldQueue> await(
            MessageQueue queue, Future<Optional<HeldQueue>> taking, Consumer<Throwable> onFailure) {
        try {
            long limitMillis = connections.requestTimeout().toMillis() * LIMITS_TO_WAIT;
            return taking.get(limitMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            notTaken.add(queue);
            onFailure.accept(e.getCause());
            log.warn(
                    "queue not assigned yet, retrying soon group={} queue={} reason={}",
                    group,
                    queue,
                    e.getCause().toString());
        } catch (TimeoutException e) {
            log.warn("queue not assigned yet, no response in time group={} queue={}", group, queue);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }
}
