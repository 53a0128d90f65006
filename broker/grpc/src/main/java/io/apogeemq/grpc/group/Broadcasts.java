package io.apogeemq.grpc.group;

import com.google.protobuf.ByteString;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.Request;
import io.apogeemq.grpc.call.Starts;
import io.apogeemq.grpc.cluster.Route;
import io.apogeemq.grpc.cluster.Routes;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.BroadcastStarts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tells masters when a client of a broadcasting group began. All masters of the cluster are told, so another gateway finds
 * that out even if the topic had no master at the time. One that misses it is told by the next heartbeat or pop.
 */
public final class Broadcasts {
    /** For the other masters, once one has answered. There are two rounds, and SDKs wait three seconds for their settings. */
    private static final long PATIENCE_MILLIS = 700;

    private static final long MAX_WAIT_MILLIS = 5000;

    private Broadcasts() {}

    /** Lets the client begin now in a topic that it has not read before. Does nothing unless its group broadcasts. */
    public static CompletableFuture<Void> begin(Call call, String topic) {
        return call.client().starts().hasAll(List.of(topic))
                ? CompletableFuture.completedFuture(null)
                : renew(call, List.of(topic));
    }

    /** The same for several, and shows all masters that the client is alive. */
    static CompletableFuture<Void> renew(Call call, List<String> topics) {
        Starts starts = call.client().starts();
        if (starts.group().isEmpty() || starts.hasAll(topics)) {
            return tell(call, topics, false);
        }
        long now = System.nanoTime();
        // The first round asks, since the client may have begun at another gateway.
        return tell(call, topics, false)
                .thenCompose(
                        asked -> {
                            topics.forEach(topic -> starts.note(topic, now));
                            return tell(call, topics, false);
                        });
    }

    static CompletableFuture<Void> leave(Call call) {
        return tell(call, List.of(), true);
    }

    private static CompletableFuture<Void> tell(Call call, List<String> topics, boolean leaves) {
        Starts starts = call.client().starts();
        String group = starts.group().orElse(null);
        if (group == null) {
            return CompletableFuture.completedFuture(null);
        }
        return Futures.all(
                        Stream.concat(Stream.of(Routes.OF_CLUSTER), topics.stream())
                                .map(it -> call.route(it).exceptionally(silent -> Route.absent(it)))
                                .toList())
                .thenCompose(routes -> askAll(call, routes, request(group, starts, leaves)));
    }

    private static Request request(String group, Starts starts, boolean leaves) {
        long measured = System.currentTimeMillis();
        CommandHeader header =
                out -> {
                    out.put("consumerGroup", group);
                    out.put(BroadcastStarts.MEASURED, measured);
                    out.put(BroadcastStarts.LEAVES, leaves);
                };
        return Request.repeatable(
                RequestCode.JOIN_BROADCAST, header, ByteString.copyFrom(starts.ages().toJson()));
    }

    /** Never fails, and waits for no master that is much slower than the first. */
    private static CompletableFuture<Void> askAll(Call call, List<Route> routes, Request request) {
        Call brief =
                call.aside(Duration.ofMillis(Math.min(call.millisLeft() / 2, MAX_WAIT_MILLIS)));
        var ended = new CompletableFuture<Void>();
        Runnable end = () -> ended.complete(null);
        Function<RemotingCommand, Object> read =
                answer -> {
                    learn(call.client().starts(), answer);
                    return call.ioThread().schedule(end, PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
                };
        Stream<String> masters =
                routes.stream()
                        .flatMap(it -> it.holders().stream())
                        .filter(Route.Holder::isUp)
                        .flatMap(it -> it.master().stream());
        Futures.all(masters.distinct().map(it -> brief.ask(it, request, read)).toList())
                .whenComplete((all, failure) -> end.run());
        return ended;
    }

    private static void learn(Starts starts, RemotingCommand answer) {
        Statuses.requireSuccess(answer);
        long now = System.nanoTime();
        WireJson.read(answer.bodyBytes(), BroadcastStarts.class)
                .millis()
                .forEach(
                        (topic, age) ->
                                starts.note(topic, now - TimeUnit.MILLISECONDS.toNanos(age)));
    }
}
