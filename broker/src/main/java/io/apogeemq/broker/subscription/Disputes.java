package io.apogeemq.broker.subscription;

import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.ConsumerMember;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the members of all groups, and keeps a {@link Dispute} for each topic in which they differ.
 *
 * <p>Threads: safe for any thread; does not block. The changes of one group are serialised.
 */
final class Disputes {
    private static final Logger log = LoggerFactory.getLogger(Disputes.class);

    /** Beyond this, only the heartbeats of connected members count. */
    private static final long MAX_REMEMBERED_BYTES = 16 << 20;

    /** For the leases that a member leaves behind. */
    private static final long LINGER_NANOS = Duration.ofMinutes(10).toNanos();

    /** For its retries, whose longest usual delay is two hours. */
    private static final long RETRY_LINGER_NANOS = Duration.ofHours(3).toNanos();

    private final ConsumerGroups consumers;
    private final FilterTable filters;
    private final WaitTimes waitTimes;
    private final Clock clock;
    private final LogThrottle atLimit;
    private final Map<String, Map<String, Dispute>> byGroup = new ConcurrentHashMap<>();
    private final AtomicLong rememberedBytes = new AtomicLong();

    Disputes(ConsumerGroups consumers, FilterTable filters, WaitTimes waitTimes, Clock clock) {
        this.waitTimes = waitTimes;
        this.consumers = consumers;
        this.filters = filters;
        this.clock = clock;
        this.atLimit = new LogThrottle(Duration.ofMinutes(1), clock);
    }

    /** Hot: one lookup, in a map that is usually empty. */
    Dispute findOrNull(String group, String topic) {
        Map<String, Dispute> byTopic = byGroup.get(group);
        return byTopic == null ? null : byTopic.get(topic);
    }

    List<Dispute> all() {
        return byGroup.values().stream().flatMap(it -> it.values().stream()).toList();
    }

    /** What the connected readers of a topic want. */
    Set<Interest> connected(String group, String topic) {
        Dispute dispute = findOrNull(group, topic);
        return dispute != null
                ? dispute.connected()
                : Set.copyOf(announced(consumers.find(group), topic).values());
    }

    /** The members of a group have changed. */
    void update(String group) {
        change(
                group,
                byTopic -> {
                    for (String topic : consumers.find(group).disputedTopics()) {
                        findOrAdd(byTopic, group, topic);
                    }
                });
    }

    /** Begins a dispute, with the interests of members that may not have connected yet. */
    void expect(String group, String topic, List<Interest> recorded, boolean wasOrderly) {
        change(
                group,
                byTopic ->
                        findOrAdd(byTopic, group, topic)
                                .expect(recorded, wasOrderly, clock.nanoTime()));
    }

    /** A pop can come before the heartbeat that names its filter, or without one. */
    void popsWith(String group, String topic, Connection reader, Interest interest) {
        ConsumerMember member = consumers.find(group).memberOrNull(reader);
        Dispute known = findOrNull(group, topic);
        if (known != null && interest.equals(known.interestOrNull(reader))) {
            known.popsWith(reader, interest, member, clock.nanoTime());
        } else if (rememberedBytes.addAndGet(interest.bytes()) < MAX_REMEMBERED_BYTES) {
            change(
                    group,
                    byTopic ->
                            findOrAdd(byTopic, group, topic)
                                    .popsWith(reader, interest, member, clock.nanoTime()));
        }
    }

    void forget(String group) {
        byGroup.remove(group);
        update(group);
    }

    /** Forgets the readers and disputes whose time is over. */
    void expire() {
        rememberedBytes.set(all().stream().mapToLong(Dispute::bytes).sum());
        byGroup.keySet().forEach(this::update);
    }

    private Dispute findOrAdd(Map<String, Dispute> byTopic, String group, String topic) {
        return byTopic.computeIfAbsent(topic, any -> new Dispute(group, topic, clock.nanoTime()));
    }

    private void change(String group, Consumer<Map<String, Dispute>> change) {
        byGroup.compute(
                group,
                (any, before) -> {
                    Map<String, Dispute> byTopic =
                            new HashMap<>(before == null ? Map.of() : before);
                    change.accept(byTopic);
                    ConsumerGroup members = consumers.find(group);
                    boolean mayRemember = rememberedBytes.get() < MAX_REMEMBERED_BYTES;
                    if (!mayRemember && !byTopic.isEmpty()) {
                        atLimit.warn(
                                log,
                                "too many members differ in their subscriptions, so messages for those that are away may be skipped; give the members of each group the same subscriptions group={}",
                                group);
                    }
                    long now = clock.nanoTime();
                    for (Dispute dispute : byTopic.values()) {
                        long bytes = dispute.bytes();
                        dispute.update(
                                members,
                                announced(members, dispute.topic),
                                mayRemember,
                                now,
                                clock.millis());
                        rememberedBytes.addAndGet(dispute.bytes() - bytes);
                    }
                    byTopic.values()
                            .removeIf(
                                    it -> it.quietNanos(now) > (mayRemember ? lingerNanos(it) : 0));
                    return byTopic.isEmpty() ? null : byTopic;
                });
    }

    private long lingerNanos(Dispute dispute) {
        return dispute.isOfRetries()
                ? RETRY_LINGER_NANOS + waitTimes.ofRetry().toNanos()
                : LINGER_NANOS;
    }

    private Map<Connection, Interest> announced(ConsumerGroup group, String topic) {
        boolean isOfRetries = topic.equals(GroupName.retryTopic(group.name()));
        Map<Connection, Interest> byReader = new HashMap<>();
        Map<Interest, Interest> distinct = new HashMap<>();
        for (ConsumerMember member : group.members()) {
            SubscriptionData own = member.subscriptions().get(topic);
            if (own != null && !member.isBroadcasting()) {
                var interest =
                        new Interest(
                                isOfRetries ? member.subscriptions().values() : List.of(own),
                                filters);
                if (!interest.topics().isEmpty()) {
                    byReader.put(member.connection(), distinct.computeIfAbsent(interest, it -> it));
                }
            }
        }
        return byReader;
    }
}
