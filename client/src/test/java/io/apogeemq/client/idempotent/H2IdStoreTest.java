package io.apogeemq.client.idempotent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.Live;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The JDBC store with H2, and what does not depend on the database. */
@Live
class H2IdStoreTest extends JdbcScenarios {
    // Ignores case, as MySQL, MariaDB and SQL Server do by default.
    private final String url =
            "jdbc:h2:mem:" + UUID.randomUUID() + ";LOCK_TIMEOUT=60000;IGNORECASE=TRUE";

    @Override
    String url() {
        return url;
    }

    @Override
    String waitingInsertsQuery() {
        return "SELECT COUNT(*) FROM information_schema.sessions"
                + " WHERE executing_statement LIKE 'INSERT INTO consumed_ids%'";
    }

    @Test
    void takesNoOtherViolationForADuplicate() throws SQLException {
        database.execute("ALTER TABLE consumed_ids ADD CHECK (message_id <> 'p-1')");

        assertThrows(SQLException.class, () -> ids.runOnce("p-1", jdbc -> {}));
        assertTrue(IdTable.isDuplicateKey(new SQLException("MySQL: duplicate", "23000", 1062)));
        assertFalse(IdTable.isDuplicateKey(new SQLException("MySQL: null", "23000", 1048)));
    }

    /** Another hash would apply everything again after an upgrade. */
    @Test
    void keepsTheFormatOfItsRows() throws SQLException {
        ids.runOnce("p-1", jdbc -> {});

        assertEquals(
                1,
                database.rows(
                        "consumed_ids WHERE consumer_group = 'billing' AND message_id = 'p-1' AND"
                                + " id_hash = '0778bd513fe76cbe3d94bcf4cd0a6ece429873ad6c1bcc09f5ab5d793569ba77'"));
    }

    @Test
    void refusesInvalidSettings() {
        var settings = JdbcIdStore.builder(database.pool(), "billing");

        assertThrows(ClientConfigException.class, () -> settings.retention(Duration.ZERO));
        assertThrows(
                ClientConfigException.class, () -> settings.retention(Duration.ofDays(40_000)));
        assertThrows(ClientConfigException.class, () -> JdbcIdStore.builder(database.pool(), "a:"));
    }

    @Test
    void hasItsSchemaInTheGuide() throws IOException {
        String guide = Files.readString(Path.of("../docs/guide/order-and-duplicates.md"));

        for (String statement : JdbcIdStore.schema(JdbcIdStore.DEFAULT_TABLE)) {
            assertTrue(guide.replaceAll("\\s+", " ").contains(statement + ";"), statement);
        }
    }
}
