package io.apogeemq.client.idempotent;

import static io.apogeemq.client.consumer.ConsumeResult.DEAD_LETTER;
import static io.apogeemq.client.consumer.ConsumeResult.RETRY_LATER;
import static io.apogeemq.client.consumer.ConsumeResult.SUCCESS;
import static io.apogeemq.client.examples.IdempotentExample.book;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.examples.IdempotentExample;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.MessageExt;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the JDBC store promises with every database. */
abstract class JdbcScenarios {
    static final MessageExt PAYMENT = Payments.withId("p-1");
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<JdbcIdStore> stores = new ArrayList<>();
    private final AtomicInteger failures = new AtomicInteger();
    Database database;
    JdbcIdStore ids;

    abstract String url();

    /** Counts the sessions whose insert of an id waits. */
    abstract String waitingInsertsQuery();

    @BeforeEach
    void createTables() throws SQLException {
        database = new Database(url());
        database.createTables();
        ids = open(JdbcIdStore.builder(database.pool(), "billing"));
    }

    @AfterEach
    void returnsEveryConnection() {
        stores.forEach(JdbcIdStore::close);
        await().atMost(PATIENCE).until(() -> database.borrowedConnections() == 0);
        database.close();
    }

    @Test
    void appliesAMessageOnceForEachGroup() throws Exception {
        JdbcIdStore otherMember = open(JdbcIdStore.builder(database.pool(), "billing"));
        JdbcIdStore otherGroup = open(JdbcIdStore.builder(database.pool(), "audit"));

        assertSame(SUCCESS, booking(ids, SUCCESS).consume(PAYMENT));
        assertSame(SUCCESS, booking(otherMember, RETRY_LATER).consume(PAYMENT.withTopic("copy")));
        assertEquals(1, database.rows("ledger"));

        booking(otherGroup, SUCCESS).consume(PAYMENT);
        assertEquals(2, database.rows("ledger"));
    }

