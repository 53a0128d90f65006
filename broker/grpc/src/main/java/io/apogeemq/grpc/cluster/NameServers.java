package io.apogeemq.grpc.cluster;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.LateConnections;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.route.ExternalLookup;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Asks the name servers for a route, beginning with the one that answered last.
 *
 * <p>Threads: safe for any thread.
 */
public final class NameServers {
    private static final Duration TIMEOUT = Duration.ofSeconds(1); // SDKs wait for three
    private static final Duration TIMEOUT_OF_LAST = Duration.ofSeconds(5);

    /** For so long a name server that let a question time out is not waited for, if another answers. */
    private static final long SILENT_NANOS = Duration.ofSeconds(10).toNanos();

    private static final TopicRouteData NO_BROKERS = TopicRouteData.of(List.of(), List.of());

    private final Supplier<List<String>> addresses;
    private final Caller caller;
    private final Clock clock;
    private final ConcurrentMap<String, Long> timedOutNanos = new ConcurrentHashMap<>();
    private volatile String first = "";

    public NameServers(Supplier<List<String>> addresses, Caller caller, Clock clock) {
        this.clock = clock;
        this.addresses = addresses;
        this.caller = caller;
    }

    /** The route, without brokers if the topic is unknown. Fails with a {@link Refusal} if none answers. */
    CompletableFuture<TopicRouteData> route(String topic) {
        return route(new GetRouteInfoRequestHeader(topic, true, "", false));
    }

    /** The same with the addresses for clients outside the cluster's network. */
    public CompletableFuture<TopicRouteData> externalRoute(GetRouteInfoRequestHeader asked) {
        return route(
                out -> {
                    asked.write(out);
                    out.put(ExternalLookup.FIELD, true);
                });
    }

    private CompletableFuture<TopicRouteData> route(CommandHeader header) {
        return new Question(RequestCode.GET_ROUTEINFO_BY_TOPIC, header, TopicRouteData::fromJson)
                .ask(0, null);
    }

    /** The brokers of a cluster, or all if it has none, as a route without queues. */
    CompletableFuture<TopicRouteData> brokers(String cluster) {
        return new Question(
                        RequestCode.GET_BROKER_CLUSTER_INFO,
                        CommandHeader.EMPTY,
                        body -> brokers(ClusterInfo.fromJson(body), cluster))
                .ask(0, null);
    }

    private static TopicRouteData brokers(ClusterInfo all, String cluster) {
        Collection<String> names =
                all.clusterAddrTable().containsKey(cluster)
                        ? all.clusterAddrTable().get(cluster)
                        : all.brokerAddrTable().keySet();
        return TopicRouteData.of(
                names.stream().map(name -> new QueueData(name, 0, 0, 0, 0)).toList(),
                List.copyOf(all.brokerAddrTable().values()));
    }

    private List<String> inOrder() {
        List<String> all = new ArrayList<>(addresses.get());
        Collections.rotate(all, -Math.max(0, all.indexOf(first)));
        long now = clock.nanoTime();
        timedOutNanos.values().removeIf(it -> now - it > SILENT_NANOS);
        Set<String> silent = Set.copyOf(timedOutNanos.keySet());
        all.sort(Comparator.comparing(silent::contains));
        return all;
    }

    private record Answer(TopicRouteData route, boolean isCutOff) {
        boolean isFinal() {
            return !isCutOff && !route.brokerDatas().isEmpty();
        }

        Answer orBetter(Answer earlierOrNull) {
            boolean isWorse =
                    earlierOrNull != null
                            && isCutOff
                            && (!earlierOrNull.isCutOff || route.brokerDatas().isEmpty());
            return isWorse ? earlierOrNull : this;
        }
    }

    private final class Question {
        private final List<String> all = inOrder();
        private final LateConnections late = new LateConnections(caller, clock);
        private final int code;
        private final CommandHeader header;
        private final Function<byte[], TopicRouteData> parse;

        Question(int code, CommandHeader header, Function<byte[], TopicRouteData> parse) {
            this.code = code;
            this.header = header;
            this.parse = parse;
        }

        /** One that has just restarted knows no topic, so "unknown" counts only if no other knows it. */
        CompletableFuture<TopicRouteData> ask(int asked, Answer bestOrNull) {
            boolean hasAnswer = bestOrNull != null;
            Optional<String> again = late.take();
            if (again.isEmpty() && asked == all.size()) {
                return hasAnswer
                        ? CompletableFuture.completedFuture(bestOrNull.route())
                        : CompletableFuture.failedFuture(silence());
            }
            String address = again.orElseGet(() -> all.get(asked));
            int following = again.isPresent() ? asked : asked + 1;
            Duration timeout =
                    hasAnswer || again.isPresent() || following < all.size()
                            ? TIMEOUT
                            : TIMEOUT_OF_LAST;
            long beganNanos = clock.nanoTime();
            CompletableFuture<Answer> answer = call(address, timeout);
            if (hasAnswer && again.isEmpty() && timedOutNanos.containsKey(address)) {
                return ask(following, bestOrNull); // its answer only shows that it is back
            }
            return answer.handle(
                            (told, failure) -> {
                                if (failure != null) {
                                    late.noteFailure(address, beganNanos, timeout);
                                }
                                if (failure != null || !told.isFinal()) {
                                    return ask(
                                            following,
                                            failure != null
                                                    ? bestOrNull
                                                    : told.orBetter(bestOrNull));
                                }
                                first = address;
                                return CompletableFuture.completedFuture(told.route());
                            })
                    .thenCompose(next -> next);
        }

        /** A refused connection is no silence: it costs no time, and the server may be back in a moment. */
        private CompletableFuture<Answer> call(String address, Duration timeout) {
            long startNanos = clock.nanoTime();
            return caller.call(address, RemotingCommand.request(code, header), timeout)
                    .whenComplete(
                            (answer, failure) -> {
                                long now = clock.nanoTime();
                                if (failure == null) {
                                    timedOutNanos.remove(address);
                                } else if (now - startNanos > TIMEOUT.toNanos() / 2) {
                                    timedOutNanos.put(address, now);
                                }
                            })
                    .thenApply(answer -> read(answer, parse));
        }

        private Refusal silence() {
            return new Refusal(
                    Code.INTERNAL_SERVER_ERROR,
                    all.isEmpty()
                            ? "this gateway knows no name server: set its namesrvAddr"
                            : "no name server gives this gateway a route: check its namesrvAddr and its log");
        }
    }

    private static Answer read(RemotingCommand answer, Function<byte[], TopicRouteData> parse) {
        try {
            boolean isCutOff = answer.fields().booleanOr(NodeLookup.CUT_OFF, false);
            if (answer.code() == ResponseCode.TOPIC_NOT_EXIST) {
                return new Answer(NO_BROKERS, isCutOff);
            }
            Statuses.requireSuccess(answer);
            return new Answer(parse.apply(answer.bodyBytes()), isCutOff);
        } finally {
            answer.release();
        }
    }
}
