package io.apogeemq.broker.feature;

import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Server;
import io.apogeemq.remoting.server.ServerConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The ports on which the declared requests are served. A slave, or a master that has handed over, passes them on to its next
 * role with the connections open, so that consumers stay members of their groups.
 *
 * <p>Threads: one at a time.
 */
public final class ClientPorts implements AutoCloseable {
    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(500);

    private final Server server;
    private final FeatureHost host;
    private boolean isPassedOn;
    private boolean isClosed;

    /** Call after the last request is declared. */
    public ClientPorts(FeatureHost host, String bindAddress, Optional<ClientPorts> passedOn) {
        ProcessorTable requests = host.requests();
        ConnectionListener listener = host::disconnected;
        int port = host.identity().port();
        ServerConfig config = ServerConfig.of(bindAddress, List.of(port, port - 2));
        server =
                passedOn.map(it -> it.server)
                        .orElseGet(() -> host.machine().server(config, requests, listener));
        host.onStart(passedOn.isPresent() ? () -> server.serve(requests, listener) : server::start);
        host.onStop("server", this::closeUnlessPassedOn);
        this.host = host;
    }

    /** Gives the next role the parts that last {@link Lasting#withPorts with the ports}. Call before it has features. */
    public void bequeath(FeatureHost next) {
        next.guard().succeed(host.guard());
        host.lasting()
                .forEach(
                        (key, part) -> {
                            if (key.outlastsStore()) {
                                next.lasting().put(key, part);
                            }
                        });
    }

    /** Keeps the ports open when the host is closed. */
    public void passOn() {
        isPassedOn = true;
    }

    public boolean isOpen() {
        return !isClosed;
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
