package io.apogeemq.broker.group;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.BroadcastStarts;
import io.apogeemq.remoting.protocol.group.NewGroup;
import io.apogeemq.remoting.protocol.group.SdkRelease;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatResponseHeader;
import io.apogeemq.remoting.protocol.heartbeat.ProducerData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.heartbeat.UnregisterClientRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HEART_BEAT (34) and UNREGISTER_CLIENT (35): maintains the groups and subscriptions of connected
 * clients.
 *
 * <p>Heartbeats of version 2: a full one has a fingerprint; later ones omit the subscriptions and
 * are valid as long as the fingerprint matches. It is stored per group and client, so that clients
 * with different subscriptions do not invalidate each other.
 *
 * <p>Threads: io; does not block.
 */
public final class HeartbeatProcessor {
    static final Permission HEARTBEAT =
            Permission.using(
                    "any user; for each consumer, Sub on the group and on its topics",
                    (request, rights) -> {}); // the handler checks each consumer by itself

    static final Permission UNREGISTER =
            Permission.using(
                    "any user; for a consumer, Sub on the group",
                    (request, rights) -> {
                        String group =
                                request.fields()
                                        .as(UnregisterClientRequestHeader.class)
                                        .consumerGroup();
                        if (!group.isEmpty()) {
                            rights.requireGroup(group, Rights.SUB);
                        }
                    });

    private static final Logger log = LoggerFactory.getLogger(HeartbeatProcessor.class);

    private static final boolean SUPPORTS_V2 = true;
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(60);

    /** Limit for groups and topics in one heartbeat, far above what clients have. */
    private static final int MAX_NAMES = 10_000;

    private final ConsumerGroups consumers;
    private final ProducerGroups producers;
    private final GroupConfigs configs;
    private final RetryTopics retryTopics;
    private final FilterTable filters;
    private final LogThrottle invalidFilters = new LogThrottle(WARNING_INTERVAL, Clock.SYSTEM);
    private volatile BiConsumer<String, Connection> onLeft = (group, connection) -> {};

    /**
     * @param executor creates retry topics
     */
    public HeartbeatProcessor(
            ConsumerGroups consumers,
            ProducerGroups producers,
            GroupConfigs configs,
            TopicConfigs topics,
            FilterTable filters,
            Executor executor) {
        this.consumers = requireNonNull(consumers, "consumers");
        this.producers = requireNonNull(producers, "producers");
        this.configs = requireNonNull(configs, "configs");
        this.retryTopics = new RetryTopics(topics, executor);
        this.filters = requireNonNull(filters, "filters");
    }

    /** Handles HEART_BEAT. */
    public void heartbeat(RemotingCommand request, Reply reply) {
        HeartbeatData data = WireJson.read(request.bodyBytes(), HeartbeatData.class);
        requireBounded(data);
        ClientIdentity client =
                new ClientIdentity(
                        reply.connection(),
                        data.clientId(),
                        request.language(),
                        request.version(),
                        SdkRelease.read(request.fields()),
                        reply.rights());
        MqException overLimit = null; // those that have joined already must still be heard
        for (ProducerData producer : data.producerDataSet()) {
            try {
                producers.join(producer.groupName(), client);
            } catch (MqException e) {
                overLimit = e;
            }
        }
        boolean wantsFullForm = data.heartbeatFingerprint() == 0;
        RequestRefused refusal = null;
        boolean isAnyAdmitted = false;
        boolean broadcasts = false;
        for (ConsumerData consumer : data.consumerDataSet()) {
            if (refusal == null) { // only the first goes into the audit log
                refusal = refusalOrNull(consumer, reply.rights());
            }
            if (refusal == null || mayConsume(consumer, reply.rights())) {
                try {
                    broadcasts =
                            request.fields().has(BroadcastStarts.CLIENT)
                                    && ClientGroup.isWantedBy(
                                            configs.findOrNull(consumer.groupName()));
                    wantsFullForm |=
                            !accept(
                                    client,
                                    broadcasts ? broadcasting(consumer) : consumer,
                                    data,
                                    reply);
                    isAnyAdmitted = true;
                    if (request.fields().booleanOr(NewGroup.ORDERLY, false)) {
                        configs.makeOrderlyIfNew(consumer.groupName());
                    }
                } catch (MqException e) {
                    overLimit = e;
                    wantsFullForm = true;
                }
            } else {
                consumers.leave(consumer.groupName(), client.clientId(), reply.connection());
                wantsFullForm = true;
            }
        }
        RuntimeException problem = refusal != null ? refusal : overLimit;
        if (problem != null && !isAnyAdmitted) {
            throw problem;
        }
        // The other consumers need a successful answer: see warnOfInvalidFilters.
        RemotingCommand answer =
                RemotingCommand.response(
                        ResponseCode.SUCCESS,
                        problem == null ? null : problem.getMessage(),
                        new HeartbeatResponseHeader(SUPPORTS_V2, wantsFullForm));
        reply.send(
                broadcasts
                        ? answer.withMoreFields(out -> out.put(BroadcastStarts.IS_ON, true))
                        : answer);
    }

