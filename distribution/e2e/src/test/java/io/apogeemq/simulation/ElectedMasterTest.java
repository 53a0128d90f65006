package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Brokers whose master a controller elects. */
class ElectedMasterTest extends ScriptedSites {
    @Test
    void anotherMemberLeadsWhenTheMasterStops() {
        east.startPair();
        BrokerHost a = east.member("a");
        BrokerHost b = east.member("b");
        send(east, 300);

        east.stop("a");
        east.awaitMaster(b, 0);
        send(east, 300);
        east.startElected("a");
        east.awaitMaster(b, 1);
        send(east, 10);
        east.stop("b");
        east.awaitMaster(a, 0);

        int end = (int) east.status(a).logEnd();
        assertEquals(sent, east.consume(sent.size()));
        east.stop("a");
        assertEquals(a.logText().substring(0, end), b.logText().substring(0, end));
    }

    @Test
    void aSlaveWithoutAMasterSaysSoInItsStatus() {
        BrokerHost slave = east.startSlave("b");

        until(
                () ->
                        east.rows(slave)
                                .getOrDefault("apogee.failingTask.ha-follow", "")
                                .contains("no master is known"));
    }

    /** Clients of 4.x would join again only with their next heartbeat, in 30 seconds. */
    @Test
    void consumersStayMembersWhenTheirSlaveBecomesTheMaster() {
        east.startPair();
        BrokerHost b = east.member("b");
        east.call(b.address(), ScriptedSite.heartbeat("readers", "member-1"));

        east.stop("a");
        east.awaitMaster(b, 0);

        assertContains("member-1", consumers(b));
    }

    /** After a restart or a hand-over, Apache's consumers would wait for their next heartbeat. */
    @Test
    void aConsumerOnANewConnectionIsAskedForItsSubscription() {
        BrokerHost a = east.startElected("a");
        east.awaitMaster(a, 0);
        send(east, 1);
        for (String tag : List.of("open", "paid")) {
            east.call(a.address(), east.message("Orders", Map.of("TAGS", tag), "is " + tag));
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
        Caller consumer = east.newClient(answering);

        until(() -> RoutedClient.isSuccess(pull(consumer, a, 7)));

        String records = new String(pull(consumer, a, 7).bodyBytes(), StandardCharsets.ISO_8859_1);
        assertTrue(records.contains("is paid") && !records.contains("is open"), records);
        assertEquals("", consumers(a), "it is no member yet");
        assertEquals(ResponseCode.SUBSCRIPTION_NOT_EXIST, pull(consumer, a, 8).code());
    }

    private RemotingCommand pull(Caller from, BrokerHost broker, long subVersion) {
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
        return east.call(from, broker.address(), request);
    }

    @Test
    void theNextMasterKnowsWhoHoldsEachQueue() {
        BrokerHost a = east.startElected("a");
        east.awaitMaster(a, 0);
        createFourQueues();
        BrokerHost b = east.startElected("b");
        east.awaitMaster(a, 1);
        assertEquals(List.of(0, 1), lock(a, "first", 0, 1));
        assertEquals(Optional.empty(), east.lock(a, "x".repeat(2000), 3));
        east.unlock(a, "first", 1);
        assertEquals(List.of(2), lock(a, "first", 2));
        Optional<List<Integer>> ofSlave = east.lock(b, "second", 0);

        east.stop("a");
        east.awaitMaster(b, 0);
        send(east, 1);

        assertEquals(List.of(1, 3), lock(b, "second", 0, 1, 2, 3));
        assertEquals(List.of(0, 2), lock(b, "first", 0, 1, 2, 3));
        assertEquals(Optional.empty(), ofSlave);
    }

    @Test
    void grantsLocksWhileItRefusesMessagesForLackOfSlaves() {
        BrokerHost a = east.startElected("a");
        east.awaitMaster(a, 0);
        createFourQueues();
        east.stop("a");
        a = east.startElected("a", "minInSyncReplicas=2");
        east.awaitMaster(a, 0);

        assertEquals(List.of(0), lock(a, "first", 0));
        assertEquals(List.of(1), lock(a, "second", 0, 1));
    }

    @Test
    void aWipedWritePermissionOutlastsAFailoverButNoRestart() {
        east.startPair();
        BrokerHost b = east.member("b");
        until(() -> b.server().registeredCount() == 1);
        east.admin("wipeWritePerm -b group");

        east.stop("a");
        east.awaitMaster(b, 0);
        assertFalse(east.isRouteWritable());

        east.stop("b");
        east.awaitMaster(east.startElected("b"), 0);
        assertTrue(east.isRouteWritable());
    }

    private void createFourQueues() {
        eventually(() -> east.admin("updateTopic -c Cluster -t Orders -r 4 -w 4"));
    }

    private List<Integer> lock(BrokerHost master, String clientId, int... queueIds) {
        List<Integer> granted = new ArrayList<>();
        eventually(() -> granted.addAll(east.lock(master, clientId, queueIds).orElseThrow()));
        return granted;
    }

    /** The members of the group "readers", as JSON. */
    private String consumers(BrokerHost broker) {
        RemotingCommand answer =
                east.call(
                        broker.address(),
                        RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                        out -> out.put("consumerGroup", "readers"));
        return new String(answer.bodyBytes(), StandardCharsets.UTF_8);
    }
}
