package io.apogeemq.console.session;

import io.apogeemq.common.concurrent.Clock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;

/**
 * Limits guessing. It counts by address and not by name, so that nobody can lock another user out
 * from afar.
 *
 * <p>Threads: guarded by itself.
 */
final class WrongPasswords {
    static final Duration WINDOW = Duration.ofMinutes(1);
    static final int MAX_PER_ADDRESS = 10;
    static final int MAX_IN_ALL = 300;

    /** One machine has a whole IPv6 network of this size. */
    private static final int NETWORK_BYTES = 8;

    private record Miss(String source, long nanos) {}

    private final Clock clock;
    private final Deque<Miss> misses = new ArrayDeque<>();

    WrongPasswords(Clock clock) {
        this.clock = clock;
    }

    /** Whether no password from there may be looked at now, not even a right one. */
    synchronized boolean blocks(InetAddress peer) {
        long now = clock.nanoTime();
        while (!misses.isEmpty() && now - misses.getFirst().nanos() >= WINDOW.toNanos()) {
            misses.removeFirst();
        }
        String source = source(peer);
        return misses.size() >= MAX_IN_ALL
                || misses.stream().filter(it -> it.source().equals(source)).count()
                        >= MAX_PER_ADDRESS;
    }

    synchronized void count(InetAddress peer) {
        misses.addLast(new Miss(source(peer), clock.nanoTime()));
    }

    private static String source(InetAddress peer) {
        byte[] bytes = peer.getAddress();
        return HexFormat.of().formatHex(bytes, 0, Math.min(NETWORK_BYTES, bytes.length));
    }
}
