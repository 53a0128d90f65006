package io.apogeemq.grpc.cluster;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.vitals.ProcessWatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the brokers how a gateway fares that has a process of its own. Nothing else in a cluster knows that it exists.
 *
 * <p>Threads: owns {@code grpc-report}.
 */
public final class GatewayReports implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GatewayReports.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX_REFUSALS = 20;

    private final int port;
    private final String cluster;
    private final NameServers nameServers;
    private final Caller caller;
    private final ProcessWatch process;
    private final Loop thread;
    private volatile List<String> brokers = List.of();
    private long dueNanos = System.nanoTime(); // confined to the thread

    public GatewayReports(
            int port, String cluster, NameServers nameServers, Caller caller, EventLoops loops) {
        this.port = port;
        this.cluster = cluster;
        this.nameServers = nameServers;
        this.caller = caller;
        this.process = loops.watch();
        this.thread =
                loops.background()
                        .loop(
                                "grpc-report",
                                this::turn,
                                e -> log.error("the doctor will miss this gateway, restart it", e));
    }

    public void start() {
        thread.start();
    }

    private long turn() {
        if (System.nanoTime() - dueNanos >= 0) {
            dueNanos = System.nanoTime() + Vitals.Gateway.INTERVAL.toNanos();
            Clock.SYSTEM.awaitEnd(nameServers.brokers(cluster).whenComplete(this::found), TIMEOUT);
            report(false);
        }
        return Math.max(0, dueNanos - System.nanoTime());
    }

    private void found(TopicRouteData all, Throwable failure) {
        process.tasks().completed("routes", failure);
        if (failure == null) {
            brokers =
                    all.brokerDatas().stream()
                            .flatMap(it -> it.brokerAddrs().values().stream())
                            .toList();
        }
    }

    /** The answers don't matter: Apache's brokers refuse the report, and the next one follows soon. */
    private void report(boolean isStopping) {
        byte[] body = body(process.vitalsOfGateway(), isStopping, MAX_REFUSALS);
        Clock.SYSTEM.awaitEnd(Futures.allOf(brokers.stream().map(it -> send(it, body))), TIMEOUT);
    }

    /** Clients choose the names in refusals, and long ones must not silence the gateway. */
    private byte[] body(Vitals all, boolean isStopping, int refusals) {
        Vitals brief = all.withRefusals(all.refusals().stream().limit(refusals).toList());
        byte[] body = new Vitals.Gateway("", port, isStopping, 0, brief).toJson();
        return body.length <= Vitals.Gateway.MAX_BYTES || refusals == 0
                ? body
                : body(all, isStopping, refusals / 2);
    }

    private CompletableFuture<Void> send(String broker, byte[] body) {
        var request = RemotingCommand.request(RequestCode.REPORT_GATEWAY, body);
        return caller.call(broker, request, TIMEOUT).thenAccept(RemotingCommand::release);
    }

    @Override
    public void close() {
        thread.close();
        report(true);
    }
}
