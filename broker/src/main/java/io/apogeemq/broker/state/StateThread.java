package io.apogeemq.broker.state;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.error.MqException;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic work of the journal during one role: batches every second, and the files of changed tables.
 *
 * <p>Threads: owns {@code state}, which waits for the disk.
 */
final class StateThread implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StateThread.class);
    private static final String TASK = "state";
    private static final long TICK_NANOS = Duration.ofSeconds(1).toNanos();

    /** Limits the replay of a table that does not change while others do. */
    private static final Duration STAMP_INTERVAL = Duration.ofMinutes(10);

    /** The same while the journal is busy. */
    private static final Duration BUSY_STAMP_INTERVAL = Duration.ofMinutes(1);

    /** Early, or a row of short roles would never move the stamps. */
    private static final Duration FIRST_STAMP = Duration.ofSeconds(5);

    private final StateJournal journal;
    private final MessageStore store;
    private final Duration saveInterval;
    private final Clock clock;
    private final LogThrottle failures;
    private final Loop thread;
    private final List<Runnable> batches;
    private volatile boolean isStarted;
    private volatile boolean isHurried;
    private volatile boolean isPassedOn;
    private long savedNanos; // confined to state
    private long stampedNanos; // the same

    StateThread(
            FeatureHost host, StateJournal journal, Duration saveInterval, List<Runnable> batches) {
        this.batches = batches;
        this.journal = journal;
        this.store = host.store();
        this.saveInterval = saveInterval;
        this.clock = host.clock();
        this.failures = new LogThrottle(Duration.ofMinutes(1), clock);
        this.savedNanos = clock.nanoTime();
        this.stampedNanos = savedNanos - BUSY_STAMP_INTERVAL.minus(FIRST_STAMP).toNanos();
        this.thread = host.loop(TASK, this::turn, "offsets are no longer saved");
    }

    /** Call when all tables are open, before the log grows. */
    void start() {
        isStarted = true;
        journal.begin();
        store.retention()
                .holds()
                .add("changes of tables", journal::oldestNeeded, () -> isHurried = true);
        thread.start();
    }

    private long turn() {
        long now = clock.nanoTime();
        try {
            if (!journal.isResigning()) { // the next master would lack these batches
                journal.tickUnlessEnded();
                batches.forEach(Runnable::run);
            }
            if (areStampsDue(now - stampedNanos)) {
                stampedNanos = now;
                journal.saveAll();
            } else if (isHurried) {
                isHurried = false;
                savedNanos = now;
                journal.save();
            } else if (Duration.ofNanos(now - savedNanos).compareTo(saveInterval) >= 0) {
                savedNanos = now;
                journal.saveDue();
            }
            store.failingTasks().succeeded(TASK);
        } catch (MqException e) { // listed under the name of its table
            warn(e);
        } catch (RuntimeException e) {
            store.failingTasks().failed(TASK, e);
            warn(e);
        }
        return saveInterval.toSeconds() > 0 ? TICK_NANOS : saveInterval.toNanos();
    }

    private boolean areStampsDue(long ageNanos) {
        return ageNanos >= STAMP_INTERVAL.toNanos()
                || (ageNanos >= BUSY_STAMP_INTERVAL.toNanos() && journal.hasLongReplay());
    }

    private void warn(RuntimeException e) {
        failures.warn(log, "tables can't be saved, will retry", e);
    }

    void passOn() {
        isPassedOn = true;
    }

    /**
     * Writes the files, so that a broker without the journal could go on. After {@link #passOn}, large ones
     * may wait. Call when nothing changes tables any more.
     */
    @Override
    public void close() {
        thread.close();
        if (isStarted) {
            journal.end();
            if (isPassedOn) {
                journal.saveUrgent();
            } else {
                journal.save();
            }
        }
    }
}
