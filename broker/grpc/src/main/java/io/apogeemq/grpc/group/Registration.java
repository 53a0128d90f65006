package io.apogeemq.grpc.group;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.NotifyClientTerminationResponse;
import com.google.protobuf.ByteString;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.Client;
import io.apogeemq.grpc.call.Request;
import io.apogeemq.grpc.cluster.Route;
import io.apogeemq.grpc.status.Names;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.group.BroadcastStarts;
import io.apogeemq.remoting.protocol.group.NewGroup;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.ProducerData;
import io.apogeemq.remoting.protocol.heartbeat.UnregisterClientRequestHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Makes a client known at the masters of its topics, by the heartbeats of remoting clients. A producer's
 * group is its topic. It is registered only while its telemetry stream is open, since masters ask the
 * members of that group about open transactions.
 */
public final class Registration {
    /** A master that is slower gets the next heartbeat, in ten seconds. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** Apache's proxy has this code for a client whose settings it lacks. */
    private static final Refusal NO_STREAM =
            new Refusal(
                    Code.UNRECOGNIZED_CLIENT_TYPE,
                    "this producer has no telemetry stream at this gateway, so it can't be asked about"
                            + " its open transactions: if that lasts, restart it");

    private Registration() {}

    /** Handles Heartbeat. */
    public static CompletableFuture<HeartbeatResponse> heartbeat(
            Call call, HeartbeatRequest request) {
        Client client = call.client();
        call.charge().add(client.bytes()); // masters are told all of it
        client.streamRecovery().noteHeartbeat();
        client.noteType(request.getClientType());
        Optional<ConsumerData> consumer = client.consuming();
        if (consumer.isEmpty() && !request.getGroup().getName().isEmpty()) {
            consumer =
                    Optional.of(Subscriptions.consumer(Names.group(request.getGroup()), List.of()));
        }
        return atMasters(
                        call,
                        client.commands().isPresent() ? client.published() : Set.of(),
                        consumer)
                .thenCompose(
                        done ->
                                request.getClientType() == ClientType.PRODUCER
                                                && client.commands().isEmpty()
                                                && !client.streamRecovery().applies()
                                        ? call.atStream(Registration::ofProducer)
                                                .orElseThrow(() -> NO_STREAM)
                                        : CompletableFuture.completedFuture(null))
                .thenApply(done -> HeartbeatResponse.newBuilder().setStatus(Statuses.OK).build());
    }

    private static CompletableFuture<Void> ofProducer(Call call) {
        call.charge().add(call.client().bytes());
        return atMasters(call, call.client().published(), Optional.empty());
    }

    /** Handles NotifyClientTermination. Masters notice the end of the client's connections. */
    public static CompletableFuture<NotifyClientTerminationResponse> termination(Call call) {
        // On the connection of a load balancer, anybody could name this client.
        return call.atHome(home -> at(call, home, List.of(), Optional.empty()))
                .thenCompose(allowed -> Broadcasts.leave(call))
                .thenApply(
                        left -> {
                            call.client().lenders().forEach(it -> leave(call, it));
                            call.client().close();
                            return NotifyClientTerminationResponse.newBuilder()
                                    .setStatus(Statuses.OK)
                                    .build();
                        });
    }

    /** The end of a connection leaves the leases to their time, since the client may still be at work. */
    private static void leave(Call call, Client.Lender master) {
        var header = new UnregisterClientRequestHeader(call.client().id(), "", master.group());
        call.ask(
                master.address(),
                Request.repeatable(RequestCode.UNREGISTER_CLIENT, header),
                answer -> null);
    }

    /** Succeeds if a broker has accepted the client, and none has refused its rights. */
    public static CompletableFuture<Void> atMasters(
            Call call, Collection<String> published, Optional<ConsumerData> consumer) {
        Call brief = call.aside(PATIENCE);
        Set<String> produced = Set.copyOf(published);
        Set<String> topics = new HashSet<>(produced);
        consumer.ifPresent(
                it -> it.subscriptionDataSet().forEach(each -> topics.add(each.topic())));
        List<CompletableFuture<Route>> routes =
                topics.stream()
                        .map(
                                topic ->
                                        call.route(topic)
                                                .exceptionally(silent -> Route.absent(topic)))
                        .toList();
        return Futures.all(routes)
                .thenCompose(found -> Futures.all(beats(brief, found, produced, consumer)))
                .thenCompose(
                        accepted ->
                                accepted.contains(true)
                                        ? CompletableFuture.completedFuture(null)
                                        : call.atHome(home -> at(call, home, List.of(), consumer)))
                .thenRun(() -> call.client().accepted(call))
                .thenCompose(done -> Broadcasts.renew(call, List.copyOf(topics)));
    }

    private static List<CompletableFuture<Boolean>> beats(
            Call call, List<Route> routes, Set<String> produced, Optional<ConsumerData> consumer) {
        Map<String, List<ProducerData>> byMaster = new HashMap<>();
        for (Route route : routes) {
            for (Route.Holder holder : route.holders()) {
                holder.master()
                        .map(master -> byMaster.computeIfAbsent(master, any -> new ArrayList<>()))
                        .filter(groups -> produced.contains(route.topic()))
                        .ifPresent(groups -> groups.add(new ProducerData(route.topic())));
            }
        }
        return byMaster.entrySet().stream()
                .map(
                        it ->
                                at(call, it.getKey(), it.getValue(), consumer)
                                        .handle((done, failure) -> isAccepted(failure)))
                .toList();
    }

    private static boolean isAccepted(Throwable failure) {
        if (failure != null && Statuses.refusal(failure).isAboutAccess()) {
            throw Statuses.refusal(failure);
        }
        return failure == null;
    }

    static CompletableFuture<Void> at(
            Call call,
            String address,
            List<ProducerData> producers,
            Optional<ConsumerData> consumer) {
        var data =
                new HeartbeatData(
                        call.client().id(), producers, consumer.stream().toList(), 0, false);
        return call.ask(
                address,
                Request.repeatable(
                        RequestCode.HEART_BEAT,
                        NewGroup.around(
                                call.client().sdk().release().header(),
                                call.client().isFifo().orElse(false)),
                        ByteString.copyFrom(data.toJson())),
                answer -> {
                    Statuses.requireSuccess(answer);
                    if (answer.fields().booleanOr(BroadcastStarts.IS_ON, false)) {
                        call.client().starts().setGroup(consumer.map(ConsumerData::groupName));
                    }
                    return null;
                });
    }
}
