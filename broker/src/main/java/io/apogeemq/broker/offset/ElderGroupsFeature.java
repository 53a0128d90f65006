package io.apogeemq.broker.offset;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.TopicRoutes;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.topic.TopicChangeListener;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    private final FeatureHost host;
    private final ConsumerOffsets offsets;
    private final TopicRoutes routes;
    private final ConcurrentMap<String, Opened> pending = new ConcurrentSkipListMap<>();
    private CompletableFuture<?> round =
            CompletableFuture.completedFuture(null); // confined to the scheduler

    public ElderGroupsFeature(
            FeatureHost host, StateFeature state, TopicFeature topics, OffsetFeature offsets) {
        this.host = host;
        this.offsets = offsets.committed();
        this.routes = TopicRoutes.ofNameServers(host::nameServers, host.client());
        if (host.isMaster()) {
            host.onStart(() -> topics.configs().addListener(this));
            state.holdings().in().forgetsTopic(pending::remove);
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
                note(name, Math.max(topic.readQueueNums(), topic.writeQueueNums()));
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

    private void beginRound() {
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
        Map<String, CompletableFuture<Map<String, List<String>>>> asked = new ConcurrentHashMap<>();
        Function<String, CompletableFuture<Map<String, List<String>>>> groupsAt =
                broker -> asked.computeIfAbsent(broker, it -> groupsByTopic(it, names));
        round =
                CompletableFuture.allOf(
                        due.stream()
                                .map(
                                        it ->
                                                ask(it, groupsAt)
                                                        .whenComplete(
                                                                (done, failure) ->
                                                                        end(it, failure)))
                                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> ask(
            Opened opened,
            Function<String, CompletableFuture<Map<String, List<String>>>> groupsAt) {
        return routes.find(opened.topic)
                .thenCompose(
                        route ->
                                CompletableFuture.allOf(
                                        otherBrokers(route).stream()
                                                .map(groupsAt)
                                                .map(
                                                        it ->
                                                                it.thenAccept(
                                                                        groups ->
                                                                                start(
                                                                                        opened,
                                                                                        groups)))
                                                .toArray(CompletableFuture<?>[]::new)));
    }

    private List<String> otherBrokers(Optional<TopicRouteData> route) {
        return FirstOffsets.otherSets(
                route.orElseThrow(() -> new IllegalStateException("no NameServer has its route")),
                host.identity());
    }

    /** RocketMQ ignores the topics, and sends all offsets. */
    private CompletableFuture<Map<String, List<String>>> groupsByTopic(
            String address, byte[] topics) {
        return host.client()
                .call(
                        address,
                        RemotingCommand.request(
                                RequestCode.GET_ALL_CONSUMER_OFFSET, CommandHeader.EMPTY, topics),
                        TIMEOUT)
                .thenApply(answer -> body(address, Response.take(answer)))
                .thenApplyAsync(
                        body ->
                                OffsetRow.allOf(ConsumerOffsetTable.fromJson(body), Map.of())
                                        .stream()
                                        .collect(
                                                Collectors.groupingBy(
                                                        OffsetRow::topic,
                                                        Collectors.mapping(
                                                                OffsetRow::group,
                                                                Collectors.toList()))),
                        host.admin());
    }

    private static byte[] body(String address, Response answer) {
        if (!answer.isSuccess()) {
            throw new IllegalStateException("broker " + address + " refuses: " + answer.remark());
        }
        return answer.body();
    }

    private void start(Opened opened, Map<String, List<String>> groupsByTopic) {
        for (String group : groupsByTopic.getOrDefault(opened.topic, List.of())) {
            opened.starts.forEach(
                    (queueId, begin) -> {
                        if (opened.equals(pending.get(opened.topic))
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
