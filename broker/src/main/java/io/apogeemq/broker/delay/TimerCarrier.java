package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.retention.LogHolds;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries timers forward, out of log files that have expired, or that a full disk needs back; see {@link Carried}.
 *
 * <p>Threads: the thread {@code timer}.
 *
 * <p>Errors: a timer that can't be copied keeps its file.
 */
final class TimerCarrier {
    private static final Logger log = LoggerFactory.getLogger(TimerCarrier.class);

    /** What is due this soon frees its file by itself, and must not wait for a copy. */
    static final long SOON_MILLIS = 3000;

    private static final int BYTES_PER_RUN = 1 << 20;

    private final MessageStore store;
    private final LogHolds holds;
    private final MessageCopier copier;
    private final ReturningTimers returning;
    private final Clock clock;
    private final AppendReceipt receipt = new AppendReceipt();
    private long bytes; // copied in this run

    TimerCarrier(MessageStore store, MessageCopier copier, ReturningTimers returning, Clock clock) {
        this.store = store;
        this.holds = store.retention().holds();
        this.copier = copier;
        this.returning = returning;
        this.clock = clock;
    }

    /** Releases a limited number of records; returns whether more can be released at once. */
    boolean run(TimerStore timers) throws IOException {
        bytes = 0;
        long logStart = store.offsets().min();
        try {
            return timers.oldest()
                            .release(
                                    (at, millis) ->
                                            at < logStart
                                                    || (mayCarry(timers, at, millis)
                                                            && carry(at, millis)))
                    || bytes >= BYTES_PER_RUN;
        } finally {
            store.publish();
        }
    }

    private boolean mayCarry(TimerStore timers, long physicalOffset, long wheelMillis) {
        long now = clock.millis();
        return physicalOffset < holds.carryBelow()
                && bytes < BYTES_PER_RUN
                && wheelMillis > now + SOON_MILLIS
                && timers.isUntouched(wheelMillis / 1000)
                && !returning.holdUp(now / 1000);
    }

    private boolean carry(long physicalOffset, long wheelMillis) {
        try (MappedSlice slice = store.record(physicalOffset).orElse(null)) {
            if (slice == null && store.awaitsRepair(physicalOffset)) {
                return false;
            }
            if (slice == null) {
                log.error(
                        "delayed message can't be read and is skipped physicalOffset={}",
                        physicalOffset);
                return true;
            }
            SourceRecord message = SourceRecord.of(slice);
            if (copier.isOrphan(message)) {
                return true;
            }
            copier.stage(Carried.copyOf(message, Timers.dueMillis(message), wheelMillis), receipt);
        }
        if (receipt.isStored()) {
            returning.add(receipt.queueOffset(), wheelMillis);
            holds.carried(receipt.recordBytes());
            bytes += receipt.recordBytes();
        }
        return receipt.isStored();
    }
}
