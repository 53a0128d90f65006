package io.apogeemq.server;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.GrpcKeys;
import io.apogeemq.broker.config.LookupKeys;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.GatewayConfig;
import io.apogeemq.grpc.GatewayUsage;
import io.apogeemq.grpc.cluster.BrokerTrust.Demand;
import io.apogeemq.monitoring.MetricSource;
import io.apogeemq.namesrv.route.PeerWatch;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.server.PortUnavailable;
import io.apogeemq.remoting.transport.EventLoops;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Starts a gRPC gateway, beside a broker or alone. Only this class names the gateway, so a broker without one loads nothing of it. */
public final class GrpcStart {
    private GrpcStart() {}

    /**
     * Opens the port of a broker's settings; the caller starts the gateway, and closes it before the broker.
     *
     * @throws PortUnavailable if the port is taken
     */
    public static Gateway open(BrokerServer broker, EventLoops loops) {
        ConfigValues values = broker.settings();
        String bindAddress = values.text(BrokerConfigKeys.BIND_ADDRESS);
        return new Gateway(
                new GatewayConfig(
                        new InetSocketAddress(bindAddress, GrpcKeys.port(values)),
                        broker::maxMessageBytes,
                        new GatewayConfig.Broker(
                                broker::isListedAs,
                                StandaloneServer.localAddress(bindAddress) + ':' + broker.port()),
                        () -> LookupKeys.nameServers(broker.settings()),
                        AccessConfig.of(values).innerCredentials().orElse(Credentials.NONE),
                        ClientAddresses.of(values)),
                loops);
    }

    /**
     * Starts a gateway, and returns the line that says where it is.
     *
     * @param isDemanded whether the start waits for the gateway, and fails without it. Otherwise the usual port
     *     may be taken: it is with a second process, which started before there was a gateway
     */
    static Optional<String> start(
            Parts parts,
            BrokerServer broker,
            EventLoops loops,
            boolean isDemanded,
            Runnable awaitBalancers,
            Consumer<MetricSource> report,
            Consumer<String> warn) {
        Gateway gateway;
        try {
            gateway = parts.add(open(broker, loops));
        } catch (PortUnavailable e) {
            if (isDemanded || GrpcKeys.port(broker.settings()) != GrpcKeys.USUAL_PORT) {
                throw e;
            }
            warn.accept("no gRPC clients are served: " + e.getMessage());
            return Optional.empty();
        }
        CompletableFuture<Void> serving = gateway.start();
        stayForClients(parts, gateway, awaitBalancers);
        report.accept(metrics(gateway));
        if (isDemanded) {
            serving.join();
        }
        return Optional.of("gRPC endpoint: " + address(broker.settings(), gateway.port()));
    }

    /**
     * Starts the gateway of {@code mqproxy}, and returns the lines that say where it is.
     *
     * @param limitOfBrokers the largest body that a broker of this process takes; 0 without any
     * @param authenticates whether it serves only brokers that check signatures
     * @param authorizes whether they must check rules, too
     * @param report is called when it serves
     */
    static List<String> startAlone(
            Parts parts,
            ConfigValues values,
            IntSupplier limitOfBrokers,
            Supplier<List<String>> nameServers,
            Credentials credentials,
            boolean authenticates,
            boolean authorizes,
            EventLoops loops,
            Runnable awaitBalancers,
            Consumer<MetricSource> report,
            Optional<PeerWatch> node) {
        String bindAddress = values.text(BrokerConfigKeys.BIND_ADDRESS);
        int ownLimit = (int) values.bytes(BrokerConfigKeys.MAX_MESSAGE_SIZE);
        int sharedPort = values.intOf(ProxyKeys.SHARED_PORT);
        Demand withoutRules = authenticates ? Demand.AUTHENTICATION : Demand.NOTHING;
        var config =
                new GatewayConfig(
                        new InetSocketAddress(bindAddress, values.intOf(ProxyKeys.GRPC_PORT)),
                        sharedPort == ProxyKeys.NO_PORT
                                ? Optional.empty()
                                : Optional.of(new InetSocketAddress(bindAddress, sharedPort)),
                        () -> Math.max(ownLimit, limitOfBrokers.getAsInt()),
                        Optional.empty(),
                        values.text(ProxyKeys.CLUSTER),
                        nameServers,
                        credentials,
                        authorizes ? Demand.AUTHORIZATION : withoutRules,
                        ClientAddresses.of(values));
        Gateway gateway = parts.add(new Gateway(config, loops));
        gateway.start().join();
        node.ifPresent(it -> it.steer(gateway::setServing));
        stayForClients(parts, gateway, awaitBalancers);
        report.accept(metrics(gateway));
        List<String> lines = new ArrayList<>();
        lines.add("gRPC endpoint: " + address(values, gateway.port()));
        gateway.sharedPort()
                .ifPresent(
                        port -> lines.add("routes for remoting clients: " + address(values, port)));
        return lines;
    }

    /** A balancer that still names this gateway would lead its clients to a closed port. */
    private static void stayForClients(Parts parts, Gateway gateway, Runnable awaitBalancers) {
        parts.add(
                () -> {
                    if (gateway.usage().connections() > 0) {
                        awaitBalancers.run();
                    }
                });
    }

    private static MetricSource metrics(Gateway gateway) {
        return out -> {
            GatewayUsage now = gateway.usage();
            GrpcMetrics.collect(now.connections(), now.bytes(), now.refusedCalls(), out);
        };
    }

    private static String address(ConfigValues values, int port) {
        String host = StandaloneServer.localAddress(values.text(BrokerConfigKeys.BIND_ADDRESS));
        return (host.contains(":") ? '[' + host + ']' : host) + ':' + port;
    }
}
