package io.apogeemq.client.idempotent;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.GroupName;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;

/**
 * The ids of the messages that one consumer group has processed, in a table of the application's
 * database. An id is inserted in the same transaction as the changes that its message causes, so
 * either both are there or neither.
 *
 * <p>The primary key decides between members that get the same message at once: the second waits for
 * the transaction of the first, and takes over if that is rolled back.
 *
 * <p>Errors: after any exception, have the message delivered again. That includes a failed commit,
 * whose outcome is unknown: the next delivery finds the id if it did commit.
 *
 * <p>Threads: safe for any thread. Owns a thread that deletes old ids, until {@link #close}.
 */
public final class JdbcIdStore implements AutoCloseable {
    /** The table unless {@link Builder#table} names another. */
    public static final String DEFAULT_TABLE = "consumed_ids";

    private static final String TRANSACTION_ROLLBACK = "40000";

    private final DataSource database;
    private final IdTable table;
    private final Clock clock;
    private final IdCleaner cleaner;

    /** The changes that a message causes. They are rolled back if it throws. */
    @FunctionalInterface
    public interface Work<E extends Exception> {
        /** The connection refuses {@code commit} and {@code rollback}, and ignores {@code close}. */
        void run(Connection connection) throws E;
    }

    /** Work that can also fail by returning false. */
    interface Attempt<E extends Exception> {
        boolean succeeds(Connection connection) throws E;
    }

    private JdbcIdStore(Builder settings) throws SQLException {
        database = settings.database;
        table = new IdTable(settings.table, settings.group);
        clock = settings.clock;
        checkTable();
        cleaner = new IdCleaner(database, table, settings.retention, settings.cleanInterval, clock);
        cleaner.start();
    }

    /**
     * Begins the settings of a store.
     *
     * @param database should be a pool: each message borrows a connection
     * @param group the consumer group; groups may share a table, and each applies every message
     */
    public static Builder builder(DataSource database, String group) {
        return new Builder(database, group);
    }

    /** The statements that create a table of this name, and its index. */
    public static List<String> schema(String table) {
        return IdTable.schema(table);
    }

    /** The consumer group. */
    public String group() {
        return table.group();
    }

    /**
     * Runs the work in a new transaction that also records the id, unless the id is recorded already.
     *
     * @return false for a duplicate
     */
    public <E extends Exception> boolean runOnce(String id, Work<E> work) throws E, SQLException {
        return attempt(
                id,
                connection -> {
                    work.run(connection);
                    return true;
                });
    }

    /**
     * Records the id in a transaction that the caller or its framework commits. Call it before the
     * work, and skip the work if it returns false; the transaction stays usable.
     *
     * @return false for a duplicate
     * @throws IllegalStateException if the connection is in auto-commit mode
     */
    public boolean claim(Connection connection, String id) throws SQLException {
        IdText.require(id);
        if (connection.getAutoCommit()) {
            throw new IllegalStateException(
                    "id '"
                            + IdText.readable(id)
                            + "' can't be claimed in auto-commit mode: it would stay recorded if"
                            + " the work fails; begin a transaction, or use runOnce");
        }
        return table.insert(connection, id, clock.millis());
    }

    /** Returns false for a duplicate. */
    <E extends Exception> boolean attempt(String id, Attempt<E> attempt) throws E, SQLException {
        try (Transaction transaction = Transaction.begin(database)) {
            if (!claim(transaction.connection(), id)) {
                return false;
            }
            if (attempt.succeeds(transaction.guardedConnection())) {
                requireStillClaimed(transaction.connection(), id);
                transaction.commit();
            }
            return true;
        }
    }

    /**
     * The work may have caught an error that ended the transaction. PostgreSQL answers the commit of
     * such a transaction by rolling back, without an error; this query fails there.
     */
    private void requireStillClaimed(Connection connection, String id) throws SQLException {
        if (!table.contains(connection, id)) {
            throw new SQLException(
                    "the transaction of message '"
                            + IdText.readable(id)
                            + "' was rolled back while it was processed; don't catch SQLException"
                            + " without a savepoint",
                    TRANSACTION_ROLLBACK);
        }
    }

    /** Tries the table out, because a wrong one would repeat or skip messages without any error. */
    private void checkTable() throws SQLException {
        String id = "check-" + UUID.randomUUID();
        try (Transaction transaction = Transaction.begin(database)) {
            Connection connection = transaction.connection();
            try {
                if (!claim(connection, id) || claim(connection, id)) {
                    throw new SQLException("id_hash is not its only unique key");
                }
                connection.rollback();
                if (table.contains(connection, id)) {
                    throw new SQLException("it does not roll back");
                }
            } catch (SQLException e) {
                throw new SQLException(
                        "table '"
                                + table.name()
                                + "' can't record ids: "
                                + e.getMessage()
                                + "\nIt must be writable, and created like this: "
                                + String.join("; ", schema(table.name())),
                        e.getSQLState(),
                        e);
            }
        }
    }

    /** Stops deleting old ids. The data source stays open. */
    @Override
    public void close() {
        cleaner.close();
    }

    /** Settings of a store. Threads: confined to its creator. */
    public static final class Builder {
        private static final Duration MIN_RETENTION = Duration.ofMinutes(1);
        private static final Duration MAX_RETENTION = Duration.ofDays(36_500);

        private final DataSource database;
        private final String group;
        private String table = DEFAULT_TABLE;
        private Duration retention = Duration.ofDays(14);
        private Duration cleanInterval = Duration.ofMinutes(1);
        private Clock clock = Clock.SYSTEM;

        private Builder(DataSource database, String group) {
            this.database = requireNonNull(database, "database");
            this.group = requireNonNull(group, "group");
            Optional<String> problem = GroupName.problem(group);
            if (problem.isPresent()) {
                throw new ClientConfigException(problem.get());
            }
        }

        /** {@code table} or {@code schema.table}, of letters, digits and {@code _}; never quoted. */
        public Builder table(String name) {
            table = requireNonNull(name, "name");
            return this;
        }

        /**
         * How long ids are kept; 14 days. A message that comes again later is applied again, so it
         * should exceed the time for which brokers keep messages. All members must set the same.
         */
        public Builder retention(Duration time) {
            if (time.compareTo(MIN_RETENTION) < 0 || time.compareTo(MAX_RETENTION) > 0) {
                throw new ClientConfigException(
                        "retention '" + time + "' of ids must be 1 minute to 36,500 days");
            }
            retention = time;
            return this;
        }

        Builder timing(Clock time, Duration intervalOfCleaning) {
            clock = time;
            cleanInterval = intervalOfCleaning;
            return this;
        }

        /**
         * Checks the table, and starts to delete old ids once a minute.
         *
         * @throws SQLException if the database can't be reached, or the table is missing or does not
         *     reject duplicates
         */
        public JdbcIdStore build() throws SQLException {
            return new JdbcIdStore(this);
        }
    }
}
