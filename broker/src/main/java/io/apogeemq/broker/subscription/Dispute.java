package io.apogeemq.broker.subscription;

import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerMember;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A topic that the members of a group filter differently, or did so lately.
 *
 * <p>Threads: changes are guarded by its monitor, which is held briefly. Readers take no lock.
 */
final class Dispute {

    /** So long a reader counts that has not said goodbye. Clients send a heartbeat every 30 s. */
    static final long ABSENCE_NANOS = Duration.ofSeconds(40).toNanos();

    /** After a start, a client may first need another 30 s to find this broker in its routes. */
    private static final long RETURN_NANOS = Duration.ofSeconds(70).toNanos();

    /** A pop whose filter no heartbeat has named. It counts until its member changes. */
    private record Unannounced(Interest interest, ConsumerMember memberOrNull, long nanos) {}

    final String group;
    final String topic;
    final Waits waits = new Waits();
    final Stretches stretches = new Stretches();

    /** Completed when the pop that reads has leased what it found. */
    final AtomicReference<CompletableFuture<Void>> turn = new AtomicReference<>();

    private final Map<Connection, Unannounced> unannounced = new HashMap<>();
    private final Map<Interest, Long> expectedUntil = new HashMap<>();
    private final Map<String, Long> missedSince = new ConcurrentHashMap<>(); // by topic
    private volatile Map<Connection, Interest> readers = Map.of();
    private volatile Set<Interest> interests = Set.of();
    private volatile Set<Interest> lastDifferent = Set.of();
    private volatile Map<Interest, Long> departed = Map.of();
    private volatile long lastOpenNanos;
    private volatile boolean keepsOrder;

    Dispute(String group, String topic, long now) {
        this.group = group;
        this.topic = topic;
        this.lastOpenNanos = now;
    }

    boolean isOfRetries() {
        return topic.equals(GroupName.retryTopic(group));
    }

    /** Of the connected readers, and of those that may be back at once. */
    Set<Interest> interests() {
        return interests;
    }

    Set<Interest> connected() {
        return Set.copyOf(readers.values());
    }

    /** What members wanted who have left while the group differed, with the time of day when they left. Their backlog is set aside. */
    Map<Interest, Long> departed() {
        return departed;
    }

    /** Keeps the dispute while the group reads messages from before a departure. */
    void noteBacklog(long now) {
        lastOpenNanos = now;
    }

    Interest interestOrNull(Connection reader) {
        return readers.get(reader);
    }

    boolean isOpen() {
        return interests.size() > 1;
    }

    /** Holds until the members agree. Their locks may end with a restart, and they read on without. */
    void keepOrder() {
        keepsOrder = true;
    }

    boolean keepsOrder() {
        return keepsOrder;
    }

    /** What a new master must expect. The retries of a member keep coming after it has left. */
    Set<Interest> toRecord() {
        return isOpen() || isOfRetries() ? lastDifferent : Set.of();
    }

    /** Whether the retries of a topic that no member has now wait for one that had it. The first retry begins that wait. */
    boolean awaits(String origin, long now, Duration longest) {
        return knows(origin)
                && now - missedSince.computeIfAbsent(origin, any -> now) < longest.toNanos();
    }

    /** The topics whose retries have waited in vain. */
    Set<String> givenUp(long now, Duration longest) {
        Set<String> topics = new HashSet<>(missedSince.keySet());
        topics.removeIf(it -> now - missedSince.getOrDefault(it, now) < longest.toNanos());
        return topics;
    }

    private boolean knows(String origin) {
        return lastDifferent.stream().anyMatch(it -> it.topics().contains(origin));
    }

    long quietNanos(long now) {
        return isOpen() ? 0 : now - lastOpenNanos;
    }

    synchronized void expect(List<Interest> recorded, boolean wasOrderly, long now) {
        // An interest is empty if this broker refuses its filter.
        recorded.stream()
                .filter(it -> !it.topics().isEmpty())
                .forEach(it -> expectedUntil.put(it, now + RETURN_NANOS));
        if (wasOrderly) {
            keepOrder();
        }
    }

    synchronized void popsWith(
            Connection reader, Interest interest, ConsumerMember memberOrNull, long now) {
        unannounced.put(reader, new Unannounced(interest, memberOrNull, now));
    }

    /** @param mayRemember whether there is memory for readers that have lost their connection */
    synchronized void update(
            ConsumerGroup members,
            Map<Connection, Interest> announced,
            boolean mayRemember,
            long now,
            long nowMillis) {
        unannounced
                .entrySet()
                .removeIf(
                        it ->
                                !it.getKey().isOpen()
                                        || members.memberOrNull(it.getKey())
                                                != it.getValue().memberOrNull
                                        || now - it.getValue().nanos > ABSENCE_NANOS);
        Map<Connection, Interest> present = new HashMap<>(announced);
        unannounced.forEach((reader, it) -> present.put(reader, it.interest));
        readers.forEach(
                (reader, interest) -> {
                    if (mayRemember && isOpen() && !reader.isOpen()) {
                        expectedUntil.put(interest, now + ABSENCE_NANOS);
                    }
                });
        Set<Interest> all = new HashSet<>(present.values());
        expectedUntil.keySet().removeAll(all);
        expectedUntil.values().removeIf(until -> now - until > 0);
        all.addAll(expectedUntil.keySet());
        Map<Interest, Long> gone = new HashMap<>(departed);
        if (mayRemember && isOpen() && !isOfRetries()) {
            interests.forEach(it -> gone.put(it, nowMillis));
        }
        gone.keySet().removeAll(all);
        departed = gone;
        if (all.size() > 1) {
            lastOpenNanos = now;
            lastDifferent = isOfRetries() && mayRemember ? withFormerTopics(all) : all;
        } else {
            waits.clear();
            keepsOrder = false;
        }
        interests = all;
        all.forEach(it -> missedSince.keySet().removeAll(it.topics()));
        readers = present;
        stretches.retain(present, now);
    }

    private Set<Interest> withFormerTopics(Set<Interest> current) {
        Set<Interest> all = new HashSet<>(current);
        Set<String> topics = new HashSet<>();
        current.forEach(it -> topics.addAll(it.topics()));
        for (Interest former : lastDifferent) {
            if (topics.addAll(former.topics())) {
                all.add(former);
            }
        }
        return all;
    }

    /** The heap that no member is charged for. */
    synchronized long bytes() {
        return 1024
                + lastDifferent.stream().mapToLong(Interest::bytes).sum()
                + departed.keySet().stream().mapToLong(Interest::bytes).sum()
                + unannounced.values().stream().mapToLong(it -> it.interest.bytes()).sum();
    }
}
