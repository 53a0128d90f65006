package io.apogeemq.client.idempotent;

import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.group.GroupName;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The SQL for the ids of one consumer group. Transactions are the caller's matter.
 *
 * <pre>
 * id_hash         {@link IdText#hash} of group + ":" + id; the primary key
 * consumer_group  the group, whose retention applies
 * message_id      {@link IdText#readable}, for people only
 * consumed_at     milliseconds since 1970, by the consumer's clock
 * </pre>
 *
 * <p>Threads: immutable.
 */
final class IdTable {
    /** Needs no quotes in any database, and leaves room for the suffix of the index. */
    private static final Pattern NAME =
            Pattern.compile("([A-Za-z_][A-Za-z0-9_]{0,62}\\.)?[A-Za-z_][A-Za-z0-9_]{0,57}");

    private static final String UNIQUE_VIOLATION = "23505";
    private static final String ANY_CONSTRAINT_VIOLATION = "23000";

    /** Oracle, MySQL and SQL Server (two) tell a duplicate key only by their own codes. */
    private static final Set<Integer> DUPLICATE_KEY_CODES = Set.of(1, 1062, 2601, 2627);

    /** Keeps other groups' rows in the server, since its drivers hold a whole result in memory. */
    private static final String EXACT_GROUP_IN_MYSQL =
            " AND CONVERT(consumer_group USING ascii) COLLATE ascii_bin = ?";

    private final String name;
    private final String group;

    IdTable(String name, String group) {
        this.name = requireName(name);
        this.group = group;
    }

    private static String requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new ClientConfigException(
                    "table name '"
                            + IdText.readable(name)
                            + "' must be 'table' or 'schema.table', of letters, digits and _,"
                            + " with at most 58 characters for the table");
        }
        return name;
    }

    static List<String> schema(String name) {
        String index = requireName(name).substring(name.indexOf('.') + 1) + "_age";
        return List.of(
                "CREATE TABLE "
                        + name
                        + " (id_hash VARCHAR("
                        + IdText.HASH_CHARS
                        + ") NOT NULL PRIMARY KEY, consumer_group VARCHAR("
                        + GroupName.MAX_LENGTH
                        + ") NOT NULL, message_id VARCHAR("
                        + IdText.READABLE_CHARS
                        + ") NOT NULL, consumed_at BIGINT NOT NULL)",
                "CREATE INDEX " + index + " ON " + name + " (consumer_group, consumed_at)");
    }

    String name() {
        return name;
    }

    String group() {
        return group;
    }

    /**
     * Returns false if the id is there; the transaction stays usable. While another transaction has
     * inserted it and not ended, the database makes this one wait.
     */
    boolean insert(Connection connection, String id, long nowMillis) throws SQLException {
        // In PostgreSQL a failed statement aborts the whole transaction. A savepoint would help,
        // too, but JTA forbids those, and each duplicate would be an error in the server's log.
        boolean isPostgres = connection.getMetaData().getDatabaseProductName().equals("PostgreSQL");
        String sql =
                "INSERT INTO "
                        + name
                        + " (id_hash, consumer_group, message_id, consumed_at) VALUES (?, ?, ?, ?)"
                        + (isPostgres ? " ON CONFLICT (id_hash) DO NOTHING" : "");
        try (PreparedStatement insert = connection.prepareStatement(sql)) {
            insert.setString(1, hash(id));
            insert.setString(2, group);
            insert.setString(3, IdText.readable(id));
            insert.setLong(4, nowMillis);
            return insert.executeUpdate() > 0;
        } catch (SQLException e) {
            if (!isPostgres && isDuplicateKey(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Other violations must not count: the message would be skipped. */
    static boolean isDuplicateKey(SQLException e) {
        return UNIQUE_VIOLATION.equals(e.getSQLState())
                || (ANY_CONSTRAINT_VIOLATION.equals(e.getSQLState())
                        && DUPLICATE_KEY_CODES.contains(e.getErrorCode()));
    }

    boolean contains(Connection connection, String id) throws SQLException {
        try (PreparedStatement select =
                connection.prepareStatement("SELECT 1 FROM " + name + " WHERE id_hash = ?")) {
            select.setString(1, hash(id));
            try (ResultSet row = select.executeQuery()) {
                return row.next();
            }
        }
    }

    /** Deletes up to {@code maxRows} ids from before a time; returns how many it found. */
    int deleteBefore(Connection connection, long millis, int maxRows) throws SQLException {
        List<String> hashes = hashesBefore(connection, millis, maxRows);
        Collections.sort(hashes); // members lock rows in the same order, so they can't deadlock
        // The time is checked again: another member may have deleted the id, and consumed it anew.
        String sql = "DELETE FROM " + name + " WHERE id_hash = ? AND consumed_at < ?";
        try (PreparedStatement delete = connection.prepareStatement(sql)) {
            for (String hash : hashes) {
                delete.setString(1, hash);
                delete.setLong(2, millis);
                delete.addBatch();
            }
            delete.executeBatch();
        }
        return hashes.size();
    }

    /**
     * A query of its own, since DELETE has no portable limit. Many collations ignore case, so the
     * query can return rows of another group. Those are skipped, and must not hide ours.
     */
    private List<String> hashesBefore(Connection connection, long millis, int maxRows)
            throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        boolean isMySql = product.equals("MySQL") || product.equals("MariaDB");
        String sql =
                "SELECT id_hash, consumer_group FROM "
                        + name
                        + " WHERE consumer_group = ? AND consumed_at < ?"
                        + (isMySql ? EXACT_GROUP_IN_MYSQL : "");
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            select.setString(1, group);
            select.setLong(2, millis);
            if (isMySql) {
                select.setString(3, group);
            }
            for (int limit = maxRows; ; limit *= 2) {
                select.setMaxRows(limit);
                List<String> hashes = new ArrayList<>();
                int read = 0;
                try (ResultSet rows = select.executeQuery()) {
                    for (; hashes.size() < maxRows && rows.next(); read++) {
                        if (rows.getString(2).stripTrailing().equals(group)) { // CHAR is padded
                            hashes.add(rows.getString(1));
                        }
                    }
                }
                if (hashes.size() == maxRows || read < limit) {
                    return hashes;
                }
            }
        }
    }

    private String hash(String id) {
        return IdText.hash(group + ':' + id); // no group has a colon
    }
}
