package io.apogeemq.e2e.idempotent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.examples.IdempotentExample;
import io.apogeemq.client.idempotent.Database;
import io.apogeemq.client.idempotent.IdempotentListener;
import io.apogeemq.client.idempotent.JdbcIdStore;
import io.apogeemq.client.idempotent.PostgresServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.slf4j.Logger;

/** Payments are booked once, however often they are delivered. {@code -Dpayments.seed} repeats kills. */
@GateOnly
class IdempotentConsumerIT {
    private static final int PAYMENTS = 10_000;
    private static final int RESENT_EVERY = 20;
    private static final Path FOLDER = Install.folderFor(IdempotentConsumerIT.class);
    private static final Duration POLL = Duration.ofMillis(50);

    private static OurServers servers;
    private static Server h2;
    private static Database database;

    private final OurClients clients = new OurClients(servers.nameServers());
    private final AdminClient admin = AdminClient.connect(servers.nameServers());

    @BeforeAll
    static void startServers() throws SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        h2 = Server.createTcpServer("-tcpPort", "0", "-tcpDaemon").start();
        database = new Database("jdbc:h2:mem:billing");
        servers =
                OurServers.start(
                        Install.shared(), FOLDER, Map.of("messageDelayLevel", "1s 1s 1s 1s"));
    }

    @AfterAll
    static void stopServers() {
        servers.close();
        h2.stop();
        database.close();
    }

    @BeforeEach
    void createTables() throws SQLException {
        database.createTables();
    }

    @AfterEach
    void closeClients() {
        clients.close();
        admin.close();
    }

    @Test
    void booksEachPaymentOnceThroughKills() throws Exception {
        payThroughKills("h2", database, h2Url(), Nightly.IS_ON ? 10 : 2);
    }

    @Test
    @EnabledIfSystemProperty(named = PostgresServer.ENABLED, matches = "true")
    void booksEachPaymentOnceThroughKillsWithPostgres() throws Exception {
        try (PostgresServer server = new PostgresServer();
                Database postgres = new Database(server.url())) {
            postgres.createTables();
            payThroughKills("postgres", postgres, server.url(), 20);
        }
    }

    private void payThroughKills(String name, Database ledger, String url, int kills)
            throws Exception {
        long seed = Long.getLong("payments.seed", TestSeed.get());
        System.out.println("-Dpayments.seed=" + seed);
        Random random = new Random(seed);
        int portion = PAYMENTS / kills;
        try (OurServers own = OurServers.start(Install.shared(), FOLDER.resolve(name), Map.of());
                OurClients senders = new OurClients(own.nameServers())) {
            createTopic(own, "payments");
            Producer producer = senders.producer();
            for (int run = 0; run < kills; run++) {
                pay(producer, run * portion, portion); // before, so that the kill meets a busy one
                try (OsProcess billing = startBilling(name + "-" + run, own, url)) {
                    int killAt = run * portion + 1 + random.nextInt(portion);
                    Deadline.await(
                            POLL,
                            () -> ledger.rows("ledger") >= killAt,
                            () -> "fewer than " + killAt + " payments: " + billing);
                    billing.kill();
                    System.out.println("killed at " + ledger.rows("ledger") + " payments");
                }
            }
            try (OsProcess last = startBilling(name + "-last", own, url)) {
                Deadline.await(() -> ledger.rows("ledger") >= PAYMENTS, () -> "unpaid: " + last);
                last.closeInput();
                assertEquals(0, last.awaitExit(Deadline.LONG), last::toString);
            }
        }

        assertEquals(PAYMENTS, ledger.rows("ledger"));
        assertEquals(PAYMENTS, ledger.number("SELECT COUNT(DISTINCT payment) FROM ledger"));
        assertEquals(PAYMENTS, ledger.rows("consumed_ids"));
    }

    private static void createTopic(OurServers at, String topic) {
        try (AdminClient own = AdminClient.connect(at.nameServers())) {
            own.topics()
                    .update(
                            at.broker().address(),
                            TopicConfig.of(topic, 4, 4, QueuePermission.READ_WRITE));
            Deadline.await(() -> own.topics().findRoute(topic).isPresent(), () -> "no route");
        }
    }

    private static OsProcess startBilling(String name, OurServers at, String url) {
        return java(
                name,
                System.getProperty("java.class.path"),
                BillingProcess.class.getName(),
                at.nameServers(),
                url,
                Integer.toString(PAYMENTS + PAYMENTS / RESENT_EVERY));
    }

    /** Some are sent twice, as after a lost response, so that two threads get them at once. */
    private static void pay(Producer producer, int first, int count) {
        for (int from = first; from < first + count; from += RESENT_EVERY) {
            List<Message> batch = new ArrayList<>();
            for (int number = from; number < from + RESENT_EVERY; number++) {
                batch.add(payment("payments", "p-" + number));
            }
            producer.send(batch);
            producer.send(batch.get(RESENT_EVERY - 1));
        }
    }

    @Test
    void knowsAMessageAfterARetryADeadLetterAndARedrive() throws Exception {
        String topic = clients.newTopic(1);
        String group = clients.name("billing");
        List<ConsumeResult> answers = List.of(ConsumeResult.RETRY_LATER, ConsumeResult.DEAD_LETTER);
        AtomicInteger deliveries = new AtomicInteger();
        try (JdbcIdStore ids = JdbcIdStore.builder(database.pool(), group).build()) {
            MessageListener once =
                    IdempotentListener.inTransaction(
                            ids,
                            (payment, connection) -> {
                                IdempotentExample.book(payment, connection);
                                return ConsumeResult.SUCCESS;
                            });
            MessageListener failingAfterTheCommit =
                    payment -> {
                        ConsumeResult result = once.consume(payment);
                        int before = deliveries.getAndIncrement();
                        return before < answers.size() ? answers.get(before) : result;
                    };
            clients.pushConsumer(group, it -> it.subscribe(topic).listener(failingAfterTheCommit));

            clients.producer().send(payment(topic, "p-1"));
            Deadline.await(() -> hasDeadLetter(group), () -> "no dead letter");
            admin.deadLetters()
                    .redrive(
                            servers.broker().address(),
                            new RedriveOrder(group, DeadLetterFilter.ALL, "", 100, false));
            Deadline.await(() -> deliveries.get() >= 3, () -> deliveries + " deliveries");
        }

        assertEquals(1, database.rows("ledger"));
    }

    private boolean hasDeadLetter(String group) {
        return admin.topics().findRoute(GroupName.deadLetterTopic(group)).isPresent()
                && !admin.deadLetters().find(group, DeadLetterFilter.ALL, any -> true, 1).isEmpty();
    }

    @Test
    void servesAListenerOfApachesClientWithThreeOfOurJars() throws Exception {
        String topic = clients.newTopic(1);
        createTopic(servers, GroupName.retryTopic("apache-billing")); // else found after 20 s
        Producer producer = clients.producer();
        for (String name : List.of("resent", "resent", "retried")) {
            producer.send(payment(topic, name));
        }
        String classPath =
                String.join(
                        File.pathSeparator,
                        jarOf(JdbcIdStore.class),
                        jarOf(Message.class),
                        jarOf(Logger.class),
                        jarOf(Server.class),
                        Peer.ROCKETMQ_5.clientClassPath());
        String source = Path.of("peers/idempotent/ApacheBilling.java").toAbsolutePath().toString();

        try (OsProcess apache =
                java("apache", classPath, source, servers.nameServers(), topic, h2Url())) {
            for (String line : List.of("resent 0", "resent 1", "retried")) {
                apache.awaitLine(said -> said.startsWith("consumed " + line), line);
            }

            assertEquals(2, database.rows("ledger"));
            assertEquals(2, apache.out().stream().filter(it -> it.startsWith("mailed ")).count());
        }
    }

    private static String jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    }

    private static String h2Url() {
        return "jdbc:h2:tcp://127.0.0.1:" + h2.getPort() + "/mem:billing;LOCK_TIMEOUT=60000";
    }

    private static Message payment(String topic, String name) {
        Message plain =
                Message.builder(topic)
                        .property("payment", name)
                        .property("cents", "100")
                        .body(name)
                        .build();
        return plain.withProperties(
                plain.properties().toBuilder().put(PropertyKeys.UNIQUE_KEY, "id-" + name).build());
    }

    private static OsProcess java(String name, String classPath, String... mainAndArguments) {
        List<String> command =
                QuickJvm.command("-Xmx160m", "-Duser.home=" + FOLDER, "-cp", classPath);
        command.addAll(List.of(mainAndArguments));
        return OsProcess.start(name, FOLDER, Map.of(), command);
    }
}
