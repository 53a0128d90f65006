package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.assertRefused;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.meanwhile;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.receiving;
import static io.apogeemq.gateway.Stubs.soon;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.QueryRouteResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.TransactionResolution;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.message.Times;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first send creates a topic, and nothing else does. Two masters, each with a gateway. */
@Live
@GateOnly
class NewTopicsTest {
    @TempDir static Path directory;
    private static GatewayCluster cluster;
    private static BrokerServer a;
    private static BrokerServer b;
    private static Gateway atA;
    private static Gateway atB;

    private final Stubs client = new Stubs(atA);
    private final Stubs other = new Stubs(atB);

    @BeforeAll
    static void start() {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        a = cluster.master("a");
        b = cluster.master("b");
        cluster.topic("Registered", 1, a, b);
        atA = cluster.gatewayOf(a);
        atB = cluster.gatewayOf(b);
    }

    @AfterEach
    void closeClients() {
        client.close();
        other.close();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void clientsStartWithoutTheirTopicAndAListenerGetsTheFirstSend() throws InterruptedException {
        QueryRouteResponse route = client.route("First");
        assertCode(Code.OK, route.getStatus());
        String named = route.getMessageQueues(0).getBroker().getName();
        assertCode(Code.OK, client.asProducer("First").next().getStatus());
        assertCode(Code.OK, other.asConsumer("G", "First").next().getStatus());
        assertCode(Code.OK, other.assignment("G", "First").getStatus());
        assertCode(Code.MESSAGE_NOT_FOUND, other.receive(receiving("G", "First", named)).status());
        assertEquals(0, holders("First"));

        var patient = receiving("G", "First", named).setLongPollingTimeout(Times.duration(60_000));
        var waiting = meanwhile(() -> other.receive(patient));
        client.send(message("First", "x"));

        assertEquals(List.of("x"), bodies(soon(waiting).messages()));
        assertEquals(route, client.route("First"));
    }

    @Test
    void gatewaysThatGetFirstSendsTogetherKeepAMessageGroupInOneQueue() {
        for (String topic : List.of("Race1", "Race2", "space%Race3")) {
            var first =
                    meanwhile(() -> other.send(message(topic, "1", it -> it.setMessageGroup("k"))));
            client.send(message(topic, "1", it -> it.setMessageGroup("k")));
            soon(first);
            other.send(message(topic, "2", it -> it.setMessageGroup("k")));

            cluster.awaitStored(topic, 3);
            assertEquals(1, cluster.stored(topic).size());
            assertEquals(1, holders(topic));
        }
    }

    @Test
    void theFirstSendMayBeATransactionThatEndsElsewhere() {
        SendResultEntry half =
                client.send(message("Half", "x", it -> it.setMessageType(MessageType.TRANSACTION)));

        assertCode(
                Code.OK,
                other.end(
                        "Half",
                        half.getMessageId(),
                        half.getTransactionId(),
                        TransactionResolution.COMMIT));
        cluster.awaitStored("Half", 1);
    }

    @Test
    void aSendThatIsRefusedCreatesNothing() {
        assertCode(
                Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                client.trySend(message("Urgent", "x", it -> it.setPriority(1))));
        assertCode(Code.TOPIC_NOT_FOUND, client.trySend(message("%DLQ%Nobody", "x")));

        assertEquals(0, holders("Urgent") + holders("%DLQ%Nobody"));
    }

    @Test
    void aDeletedTopicReturnsOnlyWithASend() {
        cluster.topic("Deleted", 1, a, b);
        client.send(message("Deleted", "old"));
        other.receive(receiving("G", "Deleted", "a"), 1);
        Stream.of(a, b).forEach(it -> cluster.admin.topics().delete(it.address(), "Deleted"));

        assertCode(Code.MESSAGE_NOT_FOUND, other.receive(receiving("G", "Deleted", "a")).status());
        assertCode(Code.OK, other.route("Deleted").getStatus());
        assertCode(Code.OK, other.assignment("G", "Deleted").getStatus());
        assertCode(Code.OK, client.heartbeat());
        assertEquals(0, holders("Deleted"));

        client.send(message("Deleted", "new"));
        assertEquals(List.of("new"), bodies(other.receive(receiving("G", "Deleted", "a"), 1)));
    }

    @Test
    void aTopicThatHasLeftOneSetDoesNotReturnThere() {
        cluster.topic("Left", 1, a, b);
        client.send(message("Left", "x"));
        cluster.admin.topics().delete(b.address(), "Left");

        for (int i = 0; i < 4; i++) {
            client.send(message("Left", "x"));
        }

        assertEquals(1, holders("Left"));
    }

    @Test
    void aGroupsDeadLettersCanBeSubscribedBeforeTheFirst() throws InterruptedException {
        String letters = "%DLQ%Failing";
        assertCode(Code.TOPIC_NOT_FOUND, client.route(letters).getStatus());
        cluster.topic("Doomed", 1, b);
        client.send(message("Doomed", "x"));
        var doomed = client.receive(receiving("Failing", "Doomed", "b"), 1).get(0);

        assertCode(Code.OK, client.route(letters).getStatus());
        assertCode(Code.OK, client.asConsumer("Undertaker", letters).next().getStatus());
        assertCode(Code.OK, client.assignment("Undertaker", letters).getStatus());
        assertCode(
                Code.MESSAGE_NOT_FOUND,
                client.receive(receiving("Undertaker", letters, "b")).status());

        assertCode(
                Code.OK,
                client.deadLetter(
                        "Failing",
                        "Doomed",
                        Stubs.handle(doomed),
                        doomed.getSystemProperties().getMessageId()));
        assertEquals(List.of("x"), bodies(other.receive(receiving("Undertaker", letters, "b"), 1)));
    }

    @Test
    void onlyMastersThatAllowItNowCreateTopics() {
        try {
            allow(a, false);
            for (String topic : List.of("Only1", "Only2")) {
                client.send(message(topic, "x"));
                assertTrue(cluster.admin.cluster().contents(b.address()).topic(topic).isPresent());
            }

            allow(b, false);
            assertRefused(Code.TOPIC_NOT_FOUND, "updateTopic", client.route("Never").getStatus());
            assertRefused(
                    Code.TOPIC_NOT_FOUND, "updateTopic", client.trySend(message("Never", "x")));
            assertCode(Code.TOPIC_NOT_FOUND, client.receive(receiving("G", "Never", "a")).status());
        } finally {
            allow(a, true);
            allow(b, true);
            Deadline.await(
                    () ->
                            Stream.of("Next1", "Next2")
                                            .map(client::route)
                                            .flatMap(it -> it.getMessageQueuesList().stream())
                                            .map(it -> it.getBroker().getName())
                                            .distinct()
                                            .count()
                                    == 2,
                    () -> "the gateway does not offer both masters again");
        }
    }

    private static void allow(BrokerServer broker, boolean creates) {
        cluster.admin
                .cluster()
                .updateBrokerConfig(
                        broker.address(), Map.of("autoCreateTopicEnable", "" + creates));
    }

    private static long holders(String topic) {
        return Stream.of(a, b)
                .filter(
                        it ->
                                cluster.admin
                                        .cluster()
                                        .contents(it.address())
                                        .topic(topic)
                                        .isPresent())
                .count();
    }
}
