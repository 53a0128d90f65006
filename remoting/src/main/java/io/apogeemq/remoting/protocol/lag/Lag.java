package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.admin.QueueProgress;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongBinaryOperator;
import java.util.stream.Stream;

/**
 * How far a group is behind in a queue, a topic or several. No figure is negative; an empty one is
 * unknown. Immutable.
 *
 * @param ready messages that no consumer has pulled yet
 * @param inFlight messages that are pulled, but not committed
 * @param lost messages that retention deleted before the group had consumed them
 * @param unreadable unconsumed messages in queues beyond {@code readQueueNums}
 * @param waitingRetries failed messages whose next attempt is still to come
 * @param oldestAgeMillis since the oldest unconsumed message was stored
 * @param catchUpMillis until nothing is left, at the recent pace; or {@link #NEVER}
 * @param retentionMillis until retention may delete an unconsumed message; or {@link #NEVER}
 */
@Wire.InOrder
public record Lag(
        long ready,
        long inFlight,
        @Wire.Sparse long lost,
        @Wire.Sparse long unreadable,
        OptionalLong waitingRetries,
        OptionalLong oldestAgeMillis,
        OptionalLong catchUpMillis,
        OptionalLong retentionMillis)
        implements BoundBody {

    /** In place of a time. */
    public static final long NEVER = Long.MAX_VALUE;

    /** Nothing is left to consume. */
    public static final Lag NONE =
            new Lag(
                    0,
                    0,
                    0,
                    0,
                    OptionalLong.of(0),
                    OptionalLong.of(0),
                    OptionalLong.of(0),
                    OptionalLong.of(NEVER));

    /** What the offsets of a queue tell. Brokers of RocketMQ 4 report no pull offset. */
    public static Lag of(QueueProgress queue) {
        long inFlight =
                Math.min(queue.behind(), Math.max(0, queue.pullOffset() - queue.consumerOffset()));
        OptionalLong unknown = OptionalLong.empty();
        return new Lag(
                queue.behind() - inFlight, inFlight, 0, 0, unknown, unknown, unknown, unknown);
    }

    /** Adds the counts, and takes the worst of each time. What one part doesn't know is unknown. */
    public static Lag sum(Stream<Lag> parts) {
        return parts.reduce(NONE, Lag::plus);
    }

    /** Messages in readable queues that the group has yet to commit. */
    public long behind() {
        return ready + inFlight;
    }

    /** The same with hidden queues and waiting retries. */
    public long unconsumed() {
        return behind() + unreadable + waitingRetries.orElse(0);
    }

    private Lag plus(Lag other) {
        return new Lag(
                ready + other.ready,
                inFlight + other.inFlight,
                lost + other.lost,
                unreadable + other.unreadable,
                combine(waitingRetries, other.waitingRetries, Long::sum),
                combine(oldestAgeMillis, other.oldestAgeMillis, Math::max),
                catchUpMillis.orElse(0) == NEVER || other.catchUpMillis.orElse(0) == NEVER
                        ? OptionalLong.of(NEVER)
                        : combine(catchUpMillis, other.catchUpMillis, Math::max),
                combine(retentionMillis, other.retentionMillis, Math::min));
    }

    private static OptionalLong combine(
            OptionalLong one, OptionalLong other, LongBinaryOperator how) {
        return one.isPresent() && other.isPresent()
                ? OptionalLong.of(how.applyAsLong(one.getAsLong(), other.getAsLong()))
                : OptionalLong.empty();
    }

    /** Whether messages have waited for so long, and the group needs more than 15 minutes to catch up. */
    public boolean isTooSlow(long patienceMillis) {
        return behind() > 0
                && oldestAgeMillis.orElse(0) >= patienceMillis
                && catchUpMillis.orElse(0) > Duration.ofMinutes(15).toMillis();
    }
}
