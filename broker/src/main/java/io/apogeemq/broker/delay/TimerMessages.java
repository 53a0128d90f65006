package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.CopiedSources;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.timer.DueTimers;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers messages at the time that their producer asked for. They wait in the timer topic; the
 * {@link TimerStore} knows which are due in which second.
 *
 * <p>A message that is due later than the wheel goes is put in the timer topic again every two
 * days, so the log files in which timers wait are never older than that.
 *
 * <p>Threads: the thread {@code timer}.
 *
 * <p>Errors: what can't be stored now is retried. What can never be delivered is logged and
 * skipped.
 */
final class TimerMessages {
    private static final Logger log = LoggerFactory.getLogger(TimerMessages.class);
    private static final int COPIES_PER_RUN = 1000;
    private static final int READ_AHEAD_PER_RUN = 100;
    private static final long RETRY_MILLIS = 100;

    private final MessageStore store;
    private final MessageCopier copier;
    private final CopiedSources copied;
    private final Clock clock;
    private final TimerStats stats;
    private final ReturningTimers returning;
    private final AppendReceipt receipt = new AppendReceipt();
    private final StringBuilder text = new StringBuilder(); // reused
    private long latestDueMillis;
    private long secondAhead;
    private int readAhead; // messages of that second

    TimerMessages(
            MessageStore store,
            MessageCopier copier,
            CopiedSources copied,
            Clock clock,
            TimerStats stats,
            ReturningTimers returning) {
        this.store = store;
        this.copier = copier;
        this.copied = copied;
        this.clock = clock;
        this.stats = stats;
        this.returning = returning;
    }

    /**
     * Delivers what is due, but a limited number. In the time between, reads what is due in the next
     * second.
     *
     * @return milliseconds until the next call
     */
    long run(TimerStore timers) throws Exception {
        long wait = deliver(timers);
        return wait == 0 ? 0 : Math.min(wait, readAhead(timers));
    }

    /** Returns the milliseconds until more is due. */
    private long deliver(TimerStore timers) throws Exception {
        long now = clock.millis();
        int left = COPIES_PER_RUN;
        while (true) {
            long second = timers.next();
            stats.nextIs(second);
            if (second == TimerStore.NONE || second > now / 1000) {
                timers.deliveredBefore(now / 1000, store.offsets().max());
                return second == TimerStore.NONE ? TimedWork.UNTIL_WOKEN : second * 1000 - now;
            }
            DueTimers due = timers.load(second);
            Carried.findIn(due, store);
            boolean isStored = true;
            while (isStored
                    && !returning.holdUp(second)
                    && !due.isEmpty()
                    && due.dueMillis() <= now
                    && left > 0) {
                isStored = deliver(due);
                if (isStored) {
                    due.removeFirst();
                    left--;
                }
            }
            store.publish();
            if (!isStored || returning.holdUp(second)) {
                return RETRY_MILLIS;
            }
            if (left == 0) {
                return 0;
            }
            if (!due.isEmpty()) {
                return due.dueMillis() - now;
            }
            if (second == now / 1000) {
                return (second + 1) * 1000 - now; // more can be added to it
            }
            timers.deliveredBefore(second + 1, store.offsets().max());
        }
    }

    /**
     * Reads messages shortly before they are due and makes their copies, but does not append them. So
     * neither a cold disk nor code that runs for the first time makes many of them late.
     *
     * @return milliseconds until there is more to read
     */
    private long readAhead(TimerStore timers) throws IOException {
        long now = clock.millis();
        long next = timers.nextFrom(now / 1000 + 1);
        if (next == TimerStore.NONE) {
            return TimedWork.UNTIL_WOKEN;
        }
        if (next > now / 1000 + 1) {
            return (next - 1) * 1000 - now;
        }
        DueTimers due = timers.loadAhead(next);
        if (next != secondAhead) {
            secondAhead = next;
            readAhead = 0;
        }
        int end = Math.min(due.size(), readAhead + READ_AHEAD_PER_RUN);
        while (readAhead < end) {
            SourceRecord.read(
                    store,
                    due.physicalOffset(readAhead++),
                    message -> Copy.toRealTopic(message).map(copy -> withTimes(copy, now)));
        }
        return readAhead < due.size() ? 1 : next * 1000 - now;
    }

