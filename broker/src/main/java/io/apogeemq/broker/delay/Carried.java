package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.timer.DueTimers;
import java.util.Optional;

/**
 * The mark of a waiting message that was copied to the end of the timer topic, so that its log file
 * can go. The original and all such copies wait for the same second, and only the newest of them
 * counts. So it does not matter which of them a crash or a slave has kept.
 *
 * <pre>
 * value of {@link PropertyKeys#TIMER_CARRIED}: origin; then a space and wheelMillis, unless that is the due time
 * </pre>
 *
 * @param origin physical offset of the original
 * @param wheelMillis when it is delivered, or put in the timer topic again
 */
record Carried(long origin, long wheelMillis) {

    static Optional<Carried> of(SourceRecord record) {
        String mark = record.isCopy() ? record.property(PropertyKeys.TIMER_CARRIED) : "";
        if (mark.isEmpty()) {
            return Optional.empty();
        }
        try {
            String[] parts = mark.split(" ", 2);
            long wheelMillis =
                    parts.length > 1 ? Long.parseLong(parts[1]) : Timers.dueMillis(record);
            return Optional.of(new Carried(Long.parseLong(parts[0]), wheelMillis));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** The copy that takes the place of a waiting message. */
    static Copy copyOf(SourceRecord message, long dueMillis, long wheelMillis) {
        String mark = originOf(message) + (wheelMillis == dueMillis ? "" : " " + wheelMillis);
        return Copy.of(message, TopicName.TIMER_WHEEL, 0)
                .with(PropertyKeys.TIMER_OUT_MS, Long.toString(dueMillis))
                .with(PropertyKeys.TIMER_CARRIED, mark)
                .trimmed();
    }

    /** Any other copy of a waiting message: the mark must not reach a retry. */
    static Copy unmarked(Copy copy) {
        return copy.source().isCopy() ? copy.without(PropertyKeys.TIMER_CARRIED) : copy;
    }

    /** Notes the carried copies among the timers of a second, each once. */
    static void findIn(DueTimers due, MessageReads store) {
        for (long at = due.pollCarried(); at >= 0; at = due.pollCarried()) {
            long copyAt = at;
            SourceRecord.read(store, at, Carried::originOf)
                    .ifPresent(origin -> due.newestCopies().put(origin, copyAt));
        }
    }

    /** Whether a newer copy counts in place of this message. Call {@link #findIn} first. */
    static boolean isReplaced(SourceRecord message, DueTimers due) {
        return !due.newestCopies().isEmpty()
                && due.newestCopies().getOrDefault(originOf(message), 0L)
                        > message.physicalOffset();
    }

    private static long originOf(SourceRecord message) {
        return of(message).map(Carried::origin).orElse(message.physicalOffset());
    }
}
