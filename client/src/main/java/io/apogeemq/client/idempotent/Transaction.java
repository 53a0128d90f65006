package io.apogeemq.client.idempotent;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database transaction on a borrowed connection. Closing rolls back what was not committed, and
 * returns the connection as it was.
 *
 * <p>Threads: confined to its creator.
 */
final class Transaction implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Transaction.class);
    private static final String INVALID_TERMINATION = "2D000";
    private static final String ACTIVE_TRANSACTION = "25001";

    private final Connection connection;
    private final boolean wasAutoCommit;
    private boolean isCommitted;

    private Transaction(Connection connection) throws SQLException {
        this.connection = connection;
        this.wasAutoCommit = connection.getAutoCommit();
        connection.setAutoCommit(false);
    }

    static Transaction begin(DataSource database) throws SQLException {
        Connection connection = database.getConnection();
        try {
            return new Transaction(connection);
        } catch (SQLException | RuntimeException e) {
            try (connection) {
                throw e;
            }
        }
    }

    Connection connection() {
        return connection;
    }

    /**
     * The connection for the application, which can't end the transaction: an early commit would
     * record the id with half of the work, a rollback would let the rest commit without the id.
     */
    Connection guardedConnection() {
        return (Connection)
                Proxy.newProxyInstance(
                        Transaction.class.getClassLoader(),
                        new Class<?>[] {Connection.class},
                        this::guard);
    }

    private Object guard(Object proxy, Method method, Object[] arguments) throws Throwable {
        String name = method.getName();
        boolean ends =
                switch (name) {
                    case "commit", "rollback" -> arguments == null; // savepoints are harmless
                    case "setAutoCommit" -> (Boolean) arguments[0];
                    default -> false;
                };
        if (ends) {
            throw new SQLException(
                    name
                            + " is not allowed here: the id store ends this transaction; return to"
                            + " commit it, or throw to roll it back",
                    INVALID_TERMINATION);
        }
        if (name.equals("setTransactionIsolation")) {
            requireIsolation((Integer) arguments[0]);
            return null; // H2 would commit, even for the same level
        }
        if (name.equals("close")) {
            return null; // try-with-resources is a habit
        }
        if (name.equals("equals")) {
            return proxy == arguments[0];
        }
        try {
            return method.invoke(connection, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private void requireIsolation(int level) throws SQLException {
        if (level != connection.getTransactionIsolation()) {
            throw new SQLException(
                    "the isolation level can't change here: the id store has begun the transaction;"
                            + " set it on the data source",
                    ACTIVE_TRANSACTION);
        }
    }

    void commit() throws SQLException {
        connection.commit();
        isCommitted = true;
    }

    /** Never fails: the outcome is settled, and the caller must report that one. */
    @Override
    public void close() {
        try (connection) {
            if (!isCommitted) {
                rollBack();
            }
            connection.setAutoCommit(wasAutoCommit); // would commit if the rollback had failed
        } catch (SQLException | RuntimeException e) {
            log.debug("connection failed after its transaction committed={}", isCommitted, e);
        }
    }

    private void rollBack() throws SQLException {
        try {
            connection.rollback();
        } catch (SQLException e) {
            connection.abort(Runnable::run); // some pools and drivers commit at close
            throw e;
        }
    }
}
