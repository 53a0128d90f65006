package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes brokers that left without unregistering: at once when their connection closes, else by a
 * periodic check for silent ones.
 *
 * <p>Threads: notified on io threads; changes the registry on its own thread.
 */
public final class BrokerDepartures implements ConnectionListener {
    private static final Logger log = LoggerFactory.getLogger(BrokerDepartures.class);

    private static final Duration MAX_LATENESS = Duration.ofSeconds(2);

    private final RouteTable routes;
    private final BrokerLiveness liveness;
    private final RegistryThread registry;

    /** Inactive until {@link #checkEvery} is called or a connection closes. */
    public BrokerDepartures(RouteTable routes, BrokerLiveness liveness, RegistryThread registry) {
        this.routes = routes;
        this.liveness = liveness;
        this.registry = registry;
    }

    /** Starts the periodic check. */
    public void checkEvery(Duration pause) {
        registry.every(pause, () -> check(pause));
    }

    /** A late check is left out: this process stood still, and heartbeats may wait in its sockets. */
    void check(Duration pause) {
        if (liveness.sinceLastCheck().compareTo(pause.plus(MAX_LATENESS)) <= 0) {
            removeSilent();
        }
    }

    @Override
    public void onOpen(Connection connection) {
        routes.clients().onOpen(connection);
    }

    @Override
    public void onClose(Connection connection) {
        routes.clients().onClose(connection);
        // Queued after pending registrations of this connection, so that none outlives it.
        registry.executeAlways(() -> removeAll(connection));
    }

    private void removeAll(Connection connection) {
        remove(liveness.registeredOver(connection), "connection closed");
    }

    void removeSilent() {
        List<LiveBroker> silent = liveness.silent();
        remove(silent, "silent for longer than its timeout");
        silent.forEach(broker -> broker.connection().close());
    }

    private void remove(List<LiveBroker> brokers, String reason) {
        for (LiveBroker broker : brokers) {
            if (routes.remove(broker.address(), broker.brokerName())) {
                log.info(
                        "broker removed cluster={} broker={} reason={}",
                        broker.address().cluster(),
                        broker,
                        reason);
            }
        }
    }
}
