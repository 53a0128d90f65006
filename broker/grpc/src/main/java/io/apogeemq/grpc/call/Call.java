package io.apogeemq.grpc.call;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.grpc.cluster.Destination;
import io.apogeemq.grpc.cluster.Route;
import io.apogeemq.grpc.cluster.Routes;
import io.apogeemq.grpc.cluster.Target;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.remoting.transport.RemotingException;
import io.grpc.MethodDescriptor.MethodType;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A call as its handler sees it: who asks, until when, and the way to the brokers. Every request that it
 * sends names the client, so that the broker decides with the client's rights. Futures complete on the
 * io thread, and fail with what {@link Statuses#refusal(Throwable)} understands.
 */
public final class Call {
    /** An answer needs this long to reach the client. */
    private static final long MARGIN_NANOS = Duration.ofMillis(100).toNanos();

    private static final long USUAL_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long LONGEST_NANOS = Duration.ofMinutes(5).toNanos();

    private final Peer peer;
    private final Client client;
    private final Forwarded identity;
    private final Charge charge;
    private final long endNanos;
    private int users = 1; // of the charge: the stream, and work that is under way
    private boolean isOver;

    /** @param deadline null if the client has set none */
    Call(Peer peer, Client client, Forwarded identity, MethodType type, io.grpc.Deadline deadline) {
        this(
                peer,
                client,
                identity,
                type,
                deadline == null
                        ? USUAL_NANOS
                        : Math.min(LONGEST_NANOS, deadline.timeRemaining(TimeUnit.NANOSECONDS))
                                - MARGIN_NANOS);
    }

    private Call(Peer peer, Client client, Forwarded identity, MethodType type, long nanos) {
        this.peer = peer;
        this.client = client;
        this.identity = identity;
        this.charge = Charge.ofCall(peer, type);
        this.endNanos = System.nanoTime() + nanos;
    }

    /** A call for work that has its own time limit, and that goes on when this one ends. */
    public Call aside(Duration limit) {
        return new Call(peer, client, identity, MethodType.UNARY, limit.toNanos());
    }

    /** The same with the client's newest valid signature. Only for a call that a broker has accepted. */
    public Call renewed(Duration limit) {
        return new Call(peer, client, client.lastAccepted(), MethodType.UNARY, limit.toNanos());
    }

    /**
     * Does work on the connection that has the client's telemetry stream; empty unless that is another one of this
     * gateway. With TLS, Node's SDK has many. Only for a call that a broker has accepted.
     */
    public Optional<CompletableFuture<Void>> atStream(
            Function<Call, CompletableFuture<Void>> work) {
        long nanos = endNanos - System.nanoTime();
        return client.twinWithStream()
                .map(twin -> new Call(twin.peer(), twin, identity, MethodType.UNARY, nanos))
                .map(there -> here(there.run(work)));
    }

    private CompletableFuture<Void> run(Function<Call, CompletableFuture<Void>> work) {
        return CompletableFuture.supplyAsync(
                        () ->
                                CompletableFuture.completedFuture(this)
                                        .thenCompose(work)
                                        .whenComplete((done, failure) -> leave()),
                        ioThread())
                .thenCompose(running -> running);
    }

    /** Notes that the client produces a topic, also where it can be asked about its transactions. */
    public void publish(String topic) {
        if (client.publish(topic)) {
            atStream(there -> there.topic(topic).thenRun(() -> there.client.publish(topic)));
        }
    }

    public Client client() {
        return client;
    }

    /** The client's IP address. */
    public String address() {
        return identity.address();
    }

    public ScheduledExecutorService ioThread() {
        return peer.ioThread();
    }

    /** The memory of this call, which is released when it is over. */
    public Charge charge() {
        return charge;
    }

    /** Keeps the memory charged until this work has ended too, so that cancelling calls gains a client nothing. */
    public <T> CompletableFuture<T> keepMemoryFor(CompletableFuture<T> work) {
        if (users > 0 && !work.isDone()) {
            users++;
            work.whenComplete((value, failure) -> leave());
        }
        return work;
    }

    /** The time until the answer has to leave; 0 when it is late. */
    public long millisLeft() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime()));
    }

    /** Whether the call is answered or cancelled, or its client has left. */
    public boolean isOver() {
        return isOver || client.isClosed();
    }

    /** The route of a topic. It must not be shown before a broker has accepted the client. */
    public CompletableFuture<Route> route(String topic) {
        return here(routes().get(topic));
    }

    /** The same, as the name servers have it now. */
    public CompletableFuture<Route> freshRoute(String topic) {
        return here(routes().fresh(topic));
    }

    /** The recent settings of a topic. */
    public CompletableFuture<TopicConfig> topic(String name) {
        // Other calls may wait for the answer too.
        return client.topics()
                .get(name, () -> aside(Duration.ofMillis(millisLeft())).freshTopic(name));
    }

    /** The settings of a topic now, which also proves that the client may see it. */
    public CompletableFuture<TopicConfig> freshTopic(String name) {
        return forward(
                name,
                Destination.anyBroker(),
                target -> Forwarding.topicRequest(name),
                (target, answer) -> {
                    Statuses.requireSuccess(answer);
                    TopicConfig config = TopicConfigJson.fromJson(answer.bodyBytes());
                    client.topics().update(name, config);
                    return config;
                });
    }

    /** The recent settings of a group, from the given source if there are none. */
    public CompletableFuture<SubscriptionGroupConfig> group(
            String name, Supplier<CompletableFuture<SubscriptionGroupConfig>> ask) {
        return client.groups().get(name, ask);
    }

    /**
     * Sends a request to a broker of a topic, and holds it while there is none that takes it.
     *
     * @param read makes the result from the answer, or throws a {@link Refusal}; must not keep the answer
     */
    public <T> CompletableFuture<T> forward(
            String topic,
            Destination destination,
            Function<Target, Request> request,
            BiFunction<Target, RemotingCommand, T> read) {
        return new Forwarding<>(this, topic, destination, request, read).start();
    }

    /** The same for a send that creates its topic. It goes to the master that has planned that. */
    public <T> CompletableFuture<T> forwardCreating(
            String topic,
            Destination destination,
            Function<Target, Request> request,
            BiFunction<Target, RemotingCommand, T> read) {
        return new Forwarding<>(this, topic, destination, request, read).creatingTopic().start();
    }

    /** Sends a request to one address, once. */
    public <T> CompletableFuture<T> ask(
            String address, Request request, Function<RemotingCommand, T> read) {
        return send(address, request)
                .thenApply(
                        answer -> {
                            try {
                                return read.apply(answer);
                            } finally {
                                answer.release();
                            }
                        });
    }

    /**
     * Does repeatable work that names no existing topic, at the broker in this process. A gateway without one
     * takes any broker, and another if that has failed.
     */
    public <T> CompletableFuture<T> atHome(Function<String, CompletableFuture<T>> work) {
        Optional<String> home = peer.cluster().home();
        return home.isPresent()
                ? work.apply(home.get())
                : route(Routes.OF_CLUSTER).thenCompose(brokers -> atAny(brokers, work));
    }

    private <T> CompletableFuture<T> atAny(
            Route brokers, Function<String, CompletableFuture<T>> work) {
        String address = anyOf(brokers);
        return work.apply(address)
                .exceptionallyCompose(
                        failure -> {
                            Throwable cause = RemotingException.causeOf(failure);
                            if (!isOver()
                                    && (cause instanceof RemotingException.ConnectFailed
                                            || cause instanceof RemotingException.Closed
                                            || cause instanceof RemotingException.TimedOut)) {
                                routes().suspect(address);
                                if (millisLeft() > 0 && !routes().isSuspect(anyOf(brokers))) {
                                    return atAny(brokers, work);
                                }
                            }
                            return CompletableFuture.failedFuture(failure);
                        });
    }

    private String anyOf(Route brokers) {
        return Destination.anyBroker()
                .in(brokers, routes()::isSuspect)
                .orElseThrow(
                        () ->
                                new Refusal(
                                        Code.PROXY_TIMEOUT,
                                        "the name servers know no broker: see 'mqadmin clusterList'"))
                .address();
    }

    CompletableFuture<RemotingCommand> send(String address, Request request) {
        long timeoutMillis = Math.max(millisLeft(), TimeUnit.NANOSECONDS.toMillis(MARGIN_NANOS));
        return client.brokers()
                .call(
                        address,
                        request.from(identity, client.id()),
                        timeoutMillis + request.graceMillis());
    }

    Routes routes() {
        return peer.cluster().routes();
    }

    /** The address and signature of this call. */
    public Forwarded identity() {
        return identity;
    }

    void markOver() {
        isOver = true;
    }

    void leave() {
        if (--users == 0) {
            charge.release();
        }
    }

    private <T> CompletableFuture<T> here(CompletableFuture<T> shared) {
        return shared.isDone()
                ? shared
                : shared.whenCompleteAsync((value, failure) -> {}, ioThread());
    }
}
