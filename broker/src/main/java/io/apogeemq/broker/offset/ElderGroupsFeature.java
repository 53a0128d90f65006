package io.apogeemq.broker.offset;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.TopicRoutes;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.topic.TopicChangeListener;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the groups that read a topic on other brokers of the cluster an offset in its new queues on this one, as
 * {@link TopicOffsets} does for the groups that are known here. A stopped group would otherwise be taken for a new one,
 * and begin at the end.
 *
 * <p>Threads: the scheduler begins one round at a time, and the admin threads read its answers. Nothing waits.
 */
public final class ElderGroupsFeature implements TopicChangeListener {
    private static final Logger log = LoggerFactory.getLogger(ElderGroupsFeature.class);
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofSeconds(30);
    private static final int MAX_TRIES = 120;
    private static final int TOPICS_PER_ROUND = 1000;

    /** @param starts the first offset of each queue that was empty, by its id */
    private record Opened(String topic, Map<Integer, Long> starts, int tries, long dueNanos) {}

    /** The groups that have offsets on another broker. */
    private record Readers(Map<String, List<OffsetRow>> byTopic) {}

    private final FeatureHost host;
    private final ConsumerOffsets offsets;
    private final TopicRoutes routes;
    private final ConcurrentMap<String, Opened> pending = new ConcurrentSkipListMap<>();

    /** The other brokers may still list these, because a deletion reaches one after the other. */
    private final Set<String> deletedGroups = ConcurrentHashMap.newKeySet();

    private CompletableFuture<?> round =
            CompletableFuture.completedFuture(null); // confined to the scheduler

    public ElderGroupsFeature(
            FeatureHost host, StateFeature state, TopicFeature topics, OffsetFeature offsets) {
        this.host = host;
        this.offsets = offsets.committed();
        this.routes = TopicRoutes.ofNameServers(host::nameServers, host.client());
        if (host.isMaster()) {
            host.onStart(() -> topics.configs().addListener(this));
            state.holdings()
                    .in()
                    .forgetsTopic(pending::remove)
                    .deletedWithGroup(this::noteDeletion);
            host.every(ROUND, "groups of new topics", this::beginRound);
        }
    }

    /** A topic that is not open yet may be the target of a move, which brings its own offsets. */
    @Override
    public void onChanged(List<TopicConfig> topics) {
        for (TopicConfig topic : topics) {
            String name = topic.topicName();
            if (topic.isReadable()
                    && QueuePermission.isWritable(topic.perm())
                    && !TopicName.isSystem(name)
                    && !TopicName.isRetry(name)
                    && !TopicName.isDeadLetter(name)) {
                note(name, topic.maxQueueNums());
            }
        }
    }

    private void note(String topic, int queues) {
        Opened before = pending.get(topic);
        Map<Integer, Long> starts = new HashMap<>(before == null ? Map.of() : before.starts);
        for (int queueId = 0; queueId < queues; queueId++) {
            long begin = host.store().minOffset(topic, queueId);
            if (begin == host.store().maxOffset(topic, queueId)) {
                starts.putIfAbsent(queueId, begin);
            }
        }
        if (!starts.isEmpty()) {
            pending.put(topic, new Opened(topic, starts, 0, host.clock().nanoTime()));
        }
    }

    private List<StateEntry> noteDeletion(String group, boolean withOffsets) {
        if (withOffsets && !pending.isEmpty()) {
            deletedGroups.add(group);
        }
        return List.of();
    }

    private void beginRound() {
        if (pending.isEmpty()) {
            deletedGroups.clear();
        }
        if (pending.isEmpty() || !round.isDone()) {
            return;
        }
        long now = host.clock().nanoTime();
        List<Opened> due =
                pending.values().stream()
                        .filter(it -> now - it.dueNanos >= 0)
                        .limit(TOPICS_PER_ROUND)
                        .toList();
        byte[] names = TopicList.of(due.stream().map(Opened::topic).toList()).toJson();
        // Each broker is asked once for all topics of a round.
        Map<String, CompletableFuture<Readers>> asked = new ConcurrentHashMap<>();
        Function<String, CompletableFuture<Readers>> readersAt =
                broker -> asked.computeIfAbsent(broker, it -> ask(it, names));
        round = Futures.allOf(due.stream().map(it -> startGroups(it, readersAt)));
    }

    private CompletableFuture<Void> startGroups(
            Opened opened, Function<String, CompletableFuture<Readers>> readersAt) {
        Function<String, CompletableFuture<Void>> startThoseOf =
                broker -> readersAt.apply(broker).thenAccept(it -> start(opened, it));
        return routes.find(opened.topic)
                .thenCompose(it -> Futures.allOf(otherBrokers(it).stream().map(startThoseOf)))
                .whenComplete((done, failure) -> end(opened, failure));
    }

    private List<String> otherBrokers(Optional<TopicRouteData> route) {
        return FirstOffsets.otherSets(
                route.orElseThrow(() -> new IllegalStateException("no NameServer has its route")),
                host.identity());
    }

    /** RocketMQ ignores the topics, and sends all offsets. */
    private CompletableFuture<Readers> ask(String address, byte[] topics) {
        var request = RemotingCommand.request(RequestCode.GET_ALL_CONSUMER_OFFSET, topics);
        return host.client()
                .ask(address, request, TIMEOUT)
                .thenApplyAsync(it -> readersIn(address, it), host.admin());
    }

    private static Readers readersIn(String address, Response answer) {
        if (!answer.isSuccess()) {
            throw new IllegalStateException("broker " + address + " refuses: " + answer.remark());
        }
        var rows = OffsetRow.allOf(ConsumerOffsetTable.fromJson(answer.body()), Map.of());
        return new Readers(rows.stream().collect(Collectors.groupingBy(OffsetRow::topic)));
    }

    private void start(Opened opened, Readers readers) {
        for (OffsetRow row : readers.byTopic.getOrDefault(opened.topic, List.of())) {
            String group = row.group();
            opened.starts.forEach(
                    (queueId, begin) -> {
                        if (opened.equals(pending.get(opened.topic))
                                && !deletedGroups.contains(group)
                                && offsets.committed(group, opened.topic, queueId)
                                        == ConsumerOffsets.NO_OFFSET) {
                            offsets.commit(group, opened.topic, queueId, begin);
                        }
                    });
        }
    }

    private void end(Opened opened, Throwable failureOrNull) {
        if (failureOrNull != null && opened.tries < MAX_TRIES) {
            long due = host.clock().nanoTime() + RETRY.toNanos();
            pending.replace(
                    opened.topic,
                    opened,
                    new Opened(opened.topic, opened.starts, opened.tries + 1, due));
        } else if (pending.remove(opened.topic, opened) && failureOrNull != null) {
            log.warn(
                    "the groups of a new topic are not known, so stopped ones may skip its messages on this broker; see 'mqadmin consumerProgress' topic={} why={}",
                    opened.topic,
                    failureOrNull.getMessage());
        }
    }
}
