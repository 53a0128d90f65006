package io.apogeemq.e2e.witness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.ApacheServers;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.Received;
import io.apogeemq.e2e.Servers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Apache's own clients work with our NameServer and broker as with Apache's. The scenarios are in the
 * witness program, which checks for itself. {@code -De2e.servers=apache} plays them on Apache's servers:
 * a scenario that fails there as well is wrong.
 *
 * <p>The older client sends every kind of request in each build. What only combines these requests
 * in another way, it plays in the nightly one.
 */
@ParameterizedClass
@EnumSource(
        value = Peer.class,
        names = {"ROCKETMQ_5", "ROCKETMQ_4"})
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ApacheClientIT {
    private static final Path FOLDER = Install.folderFor(ApacheClientIT.class);
    private static final long ENOUGH_MESSAGES = 50;

    /** The broker asks about open transactions soon, and often. */
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "traceTopicEnable",
                    "true",
                    "transactionTimeOut",
                    "1000",
                    "transactionCheckInterval",
                    "1000");

    private static Servers servers;
    private static PeerProcess witness;

    @Parameter Peer peer;

    @BeforeAll
    static void startServers() {
        servers =
                System.getProperty("e2e.servers", "ours").equals("apache")
                        ? new ApacheServers(
                                FOLDER.resolve("apache"),
                                Map.of("enableLmq", "true", "enableMultiDispatch", "true"))
                        : OurServers.start(Install.shared(), FOLDER, SETTINGS);
    }

    @AfterAll
    static void stopServers() {
        servers.close();
        if (servers instanceof OurServers ours) {
            assertEquals(List.of(), ours.broker().logged("ERROR"));
            assertEquals(List.of(), ours.namesrv().logged("ERROR"));
        }
    }

    @BeforeParameterizedClassInvocation
    static void startWitness(Peer peer) {
        witness = PeerProcess.start(peer, FOLDER.resolve(peer.name()), servers.nameServers());
    }

    @AfterParameterizedClassInvocation
    static void endWitness() {
        witness.close();
    }

    @Order(1)
    @ParameterizedTest
    @ValueSource(
            strings = {
                "send-sync",
                "send-async",
                "send-oneway",
                "send-batch",
                "send-selector",
                "push-concurrent",
                "push-orderly",
                "push-broadcast",
                "push-tags",
                "lite-subscribe",
                "delay-level",
                "request-reply",
                "sql-push",
                "sql-lite"
            })
    void clientsWork(String scenario) {
        witness.play(scenario);
    }

    @Order(2)
    @Test
    void theClientHasNothingToComplainAbout() {
        assertEquals(List.of(), witness.log().complaints());
    }

    // Here the client complains of its own doings: it interrupts itself when it seeks or shuts
    // down, and warns when a query finds nothing or a listener fails.
    @Order(3)
    @ParameterizedTest
    @ValueSource(
            strings = {
                "send-new-topic",
                "light-queues",
                "lite-assign",
                "retry-dead",
                "sql-pull",
                "transactions",
                "query-key",
                "query-id",
                "trace",
                "rebalance",
                "sql-invalid"
            })
    void clientsComeAndGo(String scenario) {
        witness.play(scenario);
    }

    @Order(3)
    @ParameterizedTest
    @ValueSource(
            strings = {
                "lite-successor",
                "lite-rewind",
                "tool-rewind",
                "topic-recreated",
                "push-successor",
                "retry-orderly",
                "sql-changed"
            })
    @GateOnly
    void consumersGoOnAtTheRightMessage(String scenario) {
        assumeNewestOrNightly();
        witness.play(scenario);
    }

    private void assumeNewestOrNightly() {
        assumeTrue(peer == Peer.ROCKETMQ_5 || Nightly.IS_ON, "in the nightly build");
    }

    static List<String> endsOfTheBroker() {
        return Nightly.IS_ON ? List.of("stopped", "killed") : List.of("killed");
    }

    /** 4.9 clients pause for up to 30 s after a reset. Apache's broker tells only one member. */
    @Order(3)
    @ParameterizedTest
    @ValueSource(strings = {"reset-idle", "reset-broadcast"})
    @GateOnly
    void runningConsumersFollowAReset(String scenario) {
        assumeTrue(peer == Peer.ROCKETMQ_5 && servers instanceof OurServers);
        witness.play(scenario);
    }

    /** An orderly consumer, and any of 4.9, may take 20 s and more to get its queue back. */
    @Order(3)
    @ParameterizedTest
    @ValueSource(strings = {"skip-fetched", "skip-fetched-orderly"})
    @Nightly
    void aSkippedBacklogIsDroppedEvenIfItWasFetched(String scenario) {
        witness.play(scenario);
    }

    @Order(3)
    @Test
    void aNewGroupBeginsAtItsTime() {
        assumeNewestOrNightly();
        assumeTrue(servers instanceof OurServers, "Apache's broker gives it all of a young queue");
        witness.play("from-timestamp");
    }

    /** 4.9 clients can't pop. */
    @Order(3)
    @ParameterizedTest
    @ValueSource(strings = {"pop-members", "pop-switch", "pop-priority"})
    void consumersPop(String scenario) {
        assumeTrue(peer == Peer.ROCKETMQ_5);
        witness.play(scenario);
    }

    /** The client waits ten seconds at least. */
    @Order(3)
    @Test
    @Nightly
    void poppedMessagesThatFailComeAgain() {
        assumeTrue(peer == Peer.ROCKETMQ_5);
        witness.play("pop-retry");
    }

    @Order(3)
    @Test
    @GateOnly
    void poppedKeysKeepTheirOrderWhileOneHangs() {
        assumeTrue(peer == Peer.ROCKETMQ_5);
        witness.play("pop-keys");
    }

    /** Takes three invisible times of five seconds, the least that the client allows. */
    @Order(3)
    @Test
    @Nightly
    void aSlowListenerGetsAllPoppedMessages() {
        assumeTrue(peer == Peer.ROCKETMQ_5);
        witness.play("pop-slow");
    }

    @Order(4)
    @Test
    void callsOurClientAndIsCalledByIt() {
        try (OurClients clients = new OurClients(servers.nameServers())) {
            String topic = clients.newTopic(4);
            Producer producer = clients.producer();

            witness.begin("reply");
            witness.say(topic);
            Message question = Message.of(topic, "who?".getBytes(UTF_8));
            Message reply = producer.request(question, Duration.ofSeconds(60));
            witness.say("stop");
            witness.end("reply");

            clients.pushConsumer(
                    clients.name("repliers"),
                    builder ->
                            builder.subscribe(topic)
                                    .consumeFrom(ConsumeFrom.CONSUME_FROM_LAST_OFFSET)
                                    .listener(request -> answer(producer, request)));
            witness.begin("request");
            witness.say(topic);
            witness.end("request");

            assertEquals("re: who?", new String(reply.body(), UTF_8));
        }
    }

    private static ConsumeResult answer(Producer producer, MessageExt request) {
        producer.reply(request, ("re: " + new String(request.body(), UTF_8)).getBytes(UTF_8));
        return ConsumeResult.SUCCESS;
    }

    @Order(5)
    @Test
    void readsTheTracesOfOurClient() {
        try (OurClients clients = new OurClients(servers.nameServers())) {
            String topic = clients.newTopic(1);
            Received received = new Received();
            clients.pushConsumer(
                    clients.name("group"),
                    builder -> builder.subscribe(topic).trace().listener(received::take));
            SendReceipt sent =
                    clients.producer(Producer.Builder::trace).send(OurClients.message(topic, 0));
            received.awaitExactly(Set.of("k0"));

            witness.begin("read-trace");
            witness.say(sent.messageId());
            witness.end("read-trace");
        }
    }

    @Order(5)
    @Test
    @GateOnly
    void sendsOnWhatItHasReceived() {
        assumeTrue(
                servers instanceof OurServers, "Apache's broker keeps the committed one waiting");
        witness.play("send-on");
    }

    @Order(5)
    @Test
    void tracesEveryMessageOfOurBatches() {
        assumeTrue(servers instanceof OurServers, "Apache's broker adds no properties to batches");
        try (OurClients clients = new OurClients(servers.nameServers())) {
            String topic = clients.newTopic(1);
            Producer producer = clients.producer();
            var sends =
                    IntStream.range(0, 200)
                            .mapToObj(i -> producer.sendAsync(OurClients.message(topic, i)))
                            .toList();

            witness.begin("trace-burst");
            witness.say(topic);
            witness.say(
                    String.join(",", sends.stream().map(send -> send.join().messageId()).toList()));
            witness.end("trace-burst");
        }
    }

    @Order(6)
    @ParameterizedTest
    @MethodSource("endsOfTheBroker")
    void clientsGoOnWhenTheBrokerComesBack(String how) {
        assumeNewestOrNightly();
        witness.begin("endure");
        awaitMore("acknowledged=", 0);
        awaitMore("received=", 0);

        if (how.equals("killed")) {
            servers.crashBroker();
        } else {
            servers.restartBroker();
        }

        awaitMore("acknowledged=", witness.lastNoted("endure", "acknowledged="));
        awaitMore("received=", witness.lastNoted("endure", "received="));
        witness.say("stop");
        String seen = witness.end("endure");
        assertTrue(
                PeerProcess.number(seen, "received=") >= PeerProcess.number(seen, "acknowledged="),
                seen);
    }

    @Order(4)
    @ParameterizedTest
    @MethodSource("endsOfTheBroker")
    void transactionsEndOnceWhateverHappensToTheBroker(String how) {
        assumeNewestOrNightly();
        assumeTrue(servers instanceof OurServers, "Apache's broker delivers some of them twice");
        String scenario = "transactions-endure";
        witness.begin(scenario);
        awaitMore(scenario, "committed=", 0);

        if (how.equals("killed")) {
            servers.crashBroker();
        } else {
            servers.restartBroker();
        }

        awaitMore(scenario, "committed=", witness.lastNoted(scenario, "committed="));
        witness.say("stop");
        witness.awaitNote(scenario, "stopped");
        awaitNoOpenTransaction();
        witness.say("read");
        witness.end(scenario);
    }

    private static void awaitNoOpenTransaction() {
        String broker = ((OurServers) servers).broker().address();
        try (AdminClient admin = AdminClient.connect(servers.nameServers())) {
            Deadline.await(
                    () -> admin.transactions().open(broker, 0, 1).open() == 0,
                    () -> "still open: " + admin.transactions().open(broker, 0, 10));
        }
    }

    private static void awaitMore(String word, long than) {
        awaitMore("endure", word, than);
    }

    private static void awaitMore(String scenario, String word, long than) {
        Deadline.await(
                () -> witness.lastNoted(scenario, word) >= than + ENOUGH_MESSAGES,
                () -> word + witness.lastNoted(scenario, word) + "\n" + witness);
    }

    @Order(7)
    @Test
    @GateOnly
    void theClientEndsWhenItsProgramDoes() {
        assertEquals(0, witness.finish(), () -> peer + ": " + witness);
    }
}
