package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.receiving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.grpc.Gateway;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group that nobody has created keeps the order of a FIFO topic. */
@Live
@GateOnly
class NewGroupsTest {
    private GatewayCluster cluster;
    private BrokerServer a;
    private Gateway gateway;
    private Stubs client;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        a = cluster.master("a");
        gateway = cluster.gatewayOf(a);
        client = new Stubs(gateway);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void itIsOrderlyAtAllMastersAndStaysSo() throws InterruptedException {
        BrokerServer b = cluster.master("b");
        sendSteps(fifoTopic(a, b));

        assertTrue(isToldFifo("G", "Steps"));
        Message first = receiveOne("G");
        assertCode(Code.MESSAGE_NOT_FOUND, client.receive(receiving("G", "Steps", "a")).status());
        client.ack("G", "Steps", handle(first));
        assertEquals(List.of("1", "2"), bodies(List.of(first, receiveOne("G"))));

        assertTrue(isOrderly(a, "G"));
        cluster.servers.stop("b");
        assertTrue(isOrderly(cluster.master("b"), "G"));
        assertEquals(List.of(), warnings());
    }

    @Test
    void aHeartbeatSettlesItBeforeAnyReceive() throws InterruptedException {
        assertTrue(isToldFifo("G", fifoTopic(a)));

        client.heartbeat();

        assertTrue(isOrderly(a, "G"));
    }

    @Test
    void aGroupOfOtherTopicsIsConcurrent() throws InterruptedException {
        fifoTopic(a);
        sendSteps(cluster.topic("Plain", 1, a));

        assertFalse(isToldFifo("G", "Plain"));
        client.receive(receiving("G", "Plain", "a").setBatchSize(1), 2);

        assertFalse(isOrderly(a, "G"));
        // Its messages have a message group, so their sender expects an order.
        assertEquals(List.of("Plain"), warnings().stream().map(it -> it.about().topic()).toList());
    }

    @Test
    void aPushConsumerThatStartedBeforeItsTopicGetsOneMessageAtATime() throws InterruptedException {
        assertFalse(isToldFifo("G", "Steps"));
        sendSteps(fifoTopic(a));

        var pushed = receiving("G", "Steps", "a").setAutoRenew(true);

        assertEquals(List.of("1"), bodies(client.receive(pushed, 1)));
        assertCode(Code.MESSAGE_NOT_FOUND, client.receive(pushed).status());
    }

    /** With TLS, Node's SDK receives on other connections than the one that got its settings. */
    @Test
    void soDoesOneWhoseSettingsWentOverAnotherConnection() throws InterruptedException {
        assertFalse(isToldFifo("G", "Steps"));
        sendSteps(fifoTopic(a));

        try (Stubs node = new Stubs(gateway).speaking("HTTP")) {
            var pushed = receiving("G", "Steps", "a").setAutoRenew(true);
            assertEquals(List.of("1"), bodies(node.receive(pushed, 1)));
            assertCode(Code.MESSAGE_NOT_FOUND, node.receive(pushed).status());
        }
    }

    @Test
    void aGroupThatExistsAtAnyMasterStaysConcurrentAndTheDoctorWarns() throws InterruptedException {
        BrokerServer b = cluster.master("b");
        sendSteps(fifoTopic(a, b));
        cluster.admin.groups().update(b.address(), SubscriptionGroupConfig.named("G"));

        assertFalse(isToldFifo("G", "Steps"));
        client.receive(receiving("G", "Steps", "a").setBatchSize(1), 2);

        assertFalse(isOrderly(a, "G") || isOrderly(b, "G"));
        List<Finding> found = warnings();
        assertEquals(1, found.size(), found::toString);
        assertEquals(Severity.WARNING, found.get(0).severity());
        String evidence = found.get(0).evidence(Locale.ENGLISH);
        assertTrue(evidence.contains("Group G ") && evidence.contains("topic Steps"), evidence);

        cluster.servers.admin("updateSubGroup", "-c", "Cluster", "-g", "G", "-o", "true");
        assertEquals(List.of(), warnings());
    }

    private String fifoTopic(BrokerServer... masters) {
        return cluster.topic(
                TopicConfig.of("Steps", 1, 1, QueuePermission.READ_WRITE)
                        .withAttributes(Map.of("message.type", "FIFO")),
                masters);
    }

    private void sendSteps(String topic) {
        client.send(message(topic, "1", it -> it.setMessageGroup("order")));
        client.send(message(topic, "2", it -> it.setMessageGroup("order")));
    }

    private boolean isToldFifo(String group, String topic) throws InterruptedException {
        return client.asConsumer(group, topic).next().getSettings().getSubscription().getFifo();
    }

    private Message receiveOne(String group) {
        return client.receive(receiving(group, "Steps", "a").setBatchSize(1), 1).get(0);
    }

    private boolean isOrderly(BrokerServer master, String group) {
        return cluster.admin
                .groups()
                .config(master.address(), group)
                .orElseThrow()
                .consumeMessageOrderly();
    }

    private List<Finding> warnings() {
        return new Doctor(new ClusterWatch(cluster.admin, new Fanout()), Duration.ZERO)
                .examine().findings().stream()
                        .filter(it -> it.kind().id().equals("fifo-out-of-order"))
                        .toList();
    }
}
