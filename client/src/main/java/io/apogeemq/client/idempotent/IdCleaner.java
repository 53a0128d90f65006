package io.apogeemq.client.idempotent;

import io.apogeemq.common.concurrent.Clock;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes a group's ids after their retention, in short transactions. Every member of the group may
 * run one.
 *
 * <p>Threads: owns the daemon thread {@code id-cleaner-GROUP}. A listener's thread won't do: it may
 * hold the last connection of the pool.
 */
final class IdCleaner implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(IdCleaner.class);
    private static final int ROWS_PER_TRANSACTION = 1000;
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

    private final DataSource database;
    private final IdTable table;
    private final Duration retention;
    private final Clock clock;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    IdCleaner(
            DataSource database,
            IdTable table,
            Duration retention,
            Duration interval,
            Clock clock) {
        this.database = database;
        this.table = table;
        this.retention = retention;
        this.clock = clock;
        this.thread = new Thread(() -> run(interval), "id-cleaner-" + table.group());
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    private void run(Duration interval) {
        try {
            do { // at once, too: some processes live for less than an interval
                cleanOrWarn();
            } while (!closed.await(interval.toNanos(), TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void cleanOrWarn() {
        try {
            clean();
        } catch (SQLException | RuntimeException e) {
            log.warn(
                    "old ids can't be deleted, their table grows; retrying table={} group={}",
                    table.name(),
                    table.group(),
                    e);
        }
    }

    void clean() throws SQLException {
        long oldestKeptMillis = clock.millis() - TimeUnit.MILLISECONDS.convert(retention);
        int found = ROWS_PER_TRANSACTION;
        while (found == ROWS_PER_TRANSACTION && closed.getCount() > 0) {
            try (Transaction transaction = Transaction.begin(database)) {
                found =
                        table.deleteBefore(
                                transaction.connection(), oldestKeptMillis, ROWS_PER_TRANSACTION);
                transaction.commit();
            }
        }
    }

    /** Does not interrupt the thread: that closes the files of embedded databases. */
    @Override
    public void close() {
        closed.countDown();
        try {
            thread.join(CLOSE_WAIT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
