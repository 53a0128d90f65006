package io.apogeemq.remoting.client;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the servers that deserve a second attempt, because opening the connection has used up the first.
 * A cold TLS handshake does that, and goes on while the next server is asked. A dead or hung server gets none:
 * its connection opens at once or never.
 *
 * <p>Threads: one step of one request at a time.
 */
public final class LateConnections {
    private final Caller caller;
    private final Clock clock;
    private final Map<String, Long> halfTimeNanos = new LinkedHashMap<>(); // of failed attempts
    private final Set<String> taken = new HashSet<>();

    public LateConnections(Caller caller, Clock clock) {
        this.caller = caller;
        this.clock = clock;
    }

    public void noteFailure(String address, long beganNanos, Duration timeout) {
        halfTimeNanos.put(address, beganNanos + timeout.toNanos() / 2);
    }

    /** Returns each such server once. */
    public Optional<String> take() {
        for (String failed : halfTimeNanos.keySet()) {
            if (caller.hasConnectedWithin(failed, sinceHalfTime(failed)) && taken.add(failed)) {
                return Optional.of(failed);
            }
        }
        return Optional.empty();
    }

    /** For when all have failed: a server whose handshake this process has yet to finish, as on a busy machine. */
    public Optional<String> unfinished() {
        return halfTimeNanos.keySet().stream()
                .filter(
                        it ->
                                !taken.contains(it)
                                        && caller.isFinishingHandshake(it, sinceHalfTime(it)))
                .findFirst();
    }

    private Duration sinceHalfTime(String address) {
        return Duration.ofNanos(clock.nanoTime() - halfTimeNanos.get(address));
    }
}
