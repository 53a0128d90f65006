package io.apogeemq.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Deadlines;
import io.apogeemq.common.Live;
import io.apogeemq.common.Quick;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The main job: a NameServer and a broker on sockets serve our client, and Apache's in a process of its
 * own. It needs no distribution, so the first tier can run it.
 */
@Live
@Quick
class RoundTripTest {
    private static final int PORT = TestPorts.next();
    private static final int MESSAGES = 50;

    @TempDir static Path folder;
    private static BrokerGroup servers;
    private static PeerProcess apache;

    private final OurClients ours = new OurClients(servers.nameServers());
    private final Received received = new Received();

    @BeforeAll
    static void start() {
        servers = new BrokerGroup(folder);
        startBroker();
        apache =
                PeerProcess.start(
                        Peer.ROCKETMQ_5,
                        folder.resolve("apache"),
                        servers.nameServers(),
                        List.of("-Dwitness.apiTimeoutMillis=" + Deadlines.PATIENCE.toMillis()));
    }

    private static void startBroker() {
        servers.start(
                "broker",
                "brokerIP1=localhost",
                "listenPort=" + PORT,
                "maxMessageSize=4194304",
                "mappedFileSizeCommitLog=16777216",
                "messageDelayLevel=1s 1s 1s 1s",
                "transactionTimeOut=500",
                "transactionCheckInterval=500",
                "transactionCheckMax=1000");
    }

    @AfterEach
    void closeOurClients() {
        ours.close();
    }

    @AfterAll
    static void stop() {
        if (apache != null) {
            apache.close();
        }
        servers.close();
    }

    /** The scenarios are in the witness program, which checks what arrives. */
    @ParameterizedTest
    @ValueSource(strings = {"send-sync", "push-concurrent", "retry-dead", "transactions"})
    void servesApachesClient(String scenario) {
        apache.play(scenario);
    }

    @Test
    void deliversEachMessageOnce() {
        String topic = ours.newTopic(4);
        ours.consumer(ours.name("group"), topic, received);

        Set<String> sent = OurClients.send(ours.producer(), topic, 0, MESSAGES).keySet();

        received.awaitExactly(sent);
    }

    @Test
    void deliversAFailedMessageAgain() {
        String topic = ours.newTopic(1);
        ours.pushConsumer(ours.name("group"), it -> it.subscribe(topic).listener(this::failOnce));

        ours.producer().send(OurClients.message(topic, 0));

        received.awaitExactly(Set.of("k0"));
        assertEquals(1, received.messages().get(0).reconsumeTimes());
    }

    private ConsumeResult failOnce(MessageExt message) {
        return message.reconsumeTimes() == 0 ? ConsumeResult.RETRY_LATER : received.take(message);
    }

    @Test
    void deliversOnlyTheTransactionsThatCommit() {
        String topic = ours.newTopic(1);
        var producer =
                ours.transactionProducer(
                        ours.name("payments"),
                        half ->
                                half.keys().contains("k0")
                                        ? TransactionState.ROLLBACK
                                        : TransactionState.COMMIT);
        ours.consumer(ours.name("group"), topic, received);

        producer.send(OurClients.message(topic, 0), id -> TransactionState.ROLLBACK);
        producer.send(OurClients.message(topic, 1), id -> TransactionState.COMMIT);
        producer.send(OurClients.message(topic, 2), id -> TransactionState.UNKNOWN);

        received.awaitExactly(Set.of("k1", "k2"));
    }

    @Test
    void keepsMessagesAndOffsetsThroughARestart() {
        String topic = ours.newTopic(1);
        Producer producer = ours.producer();
        PushConsumer first = ours.consumer(ours.name("group"), topic, received);
        received.awaitExactly(OurClients.send(producer, topic, 0, MESSAGES).keySet());
        first.close();
        Set<String> unread = OurClients.send(producer, topic, MESSAGES, 2 * MESSAGES).keySet();

        servers.stop("broker");
        startBroker();

        Received afterwards = new Received();
        ours.consumer(ours.name("group"), topic, afterwards);
        afterwards.awaitExactly(unread);
    }
}
