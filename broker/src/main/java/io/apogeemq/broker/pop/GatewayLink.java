package io.apogeemq.broker.pop;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells whether a gateway, or a slave that passes pops on, is still there. If its machine has lost power, its connection
 * stays open for minutes. So it is asked before it gets messages after a quiet time, and while it may hold leases.
 *
 * <p>A silent gateway may only be cut off, and its consumers may still work. So no lease ends before its time.
 *
 * <p>Threads: {@link #renew} and {@link #isSilent} on any; the rest on the io thread of the connection.
 */
final class GatewayLink {
    /** No release knows this request, and each says so at once. */
    private static final int PROBE_CODE = 0;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(4);
    private static final long QUIET_MILLIS = 1000;
    private static final long CHECK_MILLIS = 10_000;

    private final Connection connection;
    private final Clock clock;
    private final AtomicBoolean isCheckPlanned = new AtomicBoolean();
    private volatile long heardNanos;
    private volatile long heldUntilNanos;
    private volatile boolean isSilent;
    private CompletableFuture<Void> probe; // null unless one is under way

    GatewayLink(Connection connection, Clock clock) {
        this.connection = connection;
        this.clock = clock;
    }

    Connection connection() {
        return connection;
    }

    /** Hot. */
    void heard() {
        heardNanos = clock.nanoTime();
        isSilent = false;
    }

    /** Whether it has not answered, and nothing has come since. */
    boolean isSilent() {
        return isSilent;
    }

    /** Whether it must be asked before it gets messages. Any thread. */
    boolean isQuiet() {
        return quietMillis() > QUIET_MILLIS;
    }

    private long quietMillis() {
        return connection.isInProcess() ? 0 : NANOSECONDS.toMillis(clock.nanoTime() - heardNanos);
    }

    boolean isBeingAsked() {
        return probe != null;
    }

    /** Completes on the io thread, when it is known whether it {@link #isSilent}. */
    CompletableFuture<Void> ask() {
        if (probe == null) {
            long askedNanos = clock.nanoTime();
            probe =
                    connection
                            .call(RemotingCommand.request(PROBE_CODE), PROBE_TIMEOUT)
                            .handleAsync(
                                    (answer, failure) -> {
                                        probe = null;
                                        if (failure == null) {
                                            answer.release();
                                            heard();
                                        } else if (heardNanos - askedNanos < 0) {
                                            isSilent = true;
                                        }
                                        return null;
                                    },
                                    connection.ioThread());
        }
        return probe;
    }

    /** Call when it gets a held lease. Any thread. */
    void hold(long millis) {
        heldUntilNanos = clock.nanoTime() + MILLISECONDS.toNanos(millis);
        planCheck();
    }

    /** For how many more milliseconds a held lease lasts; 0 or less if it ends. Its time counts from the last sign of life. */
    long renew(long invisibleMillis) {
        long left = invisibleMillis - quietMillis();
        if (!isSilent) { // this broker may be the one that has stood still
            left = Math.max(left, Math.min(invisibleMillis, PROBE_TIMEOUT.toMillis()));
        }
        if (left > 0) {
            hold(invisibleMillis);
        }
        return left;
    }

    private void planCheck() {
        if (!isCheckPlanned.get()
                && !connection.isInProcess()
                && isCheckPlanned.compareAndSet(false, true)) {
            connection.ioThread().schedule(this::check, CHECK_MILLIS, MILLISECONDS);
        }
    }

    private void check() {
        isCheckPlanned.set(false);
        if (connection.isOpen() && heldUntilNanos - clock.nanoTime() > 0) {
            planCheck();
            if (isQuiet()) {
                ask();
            }
        }
    }
}
