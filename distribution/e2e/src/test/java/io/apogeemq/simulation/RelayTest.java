package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A request that a slave passes on behaves as it does at the master. */
class RelayTest {
    private static final Layout THREE =
            new Layout(Layout.Kind.ELECTED, 3, 2, MASTER_FLUSH, false, false);
    private static final String TOPIC = Producers.TOPIC;
    private static final String CLIENT_HOST = "127.0.4.2";

    private ScriptedCluster cluster;
    private SimulatedProcess application;
    private BrokerHost master;
    private BrokerHost slave;

    @Test
    void oneWaySendsWaitForTheirQuotaAndOutlastTheirProducer() {
        play(
                client -> {
                    createTopic(TOPIC, 100);
                    List<String> sent = names(1000);
                    sent.forEach(it -> client.oneway(slave.address(), message(TOPIC, it)));
                    cluster.pass(1);
                    client.close();
                    cluster.pass(11);

                    assertEquals(sent.size(), cluster.queue(master).size());
                    assertEquals(sent, cluster.queue(master));
                });
    }

    @Test
    void sendsThatWaitForTheirQuotaSurviveAHandOver() {
        for (boolean isRelayed : List.of(true, false)) {
            play(
                    client -> {
                        createTopic(TOPIC, 100);
                        List<String> sent = names(1000);
                        String address = (isRelayed ? slave : master).address();
                        sent.forEach(it -> client.oneway(address, message(TOPIC, it)));
                        cluster.pass(1);
                        master.stop(ScriptedCluster.FOR_GOOD);
                        cluster.pass(12);

                        assertEquals(sent.size(), cluster.queue(slave).size());
                        assertEquals(sent, cluster.queue(slave));
                    });
        }
    }

    @Test
    void aSendThatWaitsForItsQuotaHoldsUpNoOtherTopic() {
        play(
                client -> {
                    createTopic("Slow", 1);
                    Caller other = application.client();
                    names(2).forEach(it -> other.oneway(master.address(), message("Slow", it)));
                    cluster.time.sleep(300 * Timeline.MILLISECOND);

                    var slow = call(client, slave, message("Slow", "waits"));
                    List<String> sent = names(20);
                    var others =
                            sent.stream()
                                    .map(it -> call(client, slave, message(TOPIC, it)))
                                    .toList();
                    others.forEach(it -> assertAnswer(ResponseCode.SUCCESS, it));

                    assertFalse(slow.isDone(), "the first send still waits");
                    assertAnswer(ResponseCode.SUCCESS, slow);
                    cluster.awaitMessages(master, sent.size());
                    assertEquals(sent, cluster.queue(master));
                });
    }

    @Test
    void thePopsOfAConsumerThatHasLeftTakeNothing() {
        play(
                client -> {
                    names(5).forEach(it -> call(client, slave, pop(15_000)));
                    cluster.pass(1);
                    client.close();
                    cluster.pass(1);
                    cluster.send(master, 5);
                    cluster.pass(1);

                    var popped = application.await(call(application.client(), slave, pop(0)));
                    assertEquals(5, RecordDecoder.decodeAll(popped.bodyBytes()).size());
                });
    }

    @Test
    void theProducerIsTheBornHost() {
        play(
                client -> {
                    assertAnswer(ResponseCode.SUCCESS, call(client, slave, message(TOPIC, "a")));

                    var popped = application.await(call(client, master, pop(1000)));
                    var stored = RecordDecoder.decodeAll(popped.bodyBytes()).get(0);
                    assertEquals(CLIENT_HOST, stored.bornHost().getAddress().getHostAddress());
                });
    }

    @Test
    void aPopIsAnsweredWhenItsRelayStops() {
        play(
                client -> {
                    var waiting = call(client, slave, pop(120_000));
                    cluster.pass(1);
                    slave.stop(ScriptedCluster.FOR_GOOD);

                    assertAnswer(ResponseCode.POLLING_TIMEOUT, waiting);
                });
    }

    @Test
    void aPopIsAnsweredWhenItsMasterIsKilled() {
        aPopIsAnsweredSoonAfter(() -> master.kill(ScriptedCluster.FOR_GOOD));
    }

    @Test
    void aPopIsAnsweredWhenItsMasterHandsOver() {
        aPopIsAnsweredSoonAfter(() -> master.stop(ScriptedCluster.FOR_GOOD));
    }

