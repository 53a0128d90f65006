package io.apogeemq.broker.relay;

import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells the connections of producers from all others, and those of clients from those of servers and tools. A consumer's
 * stays open while the store is closed only if the log keeps all that it has read.
 *
 * <p>Threads: any.
 */
final class ConnectionUses {
    /** What a connection was used for. A later constant replaces an earlier one. */
    enum Use {
        HEARTBEATS,
        SENDING,
        CONSUMING,
        OTHER;

        static Use of(int code) {
            if (code == RequestCode.HEART_BEAT) {
                return HEARTBEATS;
            }
            if (code == RequestCode.PULL_MESSAGE
                    || code == RequestCode.LITE_PULL_MESSAGE
                    || code == RequestCode.POP_MESSAGE) {
                return CONSUMING;
            }
            return RequestCode.carriesMessages(code) || code == RequestCode.END_TRANSACTION
                    ? SENDING
                    : OTHER;
        }
    }

    /** @param hasTraffic whether it has sent, consumed or announced a client, which tools don't */
    private record Seen(Use use, boolean hasTraffic, boolean isClient) {
        Seen and(Seen next) {
            return new Seen(
                    use.compareTo(next.use) < 0 ? next.use : use,
                    hasTraffic || next.hasTraffic,
                    isClient || next.isClient);
        }
    }

    private final Map<Connection, Seen> uses = new ConcurrentHashMap<>();

    /** Hot: usually one lookup. */
    void note(Use use, RemotingCommand request, Reply reply) {
        Connection connection = reply.connection();
        Seen known = uses.get(connection);
        boolean isTraffic = use != Use.OTHER;
        if (known == null || known.use.compareTo(use) < 0 || (isTraffic && !known.hasTraffic)) {
            var now = new Seen(use, isTraffic, isTraffic && goesByRoutes(request, reply));
            uses.merge(connection, now, Seen::and);
            if (!connection.isOpen()) {
                forget(connection);
            }
        }
    }

    /** Servers, such as gateways and other relays, look for the master themselves. */
    static boolean goesByRoutes(RemotingCommand request, Reply reply) {
        return !reply.rights().isServer() && !request.fields().has(Forwarded.ADDRESS);
    }

    boolean hasClients() {
        return uses.values().stream().anyMatch(Seen::isClient);
    }

    void forget(Connection connection) {
        uses.remove(connection);
    }

    /** Completes when each io thread has done that, and so has left the handlers that it was in. */
    CompletableFuture<Void> closeAllButProducers(boolean keepsConsumers) {
        return Futures.allOf(
                uses.keySet().stream()
                        .sorted(
                                Comparator.comparing(
                                        Connection::remoteText)) // a simulation must repeat itself
                        .map(
                                it ->
                                        CompletableFuture.runAsync(
                                                () -> closeOrKeep(it, keepsConsumers),
                                                it.ioThread())));
    }

    private void closeOrKeep(Connection connection, boolean keepsConsumers) {
        Seen seen = uses.get(connection);
        if (!keepsConsumers && seen != null && seen.use != Use.SENDING) {
            connection.close();
        }
    }
}
