package io.apogeemq.grpc.receive;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.Client;
import io.apogeemq.grpc.call.LastAnswers;
import io.apogeemq.grpc.call.PlannedTopic;
import io.apogeemq.grpc.call.Responses;
import io.apogeemq.grpc.call.StreamHandler;
import io.apogeemq.grpc.cluster.Destination;
import io.apogeemq.grpc.cluster.Route;
import io.apogeemq.grpc.cluster.Target;
import io.apogeemq.grpc.group.Broadcasts;
import io.apogeemq.grpc.group.Groups;
import io.apogeemq.grpc.group.Subscriptions;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.lite.PoppedLiteMessage;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One ReceiveMessage call. It chooses where to pop, and passes the messages to a {@link Delivery}.
 *
 * <pre>
 * push consumer, or one master    one pop, which waits at the master
 * simple consumer                 a {@link Search} at all masters
 * lite consumer                   a {@link LiteSearch}
 * topic that does not exist yet   waits for the first send
 * </pre>
 */
public final class Receive implements StreamHandler<ReceiveMessageRequest> {
    /** How often the name servers are asked for a topic that does not exist yet. */
    private static final long TOPIC_MILLIS = 500;

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final Refusal NOTHING = new Refusal(Code.MESSAGE_NOT_FOUND, "no new message");

    private final Call call;
    private final Responses<ReceiveMessageResponse> out;
    private final int maxMessageBytes;
    private final Runnable endWait = this::endWait;
    private Pop pop;
    private Target asked; // by the latest pop; null before the first
    private Delivery delivery; // null until there are messages
    private boolean remembersAnswer; // masters know the attempts of orderly groups

    public Receive(Call call, Responses<ReceiveMessageResponse> out, int maxMessageBytes) {
        this.call = call;
        this.out = out;
        this.maxMessageBytes = maxMessageBytes;
    }

    @Override
    public void onRequest(ReceiveMessageRequest request) {
        pop = Pop.of(request, call.client());
        if (pop.isHeld()) {
            call.client().noteRenewal();
        }
        call.client().addWaiting(endWait);
        call.keepMemoryFor(receive()).whenComplete((done, failure) -> afterPops(failure));
    }

    /** An empty wait is no failure, because each idle topic would then cost a stack trace. */
    private void afterPops(Throwable failure) {
        call.client().removeWaiting(endWait);
        Throwable reason = failure == null ? NOTHING : failure;
        if (delivery == null) {
            out.refuse(reason);
        } else if (failure != null || !delivery.hasBegun()) {
            delivery.abort(reason);
        }
    }

    private CompletableFuture<Void> receive() {
        return PlannedTopic.or(
                Groups.recent(call, pop.group(), topic()).thenCompose(this::begin),
                planned ->
                        Groups.atHome(call, pop.group())
                                .thenCompose(this::noteStart)
                                .thenCompose(done -> awaitTopic()));
    }

    private CompletableFuture<Void> begin(SubscriptionGroupConfig group) {
        if (!call.client()
                .isLite()
                .orElseGet(() -> LiteAttributes.boundTopic(group).equals(topic()))) {
            return noteStart(group).thenCompose(done -> popQueues(group));
        }
        var search =
                new LiteSearch(
                        call, pop, group, to -> asked = to, (from, it) -> take(from, it, true));
        return call.route(topic()).thenCompose(search::start).thenAccept(isFound -> {});
    }

    /** For a broadcasting client, whose settings may have gone to another gateway. */
    private CompletableFuture<Void> noteStart(SubscriptionGroupConfig group) {
        boolean isOn = ClientGroup.isWantedBy(group);
        call.client().starts().setGroup(isOn ? Optional.of(pop.group()) : Optional.empty());
        return isOn ? Broadcasts.begin(call, topic()) : DONE;
    }

    /** Waits for the first send, as for a message. */
    private CompletableFuture<Void> awaitTopic() {
        long left = Math.min(pop.waitLeftMillis(), call.millisLeft() - Pop.MARGIN_MILLIS);
        if (left <= 0 || call.isOver()) {
            return DONE;
        }
        var paused = new CompletableFuture<Void>();
        call.ioThread()
                .schedule(
                        () -> paused.complete(null),
                        Math.min(left, TOPIC_MILLIS),
                        TimeUnit.MILLISECONDS);
        return paused.thenCompose(done -> call.route(topic()))
                .thenCompose(route -> route.isAbsent() ? awaitTopic() : receive());
    }