    @Test
    void commitsNothingUntilTheHandlerSucceeds() throws Exception {
        for (ConsumeResult failure :
                List.of(
                        RETRY_LATER,
                        DEAD_LETTER,
                        ConsumeResult.retryAtLevel(3),
                        ConsumeResult.successOfFirst(0))) {
            assertSame(failure, booking(ids, failure).consume(PAYMENT));
        }
        assertThrows(NullPointerException.class, () -> booking(ids, null).consume(PAYMENT));
        assertThrows(IOException.class, () -> ids.runOnce("p-1", JdbcScenarios::bookAndThrow));
        assertEquals(0, database.rows("ledger") + database.rows("consumed_ids"));

        booking(ids, ConsumeResult.successOfFirst(1)).consume(PAYMENT);
        assertEquals(1, database.rows("ledger"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void letsTheSecondMemberWaitForTheOutcomeOfTheFirst(boolean firstCommits) throws Exception {
        var second = new FutureTask<>(() -> ids.runOnce("p-1", jdbc -> book(PAYMENT, jdbc)));
        try (Transaction first = Transaction.begin(database.pool())) {
            IdempotentExample.onPayment(PAYMENT, first.connection(), ids);
            new Thread(second).start();
            await().atMost(PATIENCE).until(() -> database.number(waitingInsertsQuery()) == 1);
            if (firstCommits) {
                first.commit();
            }
        }

        assertEquals(!firstCommits, second.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertEquals(1, database.rows("ledger"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void settlesACommitWithAnUnknownOutcomeAtTheNextDelivery(boolean arrives) throws Exception {
        DataSource failing = failingAt("commit", arrives, new AtomicBoolean(true));
        JdbcIdStore cutOff = open(JdbcIdStore.builder(failing, "billing"));

        assertThrows(SQLException.class, () -> booking(cutOff, SUCCESS).consume(PAYMENT));
        assertEquals(arrives ? 1 : 0, database.rows("ledger"));

        assertSame(SUCCESS, booking(ids, SUCCESS).consume(PAYMENT));
        assertEquals(1, database.rows("ledger"));
    }

    @Test
    void reportsSuccessIfTheConnectionFailsAfterTheCommit() throws Exception {
        DataSource failing = failingAt("close", true, new AtomicBoolean(true));
        JdbcIdStore cutOff = open(JdbcIdStore.builder(failing, "billing"));

        assertSame(SUCCESS, booking(cutOff, SUCCESS).consume(PAYMENT));
        assertEquals(1, database.rows("ledger"));
    }

    @Test
    void commitsNothingIfTheRollbackFails() throws Exception {
        AtomicBoolean fails = new AtomicBoolean();
        JdbcIdStore cutOff = open(JdbcIdStore.builder(failingAt("rollback", false, fails), "g"));
        fails.set(true);

        assertThrows(IOException.class, () -> cutOff.runOnce("p-1", JdbcScenarios::bookAndThrow));

        try (Database fresh = new Database(url())) { // this pool hands out aborted connections
            assertEquals(0, fresh.rows("ledger") + fresh.rows("consumed_ids"));
        }
    }

    @Test
    void keepsTheCallersTransactionUsableAfterADuplicate() throws Exception {
        booking(ids, SUCCESS).consume(PAYMENT);

        try (Transaction batch = Transaction.begin(database.pool())) {
            for (String id : List.of("p-0", "p-1", "p-2", "p-2")) {
                IdempotentExample.onPayment(Payments.withId(id), batch.connection(), ids);
            }
            batch.commit();
        }

        assertEquals(3, database.rows("ledger"));
        assertEquals(3, database.rows("consumed_ids"));
    }

    @Test
    void refusesAClaimOutsideATransaction() throws Exception {
        try (Connection autoCommitting = database.pool().getConnection()) {
            assertThrows(IllegalStateException.class, () -> ids.claim(autoCommitting, "p-1"));
        }
        assertEquals(0, database.rows("consumed_ids"));
    }

    @Test
    void doesNotLetTheWorkEndTheTransaction() throws Exception {
        ids.runOnce(
                "p-1",
                jdbc -> {
                    try (jdbc) {
                        book(PAYMENT, jdbc);
                    }
                    assertThrows(SQLException.class, jdbc::commit);
                    assertThrows(SQLException.class, jdbc::rollback);
                    assertThrows(SQLException.class, () -> jdbc.setAutoCommit(true));
                    assertEquals(0, database.rows("ledger"));

                    Savepoint before = jdbc.setSavepoint();
                    assertThrows(SQLException.class, () -> Database.execute(jdbc, "nonsense"));
                    jdbc.rollback(before);
                });

        assertEquals(1, database.rows("ledger"));
    }

    /** H2 commits when the level is set, even to the one that it has. */
    @ParameterizedTest
    @ValueSource(
            ints = {
                Connection.TRANSACTION_READ_COMMITTED,
                Connection.TRANSACTION_REPEATABLE_READ,
                Connection.TRANSACTION_SERIALIZABLE
            })
    void recordsNoIdOfFailedWorkThatSetsTheIsolationLevel(int level) throws Exception {
        JdbcIdStore.Work<Exception> work =
                jdbc -> {
                    jdbc.setTransactionIsolation(level);
                    bookAndThrow(jdbc);
                };

        Exception failure = assertThrows(Exception.class, () -> ids.runOnce("p-1", work));

        assertEquals(0, database.rows("consumed_ids"));
        try (Connection jdbc = database.pool().getConnection()) {
            assertEquals(level == jdbc.getTransactionIsolation(), failure instanceof IOException);
        }
    }

    @Test
    void failsWorkThatGoesOnAfterItsTransactionWasRolledBack() throws Exception {
        JdbcIdStore.Work<SQLException> work =
                jdbc -> {
                    Database.execute(jdbc, "ROLLBACK"); // as a database does after a deadlock
                    book(PAYMENT, jdbc);
                };

        assertThrows(SQLException.class, () -> ids.runOnce("p-1", work));

        assertEquals(0, database.rows("ledger"));
    }

    @Test
    void tellsApartIdsOfAnyLengthAndContent() throws Exception {
        String huge = "x".repeat(100_000);
        List<String> distinct =
                List.of(
                        huge + 1,
                        huge + 2,
                        "a",
                        "A",
                        "a ",
                        "a\0",
                        "a?",
                        "a\uD800",
                        "a\uD801",
                        "订单",
                        "'); DROP TABLE ledger; --");

        for (boolean isFirst : List.of(true, false)) {
            for (String id : distinct) {
                assertEquals(isFirst, ids.runOnce(id, jdbc -> book(PAYMENT, jdbc)));
            }
        }

        assertEquals(distinct.size(), database.rows("ledger"));
        assertThrows(IllegalArgumentException.class, () -> ids.runOnce(" ", jdbc -> {}));
    }

    @Test
    void deletesOnlyTheExpiredIdsOfItsGroup() throws Exception {
        ManualClock clock = new ManualClock(System.currentTimeMillis());
        Duration retention = Duration.ofDays(20);
        JdbcIdStore timed =
                open(JdbcIdStore.builder(database.pool(), "timed").timing(clock, retention));
        timed.close(); // the test cleans instead
        ids.runOnce("of another group", jdbc -> {});
        try (Transaction many = Transaction.begin(database.pool())) {
            for (int i = 0; i < 1_100; i++) {
                timed.claim(many.connection(), "old-" + i);
            }
            many.commit();
        }
        clock.advanceMillis(1);
        timed.runOnce("young", jdbc -> {});
        clock.advance(retention);

        IdTable table = new IdTable("consumed_ids", "timed");
        new IdCleaner(database.pool(), table, retention, retention, clock).clean();

        assertEquals(2, database.rows("consumed_ids"));
        assertFalse(timed.runOnce("young", jdbc -> {}));
        assertTrue(timed.runOnce("old-0", jdbc -> {}));
    }

    @Test
    void keepsTheIdsOfAGroupThatDiffersOnlyInCase() throws Exception {
        ManualClock clock = new ManualClock(System.currentTimeMillis());
        Duration retention = Duration.ofHours(1);
        JdbcIdStore other = open(JdbcIdStore.builder(database.pool(), "Billing"));
        try (Transaction many = Transaction.begin(database.pool())) {
            for (int i = 0; i < 1_100; i++) { // more than the cleaner reads at once
                other.claim(many.connection(), "p-" + i);
            }
            many.commit();
        }
        assertTrue(ids.runOnce("p-1", jdbc -> {}));
        clock.advance(retention.multipliedBy(2));

        IdTable table = new IdTable("consumed_ids", "billing");
        new IdCleaner(database.pool(), table, retention, retention, clock).clean();

        assertEquals(1_100, database.rows("consumed_ids"));
        assertFalse(other.runOnce("p-1", jdbc -> {}));
        assertTrue(ids.runOnce("p-1", jdbc -> {}));
    }

    @Test
    void goesOnCleaningAfterAFailure() throws Exception {
        ManualClock clock = new ManualClock();
        AtomicBoolean fails = new AtomicBoolean();
        JdbcIdStore timed =
                open(
                        JdbcIdStore.builder(failingAt("commit", false, fails), "timed")
                                .retention(Duration.ofHours(1))
                                .timing(clock, Duration.ofMillis(10)));
        timed.runOnce("p-1", jdbc -> {});
        fails.set(true);
        await().atMost(PATIENCE).until(() -> failures.get() > 0);

        clock.advance(Duration.ofHours(2));
        fails.set(false);

        await().atMost(PATIENCE).until(() -> database.rows("consumed_ids") == 0);
    }

    @Test
    void refusesATableThatIsMissingOrHasTheWrongKey() throws Exception {
        String columns = JdbcIdStore.schema("keyless").get(0).replace(" PRIMARY KEY", "");
        database.execute(columns);

        for (String table : List.of("missing", "keyless")) {
            var settings = JdbcIdStore.builder(database.pool(), "billing").table(table);
            String problem = assertThrows(SQLException.class, settings::build).getMessage();
            assertTrue(problem.contains(JdbcIdStore.schema(table).get(0)), problem);
        }
        assertEquals(0, database.rows("keyless"));
    }

    @Test
    void takesOnlyIdentifiersAsTableNames() throws Exception {
        database.execute("CREATE SCHEMA accounts");
        String longest = "accounts." + "t".repeat(58);
        database.createIdTable(longest);

        open(JdbcIdStore.builder(database.pool(), "g").table(longest)).runOnce("p-1", jdbc -> {});

        assertEquals(1, database.rows(longest));
        for (String name :
                List.of("", "a b", "a;DROP TABLE ledger", "\"a\"", "a.b.c", "a\n", longest + "t")) {
            var settings = JdbcIdStore.builder(database.pool(), "g").table(name);
            assertThrows(ClientConfigException.class, settings::build);
            assertThrows(ClientConfigException.class, () -> JdbcIdStore.schema(name));
        }
    }

    private JdbcIdStore open(JdbcIdStore.Builder settings) throws SQLException {
        JdbcIdStore store = settings.build();
        stores.add(store);
        return store;
    }

    private static IdempotentListener booking(JdbcIdStore store, ConsumeResult result) {
        return IdempotentListener.inTransaction(
                store,
                (payment, jdbc) -> {
                    book(payment, jdbc);
                    return result;
                });
    }

    private static void bookAndThrow(Connection jdbc) throws SQLException, IOException {
        book(PAYMENT, jdbc);
        throw new IOException("expected by a test");
    }

    /** Connections whose method fails, before or after it has reached the database. */
    private DataSource failingAt(String failing, boolean arrives, AtomicBoolean isOn) {
        return proxy(
                DataSource.class,
                (source, getConnection, none) -> {
                    Connection real = database.pool().getConnection();
                    return proxy(
                            Connection.class,
                            (connection, method, arguments) -> {
                                boolean fails = isOn.get() && method.getName().equals(failing);
                                try {
                                    Object result =
                                            fails && !arrives
                                                    ? null
                                                    : method.invoke(real, arguments);
                                    if (fails) {
                                        failures.incrementAndGet();
                                        throw new SQLException("expected by a test", "08006");
                                    }
                                    return result;
                                } catch (InvocationTargetException e) {
                                    throw e.getCause();
                                }
                            });
                });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(
                        JdbcScenarios.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
