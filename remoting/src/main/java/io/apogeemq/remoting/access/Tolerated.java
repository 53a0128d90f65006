package io.apogeemq.remoting.access;

import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.protocol.guard.ToleratedClients.Refusable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The {@value #MAX_CLIENTS} clients whose requests {@code accessLogOnly} has let pass most recently.
 *
 * <p>Threads: safe for any thread.
 */
final class Tolerated {
    private static final int MAX_CLIENTS = 1000;

    private record Client(String user, IpAddress from) {}

    private record Latest(String reason, long nanos) {}

    private final Clock clock;
    private final long startNanos;
    private final Map<Client, Latest> clients =
            new LinkedHashMap<>(); // guarded by this; oldest first

    Tolerated(Clock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    long ageMillis() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNanos);
    }

    synchronized void note(String user, IpAddress from, String reason) {
        var client = new Client(user, from);
        clients.remove(client);
        clients.put(client, new Latest(reason, clock.nanoTime()));
        if (clients.size() > MAX_CLIENTS) {
            clients.remove(clients.keySet().iterator().next());
        }
    }

    synchronized List<Refusable> all() {
        long now = clock.nanoTime();
        return clients.entrySet().stream()
                .map(
                        it ->
                                new Refusable(
                                        it.getKey().user,
                                        it.getKey().from.toString(),
                                        it.getValue().reason,
                                        TimeUnit.NANOSECONDS.toMillis(now - it.getValue().nanos)))
                .toList();
    }
}
