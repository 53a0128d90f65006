package io.apogeemq.grpc.group;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicType;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.Request;
import io.apogeemq.grpc.cluster.Destination;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.GroupHeader;
import io.apogeemq.remoting.protocol.group.NewGroup;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Asks brokers for the settings of consumer groups. A group that a broker lacks is created by a heartbeat,
 * so that {@code autoCreateSubscriptionGroup} decides. A new group is orderly if its consumer reads a FIFO topic.
 * Masters learn that from the consumer's heartbeats and pops.
 */
public final class Groups {
    /** For what other brokers say about a new group. SDKs wait three seconds for their settings. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private record Shown(SubscriptionGroupConfig config, boolean isNew) {}

    private Groups() {}

    /** The recent settings, from a broker of the topic. */
    public static CompletableFuture<SubscriptionGroupConfig> recent(
            Call call, String group, String topic) {
        // Other calls may wait for the answer too.
        return call.group(
                group, () -> fresh(call.aside(Duration.ofMillis(call.millisLeft())), group, topic));
    }

    /** The settings now, which also proves that the client may see them. */
    public static CompletableFuture<SubscriptionGroupConfig> fresh(
            Call call, String group, String topic) {
        return call.forward(
                        topic,
                        Destination.anyBroker(),
                        target -> request(group),
                        (target, answer) -> settings(call, target.address(), group, answer))
                .thenCompose(shown -> shown)
                .thenCompose(
                        shown ->
                                shown.isNew() && !shown.config().consumeMessageOrderly()
                                        ? ofNewGroup(call, shown.config(), topic)
                                        : CompletableFuture.completedFuture(shown.config()));
    }

    private static CompletableFuture<SubscriptionGroupConfig> ofNewGroup(
            Call call, SubscriptionGroupConfig config, String topic) {
        return readsFifo(call, topic)
                .thenCompose(
                        isFifo ->
                                isFifo
                                        ? mayBeOrderly(call, config.groupName(), topic)
                                        : CompletableFuture.completedFuture(false))
                .thenApply(
                        isOrderly -> config.toBuilder().consumeMessageOrderly(isOrderly).build());
    }

    /** Another topic of the client that is missing or down does not hold this one up. */
    private static CompletableFuture<Boolean> readsFifo(Call call, String topic) {
        Call brief = call.aside(PATIENCE);
        List<CompletableFuture<Boolean>> types = new ArrayList<>();
        types.add(call.topic(topic).thenApply(Groups::isFifo));
        for (SubscriptionData other :
                call.client()
                        .consuming()
                        .map(ConsumerData::subscriptionDataSet)
                        .orElse(List.of())) {
            types.add(
                    brief.topic(other.topic())
                            .thenApply(Groups::isFifo)
                            .exceptionally(unknown -> false));
        }
        return Futures.all(types).thenApply(all -> all.contains(true));
    }

    private static boolean isFifo(TopicConfig topic) {
        return topic.type() == TopicType.FIFO;
    }

    /** False if the group exists at another master of the topic, and is concurrent there. */
    private static CompletableFuture<Boolean> mayBeOrderly(Call call, String group, String topic) {
        Call brief = call.aside(PATIENCE);
        Function<String, CompletableFuture<Boolean>> agrees =
                master ->
                        brief.ask(master, request(group), answer -> read(group, answer))
                                .thenApply(it -> it.isNew() || it.config().consumeMessageOrderly())
                                .exceptionally(missing -> true);
        return call.route(topic)
                .thenCompose(
                        route ->
                                Futures.all(
                                        route.offered().stream()
                                                .flatMap(it -> it.master().stream())
                                                .map(agrees)
                                                .toList()))
                .thenApply(all -> !all.contains(false));
    }

    /** The settings for a consumer none of whose topics exists. */
    public static CompletableFuture<SubscriptionGroupConfig> atHome(Call call, String group) {
        return call.atHome(
                        home ->
                                call.ask(
                                        home,
                                        request(group),
                                        answer -> settings(call, home, group, answer)))
                .thenCompose(shown -> shown)
                .thenApply(Shown::config);
    }

    private static CompletableFuture<Shown> settings(
            Call call, String address, String group, RemotingCommand answer) {
        if (answer.code() != ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) {
            return CompletableFuture.completedFuture(read(group, answer));
        }
        ConsumerData member =
                call.client()
                        .consuming()
                        .filter(known -> known.groupName().equals(group))
                        .orElseGet(() -> Subscriptions.consumer(group, List.of()));
        return Registration.at(call, address, List.of(), Optional.of(member))
                .thenCompose(
                        created -> call.ask(address, request(group), again -> read(group, again)));
    }

    private static Request request(String group) {
        return Request.repeatable(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, new GroupHeader(group));
    }

    private static Shown read(String group, RemotingCommand answer) {
        if (answer.code() == ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST) {
            throw new Refusal(
                    Code.CONSUMER_GROUP_NOT_FOUND,
                    "group '"
                            + group
                            + "' does not exist: create it with 'mqadmin updateSubGroup', or set"
                            + " autoCreateSubscriptionGroup=true");
        }
        Statuses.requireSuccess(answer);
        return new Shown(
                SubscriptionGroupConfigJson.fromJson(answer.bodyBytes()),
                answer.fields().booleanOr(NewGroup.IS_NEW, false));
    }
}
