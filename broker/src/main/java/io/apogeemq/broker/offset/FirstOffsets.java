package io.apogeemq.broker.offset;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.group.TopicRoutes;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupStart;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.read.TimeBoundary;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds the time from which a group is owed the messages of an aged queue, in which it has no offset. That is its
 * creation, if the topic belongs to its {@link GroupStart first start}, or the time since which it has read the topic
 * elsewhere. One replica set sees only a part of both, so it asks the others. One that does not answer is left out.
 *
 * <p>Threads: safe for any thread; does not block. Futures complete on io threads, and never fail.
 */
public final class FirstOffsets {
    /** The group is owed no stored message. */
    public static final long NO_TIME = Long.MAX_VALUE;

    /** A client waits three seconds for its offset. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final long HEARTBEAT_MILLIS = 300;

    /** One round of questions serves all queues of a topic. */
    private static final Duration KEPT = Duration.ofSeconds(5);

    /** A first commit that is younger belongs to the start that this broker sees too. */
    private static final long SAME_START_MILLIS = 60_000;

    /**
     * What one replica set knows of a group and a topic: the answer to GET_GROUP_START.
     *
     * @param readsSinceMillis see {@link ConsumerOffsets#readsSince}
     */
    private record View(GroupStart start, long readsSinceMillis) implements JsonBody {
        static View read(JsonObject in) {
            return new View(
                    SubscriptionGroupConfigJson.readStart(in), in.longOr("readsSince", NO_TIME));
        }

        @Override
        public void write(JsonOut out) {
            SubscriptionGroupConfigJson.writeStart(out.beginObject(), start);
            out.member("readsSince", readsSinceMillis).endObject();
        }
    }

    private record Round(CompletableFuture<List<View>> views, long nanos) {}

    private final FeatureHost host;
    private final GroupConfigs groups;
    private final ConsumerGroups consumers;
    private final ConsumerOffsets offsets;
    private final TopicRoutes routes;
    private final Map<List<String>, Round> rounds = new ConcurrentHashMap<>(); // by group and topic

    FirstOffsets(FeatureHost host, GroupFeature groups, ConsumerOffsets offsets) {
        this.host = host;
        this.groups = groups.configs();
        this.consumers = groups.consumers();
        this.offsets = offsets;
        this.routes = TopicRoutes.ofNameServers(host::nameServers, host.client());
        host.every(KEPT, "first-offsets", () -> rounds.values().removeIf(this::isOutdated));
        if (host.isMaster()) {
            consumers.watch(this::followMembers);
        }
    }

    private boolean isOutdated(Round round) {
        return round.views.isDone() && host.clock().nanoTime() - round.nanos > KEPT.toNanos();
    }

    private void followMembers(String name) {
        long now = host.clock().millis();
        if (!groups.startOf(name).isOpen(now)) {
            return;
        }
        ConsumerGroup group = consumers.find(name);
        List<String> topics =
                group.members().stream()
                        .filter(it -> !it.isBroadcasting())
                        .flatMap(it -> it.subscriptions().keySet().stream())
                        .filter(it -> !TopicName.isRetry(it) && TopicName.problem(it).isEmpty())
                        .toList();
        groups.changeStart(name, it -> group.hasMembers() ? it.naming(topics, now) : it.ended(now));
    }

    /** Call when a consumer begins in a queue: not all name their topics in a heartbeat. */
    public void noteReader(String group, String topic) {
        long now = host.clock().millis();
        if (host.isMaster() && groups.startOf(group).isOpen(now) && !TopicName.isRetry(topic)) {
            groups.changeStart(group, it -> it.naming(List.of(topic), now));
        }
    }

    /** The same for a client that asks for its offset, unless it is a tool. */
    void noteQuery(String group, String topic, Connection client) {
        if (isMember(group, client)) {
            noteReader(group, topic);
        }
    }

    /** A store time, or {@link #NO_TIME}. */
    public CompletableFuture<Long> owedSince(String group, String topic) {
        Round round = rounds.computeIfAbsent(List.of(group, topic), any -> newRound(group, topic));
        return round.views.thenApply(
                it -> Math.min(creation(groups.startOf(group), it, topic), earliestRead(it)));
    }

