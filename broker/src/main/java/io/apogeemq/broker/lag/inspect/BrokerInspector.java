package io.apogeemq.broker.lag.inspect;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.lag.LagFeature;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.pull.UnorderedReads;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.storage.unread.UnreadFeature;
import io.apogeemq.broker.subscription.SubscriptionFeature;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupKind;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.common.topic.TopicType;
import io.apogeemq.remoting.access.Sight;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection.Arrivals;
import io.apogeemq.remoting.protocol.inspect.SetAside;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.TimeBoundary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * Finds the groups that are about to lose messages, or that give messages up, and the topics
 * that take none. It reads only the messages that the lag does not know yet. Threads: the admin executor.
 */
final class BrokerInspector {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** Younger messages are on their way, even if a full disk may delete them. */
    private static final long MIN_AGE_MILLIS = Duration.ofMinutes(1).toMillis();

    private final FeatureHost host;
    private final MessageStore store;
    private final TopicConfigs topics;
    private final GroupFeature groups;
    private final Progress progress;
    private final LagFeature lag;
    private final LogGrowth growth;
    private final LetterTable letters;
    private final UnorderedReads unordered;
    private final PopFeature pops;
    private final SubscriptionFeature subscriptions;
    private final UnreadFeature unread;

    BrokerInspector(
            Core core,
            LagFeature lag,
            LogGrowth growth,
            LetterTable letters,
            UnorderedReads unordered,
            PopFeature pops,
            SubscriptionFeature subscriptions,
            UnreadFeature unread) {
        this.unread = unread;
        this.subscriptions = subscriptions;
        this.pops = pops;
        this.unordered = unordered;
        this.host = core.host();
        this.store = host.store();
        this.topics = core.topics().configs();
        this.groups = core.groups();
        this.progress = core.progress();
        this.lag = lag;
        this.growth = growth;
        this.letters = letters;
    }

    BrokerInspection inspect(BrokerInspection.Query query, Sight sight) {
        long grown = sight.isWhole() ? growth.bytesInHour(store.offsets().max()) : 0;
        if (query.isLogOnly()) {
            return new BrokerInspection(
                    List.of(),
                    List.of(),
                    grown,
                    List.of(),
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    List.of());
        }
        Map<String, Integer> queueCounts = store.queueCounts();
        return new BrokerInspection(
                expiring(sight),
                givenUp(queueCounts, sight),
                grown,
                closed(Sight.part(queueCounts, sight.topics()), query.isBrokerClosed()),
                unordered(sight),
                SetAside.sum(subscriptions.unwanted()).stream()
                        .filter(it -> sight.hasGroup(it.group()))
                        .limit(BrokerInspection.MAX_ROWS)
                        .toList(),
                sight.isWhole() ? unread.oldestHolder() : Optional.empty(),
                sight.isWhole() ? unread.refusedTopics() : List.of());
    }

    private List<BrokerInspection.Unordered> unordered(Sight sight) {
        Set<BrokerInspection.Unordered> found = new LinkedHashSet<>(unordered.recent());
        found.removeIf(it -> pops.popsInOrder(it.group(), it.topic()));
        for (String group : progress.groups()) {
            SubscriptionGroupConfig config = groups.configs().findOrNull(group);
            for (String topic : progress.topicsOf(group)) {
                if (config != null
                        && GroupKind.of(config, topic) == GroupKind.PLAIN
                        && topics.find(topic).filter(it -> it.type() == TopicType.FIFO).isPresent()
                        && pops.popsUnordered(group, topic)) {
                    found.add(new BrokerInspection.Unordered(group, topic));
                }
            }
        }
        return found.stream()
                .filter(it -> sight.hasGroup(it.group()))
                .limit(BrokerInspection.MAX_ROWS)
                .toList();
    }

    /** Clients don't send to these, so their newest message is the only sign that they had producers. */
    private List<BrokerInspection.Closed> closed(
            Map<String, Integer> queueCounts, boolean isBrokerClosed) {
        long now = host.clock().millis();
        List<BrokerInspection.Closed> found = new ArrayList<>();
        queueCounts.forEach(
                (name, queues) ->
                        topics.find(name)
                                .filter(
                                        it ->
                                                isBrokerClosed
                                                        || !it.isWritable()
                                                        || it.writeQueueNums() == 0)
                                .filter(
                                        it ->
                                                !TopicName.isSystem(name)
                                                        && GroupName.ofRetryOrDeadLetterTopic(name)
                                                                .isEmpty())
                                .map(
                                        it ->
                                                new BrokerInspection.Closed(
                                                        name,
                                                        it.perm(),
                                                        it.readQueueNums(),
                                                        it.writeQueueNums(),
                                                        Math.max(
                                                                0,
                                                                now - newestMillis(name, queues))))
                                .filter(it -> it.quietMillis() < DAY_MILLIS)
                                .ifPresent(found::add));
        found.sort(Comparator.comparingLong(BrokerInspection.Closed::quietMillis));
        return found.stream().limit(BrokerInspection.MAX_ROWS).toList();
    }

    private long newestMillis(String topic, int queues) {
        long newest = 0;
        for (int id = 0; id < queues; id++) {
            long end = store.maxOffset(topic, id);
            if (end > store.logMinOffset(topic, id)) {
                newest = Math.max(newest, lag.timeAtEnd(topic, id, end - 1));
            }
        }
        return newest;
    }