    /** A push consumer has a receive open for each master. A simple consumer has one for all. */
    private CompletableFuture<Void> popQueues(SubscriptionGroupConfig group) {
        if (pop.isPush()) {
            giveBackLostAnswer();
            remembersAnswer = !group.consumeMessageOrderly() && !pop.attemptId().isEmpty();
            return popAtOne(group);
        }
        return call.route(topic())
                .exceptionally(silent -> Route.absent(topic()))
                .thenCompose(
                        route ->
                                route.holders().size() < 2
                                        ? popAtOne(group)
                                        : popAtAll(group, route));
    }

    /** The master would renew its leases for hours. */
    private void giveBackLostAnswer() {
        call.client()
                .lastAnswers()
                .remove(source())
                .filter(it -> it.attemptId().equals(pop.attemptId()))
                .ifPresent(lost -> Leases.aside(call, pop).giveBack(lost));
    }

    private LastAnswers.Source source() {
        return new LastAnswers.Source(pop.group(), topic(), pop.brokerName());
    }

    private CompletableFuture<Void> popAtAll(SubscriptionGroupConfig group, Route route) {
        return new Search(call, pop, group, (from, it) -> take(from, it, false))
                .start(route)
                .thenCompose(
                        outcome -> {
                            if (outcome == Search.Outcome.REFUSED) {
                                // That tells the reason, or finds the route outdated.
                                return popAtOne(group);
                            }
                            subscribe();
                            return DONE;
                        });
    }

    private CompletableFuture<Void> popAtOne(SubscriptionGroupConfig group) {
        return call.forward(
                topic(),
                Destination.preferring(pop.brokerName()),
                target -> {
                    asked = target;
                    return pop.request(group, pop.waitLeftMillis(), call.millisLeft());
                },
                (from, answer) -> {
                    take(from, answer, false);
                    return null;
                });
    }

    /** Returns whether the master has leased messages. */
    private boolean take(Target from, RemotingCommand answer, boolean isLite) {
        if (Pop.isEmpty(answer)) {
            subscribe();
            return false;
        }
        Statuses.requireSuccess(answer);
        delivery = new Delivery(call, out, maxMessageBytes, pop, from);
        if (isLite) {
            PoppedLiteMessage.allOf(answer, from.brokerName())
                    .forEach(it -> delivery.add(it.popped(), it.liteTopic()));
        } else {
            PoppedMessage.allOf(answer, from.brokerName()).forEach(it -> delivery.add(it, ""));
        }
        if (!delivery.isEmpty() && !call.isOver()) {
            subscribe();
            if (pop.isHeld()) {
                call.client().borrowFrom(lender(from));
            }
            if (remembersAnswer) {
                call.client().lastAnswers().put(source(), delivery.asAnswer());
            }
            call.charge().add(answer.body().readableBytes());
            delivery.begin();
        }
        return true;
    }

    /** For heartbeats, if the client's settings went to another gateway. The master has accepted it by now. */
    private void subscribe() {
        if (!call.isOver() && !call.client().consumes(pop.filter().topic())) {
            List<SubscriptionData> all = new ArrayList<>();
            call.client().consuming().ifPresent(it -> all.addAll(it.subscriptionDataSet()));
            all.add(pop.filter());
            call.client().consume(Subscriptions.consumer(pop.group(), all));
        }
    }

    private void endWait() {
        out.refuse(NOTHING);
        if (asked != null) {
            call.client().moveFrom(lender(asked));
        }
    }

    private Client.Lender lender(Target target) {
        return new Client.Lender(target.address(), pop.group(), topic());
    }

    @Override
    public void onReady() {
        if (delivery != null && delivery.hasBegun()) {
            delivery.sendWhileReady();
        }
    }

    @Override
    public void onEnd(boolean isDelivered) {
        call.client().removeWaiting(endWait);
        if (delivery != null) {
            delivery.onEnd(isDelivered);
        }
    }

    private String topic() {
        return pop.topic().getName();
    }
}
