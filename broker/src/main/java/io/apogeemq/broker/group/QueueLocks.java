package io.apogeemq.broker.group;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The queue locks of orderly consumers.
 *
 * <pre>
 * state of one queue        lock by A            lock by B     unlock by A   unlock by B   60 s pass
 *   free                    held by A            held by B     free          free          free
 *   held by A               held by A, renewed   refused       free          held by A     free
 * </pre>
 *
 * Source: broker spec, "Lock table". After a restart all queues are unlocked, unless a {@link
 * LockKeeper} restores them.
 *
 * <p>Threads: safe for any thread; requests of one group are serialised.
 */
public final class QueueLocks {
    /** A lock expires unless it is renewed within this time. */
    public static final Duration LEASE_TIME = Duration.ofSeconds(60);

    private static final int LOCK_BYTES = 320;
    private static final int MAX_UNLOCKED_GROUPS = 4096;
    private static final long UNLOCKED_KEPT_NANOS = Duration.ofMinutes(15).toNanos();

    private record Lock(String clientId, long takenNanos, Charge charge) {}

    private final Clock clock;
    private final ConcurrentMap<String, Map<MessageQueue, Lock>> byGroup =
            new ConcurrentHashMap<>(); // the inner maps are touched inside compute only

    /** By group: when it last gave a lock back. A pull may be answered after that. */
    private final Map<String, Long> unlockedNanos = new ConcurrentHashMap<>();

    /** Without locks. */
    public QueueLocks(Clock clock) {
        this.clock = requireNonNull(clock, "clock");
    }

    /**
     * Locks or renews the queues that are free or the client's; returns those that the client holds
     * now. A payer without room gets no new locks.
     */
    public List<MessageQueue> lock(
            String group, String clientId, Collection<MessageQueue> queues, Account payer) {
        List<MessageQueue> held = new ArrayList<>(queues.size());
        if (queues.isEmpty()) {
            return held;
        }
        byGroup.compute(
                group,
                (name, table) -> {
                    Map<MessageQueue, Lock> locks = table == null ? new HashMap<>() : table;
                    long now = clock.nanoTime();
                    for (MessageQueue queue : queues) {
                        Lock lock = locks.get(queue);
                        long bytes =
                                LOCK_BYTES
                                        + group.length()
                                        + clientId.length()
                                        + 2L * queue.topic().length();
                        boolean isRenewal = lock != null && lock.clientId.equals(clientId);
                        boolean isFree = lock == null || isExpired(lock, now);
                        if (isRenewal || (isFree && payer.hasRoom(Holding.LOCKS, bytes))) {
                            release(
                                    locks.put(
                                            queue,
                                            new Lock(
                                                    clientId,
                                                    now,
                                                    payer.chargeAnyway(Holding.LOCKS, bytes))));
                            held.add(queue);
                        }
                    }
                    return locks.isEmpty() ? null : locks;
                });
        return held;
    }

    /** Notes locks that an earlier master granted so long ago, whoever held them before. They are charged when renewed. */
    public void restore(
            String group, String clientId, Collection<MessageQueue> queues, Duration age) {
        var lock = new Lock(clientId, clock.nanoTime() - age.toNanos(), Charge.NONE);
        byGroup.compute(
                group,
                (name, table) -> {
                    Map<MessageQueue, Lock> locks = table == null ? new HashMap<>() : table;
                    queues.forEach(queue -> release(locks.put(queue, lock)));
                    return locks.isEmpty() ? null : locks;
                });
    }

    /** Unlocks the queues that the client holds. */
    public void unlock(String group, String clientId, Collection<MessageQueue> queues) {
        byGroup.computeIfPresent(
                group,
                (name, locks) -> {
                    for (MessageQueue queue : queues) {
                        Lock lock = locks.get(queue);
                        if (lock != null && lock.clientId.equals(clientId)) {
                            release(locks.remove(queue));
                            if (unlockedNanos.size() < MAX_UNLOCKED_GROUPS) {
                                unlockedNanos.put(group, clock.nanoTime());
                            }
                        }
                    }
                    return locks.isEmpty() ? null : locks;
                });
    }