    @Test
    void aPopIsAnsweredWhenItsSilentMasterIsReplaced() {
        aPopIsAnsweredSoonAfter(
                () -> {
                    cluster.separate(master, ControllerGroup.HOSTS, ScriptedCluster.FOR_GOOD);
                    cluster.separate(
                            master,
                            List.of(slave.ip(), cluster.brokers.get(1).ip()),
                            ScriptedCluster.FOR_GOOD);
                });
    }

    private void aPopIsAnsweredSoonAfter(Runnable change) {
        play(
                client -> {
                    var waiting = call(client, slave, pop(120_000));
                    cluster.pass(1);
                    change.run();

                    cluster.await("the pop is answered", waiting::isDone);
                    assertAnswer(ResponseCode.POLLING_TIMEOUT, waiting);
                });
    }

    @Test
    void pipelinedSendsWaitForASlowHandOverAndKeepTheirOrder() {
        play(
                client -> {
                    handOverSlowly();
                    List<String> sent = names(600);
                    List<CompletableFuture<RemotingCommand>> calls = new ArrayList<>();
                    for (String name : sent) {
                        calls.add(call(client, slave, message(TOPIC, name)));
                        cluster.time.sleep(2 * Timeline.MILLISECOND);
                    }

                    assertTrue(
                            calls.stream().filter(it -> !it.isDone()).count() > 450, "it is slow");
                    calls.forEach(it -> assertAnswer(ResponseCode.SUCCESS, it));
                    cluster.awaitMessages(slave, sent.size());
                    assertEquals(sent, cluster.queue(slave));
                });
    }

    /** Our producer goes elsewhere after 1.5 s. A send that waited longer would be stored twice. */
    @Test
    void aSendThatCanLeaveDoesNotWaitForAHandOver() {
        play(
                client -> {
                    // A master without clients would not stay.
                    assertAnswer(
                            ResponseCode.SUCCESS, call(client, master, message(TOPIC, "P100000")));
                    handOverSlowly();
                    // The master first hears from its controller, and a packet can take 100 ms.
                    cluster.time.sleep(400 * Timeline.MILLISECOND);

                    for (BrokerHost asked : List.of(master, slave)) {
                        long begin = cluster.time.now();
                        assertAnswer(
                                ResponseCode.SERVICE_NOT_AVAILABLE,
                                call(client, asked, canLeave(message(TOPIC, "P200000"))));
                        assertTrue(cluster.time.now() - begin < 500 * Timeline.MILLISECOND);
                    }

                    cluster.pass(5);
                    assertAnswer(
                            ResponseCode.SUCCESS,
                            call(client, master, canLeave(message(TOPIC, "P200001"))));
                    cluster.awaitMessages(slave, 2);
                    assertEquals(List.of("P100000", "P200001"), cluster.queue(slave));
                });
    }

    private static RemotingCommand canLeave(RemotingCommand send) {
        return send.withMoreFields(out -> out.put(SendMessageRequestHeader.CAN_LEAVE, true));
    }

    @Test
    void aLockIsAnsweredInTimeDuringASlowHandOver() {
        for (boolean asksSlave : List.of(true, false)) {
            play(
                    client -> {
                        BrokerHost asked = asksSlave ? slave : master;
                        assertAnswer(
                                ResponseCode.SUCCESS, call(client, asked, message(TOPIC, "a")));
                        handOverSlowly();
                        cluster.await("it has resigned", () -> !cluster.isElected(master));

                        assertAnswer(ResponseCode.SERVICE_NOT_AVAILABLE, lock(client, asked));
                        cluster.pass(5);
                        assertAnswer(ResponseCode.SUCCESS, lock(client, asked));
                    });
        }
    }

    /** The master may have granted the first. The second waits for that answer. */
    @Test
    void locksAreAnsweredInTimeWhileTheMasterIsSlow() {
        play(
                client -> {
                    cluster.separate(slave, List.of(master.ip()), 1500 * Timeline.MILLISECOND);
                    var first = lock(client, slave);
                    cluster.time.sleep(300 * Timeline.MILLISECOND);
                    var second = lock(client, slave);

                    assertAnswer(ResponseCode.SYSTEM_ERROR, first);
                    assertAnswer(ResponseCode.SYSTEM_ERROR, second);
                    cluster.pass(5);
                    assertAnswer(ResponseCode.SUCCESS, lock(client, slave));
                });
    }

