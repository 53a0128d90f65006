package io.apogeemq.client.idempotent;

import io.apogeemq.client.examples.IdempotentExample;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.h2.jdbcx.JdbcDataSource;
import org.postgresql.ds.PGConnectionPoolDataSource;

/** A pool of connections to H2, PostgreSQL or MariaDB, and what tests ask of it. */
public final class Database implements AutoCloseable {
    private final DataSource pool;

    public Database(String url) {
        pool = url.startsWith("jdbc:mariadb:") ? mariaDb(url) : pooled(url);
    }

    private static DataSource pooled(String url) {
        JdbcConnectionPool pool;
        if (url.startsWith("jdbc:postgresql:")) {
            var source = new PGConnectionPoolDataSource();
            source.setURL(url);
            pool = JdbcConnectionPool.create(source);
        } else {
            var source = new JdbcDataSource();
            source.setURL(url);
            pool = JdbcConnectionPool.create(source);
        }
        pool.setMaxConnections(24);
        return pool;
    }

    /** Unpooled, as H2's pool loses these connections. By name, as other modules lack the driver. */
    private static DataSource mariaDb(String url) {
        try {
            return Class.forName("org.mariadb.jdbc.MariaDbDataSource")
                    .asSubclass(DataSource.class)
                    .getConstructor(String.class)
                    .newInstance(url);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("no driver for MariaDB", e);
        }
    }

    public DataSource pool() {
        return pool;
    }

    /** Makes an empty ledger and an empty table of ids. */
    public void createTables() throws SQLException {
        execute("DROP TABLE IF EXISTS ledger");
        execute("DROP TABLE IF EXISTS " + JdbcIdStore.DEFAULT_TABLE);
        execute(IdempotentExample.LEDGER);
        createIdTable(JdbcIdStore.DEFAULT_TABLE);
    }

    void createIdTable(String name) throws SQLException {
        for (String statement : JdbcIdStore.schema(name)) {
            execute(statement);
        }
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            execute(connection, sql);
        }
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** The result of a query for one number. */
    public long number(String query) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getLong(1);
        }
    }

    public long rows(String table) throws SQLException {
        return number("SELECT COUNT(*) FROM " + table);
    }

    int borrowedConnections() throws SQLException {
        return pool instanceof JdbcConnectionPool it
                ? it.getActiveConnections()
                : (int) rows("information_schema.processlist WHERE user = 'test'") - 1;
    }

    @Override
    public void close() {
        if (pool instanceof JdbcConnectionPool it) {
            it.dispose();
        }
    }
}
