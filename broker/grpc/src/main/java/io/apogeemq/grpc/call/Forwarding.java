package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import io.apogeemq.grpc.cluster.Destination;
import io.apogeemq.grpc.cluster.Route;
import io.apogeemq.grpc.cluster.Routes;
import io.apogeemq.grpc.cluster.Target;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.client.PassedOn;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.topic.GetTopicConfigRequestHeader;
import io.apogeemq.remoting.transport.RemotingException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Brings one request to a broker that takes it. SDKs repeat a failed call without a pause and never ask
 * for a new route because of it, so a failover has to be waited for here.
 *
 * <pre>
 * no master, no connection, turned away        certainly not done: held and sent again
 * connection lost                              may be done: the same if it is repeatable, else an error
 * no answer in time                            an error
 * topic, queue or permission lacking           once more with a fresh route
 * </pre>
 */
final class Forwarding<T> {
    private static final int PAUSE_MILLIS = 100;

    /** A shorter timeout says more about the client than about the broker. */
    private static final int SILENCE_MILLIS = 1000;

    private final Call call;
    private final Routes routes;
    private final String topic;
    private final Destination destination;
    private final Function<Target, Request> request;
    private final BiFunction<Target, RemotingCommand, T> read;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private boolean hasFreshRoute;
    private boolean isHeld;
    private boolean masterLacksTopic;
    private boolean createsTopic;

    Forwarding(
            Call call,
            String topic,
            Destination destination,
            Function<Target, Request> request,
            BiFunction<Target, RemotingCommand, T> read) {
        this.call = call;
        this.routes = call.routes();
        this.topic = topic;
        this.destination = destination;
        this.request = request;
        this.read = read;
    }

    static Request topicRequest(String topic) {
        return Request.repeatable(
                RequestCode.GET_TOPIC_CONFIG, new GetTopicConfigRequestHeader(topic, false));
    }

    /** For a request that creates its topic if that is a {@link PlannedTopic}. */
    Forwarding<T> creatingTopic() {
        createsTopic = true;
        return this;
    }

    CompletableFuture<T> start() {
        attempt(call.route(topic));
        return result;
    }

    private void attempt(CompletableFuture<Route> route) {
        route.whenComplete(
                (found, failure) -> {
                    try {
                        if (call.isOver()) {
                            fail(new Refusal(Code.REQUEST_TIMEOUT, "the client has left"));
                        } else if (failure != null) {
                            hold(Statuses.refusal(failure));
                        } else if (destination instanceof Destination.MasterOf set
                                && !masterLacksTopic) {
                            sendTo(set, found);
                        } else {
                            sendOrJudge(found);
                        }
                    } catch (RuntimeException e) {
                        fail(e);
                    }
                });
    }

    /** Only that master can say that a lease or a transaction is gone. */
    private void sendTo(Destination.MasterOf set, Route listed) {
        Route route = routes.including(listed, set.brokerName());
        if (set.mayBeUnlisted() && route.holderNamed(set.brokerName()).isEmpty()) {
            routes.seek(set.brokerName());
            hold(
                    new Refusal(
                            Code.PROXY_TIMEOUT,
                            "no name server lists the broker "
                                    + Refusal.quoted(set.brokerName())
                                    + ": see 'mqadmin clusterList'"));
        } else {
            sendOrJudge(route);
        }
    }

    private void sendOrJudge(Route route) {
        if (route.isAbsent()) {
            judgeAbsentTopic();
        } else {
            send(route);
        }
    }

    private void send(Route route) {
        Optional<Target> chosen;
        try {
            chosen = destination.in(route, routes::isSuspect);
        } catch (Refusal e) {
            if (!retriesWithFreshRoute()) {
                fail(e);
            }
            return;
        }
        if (chosen.isEmpty()) {
            hold(
                    new Refusal(
                            Code.PROXY_TIMEOUT,
                            "the queue of topic '"
                                    + topic
                                    + "' has no master: see 'mqadmin clusterList'"));
            return;
        }
        Target target = chosen.get();
        Request sent = request.apply(target);
        boolean isPatient = call.millisLeft() >= SILENCE_MILLIS;
        call.send(target.address(), sent)
                .whenComplete(
                        (answer, failure) -> {
                            if (failure == null) {
                                answered(target, answer);
                            } else {
                                unanswered(target, sent, isPatient, failure);
                            }
                        });
    }

    private void answered(Target target, RemotingCommand answer) {
        try {
            masterLacksTopic |= answer.code() == ResponseCode.TOPIC_NOT_EXIST;
            if (answer.code() == ResponseCode.TOPIC_NOT_EXIST
                    && routes.lacks(target.brokerName(), topic)
                    && !createsTopic) {
                hasFreshRoute =
                        false; // the next attempt goes elsewhere, or finds the topic deleted
            }
            if (answer.code() == ResponseCode.SERVICE_NOT_AVAILABLE
                    || PassedOn.isTurnedAway(answer)) {
                routes.suspect(target.address());
                hold(Statuses.refusal(answer));
            } else if (!mayBeMisrouted(answer) || !retriesWithFreshRoute()) {
                result.complete(read.apply(target, answer));
            }
        } catch (RuntimeException e) {
            fail(e);
        } finally {
            answer.release();
        }
    }

    private static boolean mayBeMisrouted(RemotingCommand answer) {
        return switch (answer.code()) {
            case ResponseCode.TOPIC_NOT_EXIST, ResponseCode.INVALID_PARAMETER -> true;
            case ResponseCode.NO_PERMISSION -> !Statuses.isFromAccessControl(answer);
            default -> false;
        };
    }

    private boolean retriesWithFreshRoute() {
        if (hasFreshRoute) {
            return false;
        }
        hasFreshRoute = true;
        attempt(call.freshRoute(topic));
        return true;
    }

    private void unanswered(Target target, Request sent, boolean isPatient, Throwable failure) {
        boolean isUnsent = RemotingException.isUnsent(failure);
        boolean isLost = failure instanceof RemotingException.Closed;
        if (!call.client().isClosed()) {
            routes.fresh(topic);
            if (isUnsent
                    || isLost
                    || (isPatient && failure instanceof RemotingException.TimedOut)) {
                routes.suspect(target.address());
            }
        }
        if (isUnsent || (isLost && sent.isRepeatable())) {
            hold(Statuses.refusal(failure));
        } else {
            fail(failure);
        }
    }

    /** Never waits for a name server, which may have failed together with the master. */
    private void hold(Refusal reason) {
        routes.fresh(topic);
        int pauseMillis = isHeld ? PAUSE_MILLIS : 0; // another broker may take it at once
        isHeld = true;
        if (call.millisLeft() <= 2L * pauseMillis) {
            fail(reason);
        } else {
            call.ioThread().schedule(this::start, pauseMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void judgeAbsentTopic() {
        new AbsentTopic(call, topic)
                .judge()
                .thenAccept(
                        verdict -> {
                            if (verdict.mayPass()) {
                                hold(verdict.refusal());
                            } else if (createsTopic
                                    && verdict.refusal() instanceof PlannedTopic planned) {
                                send(planned.route());
                            } else {
                                fail(verdict.refusal());
                            }
                        })
                .whenComplete(
                        (done, failure) -> {
                            if (failure != null) {
                                fail(failure);
                            }
                        });
    }

    private void fail(Throwable failure) {
        result.completeExceptionally(Statuses.refusal(failure));
    }
}
