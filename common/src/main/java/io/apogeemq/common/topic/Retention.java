package io.apogeemq.common.topic;

import io.apogeemq.common.config.DurationText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** How long a topic keeps its messages, if not for the broker's {@code fileReservedTime}. */
public final class Retention {

    /** Attribute: a duration such as {@code 2h} or {@code 400d}. */
    public static final String ATTRIBUTE = "retention";

    /** For whoever sets RocketMQ's attribute. Stores hold values of it that never deleted anything. */
    public static final String RESERVE_TIME_WARNING =
            "the attribute reserve.time has no effect on ApogeeMQ: set the attribute retention,"
                    + " such as +retention=2h";

    private Retention() {}

    /** Empty if the topic has the retention of its broker. */
    public static Optional<Duration> of(TopicConfig topic) {
        return TopicAttributes.RETENTION.in(topic.attributes());
    }

    /** The value of the attribute for a duration, in whole seconds. */
    public static String text(Duration retention) {
        return DurationText.exact(retention.truncatedTo(ChronoUnit.SECONDS));
    }

    /** Whether the topic keeps messages for longer than the log does, which needs an archive. */
    public static boolean isLongerThan(TopicConfig topic, Duration fileReservedTime) {
        return of(topic).filter(it -> it.compareTo(fileReservedTime) > 0).isPresent();
    }
}
