package io.apogeemq.client.idempotent;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JDBC store with MariaDB, whose usual collations ignore case, accents and trailing spaces. */
@EnabledIfSystemProperty(named = MariaDbServer.ENABLED, matches = "true")
@Live
@GateOnly
class MariaDbIdStoreTest extends JdbcScenarios {
    @TempDir private static Path folder;
    private static MariaDbServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new MariaDbServer(folder);
    }

    @AfterAll
    static void stopServer() {
        if (server != null) {
            server.close();
        }
    }

    @Override
    String url() {
        return server.url();
    }

    @Override
    String waitingInsertsQuery() {
        return "SELECT COUNT(*) FROM information_schema.processlist"
                + " WHERE info LIKE 'INSERT INTO consumed_ids%'";
    }

    @ParameterizedTest
    @ValueSource(strings = {"latin1", "utf16", "binary"})
    void tellsGroupsApartInATableOfAnotherCharacterSet(String characterSet) throws Exception {
        database.execute("ALTER TABLE consumed_ids CONVERT TO CHARACTER SET " + characterSet);

        keepsTheIdsOfAGroupThatDiffersOnlyInCase();
    }

    @Test
    void refusesATableWithoutTransactions() throws SQLException {
        database.execute("ALTER TABLE consumed_ids ENGINE = MyISAM");
        var settings = JdbcIdStore.builder(database.pool(), "billing");

        String problem = assertThrows(SQLException.class, settings::build).getMessage();

        assertTrue(problem.contains("it does not roll back"), problem);
    }
}
