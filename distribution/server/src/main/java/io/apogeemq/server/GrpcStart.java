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
import io.apogeemq.monitoring.MetricSource;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.server.PortUnavailable;
import io.apogeemq.remoting.transport.EventLoops;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Puts a gRPC gateway beside a broker. Only this class names the gateway, so a broker without one loads nothing of it. */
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
                        (int) values.bytes(BrokerConfigKeys.MAX_MESSAGE_SIZE),
                        broker.address(),
                        StandaloneServer.localAddress(bindAddress) + ':' + broker.port(),
                        () -> LookupKeys.nameServers(broker.settings()),
                        AccessConfig.of(values).innerCredentials().orElse(Credentials.NONE)),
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
        report.accept(
                out -> {
                    GatewayUsage now = gateway.usage();
                    GrpcMetrics.collect(now.connections(), now.bytes(), now.refusedCalls(), out);
                });
        if (isDemanded) {
            serving.join();
        }
        String host =
                StandaloneServer.localAddress(
                        broker.settings().text(BrokerConfigKeys.BIND_ADDRESS));
        return Optional.of(
                "gRPC endpoint: "
                        + (host.contains(":") ? '[' + host + ']' : host)
                        + ':'
                        + gateway.port());
    }
}
