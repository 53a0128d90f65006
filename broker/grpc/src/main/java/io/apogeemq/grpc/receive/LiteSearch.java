package io.apogeemq.grpc.receive;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.Request;
import io.apogeemq.grpc.cluster.Destination;
import io.apogeemq.grpc.cluster.Route;
import io.apogeemq.grpc.cluster.Target;
import io.apogeemq.grpc.group.LiteSubscriptions;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Looks for the messages of one receive in the lite topics of its client. The SDK's lite simple consumer always names
 * the first broker, so all masters are asked in turn for it.
 *
 * @param onAsk is told of each master before its pop
 * @param take gets each answer, and returns whether it had messages
 */
record LiteSearch(
        Call call,
        Pop pop,
        SubscriptionGroupConfig group,
        Consumer<Target> onAsk,
        BiPredicate<Target, RemotingCommand> take) {
    /** How long a simple consumer waits at one master of several. */
    private static final long TURN_MILLIS = 200;

    CompletableFuture<Boolean> start(Route route) {
        int masters = route.offered().size();
        return masters > 1 && !pop.isPush()
                ? inTurn(call.client().nextTurn(), masters)
                : at(
                        new Destination.MasterOf(pop.brokerName(), Code.NOT_FOUND),
                        Pop.MAX_WAIT_MILLIS,
                        true);
    }

    /** @param unasked masters that have not had their first turn, in which nothing waits */
    private CompletableFuture<Boolean> inTurn(int turn, int unasked) {
        return at(Destination.anyMaster(turn), unasked > 0 ? 0 : TURN_MILLIS, true)
                .thenCompose(
                        isFound ->
                                !isFound && !call.isOver() && (unasked > 1 || hasTime())
                                        ? inTurn(turn + 1, unasked - 1)
                                        : CompletableFuture.completedFuture(isFound));
    }

    private boolean hasTime() {
        return pop.waitLeftMillis() > 0 && call.millisLeft() > 3 * TURN_MILLIS;
    }

    /** A master that has just begun gets the client's channels first. */
    private CompletableFuture<Boolean> at(
            Destination destination, long waitMillis, boolean maySubscribe) {
        String topic = pop.topic().getName();
        BiFunction<Target, RemotingCommand, CompletableFuture<Boolean>> read =
                (from, answer) ->
                        answer.code() == ResponseCode.SUBSCRIPTION_NOT_EXIST && maySubscribe
                                ? LiteSubscriptions.repeat(call, from.address(), pop.group(), topic)
                                        .thenCompose(done -> at(destination, waitMillis, false))
                                : CompletableFuture.completedFuture(take.test(from, answer));
        return call.forward(topic, destination, to -> request(to, waitMillis, maySubscribe), read)
                .thenCompose(isFound -> isFound);
    }

    private Request request(Target master, long waitMillis, boolean maySubscribe) {
        onAsk.accept(master);
        return pop.liteRequest(
                group,
                call.client().id(),
                maySubscribe && call.client().liteTopics().isComplete(),
                Math.min(waitMillis, pop.waitLeftMillis()),
                call.millisLeft());
    }
}
