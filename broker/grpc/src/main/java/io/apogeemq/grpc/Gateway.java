package io.apogeemq.grpc;

import io.apogeemq.grpc.port.GrpcPort;
import io.apogeemq.remoting.server.PortUnavailable;
import io.apogeemq.remoting.tls.TlsException;
import io.apogeemq.remoting.tls.TlsServer;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves RocketMQ 5's gRPC clients on one port, with and without TLS.
 *
 * <p>Loading gRPC takes about as long as starting a broker, so it happens on a thread of its own. The port
 * is open from the beginning, and early connections wait.
 *
 * <p>Threads: created, started and closed by one thread. Close it before its {@link EventLoops}.
 */
public final class Gateway implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Gateway.class);

    private final GatewayConfig config;
    private final EventLoops loops;
    private final GrpcPort port;
    private final int portNumber;
    private final Optional<GrpcPort> shared;
    private final Thread starting = new Thread(this::serve, "grpc-start");
    private volatile CompletableFuture<GatewayServer> server; // null until it is started

    /**
     * Opens the port without serving yet.
     *
     * @throws PortUnavailable if it can't be bound
     */
    public Gateway(GatewayConfig config, EventLoops loops) {
        this.config = config;
        this.loops = loops;
        this.port = new GrpcPort(loops, config.address(), "grpcServerPort");
        this.portNumber = port.address().getPort();
        try {
            this.shared =
                    config.sharedAddress().map(it -> new GrpcPort(loops, it, "remotingListenPort"));
        } catch (PortUnavailable e) {
            port.close();
            throw e;
        }
    }

    /** Starts in the background; the future completes when calls are served. */
    public CompletableFuture<Void> start() {
        server = new CompletableFuture<>();
        starting.setDaemon(true);
        starting.start();
        return server.thenRun(() -> {});
    }

    private void serve() {
        try {
            GatewayServer started = new GatewayServer(config, portNumber, loops);
            port.accept(started::accept);
            shared.ifPresent(it -> it.accept(started::acceptEither));
            log.info(
                    "serving gRPC address={} port={}",
                    config.address().getHostString(),
                    portNumber);
            server.complete(started);
        } catch (RuntimeException | Error e) { // the boundary of this thread
            log.error("gRPC can't be started, and its port is closed port={}", portNumber, e);
            closePorts();
            loops.watch().tasks().ended("grpc-start", e);
            server.completeExceptionally(e);
            return;
        }
        try {
            loops.tls()
                    .prepareFor(
                            TlsServer.Protocol.H2); // most SDKs use it, and wait only three seconds
        } catch (TlsException e) {
            log.warn("gRPC clients can't use TLS: {}", e.getMessage());
        }
    }

    /** The actual port, also if 0 was configured. */
    public int port() {
        return portNumber;
    }

    /** The actual port that serves remoting clients too, while it is open. */
    public Optional<Integer> sharedPort() {
        return shared.map(it -> it.address().getPort());
    }

    /** Sends its clients away and refuses new ones, or takes them again. From one thread, once it serves. Never blocks. */
    public void setServing(boolean serves) {
        if (serves == port.isRefusing()) {
            port.setRefusing(!serves);
            server.join().setServing(serves, port.thread());
        }
    }

    private void closePorts() {
        port.close();
        shared.ifPresent(GrpcPort::close);
    }

    /** Callable from any thread, once it is started. */
    public GatewayUsage usage() {
        return server.isDone() && !server.isCompletedExceptionally()
                ? server.join().usage()
                : GatewayUsage.NONE;
    }

    /** Sends its clients elsewhere, ends the calls that wait, and gives the others a moment to finish. */
    @Override
    public void close() {
        closePorts();
        if (server != null) {
            server.exceptionally(logged -> null).join();
            server.thenAccept(GatewayServer::close);
            try {
                starting.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
