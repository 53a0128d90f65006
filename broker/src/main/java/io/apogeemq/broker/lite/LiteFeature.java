package io.apogeemq.broker.lite;

import io.apogeemq.broker.config.LiteKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.feature.Roles;
import io.apogeemq.broker.feature.RunsOn;
import io.apogeemq.broker.pull.PullFeature;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.store.LightQueueStore;
import io.apogeemq.store.light.LightQueueState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps the subscriptions and offsets of lite groups, and deletes channels that have expired. A slave only keeps the table. */
public final class LiteFeature {
    private static final Lasting<CursorTable> CURSORS = new Lasting<>();
    private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(10);
    private static final int EXPIRED_AT_ONCE = 1000;

    private final FeatureHost host;
    private final TopicConfigs topics;
    private final LightProgress progress;
    private final Optional<LiteGroups> groups;

    public LiteFeature(Core core, PullFeature pulls) {
        host = core.host();
        topics = core.topics().configs();
        StateJournal journal = core.state().journal();
        CursorTable table = CURSORS.in(host, () -> journal.open(new CursorTable(journal)));
        groups = host.onMaster(() -> lead(new LiteGroups(core, table, pulls.longPolls())));
        progress = new LightProgress(core, groups);
        core.progress().add(progress);

        // The settings are attributes of topics and groups, and travel with those.
        core.holds(table.name())
                .work(scope -> Stream.of(queues(scope)))
                .work(this::work)
                .work(scope -> scope.isAll() ? progress.unconsumed() : Stream.empty())
                .deletedWithTopic(progress::removals)
                .deletedWithTopic(
                        topic ->
                                table.keys().stream().anyMatch(it -> it.topic().equals(topic))
                                        ? List.of(CursorTable.removalOfTopic(topic))
                                        : List.of())
                .deletedWithGroup(
                        (group, withOffsets) ->
                                withOffsets
                                                && table.keys().stream()
                                                        .anyMatch(it -> it.group().equals(group))
                                        ? List.of(CursorTable.removalOfGroup(group))
                                        : List.of())
                .forgetsGroup(
                        group ->
                                all().filter(it -> it.group().equals(group))
                                        .forEach(LiteGroup::dropClients));
        core.stats()
                .addStatusRows(
                        () ->
                                Map.of(
                                        "apogee.liteSubscriptions",
                                        String.valueOf(
                                                groups.map(LiteGroups::subscriptions).orElse(0))));
        host.serve(
                RequestCode.LITE_SUBSCRIPTION_CTL,
                groups.map(it -> new SubscriptionProcessor(host, it)),
                SubscriptionProcessor.PERMISSION,
                RunsOn.COLD_READ,
                Roles.MASTER);
        host.serve(
                RequestCode.LIST_LITE_TOPICS,
                groups.map(it -> new ChannelList(core, it)),
                ChannelList.PERMISSION,
                RunsOn.ADMIN,
                Roles.MASTER);
    }

    private LiteGroups lead(LiteGroups all) {
        Runnable stopListening = host.store().lightQueues().onDeletion(all::deleted);
        host.onStart(all::load);
        host.onStop(
                "lite groups",
                () -> {
                    stopListening.run();
                    all.close();
                });
        host.every(SWEEP_INTERVAL, "lite-subscribers", this::sweep, host.admin());
        host.every(
                host.live().values().duration(LiteKeys.TTL_CHECK_INTERVAL),
                "lite-expiry",
                this::expire,
                host.admin());
        return all;
    }

    /** Only a master has them. */
    public Optional<LiteGroups> groups() {
        return groups;
    }

    private Stream<LiteGroup> all() {
        return groups.stream().flatMap(it -> it.all().stream());
    }

    /** Hot: topics without channels pay for one comparison. */
    public void onArrival(String queue, long queueOffset) {
        if (LightQueueName.isLight(queue) && groups.isPresent()) {
            groups.get().arrived(queue, queueOffset + 1);
        }
    }

    private void sweep() {
        Duration limit = host.live().values().duration(LiteKeys.SUBSCRIPTION_TIMEOUT);
        all().forEach(
                        group -> {
                            group.subscribers.dropSilent(limit);
                            group.addMissing();
                        });
    }

    /** The time of the last send is the channel's own, so it is known when the message is gone. */
    private void expire() {
        LightQueueStore channels = host.store().lightQueues();
        if (channels.count() == 0) {
            return;
        }
        Duration least = host.live().values().duration(LiteKeys.MIN_TTL);
        for (TopicConfig topic : topics.table().topics().values()) {
            LiteAttributes.expiration(topic)
                    .map(it -> it.compareTo(least) < 0 ? least : it)
                    .map(host.store().retention()::expiresBefore)
                    .ifPresent(before -> expire(channels, topic.topicName(), before));
        }
    }

    private void expire(LightQueueStore channels, String topic, long sentBeforeMillis) {
        // Deleted ones stay listed until their record is dispatched, so the list is made once.
        List<String> idle =
                channels.idle(topic, sentBeforeMillis, Integer.MAX_VALUE).stream()
                        .map(LightQueueState::name)
                        .toList();
        for (int from = 0; from < idle.size(); from += EXPIRED_AT_ONCE) {
            channels.delete(
                    idle.subList(from, Math.min(idle.size(), from + EXPIRED_AT_ONCE)),
                    sentBeforeMillis,
                    host.identity().storeHost());
        }
    }

    /** Channels and their offsets are not copied to another broker, so their messages must be consumed here. */
    private Stream<Work> work(Holdings.Scope scope) {
        if (host.store().lightQueues().count() == 0) {
            return Stream.empty();
        }
        Stream<String> parents =
                scope.isAll()
                        ? topics.table().topics().keySet().stream().sorted()
                        : Stream.of(scope.topic());
        return parents.filter(it -> host.store().lightQueues().count(it) > 0)
                .flatMap(
                        topic -> {
                            int channels = host.store().lightQueues().count(topic);
                            return progress.readersOf(topic)
                                    .map(group -> unconsumed(group, topic, channels));
                        });
    }

    private Work unconsumed(String group, String topic, int channels) {

        Optional<LiteGroup> reader = progress.reading(group);
        if (reader.isEmpty() || !reader.get().knowsItsChannels()) {
            return Work.unconsumed(group, topic, channels, "has yet to read the lite topics");
        }
        LiteGroup.Sums sums = reader.get().sums();
        long open = sums.end() - sums.committed();
        return Work.unconsumed(
                group, topic, open, "has " + open + " messages to consume in lite topics");
    }

    /** Copies enter light queues in another order and with other offsets, so the groups' offsets can't be translated. */
    private Work queues(Holdings.Scope scope) {
        LightQueueStore queues = host.store().lightQueues();
        int count = scope.isAll() ? queues.count() : queues.count(scope.topic());
        return scope.isAll()
                ? Work.of(
                        Work.Fate.LEFT,
                        count,
                        count
                                + " light queues or lite topics, which can only be read on this broker")
                : Work.of(
                        Work.Fate.LOST,
                        count,
                        "the offsets and the order in %d light queues, which the target would build anew from this topic's messages"
                                .formatted(count));
    }
}
