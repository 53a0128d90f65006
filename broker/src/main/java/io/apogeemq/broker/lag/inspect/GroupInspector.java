package io.apogeemq.broker.lag.inspect;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.flow.GroupPace;
import io.apogeemq.broker.flow.ReadQuotas;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerMember;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.subscription.SubscriptionFeature;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import io.apogeemq.remoting.protocol.inspect.GroupInspection.FilterTrial;
import io.apogeemq.remoting.protocol.inspect.GroupInspection.Stall;
import io.apogeemq.remoting.protocol.inspect.SetAside;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.store.MessageStore;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;

/** Gathers what the broker knows about one group, and changes nothing. Threads: the admin executor. */
final class GroupInspector {
    /** Filters are tried on so many messages of a topic, or on fewer if the group has many topics. */
    private static final int TRIALS_PER_TOPIC = 1_000;

    private static final int TRIALS_PER_GROUP = 10_000;

    private final FeatureHost host;
    private final TopicConfigs topics;
    private final GroupFeature groups;
    private final ConsumerOffsets offsets;
    private final Progress progress;
    private final BrokerStats stats;
    private final ReadQuotas quotas;
    private final StallWatch stalls;
    private final FilterProbe probe;
    private final LetterTable letters;
    private final HeldKeys heldKeys;
    private final SubscriptionFeature subscriptions;
    private final long countsSinceMillis; // an earlier process or master has served before

    GroupInspector(
            Core core,
            ReadQuotas quotas,
            StallWatch stalls,
            LetterTable letters,
            PopFeature pops,
            SubscriptionFeature subscriptions) {
        this.subscriptions = subscriptions;
        this.heldKeys = new HeldKeys(core.host(), pops);
        this.host = core.host();
        this.topics = core.topics().configs();
        this.groups = core.groups();
        this.offsets = core.offsets().committed();
        this.progress = core.progress();
        this.stats = core.stats().counters();
        this.quotas = quotas;
        this.stalls = stalls;
        this.letters = letters;
        this.probe = new FilterProbe(host.store(), groups.filters());
        this.countsSinceMillis = host.clock().millis();
    }

    GroupInspection inspect(String name, Rights rights) {
        ConsumerGroup group = groups.consumers().find(name);
        StallWatch.Sample sample = stalls.sample(group);
        SortedSet<String> names = progress.topicsOf(name);
        names.addAll(group.subscriptions().keySet());
        List<GroupInspection.Topic> rows =
                names.stream()
                        .flatMap(it -> topics.find(it).stream())
                        .map(topic -> topic(name, group, topic, sample))
                        .toList();
        GroupPace pace = quotas.paceOrNull(name);
        return new GroupInspection(
                group.members().stream().map(this::member).toList(),
                sample.connectedMillis(),
                groups.locks().held(name),
                rows,
                pace != null && pace.isUsedUp(),
                host.live().brokerPermission(),
                stats.failures(name),
                letters.of(name).count(LetterState.OPEN),
                heldKeys.of(
                        name,
                        group,
                        names.stream().flatMap(it -> topics.find(it).stream()).toList(),
                        rights),
                SetAside.sum(subscriptions.unwanted().filter(it -> it.group().equals(name))));
    }

    private GroupInspection.Member member(ConsumerMember member) {
        return new GroupInspection.Member(
                member.clientId(),
                member.connection().remoteText(),
                member.isBroadcasting(),
                TimeUnit.NANOSECONDS.toMillis(member.silentNanos(host.clock().nanoTime())),
                List.copyOf(member.subscriptions().values()));
    }

    private GroupInspection.Topic topic(
            String groupName, ConsumerGroup group, TopicConfig topic, StallWatch.Sample sample) {
        String name = topic.topicName();
        FilterTrial trial = trial(group, topic);
        return new GroupInspection.Topic(
                name,
                groups.configs().isReadForbidden(groupName, name),
                queuesInUse(groupName, topic),
                stats.view("GROUP_GET_NUMS", name + '@' + groupName, any -> true)
                        .map(it -> it.statsDay().sum())
                        .orElse(0L),
                mayHaveGotMore(topic, trial),
                trial,
                stalls(group, name, sample));
    }

    /** In the first day of counting: whether the topic is older, and the trial has left messages out. */
    private boolean mayHaveGotMore(TopicConfig topic, FilterTrial trial) {
        long countedMillis = host.clock().millis() - countsSinceMillis;
        if (trial.skipped() == 0 || countedMillis >= TimeUnit.DAYS.toMillis(1)) {
            return false;
        }
        MessageStore store = host.store();
        String name = topic.topicName();
        long stored = 0;
        boolean isOlder = false;
        for (int id = 0; id < topic.readQueueNums(); id++) {
            long first = store.minOffset(name, id);
            long messages = store.maxOffset(name, id) - first;
            stored += messages;
            isOlder =
                    isOlder
                            || (messages > 0
                                    && store.storeTimestamp(name, id, first) < countsSinceMillis);
        }
        return isOlder && stored > trial.skipped();
    }

    private List<Stall> stalls(ConsumerGroup group, String topic, StallWatch.Sample sample) {
        List<Stall> found = sample.stalls().getOrDefault(topic, List.of());
        SubscriptionData subscription = group.widestOrNull(topic);
        if (subscription == null || found.isEmpty()) {
            return found;
        }
        int each = Math.max(1, trialsPerTopic(group) / found.size());
        return found.stream().map(it -> probe.trial(it, subscription, each)).toList();
    }

    private static int trialsPerTopic(ConsumerGroup group) {
        int share = TRIALS_PER_GROUP / Math.max(1, group.subscriptions().size());
        return Math.min(TRIALS_PER_TOPIC, share);
    }

    private FilterTrial trial(ConsumerGroup group, TopicConfig topic) {
        SubscriptionData subscription = group.widestOrNull(topic.topicName());
        if (subscription == null) {
            return FilterTrial.NONE;
        }
        return probe.trial(topic, subscription, trialsPerTopic(group));
    }

    /** A topic that was shrunk may have left messages in queues that it no longer has. */
    private int queuesInUse(String group, TopicConfig topic) {
        for (int id = offsets.queueIdBound(group, topic.topicName()) - 1;
                id >= topic.writeQueueNums();
                id--) {
            if (progress.of(group, topic.topicName()).standing(id).isBehind()) {
                return id + 1;
            }
        }
        return topic.writeQueueNums();
    }
}