    /** Returns false if it must be retried. */
    private boolean deliver(DueTimers due) {
        Optional<MappedSlice> found = store.record(due.physicalOffset());
        if (found.isEmpty() && due.physicalOffset() < store.offsets().min()) {
            return true; // carried forward, or its topic was deleted
        }
        if (found.isEmpty() && store.awaitsRepair(due.physicalOffset())) {
            return false;
        }
        if (found.isEmpty()) {
            log.error(
                    "delayed message can't be read and is skipped physicalOffset={}",
                    due.physicalOffset());
            return true;
        }
        try (MappedSlice slice = found.get()) {
            SourceRecord message = SourceRecord.of(slice);
            if (!message.topic().equals(TopicName.TIMER_WHEEL)
                    || message.recordBytes() != due.recordBytes()) {
                log.error(
                        "no delayed message at this offset, skipped physicalOffset={}",
                        due.physicalOffset());
                return true;
            }
            if (Carried.isReplaced(message, due) || copier.isOrphan(message)) {
                return true;
            }
            if (due.isRolled()) {
                return isCopied(message) || roll(message);
            }
            if (due.isRecall()) {
                due.recalled().add(message.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY));
                return true;
            }
            if (isRecalled(message, due.recalled()) || isCopied(message)) {
                return true;
            }
            return deliver(message, due.dueMillis());
        }
    }

    /** No message with a later time was delivered since the timer files were opened. */
    long latestDueMillis() {
        return latestDueMillis;
    }

    /** Whether a message was delivered, or put in the timer topic again, before this start. */
    boolean isCopied(SourceRecord message) {
        return copied.contains(message.physicalOffset());
    }

    /**
     * @param recalled keys from the recalls of the same second
     */
    static boolean isRecalled(SourceRecord message, Set<String> recalled) {
        if (recalled.isEmpty()) {
            return false;
        }
        String key = message.property(PropertyKeys.UNIQUE_KEY);
        return recalled.contains(key)
                || recalled.contains(message.property(PropertyKeys.REAL_TOPIC) + '+' + key);
    }

    private boolean deliver(SourceRecord message, long dueMillis) {
        Optional<Copy> copy = DueCopies.of(message).map(Carried::unmarked);
        if (copy.isEmpty()) {
            return true;
        }
        long now = clock.millis();
        boolean isDone = isDone(withTimes(copy.get(), now), copy.get());
        if (isDone) {
            latestDueMillis = Math.max(latestDueMillis, dueMillis);
            stats.delivered(now - dueMillis);
            if (receipt.isStored()) {
                stats.stored(copy.get().topic());
            }
        }
        return isDone;
    }

    private Copy withTimes(Copy copy, long now) {
        text.setLength(0);
        text.append(PropertyKeys.TIMER_ENQUEUE_MS).append(MessageProperties.NAME_END);
        text.append(copy.source().storeTimestamp()).append(MessageProperties.VALUE_END);
        text.append(PropertyKeys.TIMER_DEQUEUE_MS).append(MessageProperties.NAME_END);
        text.append(now).append(MessageProperties.VALUE_END);
        return copy.withMoreProperties(text.toString().getBytes(StandardCharsets.US_ASCII));
    }

    private boolean roll(SourceRecord message) {
        boolean isDone =
                isDone(
                        rolled(message),
                        Carried.unmarked(Copy.of(message, TopicName.TIMER_WHEEL, 0)));
        if (receipt.isStored()) {
            returning.add(receipt.queueOffset(), Timers.dueMillis(message));
        }
        return isDone;
    }

    private static Copy rolled(SourceRecord message) {

        int times = 0;
        try {
            times =
                    Integer.parseInt(
                            message.properties().getOr(PropertyKeys.TIMER_ROLL_TIMES, "0"));
        } catch (NumberFormatException e) {
            // only a count for operators
        }
        return Copy.of(message, TopicName.TIMER_WHEEL, 0)
                .without(PropertyKeys.TIMER_CARRIED)
                .with(PropertyKeys.TIMER_ROLL_TIMES, Integer.toString(times + 1));
    }

    /**
     * Returns false if the copy must be retried.
     *
     * @param plain the copy without what is only for operators, in case there is no room for it
     */
    private boolean isDone(Copy copy, Copy plain) {
        copier.stage(copy, receipt);
        if (!receipt.isStored() && receipt.reason() == RefusalReason.PROPERTIES_TOO_LARGE) {
            copier.stage(plain, receipt);
        }
        return DueCopies.isSettled(copy, receipt);
    }
}
