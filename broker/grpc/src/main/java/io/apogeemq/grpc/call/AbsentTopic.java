package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.grpc.cluster.Route;
import io.apogeemq.grpc.cluster.Routes;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.topic.GetTopicConfigRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Asks brokers about a topic that no name server knows, with the client's rights. So only a client that could use the
 * topic is told that it does not exist. It changes nothing.
 *
 * <p>The name of the topic decides which master would create it. So gateways that get first sends at the same time
 * choose the same one, and no message group changes its queue.
 */
record AbsentTopic(Call call, String topic) {
    /** SDKs wait three seconds for a route, and another master may have to be asked. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** @param mayPass whether the route may come in a moment */
    record Verdict(Refusal refusal, boolean mayPass) {}

    CompletableFuture<Verdict> judge() {
        return call.atHome(
                        home ->
                                call.ask(
                                        home,
                                        Forwarding.topicRequest(topic),
                                        AbsentTopic::hasTopic))
                .thenCompose(
                        isAtHome ->
                                isAtHome
                                        ? CompletableFuture.completedFuture(unregistered())
                                        : call.freshRoute(
                                                        isOfGroup()
                                                                ? Routes.OF_CLUSTER
                                                                : TopicName.AUTO_CREATE_TEMPLATE)
                                                .thenCompose(this::askCreators));
    }

    /** Any master that has the group creates its dead-letter topic. */
    private boolean isOfGroup() {
        return TopicName.isDeadLetter(topic);
    }

    private CompletableFuture<Verdict> askCreators(Route template) {
        List<Route.Holder> creators = new ArrayList<>(template.offered());
        creators.removeIf(it -> it.writeQueues() == 0 && !isOfGroup());
        Collections.rotate(creators, topic.hashCode());
        creators.sort(
                Comparator.comparing(
                        it -> it.master().filter(call.routes()::isSuspect).isPresent()));
        return ask(creators.iterator(), creators.isEmpty());
    }

    /** @param isDeclined whether a master has said that it creates no topic, or none could */
    private CompletableFuture<Verdict> ask(Iterator<Route.Holder> creators, boolean isDeclined) {
        if (!creators.hasNext()) {
            String text =
                    "topic '"
                            + topic
                            + "' does not exist: "
                            + (isOfGroup()
                                    ? "create its group with 'mqadmin updateSubGroup'"
                                    : "create it with 'mqadmin updateTopic', or set autoCreateTopicEnable=true");
            return CompletableFuture.completedFuture(
                    new Verdict(new Refusal(Code.TOPIC_NOT_FOUND, text), !isDeclined));
        }
        Route.Holder creator = creators.next();
        if (creator.master().isEmpty()) {
            return ask(creators, isDeclined);
        }
        var request =
                Request.repeatable(
                        RequestCode.GET_TOPIC_CONFIG,
                        GetTopicConfigRequestHeader.orPlanned(topic, PlannedTopic.QUEUES));
        return (creators.hasNext() ? call.aside(PATIENCE) : call)
                .ask(creator.master().get(), request, answer -> read(creator, answer))
                .handle(
                        (verdict, failure) -> {
                            if (failure != null && Statuses.refusal(failure).isAboutAccess()) {
                                throw Statuses.refusal(failure);
                            }
                            return failure == null && verdict.isPresent()
                                    ? CompletableFuture.completedFuture(verdict.get())
                                    : ask(creators, isDeclined || failure == null);
                        })
                .thenCompose(next -> next);
    }

    private Optional<Verdict> read(Route.Holder creator, RemotingCommand answer) {
        if (hasTopic(answer)) {
            return Optional.of(unregistered());
        }
        if (answer.code() != ResponseCode.TOPIC_NOT_EXIST || !answer.body().isReadable()) {
            return Optional.empty();
        }
        var planned = new PlannedTopic(TopicConfigJson.fromJson(answer.bodyBytes()), creator);
        return Optional.of(new Verdict(planned, false));
    }

    private Verdict unregistered() {
        return new Verdict(
                new Refusal(
                        Code.TOPIC_NOT_FOUND,
                        "topic '" + topic + "' exists, but no name server knows it yet"),
                true);
    }

    private static boolean hasTopic(RemotingCommand answer) {
        if (Statuses.isFromAccessControl(answer)) {
            throw Statuses.refusal(answer);
        }
        return answer.code() == ResponseCode.SUCCESS;
    }
}
