package io.apogeemq.broker.feature;

import io.apogeemq.remoting.server.ConnectionLimit;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.ConnectionOptions;
import java.time.Duration;
import java.util.List;

/**
 * The ports on which the declared requests are served. A slave passes them on to its next role with
 * the connections open, so that consumers stay members of their groups.
 *
 * <p>Threads: one at a time.
 */
public final class ClientPorts implements AutoCloseable {
    private static final Lasting<Server> SERVER = new Lasting<>();
    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(500);

    private final Server server;
    private boolean isPassedOn;
    private boolean isClosed;

    /** Call after the last request is declared. */
    public ClientPorts(FeatureHost host, String bindAddress) {
        ProcessorTable requests = host.requests();
        ConnectionListener listener = new Disconnects(host);
        ServerConfig config = config(bindAddress, host.identity().port());
        server = SERVER.in(host, () -> host.machine().server(config, requests, listener));
        host.onStart(
                host.hasPredecessor() ? () -> server.serve(requests, listener) : server::start);
        host.onStop("server", this::closeUnlessPassedOn);
    }

    private static ServerConfig config(String bindAddress, int port) {
        return new ServerConfig(
                bindAddress,
                List.of(port, port - 2),
                ConnectionLimit.ofThisProcess(),
                ConnectionOptions.DEFAULT);
    }

    private record Disconnects(FeatureHost host) implements ConnectionListener {
        @Override
        public void onOpen(Connection connection) {}

        @Override
        public void onClose(Connection connection) {
            host.disconnected(connection);
        }
    }

    /** Keeps the ports open when the host is closed. */
    public void passOn() {
        isPassedOn = true;
    }

    private void closeUnlessPassedOn() {
        if (!isPassedOn) {
            close();
        }
    }

    /** Completes the requests in flight, and closes all connections. */
    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            server.drain(DRAIN_TIMEOUT);
            server.close();
        }
    }
}
