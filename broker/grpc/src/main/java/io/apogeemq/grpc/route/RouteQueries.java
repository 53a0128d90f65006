package io.apogeemq.grpc.route;

import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.Permission;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryAssignmentResponse;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.Resource;
import com.google.protobuf.MessageLite;
import io.apogeemq.common.group.KeyOrder;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.grpc.call.Call;
import io.apogeemq.grpc.call.PlannedTopic;
import io.apogeemq.grpc.cluster.Route;
import io.apogeemq.grpc.cluster.Route.Holder;
import io.apogeemq.grpc.group.Broadcasts;
import io.apogeemq.grpc.group.Groups;
import io.apogeemq.grpc.message.TopicTypes;
import io.apogeemq.grpc.status.Names;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Tells clients the queues of a topic. Every broker has the endpoints of the request, so a client stays
 * with the address that works for it, be that a load balancer or a mapped port.
 */
public final class RouteQueries {
    private static final int ANY_QUEUE = -1;

    /**
     * An orderly group with {@code order=key} gets one message for each receive, and its SDK has one receive open for each
     * assignment. So it gets at least this many for each master. A receive reads any queue, so their ids need not exist.
     */
    private static final int ASSIGNMENTS_BY_KEY = 16;

    /** @param position spreads the readable queues of each broker evenly from 0 to 1 */
    private record Placed(double position, MessageQueue queue) {}

    private RouteQueries() {}

    /** Handles QueryRoute. SDKs don't start without a route, so a planned topic gets the one that it will have. */
    public static CompletableFuture<QueryRouteResponse> route(
            Call call, QueryRouteRequest request) {
        String topic = Names.topic(request.getTopic());
        Endpoints endpoints = checked(request.getEndpoints());
        BiFunction<Route, TopicConfig, QueryRouteResponse> answer =
                (route, config) -> {
                    Endpoints told = call.client().streamRecovery().endpointsOf(topic, endpoints);
                    return charged(call, route(route, config, request.getTopic(), told));
                };
        return PlannedTopic.or(
                call.freshTopic(topic)
                        .thenCompose(
                                config ->
                                        // SDKs ask for a route when they subscribe.
                                        Broadcasts.begin(call, topic)
                                                .thenCompose(done -> call.freshRoute(topic))
                                                .thenApply(route -> answer.apply(route, config))),
                planned ->
                        CompletableFuture.completedFuture(
                                answer.apply(planned.route(), planned.config())));
    }

    private static QueryRouteResponse route(
            Route route, TopicConfig config, Resource topic, Endpoints endpoints) {
        if (route.isAbsent()) {
            throw new Refusal(
                    Code.TOPIC_NOT_FOUND, "topic '" + route.topic() + "' has just been deleted");
        }
        List<Placed> placed = new ArrayList<>();
        for (Holder holder : route.offered()) {
            MessageQueue.Builder queue =
                    queue(topic, holder, endpoints)
                            .addAllAcceptMessageTypes(TopicTypes.acceptedBy(config));
            // One queue without permissions, since SDKs take an empty route for a missing topic.
            int queues = Math.max(1, Math.max(holder.readQueues(), holder.writeQueues()));
            for (int id = 0; id < queues; id++) {
                queue.setId(id).setPermission(permission(holder, id));
                placed.add(
                        new Placed((double) id / Math.max(1, holder.readQueues()), queue.build()));
            }
        }
        // A simple consumer asks the queues in turn, and waits at the broker of each.
        placed.sort(Comparator.comparingDouble(Placed::position));
        return QueryRouteResponse.newBuilder()
                .setStatus(Statuses.OK)
                .addAllMessageQueues(placed.stream().map(Placed::queue).toList())
                .build();
    }

    /**
     * Handles QueryAssignment. Any member may pop any queue. An orderly group gets an assignment for each
     * queue, because its SDK consumes the messages of one assignment one after the other.
     *
     * <p>SDKs ask for each topic every five seconds, so the group's settings are those that receives use.
     */
    public static CompletableFuture<QueryAssignmentResponse> assignment(
            Call call, QueryAssignmentRequest request) {
        String topic = Names.topic(request.getTopic());
        String group = Names.group(request.getGroup());
        Endpoints endpoints = checked(request.getEndpoints());
        BiFunction<Route, SubscriptionGroupConfig, QueryAssignmentResponse> answer =
                (route, config) ->
                        charged(call, assignment(route, config, request.getTopic(), endpoints));
        return PlannedTopic.or(
                call.freshTopic(topic)
                        .thenCompose(allowed -> Groups.recent(call, group, topic))
                        .thenCompose(
                                config ->
                                        call.route(topic)
                                                .thenApply(route -> answer.apply(route, config))),
                planned ->
                        Groups.atHome(call, group)
                                .thenApply(config -> answer.apply(planned.route(), config)));
    }

    private static QueryAssignmentResponse assignment(
            Route route, SubscriptionGroupConfig group, Resource topic, Endpoints endpoints) {
        QueryAssignmentResponse.Builder response =
                QueryAssignmentResponse.newBuilder().setStatus(Statuses.OK);
        boolean isLite = LiteAttributes.boundTopic(group).equals(route.topic());
        boolean isOrderly = group.consumeMessageOrderly() && !isLite;
        // With an assignment, an SDK drops the attempt id that recovers a lost answer at the next
        // master.
        for (Holder holder : isOrderly || isLite ? route.holders() : route.offered()) {
            MessageQueue.Builder queue =
                    queue(topic, holder, endpoints).setPermission(Permission.READ_WRITE);
            int assignments = isOrderly ? holder.readQueues() : Math.min(1, holder.readQueues());
            if (isOrderly && assignments > 0 && KeyOrder.isSet(group)) {
                assignments = Math.max(assignments, ASSIGNMENTS_BY_KEY);
            }
            for (int id = 0; id < assignments; id++) {
                response.addAssignmentsBuilder()
                        .setMessageQueue(queue.setId(isOrderly ? id : ANY_QUEUE).build());
            }
        }
        if (response.getAssignmentsCount() == 0) {
            throw new Refusal(
                    Code.FORBIDDEN,
                    "topic '"
                            + route.topic()
                            + "' has no readable queue: see the permission in 'mqadmin topicRoute'");
        }
        return response.build();
    }

    /** The answer is far larger than the request, and stays in memory until the client has read it. */
    private static <R extends MessageLite> R charged(Call call, R response) {
        call.charge().add(response.getSerializedSize());
        return response;
    }

    private static MessageQueue.Builder queue(Resource topic, Holder holder, Endpoints endpoints) {
        return MessageQueue.newBuilder()
                .setTopic(Names.echo(topic))
                .setBroker(Broker.newBuilder().setName(holder.name()).setEndpoints(endpoints));
    }

    private static Permission permission(Holder holder, int queueId) {
        if (queueId < holder.readQueues()) {
            return queueId < holder.writeQueues() ? Permission.READ_WRITE : Permission.READ;
        }
        return queueId < holder.writeQueues() ? Permission.WRITE : Permission.NONE;
    }

    /** Each queue of the answer repeats them, so they must be short. */
    private static Endpoints checked(Endpoints endpoints) {
        if (endpoints.getAddressesCount() == 0 || endpoints.getSerializedSize() > 1024) {
            throw new Refusal(
                    Code.ILLEGAL_ACCESS_POINT,
                    "the request must name the endpoints that the client dialled, in at most 1 KiB");
        }
        return endpoints;
    }
}
