package io.apogeemq.broker.lag.inspect;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.flow.GroupPace;
import io.apogeemq.broker.flow.ReadQuotas;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerMember;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.lag.Backlog;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.inspect.SubscriptionCamps;
import io.apogeemq.remoting.protocol.lag.Symptom;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What is wrong with a group, for lists of all groups. It is the part of explainConsumer's
 * checks that needs no member and reads no file. Threads: any.
 */
final class GroupSymptoms {
    /** The default patience of explainConsumer. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A connection that missed a heartbeat may be what a reconnected client has left behind. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(40);

    private final GroupFeature groups;
    private final TopicConfigs topics;
    private final BrokerStats stats;
    private final Clock clock;
    private final ReadQuotas quotas;
    private final StallWatch stalls;
    private final boolean isMaster;

    GroupSymptoms(Core core, ReadQuotas quotas, StallWatch stalls) {
        this.groups = core.groups();
        this.topics = core.topics().configs();
        this.stats = core.stats().counters();
        this.clock = core.host().clock();
        this.quotas = quotas;
        this.stalls = stalls;
        this.isMaster = core.host().isMaster();
    }

    List<Symptom> of(String name, List<TopicLag> lags) {
        ConsumerGroup group = groups.consumers().find(name);
        if (!group.hasMembers()) {
            boolean waits =
                    lags.stream()
                            .anyMatch(
                                    it ->
                                            waits(
                                                    it.isPaused(),
                                                    it.lag().behind(),
                                                    it.lag().oldestAgeMillis().orElse(0)));
            return waits && isDeserted(name) ? List.of(Symptom.NO_MEMBER) : List.of();
        }
        long now = clock.nanoTime();
        List<ConsumerMember> members =
                ConsumerMember.distinctClients(group.members()).stream()
                        .filter(it -> it.silentNanos(now) <= MAX_SILENCE.toNanos())
                        .toList();
        List<Symptom> found = new ArrayList<>();
        var config = groups.configs().findOrNull(name);
        if (config != null && !config.consumeEnable()) {
            found.add(Symptom.DISABLED);
        }
        if (members.size() > 1 && disagree(members, group, lags)) {
            found.add(Symptom.DIFFERENT_SUBSCRIPTIONS);
        }
        if (group.isBroadcasting()) {
            return found;
        }
        if (lags.stream().anyMatch(TopicLag::hasUnfinished)
                && stats.failures(name).areNearlyAll()) {
            found.add(Symptom.FAILING);
        }
        if (members.stream().map(ConsumerMember::clientId).distinct().count() < members.size()) {
            found.add(Symptom.DUPLICATE_IDS);
        }
        if (lags.stream().anyMatch(this::isUnreadable)) {
            found.add(Symptom.UNREADABLE);
        }
        if (isStalled(group, lags)) {
            found.add(Symptom.STALLED);
        }
        if (found.isEmpty() && isTooSlow(group, lags)) {
            found.add(Symptom.TOO_SLOW);
        }
        return found;
    }

    boolean hasMembers(String group) {
        return groups.consumers().find(group).hasMembers();
    }

    /** For a group without members, which needs no reading. */
    boolean isDeserted(Backlog it) {
        return waits(
                        groups.configs().isReadForbidden(it.group(), it.topic()),
                        it.ready() + it.inFlight(),
                        it.oldestMillis())
                && isDeserted(it.group());
    }

    /** A group that is disabled is stopped on purpose. Some consumers pull without being members. */
    private boolean isDeserted(String name) {
        var config = groups.configs().findOrNull(name);
        return isMaster
                && config != null
                && config.consumeEnable()
                && !stats.hasDeliveredLately(name);
    }

    private static boolean waits(boolean isPaused, long behind, long ageMillis) {
        return !isPaused && behind > 0 && ageMillis >= PATIENCE.toMillis();
    }

    /** Whether a backlog is worth a reading of its lag, because a symptom may have stopped its messages. */
    boolean isSuspect(Backlog backlog) {
        return backlog.oldestMillis() >= PATIENCE.toMillis()
                || backlog.unreadable() > 0
                || (backlog.messages() > 0 && stats.failures(backlog.group()).areNearlyAll());
    }

    private static boolean disagree(
            List<ConsumerMember> members, ConsumerGroup group, List<TopicLag> lags) {
        var camps = new SubscriptionCamps();
        members.forEach(
                it -> camps.add(it.clientId(), it.subscriptions().values(), it.isBroadcasting()));
        boolean pulls =
                !group.isBroadcasting()
                        && !group.isSplitByTopic()
                        && group.consumeType() != ConsumeType.CONSUME_POP;
        return camps.disagree(
                topic ->
                        pulls
                                && lags.stream()
                                        .noneMatch(
                                                it -> it.isPopping() && it.topic().equals(topic)));
    }

    /** The pace is that of the last minute, so it says nothing about members that have just come. */
    private boolean isTooSlow(ConsumerGroup group, List<TopicLag> lags) {
        return lags.stream()
                        .filter(it -> !it.isPaused() && it.lag().isTooSlow(PATIENCE.toMillis()))
                        .anyMatch(
                                it ->
                                        topics.find(it.topic())
                                                .filter(TopicConfig::isReadable)
                                                .isPresent())
                && stalls.sample(group).connectedMillis() >= 2 * PATIENCE.toMillis();
    }

    /** A topic that is closed altogether is moving, or has moved. */
    private boolean isUnreadable(TopicLag row) {
        return row.lag().unreadable() > 0
                || (row.lag().behind() > 0
                        && topics.find(row.topic())
                                .filter(it -> it.isWritable() && !it.isReadable())
                                .isPresent());
    }

    /** The lag leaves out what a filter skips. */
    private boolean isStalled(ConsumerGroup group, List<TopicLag> lags) {
        GroupPace pace = quotas.paceOrNull(group.name());
        if (lags.stream().allMatch(it -> it.lag().behind() == 0)
                || (pace != null && pace.isUsedUp())) {
            return false;
        }
        var byTopic = stalls.sample(group).stalls();
        for (TopicLag row : lags) {
            Set<Integer> still =
                    byTopic.getOrDefault(row.topic(), List.of()).stream()
                            .filter(it -> it.millis() >= PATIENCE.toMillis())
                            .map(it -> it.queueId())
                            .collect(Collectors.toSet());
            if (row.queues().stream()
                    .anyMatch(it -> it.lag().behind() > 0 && still.contains(it.queueId()))) {
                return true;
            }
        }
        return false;
    }
}
