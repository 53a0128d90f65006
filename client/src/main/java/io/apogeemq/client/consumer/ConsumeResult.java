package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.Durations;
import io.apogeemq.client.error.ClientConfigException;
import java.time.Duration;
import java.util.Optional;

/**
 * A listener's result.
 *
 * <p>A failed message leaves its queue: the broker delivers it again later, and after too many
 * attempts keeps it in the group's dead-letter topic. Orderly and broadcasting consumers deliver it
 * again themselves. Either way the group's offset does not pass a message that nobody has.
 */
public final class ConsumeResult {
    /** The messages are consumed; the group's offset may advance. */
    public static final ConsumeResult SUCCESS = new ConsumeResult("SUCCESS", 0, Integer.MAX_VALUE);

    /** The messages must be delivered again, after the delay that the consumer or its group is set to. */
    public static final ConsumeResult RETRY_LATER = new ConsumeResult("RETRY_LATER", 0, 0);

    /**
     * The messages must not be delivered again: they go to the dead-letter topic of the group. A
     * broadcasting consumer, which has none, drops them.
     */
    public static final ConsumeResult DEAD_LETTER = new ConsumeResult("DEAD_LETTER", -1, 0);

    static final ConsumeResult TOO_LATE = RETRY_LATER.because("the listener took too long");

    private static final Duration MAX_DELAY = Duration.ofDays(7); // the longest lease of a broker
    private static final String ASKED = "the listener asked for a retry";
    private static final int MAX_REASON_CHARS = 200;
    private static final int MAX_LEVEL = 1000; // brokers lower it to their last one

    private final String name;
    private final int delayLevel;
    private final int consumed;
    private final Optional<Duration> delay;
    private final String reason;

    private ConsumeResult(String name, int delayLevel, int consumed) {
        this(
                name,
                delayLevel,
                consumed,
                Optional.empty(),
                delayLevel < 0 ? "the listener returned DEAD_LETTER" : ASKED);
    }

    private ConsumeResult(
            String name, int delayLevel, int consumed, Optional<Duration> delay, String reason) {
        this.reason = reason;
        this.delay = delay;
        this.name = name;
        this.delayLevel = delayLevel;
        this.consumed = consumed;
    }

    /**
     * The first messages of a batch are consumed, the others must be delivered again as after {@link
     * #RETRY_LATER}.
     */
    public static ConsumeResult successOfFirst(int messages) {
        if (messages < 0) {
            throw new ClientConfigException(
                    "number of consumed messages '" + messages + "' must not be negative");
        }
        return new ConsumeResult("SUCCESS_OF_FIRST_" + messages, 0, messages);
    }

    /**
     * The messages must be delivered again after this delay level, see {@code
     * Message.Builder.delayLevel}. Orderly and broadcasting consumers keep their own delay.
     */
    public static ConsumeResult retryAtLevel(int delayLevel) {
        if (delayLevel < 1 || delayLevel > MAX_LEVEL) {
            throw new ClientConfigException(
                    "delay level '" + delayLevel + "' of a retry must be 1 to " + MAX_LEVEL);
        }
        return new ConsumeResult("RETRY_AT_LEVEL_" + delayLevel, delayLevel, 0);
    }

    /**
     * The messages must be delivered again after this time, at most seven days. It counts as an attempt. With an orderly
     * listener, the messages behind them wait too.
     *
     * <p>A consumer that pulls, and is neither orderly nor broadcasting, leaves the waiting to the broker. Ours waits at most
     * {@code timerMaxDelaySec}. Apache's takes the next longer default delay level, at most two hours.
     */
    public static ConsumeResult retryAfter(Duration delay) {
        Duration wait = Durations.min(Durations.bounded(delay), MAX_DELAY);
        return new ConsumeResult(
                "RETRY_AFTER_" + wait,
                RetrySettings.levelOfAtLeast(wait),
                0,
                Optional.of(wait),
                ASKED);
    }

    /** How many messages of a batch of this size are consumed: the first ones. */
    public int consumedOf(int batchSize) {
        return Math.min(consumed, batchSize);
    }

    /** The same result, with the text that its dead letter is to carry. */
    ConsumeResult because(String why) {
        String shown =
                why.length() > MAX_REASON_CHARS ? why.substring(0, MAX_REASON_CHARS) + "..." : why;
        return new ConsumeResult(
                name, delayLevel, consumed, delay, shown.replaceAll("\\p{Cc}", " "));
    }

    String reason() {
        return reason;
    }

    /** 0 unless the listener has chosen a level; negative for a dead letter. */
    int delayLevel() {
        return delayLevel;
    }

    Optional<Duration> delay() {
        return delay;
    }

    @Override
    public String toString() {
        return name;
    }
}
