package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.config.DurationText;
import io.apogeemq.store.timer.TimerConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Settings of delayed messages, with RocketMQ's names. */
public final class DelayKeys {
    private static final int MOST_LEVELS = 1000;

    public static final ConfigKey MESSAGE_DELAY_LEVEL =
            ConfigKey.string("messageDelayLevel")
                    .defaultsTo("1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h")
                    .checkedBy(DelayKeys::problemWithLevels)
                    .means(
                            "delay of each level, level 1 first, each with its unit; failed"
                                    + " messages are retried after level 3, 4 and so on")
                    .build();

    public static final ConfigKey TIMER_MAX_DELAY =
            ConfigKey.duration("timerMaxDelaySec", TimeUnit.SECONDS)
                    .defaultsTo(TimeUnit.DAYS.toSeconds(40))
                    .range(1, TimeUnit.DAYS.toSeconds(3653))
                    .reloadable()
                    .means("how far ahead the delivery time of a message may be, at most ten years")
                    .build();

    public static final ConfigKey START_DELIVER_TIME =
            ConfigKey.oneOf("startDeliverTime", StartDeliverTime.class)
                    .defaultsTo("STRICT")
                    .reloadable()
                    .means(
                            "for the clouds' property __STARTDELIVERTIME. STRICT: a message that can't wait is refused; LENIENT: it arrives at once; OFF: no message waits")
                    .build();
    public static final ConfigKey TIMER_LOG_FILE_BYTES =
            ConfigKey.bytes("mappedFileSizeTimerLog")
                    .defaultsTo(TimerConfig.DEFAULT.logFileBytes())
                    .range(4096, 1 << 30)
                    .means("size of one file of the timer log; don't change it later")
                    .build();

    /** The values of {@link #START_DELIVER_TIME}. */
    public enum StartDeliverTime {
        LENIENT,
        STRICT,
        OFF
    }

    private DelayKeys() {}

    public static TimerConfig timers(ConfigValues values) {
        return new TimerConfig(
                TimerConfig.DEFAULT.slots(), (int) values.bytes(TIMER_LOG_FILE_BYTES));
    }

    /** The delay of each level. */
    public static List<Duration> levels(ConfigValues values) {
        return parse(values.text(MESSAGE_DELAY_LEVEL)).orElseThrow();
    }

    private static Optional<List<Duration>> parse(String text) {
        return DurationText.delays(List.of(text.strip().split("\\s+")))
                .filter(it -> it.size() <= MOST_LEVELS);
    }

    private static Optional<String> problemWithLevels(String text) {
        return parse(text).isPresent()
                ? Optional.empty()
                : Optional.of("delays like '1s 5m 2h 1d', separated by blanks");
    }
}
