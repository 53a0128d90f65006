package io.apogeemq.broker.send;

import io.apogeemq.broker.config.DelayKeys;
import io.apogeemq.broker.config.DelayKeys.StartDeliverTime;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the delivery time that clients of the clouds put into {@code __STARTDELIVERTIME}. A message that can't wait
 * for it is refused. Under {@code startDeliverTime=LENIENT} it arrives at once, and is reported.
 *
 * <p>Threads: safe for any thread. Errors: {@link RequestRefused}.
 */
final class StartTimes {
    private static final Logger log = LoggerFactory.getLogger(StartTimes.class);

    /** Stands for a value that is no number. It lies further ahead than any message can wait. */
    static final long MALFORMED = Long.MAX_VALUE;

    private static final Duration REPORTED = Duration.ofDays(1);

    private record Early(String topic, String why, long nanos) {}

    private final LiveConfig live;
    private final Clock clock;
    private final LogThrottle warnings;
    private volatile Early latest; // null: none yet

    StartTimes(LiveConfig live, Clock clock) {
        this.live = live;
        this.clock = clock;
        this.warnings = new LogThrottle(Duration.ofMinutes(1), clock);
    }

    /** The number in a value of a property, or {@link #MALFORMED}. */
    static long parse(String value) {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            return MALFORMED;
        }
    }

    /** Whether a message should wait until then. A retry or a dead letter only carries the time of its original. */
    boolean isAhead(String topic, long millis) {
        return millis > 0
                && millis > clock.millis()
                && mode() != StartDeliverTime.OFF
                && !TopicName.isRetry(topic)
                && !TopicName.isDeadLetter(topic);
    }

    /** Refuses the message, or notes that it arrives at once. */
    void cannotWait(String topic, String why) {
        if (mode() == StartDeliverTime.STRICT) {
            throw IllegalMessage.illegal(
                    "the message can't wait for its __STARTDELIVERTIME, because "
                            + why
                            + "; change that, or set startDeliverTime=LENIENT to have such messages delivered at once");
        }
        latest = new Early(topic, why, clock.nanoTime());
        warnings.warn(
                log,
                "a message arrives before its __STARTDELIVERTIME; startDeliverTime=STRICT refuses such messages topic={} reason={}",
                topic,
                why);
    }

    Map<String, String> statusRows() {
        Early early = latest;
        return early == null || clock.nanoTime() - early.nanos > REPORTED.toNanos()
                ? Map.of()
                : Map.of(StatusKeys.EARLY_TOPIC, early.topic, StatusKeys.EARLY_REASON, early.why);
    }

    private StartDeliverTime mode() {
        return live.values().enumOf(DelayKeys.START_DELIVER_TIME, StartDeliverTime.class);
    }
}