    /** Whether the group has a lock, or has given one back since a time in the last minutes. */
    public boolean hasLockedSince(String group, long nanos) {
        if (byGroup.containsKey(group)) {
            return true;
        }
        Long unlocked = unlockedNanos.get(group);
        return unlocked != null && unlocked - nanos > 0;
    }

    /** Whether a member of the group holds a lock on a queue of the topic. */
    public boolean isLocked(String group, String topic) {
        boolean[] found = new boolean[1];
        long now = clock.nanoTime();
        byGroup.computeIfPresent(
                group,
                (name, locks) -> {
                    locks.forEach(
                            (queue, lock) ->
                                    found[0] |=
                                            queue.topic().equals(topic) && !isExpired(lock, now));
                    return locks;
                });
        return found[0];
    }

    /** The locks of a group that have not expired. */
    public List<GroupInspection.Lock> held(String group) {
        long now = clock.nanoTime();
        List<GroupInspection.Lock> held = new ArrayList<>();
        unexpired(group)
                .forEach(
                        (queue, lock) -> {
                            long leftMillis =
                                    LEASE_TIME.minusNanos(now - lock.takenNanos).toMillis();
                            held.add(
                                    new GroupInspection.Lock(
                                            queue.topic(),
                                            queue.queueId(),
                                            lock.clientId,
                                            leftMillis));
                        });
        return held;
    }

    /** The queues of the locks of a group that have not expired, by the id of their client. */
    public Map<String, List<MessageQueue>> byHolder(String group) {
        Map<String, List<MessageQueue>> queues = new TreeMap<>();
        unexpired(group)
                .forEach(
                        (queue, lock) ->
                                queues.computeIfAbsent(lock.clientId, any -> new ArrayList<>())
                                        .add(queue));
        return queues;
    }

    private Map<MessageQueue, Lock> unexpired(String group) {
        Map<MessageQueue, Lock> copy = new TreeMap<>();
        byGroup.computeIfPresent(
                group,
                (name, locks) -> {
                    copy.putAll(locks);
                    return locks;
                });
        long now = clock.nanoTime();
        copy.values().removeIf(lock -> isExpired(lock, now));
        return copy;
    }

    /** Removes expired locks. */
    public void expire() {
        long now = clock.nanoTime();
        unlockedNanos.values().removeIf(nanos -> now - nanos > UNLOCKED_KEPT_NANOS);
        for (String group : byGroup.keySet()) {
            byGroup.computeIfPresent(
                    group,
                    (name, locks) -> {
                        locks.values().stream()
                                .filter(lock -> isExpired(lock, now))
                                .forEach(QueueLocks::release);
                        locks.values().removeIf(lock -> isExpired(lock, now));
                        return locks.isEmpty() ? null : locks;
                    });
        }
    }

    /** Call when the broker stops or changes its role. A lock that is kept is charged again when it is renewed. */
    void stopCharging() {

        for (String group : byGroup.keySet()) {
            byGroup.computeIfPresent(
                    group,
                    (name, locks) -> {
                        locks.values().forEach(QueueLocks::release);
                        locks.replaceAll(
                                (queue, lock) ->
                                        new Lock(lock.clientId, lock.takenNanos, Charge.NONE));
                        return locks;
                    });
        }
    }

    private static void release(Lock lockOrNull) {
        if (lockOrNull != null) {
            lockOrNull.charge.release();
        }
    }

    /** Number of groups with locks; for tests and metrics. */
    int groups() {
        return byGroup.size();
    }

    private static boolean isExpired(Lock lock, long nowNanos) {
        return nowNanos - lock.takenNanos > LEASE_TIME.toNanos();
    }
}
