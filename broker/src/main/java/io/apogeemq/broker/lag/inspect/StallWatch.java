package io.apogeemq.broker.lag.inspect;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.OpenMessages;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.inspect.GroupInspection.Stall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;

/**
 * For how long connected groups have stood at one offset while messages wait. The age of a message
 * doesn't tell: a group that works off an old backlog is not stuck. Offsets are sampled, so commits
 * cost nothing, and only queues with a backlog take memory.
 *
 * <p>Threads: safe for any thread. Reads no file.
 */
final class StallWatch {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Among more groups, only some rounds are taken. A stall then counts from a later sample. */
    private static final int MANY = 500;

    private static final int ROUNDS_ON_MASTER = 3;
    private static final int ROUNDS_ON_SLAVE = 12;

    private record QueueKey(String topic, int queueId) {}

    /**
     * @param front where the next messages come from: a group that pops goes on past those that are open
     * @param passedOn messages of the topic that the group had left unconsumed when it came to this offset
     */
    private record Since(long queueOffset, long front, long passedOn, long nanos) {
        /** Leases that expire move the offset too, and that is no progress. */
        Since followedBy(Since now) {
            if (front == now.front && queueOffset == now.queueOffset) {
                return this;
            }
            return front == now.front && passedOn < now.passedOn
                    ? new Since(now.queueOffset, front, now.passedOn, nanos)
                    : now;
        }
    }

    private record Watched(long connectedNanos, Map<QueueKey, Since> queues) {}

    /** @param stalls by topic */
    record Sample(long connectedMillis, Map<String, List<Stall>> stalls) {}

    private final Clock clock;
    private final TopicConfigs topics;
    private final GroupFeature groups;
    private final Progress progress;
    private final BrokerStats stats;
    private final ConcurrentMap<String, Watched> byGroup = new ConcurrentHashMap<>();
    private final int rounds;
    private int skipped; // confined to sampleAll

    StallWatch(Core core) {
        this.rounds = core.host().isMaster() ? ROUNDS_ON_MASTER : ROUNDS_ON_SLAVE;
        this.stats = core.stats().counters();
        this.clock = core.host().clock();
        this.topics = core.topics().configs();
        this.groups = core.groups();
        this.progress = core.progress();
    }

    void sampleAll() {
        byGroup.keySet().removeIf(name -> !groups.consumers().find(name).hasMembers());
        if (byGroup.size() <= MANY || ++skipped >= rounds) {
            skipped = 0;
            groups.consumers().all().forEach(this::update);
        }
    }

    Sample sample(ConsumerGroup group) {
        if (!group.hasMembers()) {
            return new Sample(0, Map.of());
        }
        Watched watched = update(group);
        Map<String, List<Stall>> stalls = new HashMap<>();
        watched.queues.forEach(
                (queue, since) ->
                        stalls.computeIfAbsent(queue.topic, it -> new ArrayList<>())
                                .add(
                                        new Stall(
                                                queue.queueId,
                                                since.queueOffset,
                                                millisSince(since.nanos),
                                                false)));
        return new Sample(millisSince(watched.connectedNanos), stalls);
    }

    private long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - nanos);
    }

    private Watched update(ConsumerGroup group) {
        return byGroup.compute(
                group.name(),
                (name, before) ->
                        next(
                                group,
                                before == null ? new Watched(clock.nanoTime(), Map.of()) : before));
    }

    private Watched next(ConsumerGroup group, Watched before) {
        Map<QueueKey, Since> queues = new LinkedHashMap<>();
        long now = clock.nanoTime();
        for (String topic : group.subscriptions().keySet()) {
            Reader reader = progress.of(group.name(), topic);
            // A stall names a message, and a sum has none.
            int queueCount = reader.isSummed() ? 0 : readableQueues(group, topic);
            for (int queueId = 0; queueId < queueCount; queueId++) {
                var at = reader.standing(queueId);
                // A pull consumer without offsets here may keep them elsewhere.
                boolean commits =
                        at.hasOffset() || group.consumeType() == ConsumeType.CONSUME_PASSIVELY;
                long front = at.open().map(OpenMessages::next).orElse(at.next());
                if (commits && front < at.end()) {
                    var queue = new QueueKey(topic, queueId);
                    Since since = before.queues.get(queue);
                    var seen =
                            new Since(
                                    at.next(),
                                    front,
                                    stats.passedOnTotal(group.name(), topic),
                                    now);
                    queues.put(queue, since == null ? seen : since.followedBy(seen));
                }
            }
        }
        return new Watched(before.connectedNanos, queues);
    }

    /** The time in which a group may not read is no stall, or it would seem stuck when it resumes. */
    private int readableQueues(ConsumerGroup group, String topic) {
        SubscriptionGroupConfig config = groups.configs().findOrNull(group.name());
        boolean mayRead =
                config != null
                        && config.consumeEnable()
                        && !groups.configs().isReadForbidden(group.name(), topic);
        return !mayRead || group.isBroadcasting()
                ? 0
                : topics.find(topic)
                        .filter(TopicConfig::isReadable)
                        .map(TopicConfig::readQueueNums)
                        .orElse(0);
    }
}
