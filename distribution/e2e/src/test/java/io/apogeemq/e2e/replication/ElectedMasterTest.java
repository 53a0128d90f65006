package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers whose master a controller elects. */
@Live
class ElectedMasterTest {
    private static final String[] PATIENT = Patience.with();

    @TempDir Path directory;
    private BrokerGroup group;
    private Traffic traffic;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
        traffic = new Traffic(group.nameServers());
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void anotherMemberLeadsWhenTheMasterStops() throws Exception {
        BrokerServer a = group.startElected("a", PATIENT);
        awaitMaster(a, 0);
        BrokerServer b = group.startElected("b", PATIENT);
        group.awaitSuccessor(a);
        List<String> sent = new ArrayList<>(traffic.send(0, 500));

        group.stop("a");
        awaitMaster(b, 0);
        sent.addAll(traffic.send(500, 500));
        group.startElected("a", PATIENT);
        group.awaitSuccessor(b);
        sent.addAll(traffic.send(1000, 10));
        group.stop("b");
        awaitMaster(group.member("a"), 0);
        int end = Integer.parseInt(group.rows(group.member("a")).get("commitLogMaxOffset"));

        assertEquals(sent, traffic.consume(sent.size()));
        group.stop("a");
        assertArrayEquals(Arrays.copyOf(group.log("a"), end), Arrays.copyOf(group.log("b"), end));
    }

    @Test
    void aSlaveWithoutAMasterSaysSoInItsStatus() {
        BrokerServer slave = group.startSlave("b", 1);

        await().atMost(Duration.ofSeconds(60))
                .until(
                        () ->
                                group.rows(slave)
                                        .getOrDefault("apogee.failingTask.ha-follow", "")
                                        .contains("no master is known"));
    }

    /** Clients of 4.x would join again only with their next heartbeat, in 30 seconds. */
    @Test
    void consumersStayMembersWhenTheirSlaveBecomesTheMaster() {
        BrokerServer a = group.startElected("a", PATIENT);
        awaitMaster(a, 0);
        BrokerServer b = group.startElected("b", PATIENT);
        group.awaitSuccessor(a);
        group.join(b, "readers", "member-1");

        group.stop("a");
        awaitMaster(b, 0);

        assertTrue(group.consumers(b, "readers").contains("member-1"));
    }

    /** After a restart or a hand-over, Apache's consumers would wait for their next heartbeat. */
    @Test
    void aConsumerOnANewConnectionIsAskedForItsSubscription() {
        BrokerServer a = group.startElected("a", PATIENT);
        awaitMaster(a, 0);
        traffic.send(0, 1);
        try (Producer producer = traffic.producer()) {
            for (String tag : List.of("open", "paid")) {
                producer.send(
                        Message.builder("Orders").tags(tag).body("is " + tag).build(),
                        SendOptions.DEFAULT.withSelector((queues, message) -> queues.get(0)));
            }
        }
        byte[] info =
                """
                {"subscriptionSet":[{"topic":"Orders","subString":"paid","subVersion":7}]}
                """
                        .getBytes(StandardCharsets.UTF_8);
        ProcessorTable answering =
                ProcessorTable.builder()
                        .on(
                                RequestCode.GET_CONSUMER_RUNNING_INFO,
                                (request, reply) ->
                                        reply.send(RemotingCommand.response(0, null, null, info)))
                        .build();

        try (var consumer =
                new RemotingClient(
                        ClientConfig.DEFAULT, group.loops(), answering, ConnectionListener.NONE)) {
            Response found =
                    await().atMost(Duration.ofSeconds(60))
                            .until(() -> pull(consumer, a, 7), Response::isSuccess);

            String records = new String(found.body(), StandardCharsets.ISO_8859_1);
            assertTrue(records.contains("is paid") && !records.contains("is open"), records);
            assertEquals("", group.consumers(a, "readers"), "it is no member yet");
            assertEquals(ResponseCode.SUBSCRIPTION_NOT_EXIST, pull(consumer, a, 8).code());
        }
    }

    private static Response pull(RemotingClient from, BrokerServer broker, long subVersion) {
        var header =
                new PullMessageRequestHeader(
                        "readers",
                        "Orders",
                        0,
                        0,
                        32,
                        0,
                        0,
                        0,
                        "",
                        subVersion,
                        "TAG",
                        1 << 20,
                        -1,
                        "");
        var request = RemotingCommand.request(RequestCode.PULL_MESSAGE, header);
        return Response.take(from.call(broker.address(), request, Duration.ofSeconds(60)).join());
    }

    @Test
    void theNextMasterKnowsWhoHoldsEachQueue() {
        BrokerServer a = group.startElected("a", PATIENT);
        awaitMaster(a, 0);
        traffic.send(0, 1);
        BrokerServer b = group.startElected("b", PATIENT);
        group.awaitSuccessor(a);
        assertEquals(List.of(0, 1), lock(a, "first", 0, 1));
        assertEquals(Optional.empty(), group.lock(a, "x".repeat(2000), 3));
        group.unlock(a, "first", 1);
        assertEquals(List.of(2), lock(a, "first", 2));
        Optional<List<Integer>> ofSlave = group.lock(b, "second", 0);

        group.stop("a");
        awaitMaster(b, 0);
        traffic.send(1, 1);

        assertEquals(List.of(1, 3), lock(b, "second", 0, 1, 2, 3));
        assertEquals(List.of(0, 2), lock(b, "first", 0, 1, 2, 3));
        assertEquals(Optional.empty(), ofSlave);
    }

    @Test
    void grantsLocksWhileItRefusesMessagesForLackOfSlaves() throws Exception {
        BrokerServer a = group.startElected("a", PATIENT);
        awaitMaster(a, 0);
        traffic.send(0, 1); // creates the topic
        group.stop("a");
        a = group.startElected("a", Patience.with("minInSyncReplicas=2"));
        awaitMaster(a, 0);

        assertEquals(List.of(0), lock(a, "first", 0));
        assertEquals(List.of(1), lock(a, "second", 0, 1));
    }

    @Test
    void aWipedWritePermissionOutlastsAFailoverButNoRestart() {
        BrokerServer a = group.startElected("a", PATIENT);
        awaitMaster(a, 0);
        BrokerServer b = group.startElected("b", PATIENT);
        group.awaitSuccessor(a);
        await().atMost(Duration.ofSeconds(60)).until(() -> b.registeredCount() == 1);
        group.wipeWritePermission();

        group.stop("a");
        awaitMaster(b, 0);
        assertFalse(group.isRouteWritable());

        group.stop("b");
        awaitMaster(group.startElected("b", PATIENT), 0);
        assertTrue(group.isRouteWritable());
    }

    private List<Integer> lock(BrokerServer master, String clientId, int... queueIds) {
        return await().atMost(Duration.ofSeconds(60))
                .until(() -> group.lock(master, clientId, queueIds), Optional::isPresent)
                .orElseThrow();
    }

    private void awaitMaster(BrokerServer broker, int slaves) {
        group.awaitMaster(broker, slaves);
    }
}
