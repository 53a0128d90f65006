package io.apogeemq.broker.replication;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.store.replica.ConfirmedFile;
import java.time.Duration;

/**
 * Brings an elected broker's confirmed offset to the disk. Without it, a power cut would let the broker give up confirmed
 * messages for a master that was wrongly elected.
 *
 * <p>Threads: confined to the scheduler, which a hung disk must not hold up. So a worker writes.
 */
final class ConfirmedNote {
    /** The checks of a slave come once a second, and each should flush. */
    private static final Duration BETWEEN_FLUSHES = Duration.ofMillis(900);

    private final ConfirmedFile file;
    private final Workers workers;
    private final Clock clock;
    private Deadline nextFlush;
    private volatile boolean isWriting;

    ConfirmedNote(ConfirmedFile file, Workers workers, Clock clock) {
        this.file = file;
        this.workers = workers;
        this.clock = clock;
        this.nextFlush = Deadline.after(Duration.ZERO, clock);
    }

    /**
     * Call at least once a second. A call does nothing while the work of the last one is under way.
     *
     * @param end what is confirmed, if the file may not have it yet
     */
    void keep(long end) {
        boolean flushes = file.needsFlush() && nextFlush.hasPassed();
        if (isWriting || (end <= file.offset() && !flushes)) {
            return;
        }
        if (flushes) {
            nextFlush = Deadline.after(BETWEEN_FLUSHES, clock);
        }
        isWriting = true;
        if (!workers.tryExecute(() -> write(end, flushes))) {
            isWriting = false;
        }
    }

    private void write(long end, boolean flushes) {
        try {
            file.advance(end);
            if (flushes) {
                file.flush();
            }
        } finally {
            isWriting = false;
        }
    }
}
