package io.apogeemq.client.idempotent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.client.examples.IdempotentExample;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The JDBC store with PostgreSQL, where any failed statement aborts its transaction. */
@EnabledIfSystemProperty(named = PostgresServer.ENABLED, matches = "true")
@Live
@GateOnly
class PostgresIdStoreTest extends JdbcScenarios {
    private static PostgresServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stopServer() throws Exception {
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
        return "SELECT COUNT(*) FROM pg_locks WHERE NOT granted";
    }

    @Test
    void failsWorkThatSwallowsAnError() throws SQLException {
        JdbcIdStore.Work<SQLException> work =
                jdbc -> {
                    IdempotentExample.book(PAYMENT, jdbc);
                    assertThrows(SQLException.class, () -> Database.execute(jdbc, "SELECT 1/0"));
                };

        assertThrows(SQLException.class, () -> ids.runOnce("p-1", work));

        assertEquals(0, database.rows("ledger") + database.rows("consumed_ids"));
    }

    @Test
    void failsAClaimWhoseSnapshotIsOlderThanTheId() throws SQLException {
        try (Transaction old = Transaction.begin(database.pool())) {
            Connection jdbc = old.connection();
            Database.execute(jdbc, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
            Database.execute(jdbc, "SELECT 1");
            ids.runOnce("p-1", other -> {});

            SQLException failure = assertThrows(SQLException.class, () -> ids.claim(jdbc, "p-1"));

            assertEquals("40001", failure.getSQLState());
        }
    }
}
