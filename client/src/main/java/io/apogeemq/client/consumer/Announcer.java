package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.heartbeat.CheckClientConfigBody;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces subscriptions to brokers before pulls depend on them.
 *
 * <p>Threads: safe for any thread; only {@link #announce()} and {@link #await} wait.
 */
final class Announcer {
    private static final Logger log = LoggerFactory.getLogger(Announcer.class);

    private final String group;
    private final ClientConnections connections;
    private final Subscriptions subscriptions;
    private final Duration repeatDelay;
    private final AtomicBoolean isAsked = new AtomicBoolean();

    Announcer(
            String group,
            ClientConnections connections,
            Subscriptions subscriptions,
            Duration repeatDelay) {
        this.group = requireNonNull(group, "group");
        this.connections = requireNonNull(connections, "connections");
        this.subscriptions = requireNonNull(subscriptions, "subscriptions");
        this.repeatDelay = requireNonNull(repeatDelay, "repeatDelay");
    }

    /** Sends heartbeats and waits for them, with a short timeout. */
    void announce() {
        await(connections.heartbeats().beatNow(), "heartbeat");
    }

    /**
     * Updates the version of the topics. Pulls use it after all heartbeats have completed or
     * failed.
     */
    void announce(Set<String> topics) {
        Map<String, Long> renewed = subscriptions.renew(topics, connections.clock().millis());
        connections.heartbeats().beatNow().thenRun(() -> renewed.forEach(subscriptions::confirm));
    }

    /**
     * Schedules heartbeats because a broker does not know this consumer; batches many failed pulls.
     */
    void repeat() {
        if (isAsked.compareAndSet(false, true)) {
            connections
                    .timer()
                    .after(
                            repeatDelay,
                            () -> {
                                isAsked.set(false);
                                connections.heartbeats().beatNow();
                            });
        }
    }

    /**
     * Asks the brokers of a topic whether they can apply an SQL92 filter; those that don't respond are
     * left out. Without this, RocketMQ's broker delivers every message to a pull consumer whose
     * expression is invalid.
     *
     * @throws ClientConfigException if one can't
     */
    void requireAccepted(String topic, FilterExpression filter) {
        if (!filter.type().equals(SubscriptionData.SQL92)) {
            return;
        }
        byte[] question =
                new CheckClientConfigBody(
                                connections.clientId(),
                                group,
                                "",
                                Subscriptions.data(topic, filter, 0))
                        .toJson();
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        List<String> refusals = new CopyOnWriteArrayList<>();
        for (BrokerData broker : brokers(topic)) {
            broker.masterAddress()
                    .ifPresent(
                            address ->
                                    answers.add(
                                            ask(address, question).thenAccept(refusals::addAll)));
        }
        answers.forEach(answer -> await(answer, "check of a filter"));
        if (!refusals.isEmpty()) {
            throw new ClientConfigException(
                    "the filter \""
                            + filter
                            + "\" of topic '"
                            + topic
                            + "' is refused by "
                            + String.join(", and by ", refusals));
        }
    }

    private Collection<BrokerData> brokers(String topic) {
        return connections
                .routes()
                .cached(topic)
                .map(route -> route.brokers().values())
                .orElse(List.of());
    }

    /** The reason, if the broker refuses. */
    private CompletableFuture<List<String>> ask(String address, byte[] question) {
        return connections
                .call(
                        address,
                        RemotingCommand.request(RequestCode.CHECK_CLIENT_CONFIG, question),
                        connections.requestTimeout())
                .thenApply(
                        response -> {
                            int code = response.code();
                            String remark = response.remark();
                            response.release();
                            return switch (code) {
                                case ResponseCode.SUBSCRIPTION_PARSE_FAILED ->
                                        List.of("broker '" + address + "': " + remark);
                                case ResponseCode.SYSTEM_ERROR ->
                                        List.of(
                                                "broker '"
                                                        + address
                                                        + "': "
                                                        + remark
                                                        + " (RocketMQ needs enablePropertyFilter=true)");
                                default -> List.of();
                            };
                        });
    }

    /** Waits for an optional result. */
    void await(Future<?> answer, String what) {
        try {
            answer.get(connections.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.debug(
                    "not available yet, going on without it group={} what={} reason={}",
                    group,
                    what,
                    e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
