package io.apogeemq.broker.send;

import io.apogeemq.broker.config.DelayKeys;
import io.apogeemq.broker.config.DelayKeys.StartDeliverTime;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.message.ByteSearch;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the delivery time that clients of the clouds put into {@code __STARTDELIVERTIME}. Apache's broker ignores that property,
 * so by default no message is refused for it: one that can't wait arrives at once, and is reported.
 *
 * <p>Threads: safe for any thread. Errors: {@link RequestRefused}.
 */
final class StartTimes {
    private static final Logger log = LoggerFactory.getLogger(StartTimes.class);
    private static final byte[] NAME =
            PropertyKeys.START_DELIVER_TIME.getBytes(StandardCharsets.US_ASCII);
    private static final String IN_BATCH = "it is in a batch";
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

    /** The time in a value of the property; 0 if it is no number. */
    static long parse(byte[] text, int start, int length) {
        try {
            return Long.parseLong(new String(text, start, length, StandardCharsets.US_ASCII));
        } catch (NumberFormatException e) {
            return 0;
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

    /** Takes one property of a message in a batch. Hot. */
    void checkInBatch(String topic, byte[] text, int start, int end) {
        int value = start + NAME.length + 1;
        if (value < end
                && text[value - 1] == MessageProperties.NAME_END
                && Arrays.equals(text, start, value - 1, NAME, 0, NAME.length)
                && isAhead(topic, parse(text, value, end - value))) {
            cannotWait(topic, IN_BATCH);
        }
    }

    /** Takes all properties of a message in a packed batch. Hot: few have a V, which is quick to find. */
    void checkInPacked(String topic, ByteBuffer text, int at, int length) {
        if (ByteSearch.first(text, at, at + length, (byte) 'V') == at + length) {
            return;
        }
        long found = PropertyScanner.find(text, at, length, NAME);
        if (found != PropertyScanner.NOT_FOUND) {
            byte[] value = new byte[PropertyScanner.length(found)];
            text.get(PropertyScanner.position(found), value);
            if (isAhead(topic, parse(value, 0, value.length))) {
                cannotWait(topic, IN_BATCH);
            }
        }
    }

    /** Refuses the message, or notes that it arrives at once. */
    void cannotWait(String topic, String why) {
        if (mode() == StartDeliverTime.STRICT) {
            throw IllegalMessage.illegal(
                    "the message can't wait for its __STARTDELIVERTIME, because "
                            + why
                            + " (startDeliverTime=STRICT)");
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