    /** With the timeout of Apache's clients. */
    private static CompletableFuture<RemotingCommand> lock(Caller client, BrokerHost broker) {
        var queues = List.of(new MessageQueue(TOPIC, BrokerHost.NAME, 0));
        byte[] body = new LockBatchRequestBody("orderly", "first", queues, false).toJson();
        var request = RemotingCommand.request(RequestCode.LOCK_BATCH_MQ, CommandHeader.EMPTY, body);
        return client.call(broker.address(), request, Duration.ofSeconds(1));
    }

    private void handOverSlowly() {
        for (BrokerHost successor : cluster.brokers.subList(0, 2)) {
            cluster.separate(successor, ControllerGroup.HOSTS, 1500 * Timeline.MILLISECOND);
        }
        master.stop(ScriptedCluster.FOR_GOOD);
    }

    @Test
    void aSendIsRefusedSoonWhileAKilledMasterHasNoSuccessor() {
        play(
                client -> {
                    loseMasterFor(5);
                    long begin = cluster.time.now();

                    assertAnswer(
                            ResponseCode.SERVICE_NOT_AVAILABLE,
                            call(client, slave, message(TOPIC, "a")));
                    assertTrue(cluster.time.now() - begin < 2200 * Timeline.MILLISECOND);
                });
    }

    @Test
    void aSendOutlastsAUsualElection() {
        play(
                client -> {
                    loseMasterFor(1);

                    assertAnswer(ResponseCode.SUCCESS, call(client, slave, message(TOPIC, "a")));
                });
    }

    @Test
    void oneWaySendsOutlastASlowElection() {
        play(
                client -> {
                    List<String> sent = names(20);
                    sendOneWayWithoutAMaster(client, sent, 15);

                    assertEquals(sent, cluster.queue(slave));
                });
    }

    /** The master withdraws its resignation, and then has too few replicas to take what it has held. */
    @Test
    void oneWaySendsOutlastAHandOverWhoseSuccessorsAreAway() {
        play(
                client -> {
                    List<String> sent = names(12);
                    for (BrokerHost successor : cluster.brokers.subList(0, 2)) {
                        successor.process().freeze(3 * Timeline.SECOND);
                    }
                    // The resignation waits for the confirmation of this one.
                    client.oneway(master.address(), message(TOPIC, sent.get(0)));
                    master.stop(ScriptedCluster.FOR_GOOD);
                    cluster.time.sleep(250 * Timeline.MILLISECOND);
                    cluster.restartControllers(3 * Timeline.SECOND);
                    for (String name : sent.subList(1, sent.size())) {
                        client.oneway(master.address(), message(TOPIC, name));
                        cluster.time.sleep(250 * Timeline.MILLISECOND);
                    }
                    cluster.pass(15);

                    assertEquals(sent, cluster.queue(cluster.leader()));
                });
    }

    @Test
    void oneWaySendsDoNotWaitForAMasterForever() {
        play(
                client -> {
                    sendOneWayWithoutAMaster(client, names(20), 35);
                    String later = cluster.sendOneWay(slave);
                    cluster.pass(2);

                    assertEquals(List.of(later), cluster.queue(slave));
                });
    }

    /** A full connection is not read, and it also carries pulls that the slave could serve. */
    @Test
    void aFullConnectionGivesUpItsOldestOneWaySendsSooner() {
        play(
                client -> {
                    loseMasterFor(20);
                    List<String> sent = names(10_001);
                    sent.forEach(it -> client.oneway(slave.address(), message(TOPIC, it)));
                    cluster.pass(20);
                    cluster.await("sends are stored", () -> !cluster.queue(slave).isEmpty());

                    assertNotEquals(sent.get(0), cluster.queue(slave).get(0));
                });
    }

    private void sendOneWayWithoutAMaster(Caller client, List<String> names, int seconds) {
        loseMasterFor(seconds);
        names.forEach(it -> client.oneway(slave.address(), message(TOPIC, it)));
        cluster.pass(1);
        client.close(); // as Apache's client does when another of its requests times out
        cluster.pass(seconds + 10);
    }

