package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.client.rebalance.GroupView;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.group.GetConsumerListByGroupResponseBody;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets the queues of a group from routes, and its members from the brokers of its topics.
 *
 * <p>Threads: confined to the rebalancer's thread, which blocks for responses.
 */
final class BrokerGroupView implements GroupView {
    private static final Logger log = LoggerFactory.getLogger(BrokerGroupView.class);

    /** Safety net: requests have their own, shorter timeouts. */
    private static final int LIMITS_TO_WAIT = 3;

    private final ClientConnections connections;
    private final String group;
    private final Health health;

    BrokerGroupView(ClientConnections connections, String group, Health health) {
        this.health = health;
        this.connections = requireNonNull(connections, "connections");
        this.group = requireNonNull(group, "group");
    }

    @Override
    public List<MessageQueue> queuesOf(String topic) {
        return route(topic).map(TopicRoute::subscribeQueues).orElse(List.of());
    }

    @Override
    public Set<String> members(Set<String> topics) {
        Map<String, CompletableFuture<List<String>>> answers = new HashMap<>(); // by broker
        for (String topic : topics) {
            route(topic)
                    .ifPresent(
                            route ->
                                    route.brokers()
                                            .forEach(
                                                    (name, broker) ->
                                                            answers.computeIfAbsent(
                                                                    name, key -> ask(broker))));
        }
        Set<String> members = new TreeSet<>();
        answers.forEach((broker, answer) -> await(answer, broker).ifPresent(members::addAll));
        if (members.contains(connections.clientId())
                || topics.stream().allMatch(TopicName::isRetry)) {
            health.clear(Health.Part.MEMBERSHIP);
        } else {
            explainAbsence(answers);
        }
        return members;
    }

    /** Without a refusal or a failure, the heartbeat may just be under way. */
    private void explainAbsence(Map<String, CompletableFuture<List<String>>> answers) {
        health.expect(Health.Part.MEMBERSHIP);
        Stream<Throwable> refusals =
                answers.keySet().stream()
                        .flatMap(name -> connections.routes().broker(name).stream())
                        .flatMap(
                                broker ->
                                        connections
                                                .heartbeats()
                                                .refusalOf(addressOf(broker))
                                                .stream());
        Stream<Throwable> failures =
                answers.values().stream()
                        .filter(CompletableFuture::isCompletedExceptionally)
                        .map(answer -> answer.handle((none, failure) -> failure).join());
        Stream.concat(refusals, failures)
                .findFirst()
                .ifPresent(why -> health.fail(Health.Part.MEMBERSHIP, why));
    }

    private Optional<TopicRoute> route(String topic) {
        Optional<TopicRoute> known = connections.routes().cached(topic);
        return known.isPresent() ? known : await(connections.routes().route(topic), topic);
    }

    private static String addressOf(BrokerData broker) {
        return broker.masterAddress()
                .orElseGet(() -> broker.brokerAddrs().values().iterator().next());
    }

    private CompletableFuture<List<String>> ask(BrokerData broker) {
        RemotingCommand request =
                RemotingCommand.request(
                        RequestCode.GET_CONSUMER_LIST_BY_GROUP, new ConsumerGroupHeader(group));
        return connections
                .call(addressOf(broker), request, connections.requestTimeout())
                .thenApply(BrokerGroupView::members);
    }

    private static List<String> members(RemotingCommand received) {
        Response response = Response.take(received);
        return response.isSuccess()
                ? response.bodyAs(GetConsumerListByGroupResponseBody.class).consumerIdList()
                : List.of();
    }

    private <T> Optional<T> await(Future<T> answer, String about) {
        try {
            long limitMillis = connections.requestTimeout().toMillis() * LIMITS_TO_WAIT;
            return Optional.of(answer.get(limitMillis, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            log.debug(
                    "no response for rebalancing group={} about={} reason={}",
                    group,
                    about,
                    e.toString());
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