    private static ConsumerData broadcasting(ConsumerData it) {
        return new ConsumerData(
                it.groupName(),
                it.consumeType(),
                MessageModel.BROADCASTING,
                it.consumeFromWhere(),
                it.subscriptionDataSet(),
                it.unitMode());
    }

    private static RequestRefused refusalOrNull(ConsumerData consumer, Rights rights) {
        try {
            rights.requireGroup(consumer.groupName(), Rights.SUB);
            consumer.subscriptionDataSet()
                    .forEach(it -> rights.requireTopic(it.topic(), Rights.SUB));
            return null;
        } catch (RequestRefused e) {
            return e;
        }
    }

    private static boolean mayConsume(ConsumerData consumer, Rights rights) {
        return rights.mayJoin(consumer.groupName())
                && consumer.subscriptionDataSet().stream()
                        .allMatch(it -> rights.mayUse(it.topic(), Rights.SUB));
    }

    /** The names stay in memory as long as the client is connected. */
    private static void requireBounded(HeartbeatData data) {
        long names = data.producerDataSet().size();
        for (ConsumerData consumer : data.consumerDataSet()) {
            names += 1 + consumer.subscriptionDataSet().size();
        }
        if (names > MAX_NAMES) {
            throw RequestRefused.invalid(
                    "heartbeat of client '"
                            + data.clientId()
                            + "' names '"
                            + names
                            + "' groups and topics; the limit is "
                            + MAX_NAMES);
        }
    }

    /**
     * Pulls will be refused with the reason, but the heartbeat is accepted: Apache's clients need its
     * answer to learn that the broker has SQL92 filters, also for the other consumers of the process.
     */
    private void warnOfInvalidFilters(ClientIdentity client, ConsumerData consumer) {
        for (SubscriptionData subscription : consumer.subscriptionDataSet()) {
            try {
                filters.filter(subscription.expressionType(), subscription.subString());
            } catch (RequestRefused e) {
                invalidFilters.warn(
                        log,
                        "subscription is invalid, the client gets no messages of the topic until it"
                                + " is corrected group={} clientId={} topic={} reason={}",
                        consumer.groupName(),
                        client.clientId(),
                        subscription.topic(),
                        e.getMessage());
            }
        }
    }

    /** Returns whether the broker knows the member's subscriptions. */
    private boolean accept(
            ClientIdentity client, ConsumerData consumer, HeartbeatData data, Reply reply) {
        SubscriptionGroupConfig config = configs.findOrCreate(consumer.groupName(), reply);
        if (config == null) {
            return false; // the group can't be created: its pulls will get an error
        }
        retryTopics.ensure(config);
        if (data.withoutSub()) {
            return consumers.refresh(client, consumer, data.heartbeatFingerprint());
        }
        consumers.join(client, consumer, data.heartbeatFingerprint());
        warnOfInvalidFilters(client, consumer);
        return true;
    }

    void onLeft(BiConsumer<String, Connection> listener) {
        onLeft = listener;
    }

    /** Handles UNREGISTER_CLIENT. */
    public void unregister(RemotingCommand request, Reply reply) {
        var header = request.fields().as(UnregisterClientRequestHeader.class);
        if (!header.producerGroup().isEmpty()) {
            producers.leave(header.producerGroup(), header.clientId(), reply.connection());
        }
        if (!header.consumerGroup().isEmpty()) {
            consumers.leave(header.consumerGroup(), header.clientId(), reply.connection());
            onLeft.accept(header.consumerGroup(), reply.connection());
        }
        reply.succeed();
    }
}