    private void loseMasterFor(int seconds) {
        for (BrokerHost successor : cluster.brokers.subList(0, 2)) {
            cluster.separate(successor, ControllerGroup.HOSTS, seconds * Timeline.SECOND);
        }
        master.kill(ScriptedCluster.FOR_GOOD);
        cluster.time.sleep(50 * Timeline.MILLISECOND);
    }

    @Test
    void aOneWayReplyToABusyRequesterIsStoredOnceAndHoldsUpNothing() {
        play(
                client -> {
                    var pushes = new AtomicInteger();
                    var busy =
                            ProcessorTable.builder()
                                    .on(
                                            RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT,
                                            (request, reply) -> {
                                                pushes.incrementAndGet();
                                                reply.fail(ResponseCode.SYSTEM_BUSY, "busy");
                                            })
                                    .build();
                    byte[] heartbeat =
                            """
                            {"clientID":"asks","producerDataSet":[{"groupName":"P"}],"consumerDataSet":[]}"""
                                    .getBytes(StandardCharsets.UTF_8);
                    assertAnswer(
                            ResponseCode.SUCCESS,
                            call(
                                    cluster.clientThatAnswers(application, busy),
                                    master,
                                    RemotingCommand.request(
                                            RequestCode.HEART_BEAT,
                                            CommandHeader.EMPTY,
                                            heartbeat)));
                    var header =
                            new SendMessageRequestHeader(
                                    "P",
                                    TOPIC,
                                    "TBW102",
                                    1,
                                    0,
                                    0,
                                    application.millis(),
                                    0,
                                    0,
                                    false,
                                    SendMessageRequestHeader.NO_LIMIT,
                                    false,
                                    BrokerHost.NAME);
                    var properties =
                            MessageProperties.builder()
                                    .put(PropertyKeys.REPLY_TO_CLIENT, "asks")
                                    .build();

                    client.oneway(
                            slave.address(),
                            RemotingCommand.request(
                                    RequestCode.SEND_REPLY_MESSAGE_V2,
                                    header.asV2(properties.encode()),
                                    "P200000".getBytes(StandardCharsets.US_ASCII)));
                    cluster.pass(10);

                    assertEquals(1, pushes.get());
                    assertEquals(List.of("P200000"), cluster.queue(master));
                    assertAnswer(
                            ResponseCode.SUCCESS, call(client, slave, message(TOPIC, "P200001")));
                });
    }

    private void play(Consumer<Caller> script) {
        ScriptedCluster.play(
                THREE,
                BrokerHost::preferLast,
                started -> {
                    cluster = started;
                    application = cluster.process(CLIENT_HOST);
                    master = cluster.brokers.get(2);
                    slave = cluster.brokers.get(0);
                    cluster.await("the preferred master leads", () -> cluster.isElected(master));
                    cluster.pass(3);
                    cluster.createTopic(master);
                    script.accept(application.client());
                });
    }

    private void createTopic(String name, int messagesPerSecond) {
        var topic =
                TopicConfig.of(name, 1, 1, 6)
                        .withAttributes(Map.of("+" + Quota.MESSAGES, "" + messagesPerSecond));
        var request =
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                        CommandHeader.EMPTY,
                        new TopicConfigList(List.of(topic)).toJson());
        assertAnswer(ResponseCode.SUCCESS, call(application.client(), master, request));
    }

    private void assertAnswer(int code, CompletableFuture<RemotingCommand> call) {
        RemotingCommand answer = application.await(call);
        assertEquals(code, answer.code(), answer.remark());
    }

    private static CompletableFuture<RemotingCommand> call(
            Caller client, BrokerHost broker, RemotingCommand request) {
        return client.call(broker.address(), request, Duration.ofMinutes(1));
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(it -> "P" + (200_000 + it)).toList();
    }

    private RemotingCommand message(String topic, String name) {
        return Producers.request(
                topic,
                application.millis(),
                0,
                MessageProperties.builder().put("UNIQ_KEY", name),
                name);
    }

    private static RemotingCommand pop(long pollMillis) {
        return RemotingCommand.request(
                RequestCode.POP_MESSAGE,
                new PopMessageRequestHeader(
                        "poppers",
                        TOPIC,
                        PopMessageRequestHeader.ANY_QUEUE,
                        32,
                        60_000,
                        pollMillis,
                        0,
                        PopMessageRequestHeader.FROM_FIRST,
                        "",
                        "",
                        false,
                        "",
                        false));
    }
}
