package io.apogeemq.grpc;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.ThreadStackTrace;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.concurrent.BoundedExecutor;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.grpc.call.CallTracer;
import io.apogeemq.grpc.call.Client;
import io.apogeemq.grpc.call.Peers;
import io.apogeemq.grpc.call.RequestReader;
import io.apogeemq.grpc.call.Rpcs;
import io.apogeemq.grpc.call.Uploads;
import io.apogeemq.grpc.cluster.BrokerConnections;
import io.apogeemq.grpc.cluster.BrokerTrust;
import io.apogeemq.grpc.cluster.Cluster;
import io.apogeemq.grpc.cluster.GatewayReports;
import io.apogeemq.grpc.cluster.MasterWatch;
import io.apogeemq.grpc.cluster.NameServers;
import io.apogeemq.grpc.cluster.Routes;
import io.apogeemq.grpc.group.LiteSubscriptions;
import io.apogeemq.grpc.group.Registration;
import io.apogeemq.grpc.port.FrameBuffers;
import io.apogeemq.grpc.port.Handover;
import io.apogeemq.grpc.port.SharedPort;
import io.apogeemq.grpc.receive.Receive;
import io.apogeemq.grpc.receive.Settlements;
import io.apogeemq.grpc.route.RemotingLookups;
import io.apogeemq.grpc.route.RouteQueries;
import io.apogeemq.grpc.send.Decisions;
import io.apogeemq.grpc.send.Sends;
import io.apogeemq.grpc.telemetry.BrokerRequests;
import io.apogeemq.grpc.telemetry.Telemetry;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RequestDispatcher;
import io.apogeemq.remoting.tls.TlsServer;
import io.apogeemq.remoting.transport.Channels;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Wires the gateway: the list of RPCs, and grpc-java with its limits on the io threads of the process.
 *
 * <p>Threads: created and closed by one thread at a time.
 */
final class GatewayServer {
    private static final int MAX_CALLS_OF_A_CONNECTION = 4096;
    private static final int RESET_WINDOW_SECONDS = 10;
    private static final int PING_SECONDS = 30;
    private static final Duration DRAIN = Duration.ofSeconds(2);

    private final GatewayConfig config;
    private final EventLoops loops;
    private final RemotingClient remoting;
    private final RemotingClient ofLookups;
    private final Workers workers = new BoundedExecutor("grpc-unpack", 2, 4096);
    private final Handover handover = new Handover();
    private final BrokerTrust trust;
    private final RequestDispatcher lookups;
    private final Peers peers;
    private final MasterWatch masters;
    private final Server server;
    private final Future<?> sweeps;
    private final Optional<GatewayReports> reports; // a broker speaks for its own gateway

    GatewayServer(GatewayConfig config, int port, EventLoops loops) {
        LibraryLog.install();
        this.config = config;
        this.loops = loops;
        this.remoting =
                new RemotingClient(
                        ClientConfig.DEFAULT.withTls(loops.clientTls()),
                        loops.routing(),
                        ProcessorTable.NONE,
                        ConnectionListener.NONE);
        var nameServers =
                new NameServers(
                        config.nameServers(),
                        remoting.signingWith(config.credentials()),
                        Clock.SYSTEM);
        Routes routes = new Routes(nameServers, config.cluster(), Clock.SYSTEM);
        Optional<String> home = config.broker().map(GatewayConfig.Broker::localAddress);
        this.trust = new BrokerTrust(config.credentials(), config.demand(), home, Optional.empty());
        // Strangers can fill these connections, so gRPC's routes have others.
        this.ofLookups = remoting.child(loops.group().next(), ProcessorTable.NONE);
        this.lookups =
                new RequestDispatcher(
                        new RemotingLookups(
                                        new NameServers(
                                                config.nameServers(), ofLookups, Clock.SYSTEM))
                                .table(),
                        ConnectionListener.NONE,
                        loops.watch().refusals());
        this.peers =
                new Peers(
                        new Cluster(routes, home),
                        this::connect,
                        workers,
                        loops.budget(),
                        loops.watch().refusals(),
                        config.maxMessageBytes());
        this.masters =
                new MasterWatch(
                        nameServers,
                        routes,
                        loops.group(),
                        () -> peers.count() > 0,
                        peers::disconnect);
        this.server = start(rpcs(config.maxMessageBytes()));
        this.reports =
                home.isPresent()
                        ? Optional.empty()
                        : Optional.of(
                                new GatewayReports(
                                        port,
                                        config.cluster(),
                                        nameServers,
                                        remoting.signingWith(config.credentials()),
                                        loops));
        reports.ifPresent(GatewayReports::start);
        this.sweeps =
                loops.group()
                        .scheduleWithFixedDelay(
                                () -> {
                                    routes.sweep();
                                    peers.sweep();
                                },
                                1,
                                1,
                                TimeUnit.MINUTES);
    }

