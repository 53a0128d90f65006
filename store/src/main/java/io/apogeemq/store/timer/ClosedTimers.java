package io.apogeemq.store.timer;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * The progress of the timers of a replica, while their files are not open.
 *
 * <p>Threads: one at a time, while no {@link TimerStore} is open.
 */
public final class ClosedTimers {
    private final StoreFiles files;
    private final StoreLayout layout;
    private final LongUnaryOperator queueOffsetAt;
    private final AtomicFile checkFile;
    private final Clock clock;
    private final WheelFile wheelFile;

    public ClosedTimers(
            StoreFiles files,
            StoreLayout layout,
            Clock clock,
            WheelFile wheelFile,
            LongUnaryOperator queueOffsetAt) {
        this.files = files;
        this.layout = layout;
        this.queueOffsetAt = queueOffsetAt;
        this.checkFile = new AtomicFile(files, layout.timerCheckFile());
        this.clock = clock;
        this.wheelFile = wheelFile;
    }

    /** The saved progress in the format of RocketMQ's slaves; empty if there was never a timer. */
    public Optional<byte[]> peerProgress() throws IOException {
        return TimerCheck.read(checkFile, Long.MAX_VALUE)
                .map(check -> check.toPeerBytes(clock.millis()));
    }

    /** Forgets progress that is ahead of a log which has lost its end. Call before the log grows. */
    public void dropBehind(long logEnd) throws IOException {
        new TimerFiles(files, layout).dropBehind(logEnd);
    }

    /**
     * Opens the files for {@link TimerStore#follow}. Without a wheel of ours, an empty one begins with the master's progress.
     *
     * @param logEnd the log is flushed up to here, with all that the master or the files count
     */
    public TimerStore openToFollow(TimerConfig config, Delivered master, long logEnd)
            throws IOException {
        if (!hasWheel(logEnd)) {
            markDelivered(master, logEnd);
            new TimerFiles(files, layout).dropWheel();
        }
        return TimerStore.openToFollow(
                files, layout, config, clock, wheelFile, logEnd, queueOffsetAt);
    }

    private boolean hasWheel(long logEnd) {
        try {
            return TimerCheck.read(checkFile, logEnd).filter(TimerCheck::hasWheel).isPresent();
        } catch (IOException e) {
            return false; // the master's progress replaces the file
        }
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
