package io.apogeemq.client.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.tls.TlsException;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.TransportWarmUp;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The network side of one client: sockets to brokers and NameServers, the routes it knows, and the
 * heartbeats of the producers and consumers that share it.
 *
 * <p>Producers and consumers create their own unless they share one. Each instance is a separate
 * client.
 *
 * <pre>{@code
 * try (ClientConnections connections =
 *                 ClientConnections.builder().nameServers("192.0.2.1:9876;192.0.2.2:9876").build();
 *         Producer orders = Producer.builder().connections(connections).group("orders").build();
 *         Producer audit = Producer.builder().connections(connections).group("audit").build()) {
 *     ...
 * }
 * }</pre>
 *
 * <p>Threads: safe for any thread. Owns one or two io threads (unless event loops are shared) and a
 * timer thread; {@link #close} ends and joins them. Futures complete on io threads, so callbacks
 * must not block.
 */
public final class ClientConnections implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClientConnections.class);
    private static final Duration FIRST_ROUTE_REFRESH = Duration.ofSeconds(1);
    private static final Duration INCOMPLETE_ROUTE_REFRESH = Duration.ofSeconds(2);
    private static final Duration UNREGISTER_WAIT = Duration.ofSeconds(1);

    /** One minute by default; brokers register every 30 seconds. */
    private static final int REFRESHES_TO_FORGET = 2;

    private static final String SAMPLE_ROUTE =
            """
            {"brokerDatas":[{"brokerAddrs":{0:"127.0.0.1:1"},"brokerName":"a","cluster":"c"}],
             "queueDatas":[{"brokerName":"a","perm":6,"readQueueNums":2,"writeQueueNums":2}]}""";

    private final String name;
    private final String clientId;
    private final InetAddress localAddress;
    private final Clock clock;
    private final Duration requestTimeout;
    private final EventLoops loops;
    private final boolean ownsLoops;
    private final ClientMembers members = new ClientMembers();
    private final PendingReplies replies = new PendingReplies();
    private final RemotingClient client;
    private final Optional<RemotingClient> toOthers;
    private final Caller signing;
    private final Supplier<Credentials> credentials;
    private final ClientTimer timer;
    private final NameServers nameServers;
    private final RouteCache routes;
    private final HeartbeatLoop heartbeats;
    private final AtomicBoolean closed = new AtomicBoolean();

    private ClientConnections(Builder from) {
        NameServerList list =
                from.nameServers.isEmpty()
                        ? NameServerList.ofProcess()
                        : NameServerList.parse(from.nameServers);
        this.credentials = from.credentials.orElseGet(ClientConnections::credentialsOfProcess);
        ClientTls tls = from.tls.orElseGet(ClientConnections::tlsOfProcess);
        this.name = from.name;
        this.clock = from.clock;
        this.requestTimeout = from.requestTimeout;
        this.localAddress = LocalAddress.find();
        this.clientId =
                localAddress.getHostAddress()
                        + '@'
                        + (from.instanceName.isEmpty() ? randomInstance() : from.instanceName);
        this.ownsLoops = from.loops == null;
        this.loops =
                ownsLoops
                        ? new EventLoops(name + "-io", from.ioThreads, EventLoops.Transport.AUTO)
                        : from.loops;
        this.timer = new ClientTimer(name + "-timer");
        this.client = newClient(tls);
        this.toOthers = from.others.map(it -> newClient(it.tls));
        Caller usual = from.caller.orElseGet(() -> client.signingWith(credentials));
        this.signing =
                from.others
                        .<Caller>map(
                                it ->
                                        new SplitCaller(
                                                usual,
                                                it.addresses,
                                                toOthers.orElseThrow().signingWith(it.credentials)))
                        .orElse(usual);
        Supplier<NameServerList> lists =
                from.laterNameServers
                        .<Supplier<NameServerList>>map(
                                text -> () -> NameServerList.parse(text.get()))
                        .orElse(() -> list);
        this.nameServers = new NameServers(lists, signing, requestTimeout, clock);
        this.routes =
                new RouteCache(
                        nameServers,
                        clock,
                        from.routeRefresh.multipliedBy(REFRESHES_TO_FORGET),
                        address -> client.openConnection(address).isPresent());
        this.heartbeats =
                new HeartbeatLoop(
                        clientId,
                        members,
                        () -> routes.brokers().values(),
                        this::call,
                        requestTimeout,
                        clock);
        routes.onChange(route -> heartbeats.beatNewSoon(timer));
        timer.every(FIRST_ROUTE_REFRESH, from.routeRefresh, routes::refreshAll);
        timer.every(INCOMPLETE_ROUTE_REFRESH, INCOMPLETE_ROUTE_REFRESH, routes::refreshIncomplete);
        timer.every(from.heartbeatInterval, from.heartbeatInterval, heartbeats::beatNow);
        var frozen = new FrozenMasters(routes, client::openConnection, heartbeats::probe);
        timer.every(
                FrozenMasters.STEP,
                FrozenMasters.STEP,
                () -> {
                    if (!members.isEmpty()) { // a broker would take a tool that probes for a client
                        frozen.step();
                    }
                });
        log.info("client started clientId={} nameServers={}", clientId, list.text());
    }

    private RemotingClient newClient(ClientTls tls) {
        return new RemotingClient(
                ClientConfig.DEFAULT.withTls(tls),
                loops,
                BrokerRequests.table(members, replies, clock),
                new NewConnections());
    }

    /** Creates a builder with default settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** The id by which brokers know this client: {@code ip@pid#random}. */
    public String clientId() {
        return clientId;
    }

    /** Prefix of the names of this client's threads. */
    public String name() {
        return name;
    }

    /** The address in the client id. */
    public InetAddress localAddress() {
        return localAddress;
    }

    /** The clock of this client. */
    public Clock clock() {
        return clock;
    }

    /** Timeout of a request that is neither a send nor a pull. */
    public Duration requestTimeout() {
        return requestTimeout;
    }

    /** The routes of topics. */
    public RouteCache routes() {
        return routes;
    }

    /** The heartbeats to brokers. */
    public HeartbeatLoop heartbeats() {
        return heartbeats;
    }

    /** The replies that requests of this client wait for. */
    public PendingReplies replies() {
        return replies;
    }

    /** The NameServers, for requests of other kinds than routes. */
    public NameServers nameServers() {
        return nameServers;
    }

    /** Runs short delayed and periodic tasks. */
    public ClientTimer timer() {
        return timer;
    }

    /**
     * Sends a request to a broker and gives its response, a detached command that the caller
     * releases.
     *
     * <p>Fails with a {@code RemotingException}, or {@link ClientClosedException}. The request's
     * body is always released.
     */
    public CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, Duration timeout) {
        if (closed.get()) {
            request.release();
            return CompletableFuture.failedFuture(closedError());
        }
        return signing.call(address, request, timeout);
    }

    /** Sends a signed request over a connection on which a broker has asked something. */
    public CompletableFuture<RemotingCommand> call(Connection broker, RemotingCommand request) {
        return broker.call(RequestSignature.sign(request, credentials.get()), requestTimeout());
    }

    /** Sends a one-way request; silently dropped if the broker can't be reached. */
    public void oneway(String address, RemotingCommand request) {
        if (closed.get()) {
            request.release();
            throw closedError();
        }
        signing.oneway(address, request);
    }

    /**
     * Does the work of a first request that needs no server, so that it does not count against that
     * request's timeout. Takes a moment in a fresh process.
     *
     * @param sample a request of the kind that will be sent; it is released
     */
    public void warmUp(RemotingCommand sample) {
        TransportWarmUp.run(loops, sample);
        TopicRoute.of("sample", TopicRouteData.fromJson(SAMPLE_ROUTE.getBytes(UTF_8)));
        members.heartbeat(clientId).toJson();
    }

    /** The current connection to this address, if any. */
    public Optional<Connection> openConnection(String address) {
        return client.openConnection(address);
    }

    /**
     * Adds a producer of the group to the heartbeats. Closing the registration removes it; the last
     * one of a group is unregistered from the brokers, which may take up to a second.
     */
    public Registration registerProducer(String group) {
        requireNonNull(group, "group");
        requireOpen();
        members.addProducer(group);
        timer.execute(heartbeats::beatNow);
        return once(
                () -> {
                    if (members.removeProducer(group)) {
                        signOff(heartbeats.unregister(group, ""));
                    }
                });
    }

    /**
     * Dispatches the brokers' questions about transactions of a producer group to this member. The
     * group itself is registered by {@link #registerProducer}.
     *
     * @throws ClientConfigException if this client already has such a member of the group
     */
    public Registration registerTransactions(String producerGroup, TransactionMember member) {
        requireNonNull(producerGroup, "producerGroup");
        requireNonNull(member, "member");
        requireOpen();
        members.addTransactions(producerGroup, member);
        return () -> members.removeTransactions(producerGroup, member);
    }

    /**
     * Adds a consumer to the heartbeats and dispatches broker requests to it. Closing the
     * registration removes it and unregisters it from the brokers, which may take up to a second.
     *
     * @throws ClientConfigException if this client already has a consumer of the group
     */
    public Registration registerConsumer(ConsumerMember member) {
        requireNonNull(member, "member");
        requireOpen();
        members.addConsumer(member);
        timer.execute(heartbeats::beatNow);
        return once(
                () -> {
                    if (members.removeConsumer(member)) {
                        signOff(heartbeats.unregister("", member.group()));
                    }
                });
    }

    /** Whether the calling thread belongs to this client, so that it must not wait for responses. */
    public boolean isOwnThread() {
        return loops.isIoThread() || timer.isCurrent();
    }

    /** Whether {@link #close} was called. */
    public boolean isClosed() {
        return closed.get();
    }

    /**
     * Unregisters remaining members, closes all connections and stops the threads. Requests in
     * flight fail. Must not be called from a thread of this client.
     */
    @Override
    public void close() {
        if (closed.get()) {
            return;
        }
        for (String group : members.producerGroups()) {
            signOff(heartbeats.unregister(group, ""));
        }
        for (String group : members.consumerGroups()) {
            signOff(heartbeats.unregister("", group));
        }
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        timer.close();
        client.close();
        toOthers.ifPresent(RemotingClient::close);
        if (ownsLoops) {
            loops.close();
        }
        log.info("client closed clientId={}", clientId);
    }

    private void requireOpen() {
        if (closed.get()) {
            throw closedError();
        }
    }

    private ClientClosedException closedError() {
        return new ClientClosedException("client '" + clientId + "'");
    }

    /** A broker that does not respond notices the closed connection. */
    private static void signOff(CompletableFuture<Void> done) {
        try {
            done.get(UNREGISTER_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            log.debug("not every broker confirmed that a group left", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Registration once(Runnable takeBack) {
        AtomicBoolean done = new AtomicBoolean();
        return () -> {
            if (done.compareAndSet(false, true)) {
                takeBack.run();
            }
        };
    }

    private static Supplier<Credentials> credentialsOfProcess() {
        try {
            Credentials found = Credentials.fromEnvironment();
            return () -> found;
        } catch (IllegalArgumentException e) {
            throw new ClientConfigException(e.getMessage());
        }
    }

    private static ClientTls tlsOfProcess() {
        try {
            return ClientTls.ofProcess();
        } catch (ConfigException e) {
            throw new ClientConfigException(e.getMessage());
        }
    }

    private static String randomInstance() {
        return ProcessHandle.current().pid()
                + "#"
                + Long.toUnsignedString(ThreadLocalRandom.current().nextLong(), 36);
    }

    /** Sends a heartbeat over each new connection: a broker forgets a client with its connection. */
    private final class NewConnections implements ConnectionListener {
        @Override
        public void onOpen(Connection connection) {
            long openedNanos = clock.nanoTime();
            timer.execute(() -> heartbeats.onConnected(connection.remoteAddress(), openedNanos));
        }

        @Override
        public void onClose(Connection connection) {}
    }

    /** Settings of a client. Threads: confined to its creator. */
    public static final class Builder {
        private static final int MAX_IO_THREADS = 64;

        private record Others(Set<String> addresses, ClientTls tls, Credentials credentials) {}

        private Optional<Others> others = Optional.empty();
        private String nameServers = "";
        private Optional<Supplier<Credentials>> credentials = Optional.empty();
        private Optional<ClientTls> tls = Optional.empty();
        private String name = "apogeemq-client";
        private String instanceName = "";
        private int ioThreads = 1;
        private EventLoops loops; // null: own ones
        private Duration requestTimeout = Duration.ofSeconds(3);
        private Duration routeRefresh = Duration.ofSeconds(30);
        private Duration heartbeatInterval = Duration.ofSeconds(30);
        private Clock clock = Clock.SYSTEM;
        private Optional<Caller> caller = Optional.empty();
        private Optional<Supplier<String>> laterNameServers = Optional.empty();

        private Builder() {}

        /**
         * Addresses of the NameServers, {@code host:port;host:port}. Defaults to the system
         * property {@code rocketmq.namesrv.addr}, else the environment variable {@code
         * NAMESRV_ADDR}.
         */
        public Builder nameServers(String addresses) {
            nameServers = requireNonNull(addresses, "addresses").trim();
            laterNameServers = Optional.empty();
            return this;
        }

        /** The same for a list that changes. The supplier is asked for each request, and must not block. */
        public Builder changingNameServers(Supplier<String> addresses) {
            nameServers(addresses.get());
            laterNameServers = Optional.of(addresses);
            return this;
        }

        /**
         * Signs all requests. Defaults to {@link Credentials#fromEnvironment()}; {@link
         * Credentials#NONE} signs nothing.
         */
        public Builder credentials(Credentials fixed) {
            requireNonNull(fixed, "fixed");
            return credentials(() -> fixed);
        }

        /** Signs with credentials that change. They are fetched for each request, which must not block. */
        public Builder credentials(Supplier<Credentials> current) {
            credentials = Optional.of(requireNonNull(current, "current"));
            return this;
        }

        /** Whether and how to connect with TLS. Defaults to {@link ClientTls#ofProcess()}. */
        public Builder tls(ClientTls settings) {
            tls = Optional.of(requireNonNull(settings, "settings"));
            return this;
        }

        /**
         * Reaches some brokers with other TLS and credentials, for a tool in a mixed cluster. Neither side sees the other's.
         *
         * @param addresses as the brokers announce them
         */
        public Builder otherBrokers(
                Set<String> addresses, ClientTls theirTls, Credentials theirCredentials) {
            others =
                    Optional.of(
                            new Others(
                                    Set.copyOf(addresses),
                                    requireNonNull(theirTls, "theirTls"),
                                    requireNonNull(theirCredentials, "theirCredentials")));
            return this;
        }

        /** Prefix of the names of the client's threads. */
        public Builder name(String prefix) {
            name = requireNonNull(prefix, "prefix");
            return this;
        }

        /**
         * The part of the client id after the address; by default the process id and a random
         * number, which makes it unique.
         */
        public Builder instanceName(String fixed) {
            instanceName = requireNonNull(fixed, "fixed");
            return this;
        }

        /** Number of io threads: 1 unless one core is not enough for the traffic. */
        public Builder ioThreads(int count) {
            if (count < 1 || count > MAX_IO_THREADS) {
                throw new ClientConfigException(
                        "ioThreads '" + count + "' must be 1 to " + MAX_IO_THREADS);
            }
            ioThreads = count;
            return this;
        }

        /** Uses the application's event loops; close them after this client. */
        public Builder eventLoops(EventLoops shared) {
            loops = requireNonNull(shared, "shared");
            return this;
        }

        /** Timeout of a request that is neither a send nor a pull; 3 seconds. */
        public Builder requestTimeout(Duration timeout) {
            requestTimeout = positive("requestTimeout", timeout);
            return this;
        }

        /** How often all known routes are refreshed; 30 seconds. */
        public Builder routeRefreshInterval(Duration interval) {
            routeRefresh = positive("routeRefreshInterval", interval);
            return this;
        }

        /** How often brokers get a heartbeat; 30 seconds, they forget a client after 120. */
        public Builder heartbeatInterval(Duration interval) {
            heartbeatInterval = positive("heartbeatInterval", interval);
            return this;
        }

        /** Another clock, for tests. */
        public Builder clock(Clock source) {
            clock = requireNonNull(source, "source");
            return this;
        }

        /** Sends all requests another way than over sockets, for the simulation. */
        Builder caller(Caller other) {
            caller = Optional.of(other);
            return this;
        }

        /**
         * Starts the client. It connects on the first request.
         *
         * @throws ClientConfigException if there is no valid NameServer address, or the
         *     credentials of the environment or the files for TLS are unusable
         */
        public ClientConnections build() {
            ClientConnections connections = new ClientConnections(this);
            try {
                connections.client.prepareTls();
                connections.toOthers.ifPresent(RemotingClient::prepareTls);
            } catch (TlsException e) {
                connections.close();
                throw new ClientConfigException(e.getMessage());
            }
            return connections;
        }

        /**
         * Returns the shared connections, or else starts a client.
         *
         * @throws ClientConfigException if credentials or TLS are set here, which shared connections would ignore
         */
        public ClientConnections buildUnless(Optional<ClientConnections> shared) {
            if (shared.isPresent() && credentials.isPresent()) {
                throw new ClientConfigException(
                        "shared connections sign with their own credentials; set them on"
                                + " ClientConnections.builder()");
            }
            if (shared.isPresent() && tls.isPresent()) {
                throw new ClientConfigException(
                        "shared connections have their own TLS; set it on"
                                + " ClientConnections.builder()");
            }
            return shared.orElseGet(this::build);
        }

        private static Duration positive(String setting, Duration value) {
            if (value.isZero() || value.isNegative()) {
                throw new ClientConfigException(setting + " '" + value + "' must be positive");
            }
            return Durations.bounded(value);
        }
    }
}
