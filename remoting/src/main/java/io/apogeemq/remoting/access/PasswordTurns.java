package io.apogeemq.remoting.access;

import io.apogeemq.common.access.IpAddress;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows down guessing. After {@value #FREE_MISSES} wrong passwords for one name from one address,
 * further passwords wait for their turn, until a minute passes without a wrong one. They wait before
 * they are checked: if only refusals were late, silence would tell that a guess is wrong.
 *
 * <p>Names and addresses are hashed to a fixed number of lanes. So the memory is fixed, no flood of
 * names makes it forget one, and an unknown name is treated like a user's. Sharing a lane only delays.
 *
 * <p>Threads: safe for any thread; never blocks. Each lane is guarded by itself.
 */
public final class PasswordTurns {
    public static final int FREE_MISSES = 10;

    private static final Logger log = LoggerFactory.getLogger(PasswordTurns.class);
    private static final long MEMORY_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int LANE_BITS = 14;

    private final Clock clock;
    private final int lanesPerAddress;
    private final Executor afterPause;
    private final LogThrottle warnings;
    private final long seed = ThreadLocalRandom.current().nextLong(); // so nobody picks a lane
    private final AtomicReferenceArray<Lane> lanes = new AtomicReferenceArray<>(1 << LANE_BITS);

    /**
     * @param pause after a turn with a wrong password
     * @param lanesPerAddress how many names one address can guess at the same time
     */
    public PasswordTurns(Duration pause, int lanesPerAddress, Clock clock) {
        this.clock = clock;
        this.lanesPerAddress = lanesPerAddress;
        this.afterPause =
                CompletableFuture.delayedExecutor(
                        pause.toMillis(), TimeUnit.MILLISECONDS, Runnable::run);
        this.warnings = new LogThrottle(Duration.ofSeconds(1), clock);
    }

    /** The lane in which this password has to wait; null if it may be checked now. Hot: no lock. */
    public Lane slowed(String name, IpAddress from) {
        Lane lane = lanes.get(indexOf(name, from));
        return lane != null && lane.misses == FREE_MISSES && lane.isRecent() ? lane : null;
    }

    /** @param isUser whether the name may be logged. An unknown one could be a mistyped password. */
    public void countWrong(String name, boolean isUser, IpAddress from) {
        Lane lane = lanes.updateAndGet(indexOf(name, from), it -> it == null ? new Lane() : it);
        if (lane.miss() && warnings.pass() != LogThrottle.SUPPRESSED) {
            log.warn(
                    "too many wrong passwords, slowing down their checks user={} peer={}",
                    isUser ? name : "",
                    from);
        }
    }

    private int indexOf(String name, IpAddress from) {
        // One machine has a whole IPv6 network of 64 bits. For IPv4, those bits are 0.
        long network = from.high() == 0 ? from.low() : from.high();
        int first = mixed(network);
        return (first + mixed(name.hashCode()) % lanesPerAddress) % lanes.length();
    }

    private int mixed(long value) {
        long once = (value ^ seed) * 0x9E3779B97F4A7C15L;
        return (int) ((once ^ once >>> 32) * 0xBF58476D1CE4E5B9L >>> (Long.SIZE - LANE_BITS));
    }

    /** The passwords that are checked one after another. */
    public final class Lane {
        private final Set<CompletableFuture<Runnable>> newcomers = new LinkedHashSet<>();
        private final Set<CompletableFuture<Runnable>> repeaters = new LinkedHashSet<>();
        private volatile int misses;
        private volatile long lastMissNanos;
        private long turn; // the number of the one that is running
        private boolean isTaken;

        private Lane() {}

        /**
         * Completes, on any thread, when one password may be checked. The caller runs the result if
         * that password was right, which spares the next one the pause. Cancelling leaves the lane.
         *
         * @param hasMissed whether its connection has sent a wrong password before. Those share every
         *     other turn, so a crowd with an outdated password does not hold up a new connection.
         */
        @SuppressWarnings("FutureReturnValueIgnored") // leaving can't fail
        public CompletableFuture<Runnable> awaitTurn(boolean hasMissed) {
            var place = new CompletableFuture<Runnable>();
            place.whenComplete((granted, cancelled) -> leave(place));
            long idleTurn;
            synchronized (this) {
                (hasMissed ? repeaters : newcomers).add(place);
                if (isTaken) {
                    return place;
                }
                idleTurn = turn;
            }
            endTurn(idleTurn);
            return place;
        }

        private synchronized void leave(CompletableFuture<Runnable> place) {
            newcomers.remove(place);
            repeaters.remove(place);
        }

        private void endTurn(long ended) {
            CompletableFuture<Runnable> next;
            synchronized (this) {
                if (turn != ended) {
                    return;
                }
                turn++;
                boolean isOfNewcomers =
                        repeaters.isEmpty() || (turn % 2 == 0 && !newcomers.isEmpty());
                Set<CompletableFuture<Runnable>> waiting = isOfNewcomers ? newcomers : repeaters;
                isTaken = !waiting.isEmpty();
                if (!isTaken) {
                    return;
                }
                next = waiting.iterator().next();
                waiting.remove(next);
            }
            Runnable end = () -> endTurn(ended + 1);
            afterPause.execute(end);
            next.complete(end);
        }

        /** Whether the lane is slowed from now on. */
        private synchronized boolean miss() {
            int before = isRecent() ? misses : 0;
            lastMissNanos = clock.nanoTime();
            misses = Math.min(before + 1, FREE_MISSES);
            return before + 1 == FREE_MISSES;
        }

        private boolean isRecent() {
            return clock.nanoTime() - lastMissNanos < MEMORY_NANOS;
        }
    }
}
