package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Our clients and mqadmin at the external port, with a broker whose usual address nobody can reach. */
@Live
@GateOnly
class ExternalAddressTest {
    private final int externalPort = TestPorts.next();
    private final String nameServer = "127.0.0.1:" + externalPort;
    private final int brokerPort = TestPorts.next();
    private final String broker = "127.0.0.1:" + brokerPort;
    private final Traffic traffic = new Traffic(nameServer);

    @TempDir Path directory;
    private BrokerGroup group;
    private AdminClient admin;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory, externalPort);
        admin = AdminClient.connect(nameServer);
        group.start(
                "a",
                "listenPort=" + brokerPort,
                "advertisedPort=" + TestPorts.next(),
                "externalAddress=" + broker,
                "transactionCheckMax=1",
                "transactionTimeOut=10",
                "transactionCheckInterval=100");
        await().atMost(Deadline.LONG).until(() -> addresses().equals(List.of(broker)));
        mqadmin("updateTopic", "-c", "Cluster", "-t", "Orders");
    }

    @AfterEach
    void stop() {
        admin.close();
        group.close();
    }

    @Test
    void sendsAndConsumes() throws InterruptedException {
        assertEquals(traffic.send(0, 10), traffic.consumeAndCommit("C", 10));

        assertTrue(mqadmin("consumerProgress", "-g", "C").contains("Orders"));
        mqadmin("topicStatus", "-t", "Orders");
        mqadmin("deleteTopic", "--dropUnconsumed", "-c", "Cluster", "-t", "Orders");
    }

    @Test
    void findsAMessageByAnOffsetIdThatHasTheUsualAddress() {
        String id = send().offsetMessageId();

        assertTrue(mqadmin("queryMsgById", "-t", "Orders", "-i", id).contains("k1"));
        assertTrue(mqadmin("queryMsgById", "-i", id).contains("k1"));
    }

    @Test
    void asksTheBrokerOfAnOffsetIdToDeliverItsMessage() {
        var message =
                admin.messages()
                        .atRegisteredBroker(
                                admin.cluster().brokers(),
                                MessageId.parse(send().offsetMessageId()))
                        .orElseThrow();

        var refusal =
                assertThrows(
                        BrokerRefusedException.class,
                        () -> admin.messages().consumeDirectly(message, "C", "absent"));

        assertTrue(refusal.getMessage().contains(broker), refusal.getMessage());
    }

    @Test
    void resumesATransactionByItsOffsetId() {
        try (var producer =
                TransactionProducer.builder()
                        .sending(Producer.builder().nameServers(nameServer).group("T"))
                        .checker(message -> TransactionState.UNKNOWN)
                        .build()) {
            producer.send(Traffic.message(1), id -> TransactionState.UNKNOWN);
            var givenUp =
                    await().atMost(Deadline.LONG)
                            .ignoreExceptions()
                            .until(
                                    () ->
                                            admin.messages()
                                                    .byKey(
                                                            new KeySearch(
                                                                    "TRANS_CHECK_MAX_TIME_TOPIC",
                                                                    Optional.empty(),
                                                                    1,
                                                                    0,
                                                                    Long.MAX_VALUE),
                                                            "k1")
                                                    .messages(),
                                    it -> !it.isEmpty());

            String id = givenUp.get(0).message().offsetMsgId();
            assertTrue(mqadmin("resumeCheckHalfMessage", "-i", id).startsWith("resumed"));
            assertEquals(
                    "transactions resumed: 0",
                    mqadmin("resumeCheckHalfMessage", "-g", "Other").strip());
            // It is given up again, and only its newest record counts.
            await().atMost(Deadline.LONG)
                    .until(
                            () ->
                                    mqadmin("resumeCheckHalfMessage", "-g", "T")
                                            .strip()
                                            .equals("transactions resumed: 1"));
        }
    }

    @Test
    void takesAnotherAddressAtRunTime() {
        admin.cluster()
                .updateBrokerConfig(broker, Map.of("externalAddress", "localhost:" + brokerPort));

        await().atMost(Deadline.LONG)
                .until(() -> addresses().equals(List.of("localhost:" + brokerPort)));
    }

    @Test
    void refusesWhatIsNotOneAddress() {
        for (String wrong : List.of("host", "a:1;b:2", "0.0.0.0:10911", "tcp://a:1")) {
            var refusal =
                    assertThrows(
                            ConfigException.class,
                            () -> group.config("b", "externalAddress=" + wrong));
            assertTrue(refusal.getMessage().contains("host:port"), refusal.getMessage());
        }
    }

    private SendReceipt send() {
        try (Producer producer = traffic.producer()) {
            return producer.send(Traffic.message(1));
        }
    }

    private List<String> addresses() {
        return admin.cluster().brokers().stream().map(BrokerNode::address).toList();
    }

    private String mqadmin(String... words) {
        CommandLineRun run = CommandLineRun.in(Map.of("NAMESRV_ADDR", nameServer), words);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }
}