    /** The first message of a queue that was stored at this time or later. May wait for the disk. */
    public static long at(MessageReads store, String topic, int queueId, long since) {
        return Math.max(
                store.minOffset(topic, queueId),
                store.offsetByTime(topic, queueId, since, TimeBoundary.LOWER));
    }

    private long creation(GroupStart own, List<View> others, String topic) {
        // A set that has missed a deletion tells of an earlier group of this name.
        List<GroupStart> starts =
                Stream.concat(Stream.of(own), others.stream().map(View::start))
                        .filter(GroupStart::isKnown)
                        .filter(it -> !it.hasBegun() || it.endMillis() >= own.createdMillis())
                        .toList();
        long end =
                starts.stream()
                        .filter(GroupStart::hasBegun)
                        .mapToLong(GroupStart::endMillis)
                        .min()
                        .orElse(NO_TIME);
        boolean isOfFirstStart =
                host.clock().millis() < end
                        || starts.stream().anyMatch(it -> it.beganMillis() <= end && it.has(topic));
        return isOfFirstStart
                ? starts.stream().mapToLong(GroupStart::createdMillis).min().orElse(NO_TIME)
                : NO_TIME;
    }

    private long earliestRead(List<View> others) {
        long since = others.stream().mapToLong(View::readsSinceMillis).min().orElse(NO_TIME);
        return since < host.clock().millis() - SAME_START_MILLIS ? since : NO_TIME;
    }

    /** Every broker has the topic that is named like its cluster. */
    private Round newRound(String group, String topic) {
        var route = routes.find(host.identity().clusterName());
        return new Round(
                route.thenCompose(it -> askOthers(group, topic, it)), host.clock().nanoTime());
    }

    private CompletableFuture<List<View>> askOthers(
            String group, String topic, Optional<TopicRouteData> route) {
        List<String> sets = route.map(it -> otherSets(it, host.identity())).orElse(List.of());
        return Futures.all(sets.stream().map(it -> ask(it, group, topic)).toList())
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /** The master of each other replica set of the cluster, or a slave if that is away. */
    static List<String> otherSets(TopicRouteData route, BrokerIdentity self) {
        return route.brokerDatas().stream()
                .filter(
                        it ->
                                it.cluster().equals(self.clusterName())
                                        && !it.brokerName().equals(self.brokerName()))
                .flatMap(it -> it.brokerAddrs().values().stream().limit(1))
                .toList();
    }

    private CompletableFuture<Optional<View>> ask(String address, String group, String topic) {
        var header = new QueryConsumerOffsetRequestHeader(group, topic, 0, false);
        return host.client()
                .ask(address, RemotingCommand.request(RequestCode.GET_GROUP_START, header), TIMEOUT)
                .thenApply(
                        it -> Optional.of(View.read(WireJson.object(it.requireSuccess().body()))))
                .exceptionally(refusedOrSilent -> Optional.empty());
    }

    /** Handles GET_GROUP_START. */
    void tell(RemotingCommand request, Reply reply) {
        var asked = request.fields().as(QueryConsumerOffsetRequestHeader.class);
        String group = asked.consumerGroup();
        reply.succeedWith(
                new View(groups.startOf(group), offsets.readsSince(group, asked.topic())));
    }

    /** Where a client wants to begin; empty before its heartbeat, and if that can't be trusted: see {@link FirstPulls}. */
    Optional<ConsumeFrom> wishOf(String name, Connection client) {
        ConsumerGroup group = consumers.find(name);
        return group.clientId(client)
                .map(any -> group.consumeFrom(client))
                .filter(
                        it ->
                                it != ConsumeFrom.CONSUME_FROM_LAST_OFFSET
                                        || !group.hasMember(client, ConsumeType.CONSUME_ACTIVELY));
    }

    /** A starting consumer takes the queues of all brokers as soon as one has its heartbeat. */
    CompletableFuture<Void> awaitHeartbeat(String group, Connection client) {
        var done = new CompletableFuture<Void>();
        long millis = isMember(group, client) ? 0 : HEARTBEAT_MILLIS;
        client.ioThread().schedule(() -> done.complete(null), millis, TimeUnit.MILLISECONDS);
        return done;
    }

    private boolean isMember(String group, Connection client) {
        return consumers.find(group).clientId(client).isPresent();
    }
}