    private List<TopicLag> expiring(Sight sight) {
        BiFunction<String, TopicConfig, TopicLag> reading = lag.reading();
        long reservedMillis =
                RetentionKeys.read(host.live().values()).fileReservedTime().toMillis();
        BiPredicate<String, TopicConfig> mayExpire = mayExpire(reservedMillis);
        List<TopicLag> found = new ArrayList<>();
        for (String group : progress.groups()) {
            if (GroupName.isSystem(group)
                    || !sight.hasGroup(group)
                    || groups.configs().findOrNull(group) == null) {
                continue;
            }
            for (String name : progress.topicsOf(group)) {
                topics.find(name)
                        .filter(
                                topic ->
                                        topic.isReadable()
                                                || topic.isWritable()) // else it has moved
                        .filter(topic -> mayExpire.test(group, topic))
                        .filter(topic -> isWanted(group, name) && hasBacklog(group, topic))
                        .map(topic -> reading.apply(group, topic))
                        .filter(row -> isExpiring(row.lag(), reservedMillis))
                        .ifPresent(row -> found.add(row.withoutQueues()));
            }
        }
        found.sort(Comparator.comparingLong(row -> row.lag().retentionMillis().orElseThrow()));
        return found.stream().limit(BrokerInspection.MAX_ROWS).toList();
    }

    /** Rules out the backlogs that have more than half of their time left, which are nearly all. */
    private BiPredicate<String, TopicConfig> mayExpire(long reservedMillis) {
        if (lag.isDeletionForced() || store.hasClockSteppedSince(store.offsets().min())) {
            return (group, topic) -> true;
        }
        long logAge = store.queues().canOutliveLog() ? 0 : store.logAgeMillis(); // 0: no limit
        return (group, topic) -> {
            long kept = Retention.of(topic).map(Duration::toMillis).orElse(reservedMillis);
            long half = Math.min(kept, reservedMillis) / 2;
            return (logAge == 0 || logAge >= half) && lag.oldestMillis(group, topic) >= half;
        };
    }

    /** Offsets outlast a subscription. Only members can tell that it has ended. */
    private boolean isWanted(String name, String topic) {
        ConsumerGroup group = groups.consumers().find(name);
        return group.subscriptions().isEmpty()
                || group.consumeType() == ConsumeType.CONSUME_ACTIVELY
                || TopicName.isRetry(topic)
                || group.subscriptionOrNull(topic) != null;
    }

    private boolean hasBacklog(String group, TopicConfig topic) {
        Reader reader = progress.of(group, topic.topicName());
        return IntStream.range(0, topic.readQueueNums())
                .anyMatch(id -> reader.standing(id).isBehind());
    }

    /** With a short retention every message goes within a day, so half of its time must be over, too. */
    private static boolean isExpiring(Lag lag, long reservedMillis) {
        long left = lag.retentionMillis().orElse(Lag.NEVER);
        long age = lag.oldestAgeMillis().orElse(0);
        return left <= DAY_MILLIS
                && age >= Math.max(MIN_AGE_MILLIS, Math.min(left, reservedMillis / 2))
                && lag.catchUpMillis().orElse(Lag.NEVER) > left;
    }

    private List<Arrivals> givenUp(Map<String, Integer> queueCounts, Sight sight) {
        long now = host.clock().millis();
        List<Arrivals> found = new ArrayList<>();
        queueCounts.forEach(
                (topic, queues) -> {
                    if (TopicName.isDeadLetter(topic)
                            ? topics.find(topic).isPresent()
                                    && GroupName.ofRetryOrDeadLetterTopic(topic)
                                            .filter(sight::hasGroup)
                                            .isPresent()
                            : topic.equals(TopicName.TRANSACTION_CHECK_EXHAUSTED)
                                    && sight.isWhole()) {
                        arrivals(topic, queues, now).ifPresent(found::add);
                    }
                });
        found.sort(Comparator.comparingLong(Arrivals::quietMillis));
        return found.stream().limit(BrokerInspection.MAX_ROWS).toList();
    }

    /** Of dead letters, only the open ones count as arrivals. */
    private Optional<Arrivals> arrivals(String topic, int queues, long now) {
        long stored = 0;
        long inHour = 0;
        long newest = 0;
        for (int queueId = 0; queueId < queues; queueId++) {
            long begin = store.minOffset(topic, queueId);
            long end = store.maxOffset(topic, queueId);
            LetterStates states = queueId == 0 ? letters.states(topic) : LetterStates.ALL_OPEN;
            long logBegins =
                    store.logMinOffset(topic, queueId); // this must not wait for the archive
            List<LetterStates.Range> open = states.ranges(logBegins, end, LetterState.OPEN);
            long last =
                    open.isEmpty()
                            ? 0
                            : lag.timeAtEnd(topic, queueId, open.get(open.size() - 1).end() - 1);
            stored += Math.max(0, end - begin);
            newest = Math.max(newest, last);
            if (last >= now - HOUR_MILLIS) {
                long first =
                        lag.timeAtEnd(topic, queueId, logBegins) >= now - HOUR_MILLIS
                                ? logBegins
                                : store.offsetByTime(
                                        topic, queueId, now - HOUR_MILLIS, TimeBoundary.LOWER);
                inHour += states.count(Math.max(begin, first), end, LetterState.OPEN);
            }
        }
        return inHour > 0
                ? Optional.of(new Arrivals(topic, inHour, stored, Math.max(0, now - newest)))
                : Optional.empty();
    }
}
