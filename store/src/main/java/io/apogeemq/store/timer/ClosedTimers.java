package io.apogeemq.store.timer;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.util.Optional;

/**
 * The progress of the timers of a replica, which does not open their files.
 *
 * <p>Threads: one at a time, while no {@link TimerStore} is open.
 */
public final class ClosedTimers {
    private final AtomicFile checkFile;
    private final Clock clock;

    public ClosedTimers(StoreFiles files, StoreLayout layout, Clock clock) {
        this.checkFile = new AtomicFile(files, layout.timerCheckFile());
        this.clock = clock;
    }

    /** The saved progress in the format of RocketMQ's slaves; empty if there was never a timer. */
    public Optional<byte[]> peerProgress() throws IOException {
        return TimerCheck.read(checkFile, Long.MAX_VALUE)
                .map(check -> check.toPeerBytes(clock.millis()));
    }

    /**
     * Saves that another broker has delivered these timers.
     * The next {@link TimerStore} takes all others in from the timer topic.
     *
     * @param logEnd the log is flushed up to here, with all those deliveries
     */
    public void markDelivered(Delivered delivered, long logEnd) throws IOException {

        TimerCheck check =
                new TimerCheck(true, delivered.second(), 0, 0, 0, delivered, 0, logEnd, 0, 0, 0);
        checkFile.replace(check.toBytes(clock.millis()));
    }
}