    private static Rpcs rpcs(IntSupplier maxMessageBytes) {
        Rpcs rpcs = new Rpcs();
        rpcs.unary(MessagingServiceGrpc.getQueryRouteMethod(), RouteQueries::route);
        rpcs.unary(MessagingServiceGrpc.getQueryAssignmentMethod(), RouteQueries::assignment);
        rpcs.stream(
                MessagingServiceGrpc.getTelemetryMethod(),
                RequestReader.withBulk(
                        TelemetryCommand.parser(),
                        TelemetryCommand.THREAD_STACK_TRACE_FIELD_NUMBER,
                        ThreadStackTrace.THREAD_STACK_TRACE_FIELD_NUMBER),
                (call, out) -> new Telemetry(call, out, maxMessageBytes));
        rpcs.unary(MessagingServiceGrpc.getHeartbeatMethod(), Registration::heartbeat);
        rpcs.unary(
                MessagingServiceGrpc.getNotifyClientTerminationMethod(),
                (call, request) -> Registration.termination(call));
        rpcs.unary(
                MessagingServiceGrpc.getSendMessageMethod(),
                RequestReader.withBulk(
                        SendMessageRequest.parser(),
                        SendMessageRequest.MESSAGES_FIELD_NUMBER,
                        Message.BODY_FIELD_NUMBER),
                new Sends(maxMessageBytes)::send);
        rpcs.unary(MessagingServiceGrpc.getEndTransactionMethod(), Decisions::endTransaction);
        rpcs.unary(MessagingServiceGrpc.getRecallMessageMethod(), Decisions::recall);
        rpcs.stream(
                MessagingServiceGrpc.getReceiveMessageMethod(),
                RequestReader.of(ReceiveMessageRequest.parser()),
                (call, out) -> new Receive(call, out, maxMessageBytes.getAsInt()));
        rpcs.unary(MessagingServiceGrpc.getSyncLiteSubscriptionMethod(), LiteSubscriptions::sync);
        rpcs.unary(MessagingServiceGrpc.getAckMessageMethod(), Settlements::ack);
        rpcs.unary(MessagingServiceGrpc.getChangeInvisibleDurationMethod(), Settlements::change);
        rpcs.unary(
                MessagingServiceGrpc.getForwardMessageToDeadLetterQueueMethod(),
                Settlements::deadLetter);
        return rpcs;
    }

    private Server start(Rpcs rpcs) {
        try {
            return NettyServerBuilder.forAddress(config.address())
                    .channelFactory(() -> handover)
                    .bossEventLoopGroup(loops.routing().group())
                    .workerEventLoopGroup(Handover.workers(loops.group()))
                    .withOption(ChannelOption.ALLOCATOR, loops.allocator())
                    .withChildOption(ChannelOption.ALLOCATOR, new FrameBuffers(loops.allocator()))
                    .withChildOption(ChannelOption.TCP_NODELAY, true)
                    .directExecutor()
                    .fallbackHandlerRegistry(rpcs)
                    .addTransportFilter(peers.filter())
                    .addStreamTracerFactory(CallTracer.factory(peers))
                    // No SDK compresses calls, and gRPC would unpack them on the io thread.
                    .decompressorRegistry(
                            DecompressorRegistry.emptyInstance()
                                    .with(io.grpc.Codec.Identity.NONE, false))
                    // No broker takes more. The tracer applies the present limit.
                    .maxInboundMessageSize(FrameDecoder.MAX_FRAME_BYTES)
                    .maxConcurrentCallsPerConnection(MAX_CALLS_OF_A_CONNECTION)
                    .flowControlWindow(Uploads.FIRST_WINDOW_BYTES)
                    // All calls of a client may reach their deadline together.
                    .maxRstFramesPerWindow(MAX_CALLS_OF_A_CONNECTION, RESET_WINDOW_SECONDS)
                    .handshakeTimeout(PING_SECONDS, TimeUnit.SECONDS)
                    // A dead client would hold its leases.
                    .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                    .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS)
                    // SDKs ping more often than gRPC allows by default, and without calls.
                    .permitKeepAliveTime(10, TimeUnit.SECONDS)
                    .permitKeepAliveWithoutCalls(true)
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private BrokerConnections connect(Client client, EventLoop ioThread) {
        IpAddress from = IpAddress.parse(client.lastAccepted().address());
        return new BrokerConnections(
                remoting.child(ioThread, BrokerRequests.of(client, config.maxMessageBytes())),
                config.clients().contains(from) ? trust : trust.forStranger(from),
                ioThread,
                config::dialled);
    }

    /** Serves a connection that the port has accepted. */
    void accept(Channel channel) {
        if (channel.isRegistered()) { // bytes are arriving, and must wait for gRPC's handlers
            SharedPort.sort(channel, loops.group(), this::serve, this::serve);
        } else {
            serve(channel);
        }
    }

    private void serve(Channel channel) {
        peers.add(channel);
        masters.wake();
        loops.tls().addTo(channel, TlsServer.Protocol.H2);
        if (!channel.isRegistered()) {
            loops.balancers().skipHeader(channel);
        }
        handover.pass(channel);
    }

    /** Serves a connection that may also be a remoting client's. */
    void acceptEither(Channel channel) {
        loops.balancers().skipHeader(channel);
        SharedPort.sort(
                channel,
                loops.group(),
                this::serve,
                it -> {
                    Channels.serve(it, loops, ConnectionOptions.DEFAULT, lookups);
                    SharedPort.resume(it);
                });
    }

    /** @param timer a thread that no disk can block */
    void setServing(boolean serves, EventLoop timer) {
        if (serves) {
            peers.takeClients();
        } else {
            timer.schedule(peers.sendAway(), DRAIN.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    GatewayUsage usage() {
        return new GatewayUsage(peers.count(), peers.bytesInUse(), peers.refusedCalls());
    }

    void close() {
        sweeps.cancel(false);
        peers.beginStop();
        server.shutdown(); // tells clients to make their next calls on a new connection
        peers.endWaitingCalls();
        try {
            if (!server.awaitTermination(DRAIN.toMillis(), TimeUnit.MILLISECONDS)) {
                server.shutdownNow().awaitTermination(DRAIN.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        Clock.SYSTEM.awaitEnd(peers.settled(), DRAIN);
        reports.ifPresent(GatewayReports::close);
        ofLookups.close();
        remoting.close();
        workers.close();
    }
}
