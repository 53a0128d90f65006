package io.apogeemq.remoting.tls;

import io.apogeemq.common.concurrent.Clock;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The addresses that are connected without TLS, and the {@value #MAX_FORMER} that were so most recently. One that is forgotten
 * has left before all those, so the rest still shows how long it has been quiet.
 *
 * <p>Threads: safe for any thread.
 */
public final class PlaintextPeers {
    private static final int MAX_FORMER = 1000;

    private final Clock clock;
    private final long startNanos;
    private final Map<InetAddress, Integer> connections = new HashMap<>(); // guarded by this
    private final Map<InetAddress, Long> leftNanos =
            new LinkedHashMap<>(); // guarded by this; oldest first

    /**
     * One moment's view.
     *
     * @param former milliseconds since each address has left
     * @param notedMillis for how long they have been noted
     */
    public record Seen(List<String> connected, Map<String, Long> former, long notedMillis) {}

    PlaintextPeers(Clock clock) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
    }

    synchronized void connected(InetAddress peer) {
        connections.merge(peer, 1, Integer::sum);
    }

    synchronized void left(InetAddress peer) {
        connections.computeIfPresent(peer, (any, count) -> count > 1 ? count - 1 : null);
        served(peer);
    }

    /** Notes a single request. */
    synchronized void served(InetAddress peer) {
        leftNanos.remove(peer);
        leftNanos.put(peer, clock.nanoTime());
        if (leftNanos.size() > MAX_FORMER) {
            leftNanos.remove(leftNanos.keySet().iterator().next());
        }
    }

    synchronized Seen seen() {
        long now = clock.nanoTime();
        Map<String, Long> former = new TreeMap<>();
        leftNanos.forEach(
                (peer, nanos) ->
                        former.put(
                                peer.getHostAddress(), TimeUnit.NANOSECONDS.toMillis(now - nanos)));
        return new Seen(
                connections.keySet().stream().map(InetAddress::getHostAddress).sorted().toList(),
                former,
                TimeUnit.NANOSECONDS.toMillis(now - startNanos));
    }
}
