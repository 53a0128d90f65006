package io.apogeemq.broker.relay;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.transport.Connection;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Tells the connections of producers from all others. Only those can stay open while the store is
 * closed: a consumer's holds parts of the log, and must announce its subscriptions again.
 *
 * <p>Threads: any.
 */
final class ConnectionUses {
    /** What a connection was used for. A later constant replaces an earlier one. */
    enum Use {
        HEARTBEATS,
        SENDING,
        OTHER;

        static Use of(int code) {
            if (code == RequestCode.HEART_BEAT) {
                return HEARTBEATS;
            }
            return RequestCode.carriesMessages(code) || code == RequestCode.END_TRANSACTION
                    ? SENDING
                    : OTHER;
        }
    }

    private final Map<Connection, Use> uses = new ConcurrentHashMap<>();

    /** Hot: usually one lookup. */
    void note(Connection connection, Use use) {
        Use known = uses.get(connection);
        if (known == null || known.compareTo(use) < 0) {
            uses.merge(connection, use, (old, next) -> old.compareTo(next) < 0 ? next : old);
            if (!connection.isOpen()) {
                forget(connection);
            }
        }
    }

    void forget(Connection connection) {
        uses.remove(connection);
    }

    /** Completes when each io thread has done that, and so has left the handlers that it was in. */
    CompletableFuture<Void> closeAllButProducers(Consumer<Connection> onKept) {
        return CompletableFuture.allOf(
                uses.keySet().stream()
                        .sorted(
                                Comparator.comparing(
                                        Connection::remoteText)) // a simulation must repeat itself
                        .map(
                                it ->
                                        CompletableFuture.runAsync(
                                                () -> closeOrKeep(it, onKept), it.ioThread()))
                        .toArray(CompletableFuture[]::new));
    }

    private void closeOrKeep(Connection connection, Consumer<Connection> onKept) {
        if (uses.get(connection) == Use.SENDING) {
            onKept.accept(connection);
            note(connection, Use.SENDING);
        } else {
            connection.close();
        }
    }
}
