package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks whether a registered broker is alive before another one replaces it: the connection of a
 * host that lost power looks open for minutes.
 *
 * <p>Threads: registry; the broker's response is passed on to it.
 */
public final class LifeCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A master that steps down needs a moment to register as a slave. */
    private static final Duration STEP_DOWN = Duration.ofMillis(500);

    private final RegistryThread registry;
    private final Set<Connection> asked = new HashSet<>();

    /** Results are delivered on this thread. */
    public LifeCheck(RegistryThread registry) {
        this.registry = registry;
    }

    /**
     * Reports whether the broker is alive. If a check is already running the broker counts as
     * alive.
     */
    void ask(LiveBroker broker, Consumer<Boolean> answer) {
        Connection connection = broker.connection();
        if (!asked.add(connection)) {
            answer.accept(true);
            return;
        }
        // Any request will do: "not supported" is a response too.
        connection
                .call(RemotingCommand.request(RequestCode.BROKER_HEARTBEAT), TIMEOUT)
                .whenComplete(
                        (response, failure) -> {
                            if (response != null) {
                                response.release();
                            }
                            boolean isAlive =
                                    response != null
                                            || failure instanceof RemotingException.TooManyInFlight;
                            registry.later(
                                    isAlive ? STEP_DOWN : Duration.ZERO,
                                    () -> {
                                        asked.remove(connection);
                                        answer.accept(isAlive);
                                    });
                        });
    }
}
