package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RequestProcessor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A producer with an old route sends its messages and its heartbeats only to a former master. */
class ProducersAtSlavesTest {
    private static final Layout THREE =
            new Layout(Layout.Kind.ELECTED, 3, 2, MASTER_FLUSH, false, false);

    private final List<String> replies = new ArrayList<>();
    private final ProcessorTable answers =
            ProcessorTable.builder()
                    .on(RequestCode.CHECK_TRANSACTION_STATE, Producers::answerCheck)
                    .on(
                            RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT,
                            (request, reply) -> {
                                replies.add(
                                        new String(request.bodyBytes(), StandardCharsets.UTF_8));
                                reply.succeed();
                            })
                    .build();

    @Test
    void aReplyReachesItsRequesterAlsoWhileAMemberIsCutOff() {
        play(
                (cluster, master) -> {
                    connect(cluster, cluster.brokers.get(0));
                    assertEquals(ResponseCode.SUCCESS, reply(cluster, master, "producer").code());
                    RemotingCommand refusal = reply(cluster, master, "stranger");
                    assertTrue(refusal.remark().contains("is not connected"), refusal.remark());

                    cluster.separate(
                            cluster.brokers.get(1), List.of(master.ip()), ScriptedCluster.FOR_GOOD);
                    cluster.send(master, 1);
                    assertEquals(ResponseCode.SUCCESS, reply(cluster, master, "producer").code());
                    assertEquals(List.of("to producer", "to producer"), replies);
                });
    }

    @Test
    void aReplyReachesARequesterWithoutAHeartbeat() {
        play(
                (cluster, master) -> {
                    for (BrokerHost broker : cluster.brokers) {
                        var properties =
                                MessageProperties.builder()
                                        .put(PropertyKeys.REPLY_TO_CLIENT, broker.ip());
                        var request = Producers.request(0, 0, properties, "C100000");
                        assertTrue(
                                cluster.call(cluster.newClient(answers), broker.address(), request)
                                        .isPresent());

                        RemotingCommand answer = reply(cluster, master, broker.ip());
                        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
                    }
                    assertEquals(3, replies.size());
                });
    }

    @Test
    void noReplyFailsWhileTheMasterOfItsRequesterStops() {
        play(
                (cluster, master) -> {
                    connect(cluster, master);
                    master.stop(ScriptedCluster.FOR_GOOD);
                    for (int i = 0; i < 100; i++) {
                        RemotingCommand answer =
                                reply(cluster, cluster.brokers.get(i % 3), "producer");
                        assertEquals(
                                ResponseCode.SUCCESS, answer.code(), i + ": " + answer.remark());
                        cluster.time.sleep(10 * Timeline.MILLISECOND);
                    }
                    assertFalse(cluster.isElected(master));
                    assertEquals(100, replies.size());
                });
    }

    @Test
    void aTransactionIsChecked() {
        play(
                (cluster, master) -> {
                    BrokerHost slave = cluster.brokers.get(0);
                    sendHalf(cluster, connect(cluster, slave), slave, "C100000");
                    cluster.awaitMessages(master, 1);
                });
    }

    @Test
    void theSenderIsAskedThoughOnlyAnotherApplicationIsAtTheMaster() {
        play(
                (cluster, master) -> {
                    List<String> wronglyAsked = new ArrayList<>();
                    for (BrokerHost broker : cluster.brokers) {
                        connect(
                                cluster,
                                broker,
                                ProcessorTable.builder()
                                        .on(
                                                RequestCode.CHECK_TRANSACTION_STATE,
                                                (request, reply) ->
                                                        wronglyAsked.add(broker.address()))
                                        .build());
                    }
                    BrokerHost slave = cluster.brokers.get(0);

                    sendHalf(cluster, connect(cluster, slave), slave, "C100000");

                    cluster.awaitMessages(master, 1);
                    assertEquals(List.of(), wronglyAsked);
                });
    }

    @ParameterizedTest
    @CsvSource({"0, 2", "2, 0", "0, 1"})
    void anIdleInstanceAtAnyMemberIsAskedAtOnceAndRollsNothingBack(int ofSender, int ofIdle) {
        play(
                (cluster, master) -> {
                    List<Integer> questions = new ArrayList<>();
                    RequestProcessor rollingBack =
                            (request, reply) -> {
                                questions.add(request.code());
                                Producers.answerCheck(request, reply);
                            };
                    connect(
                            cluster,
                            cluster.brokers.get(ofIdle),
                            ProcessorTable.builder()
                                    .on(RequestCode.CHECK_TRANSACTION_STATE, rollingBack)
                                    .build());
                    cluster.pass(1);
                    BrokerHost broker = cluster.brokers.get(ofSender);
                    Caller sender = connect(cluster, broker);
                    sendHalf(cluster, sender, broker, "R100000");
                    sender.close();

                    cluster.pass(8);
                    assertTrue(questions.size() > 3, "questions: " + questions.size());
                });
    }

    /** The stranger rolls back whatever it is asked about. The sender returns after the wait for it, and sends nothing more. */
    @ParameterizedTest
    @ValueSource(strings = {"failover", "hand-over", "restart", "old route"})
    void anotherApplicationRollsNothingBackUnderTheNextMaster(String change) {
        play(
                (cluster, master) -> {
                    List<Long> asked = new ArrayList<>();
                    RequestProcessor rollingBack =
                            (request, reply) -> {
                                var check =
                                        request.fields()
                                                .as(CheckTransactionStateRequestHeader.class);
                                asked.add(check.tranStateTableOffset());
                                var rollback =
                                        new EndTransactionRequestHeader(
                                                Producers.TOPIC,
                                                Producers.GROUP,
                                                check.tranStateTableOffset(),
                                                check.commitLogOffset(),
                                                EndTransactionRequestHeader.ROLLBACK,
                                                true,
                                                check.msgId(),
                                                check.transactionId());
                                reply.connection()
                                        .oneway(
                                                RemotingCommand.request(
                                                        RequestCode.END_TRANSACTION, rollback));
                            };
                    Caller stranger =
                            cluster.clientThatAnswers(
                                    cluster.process("127.0.4.2"),
                                    ProcessorTable.builder()
                                            .on(RequestCode.CHECK_TRANSACTION_STATE, rollingBack)
                                            .build());
                    announce(cluster, stranger, master, "stranger");
                    stranger.oneway(
                            master.address(),
                            sendHalf(cluster, stranger, master, "other", "C100000"));
                    Caller sender = connect(cluster, master);
                    for (int i = 0; i < 10; i++) {
                        sendHalf(cluster, sender, master, "C10001" + i);
                    }
                    sendHalf(cluster, sender, master, "R100020");

                    switch (change) {
                        case "old route" -> {
                            cluster.tellController(
                                    RequestCode.CONTROLLER_ELECT_MASTER,
                                    new ElectMasterRequestHeader(
                                            BrokerHost.CLUSTER, BrokerHost.NAME, 1, true));
                            cluster.await("another one leads", () -> !cluster.isElected(master));
                            sendHalf(cluster, sender, master, "R100021");
                        }
                        case "failover" -> master.kill(ScriptedCluster.FOR_GOOD);
                        case "hand-over" -> master.stop(ScriptedCluster.FOR_GOOD);
                        default -> cluster.brokers.forEach(it -> it.kill(Timeline.SECOND));
                    }
                    sender.close();
                    cluster.pass(20);
                    BrokerHost next = cluster.leader();
                    announce(cluster, stranger, next, "stranger");
                    cluster.pass(25);
                    assertTrue(asked.size() > 11, "questions: " + asked.size());
                    connect(cluster, next);

                    cluster.awaitMessages(next, 10);
                    cluster.pass(3);
                    asked.clear();
                    cluster.pass(100);
                    assertEquals(List.of(), asked, "the sender's own rollback counts");
                });
    }

    /** This producer sends no heartbeat, so no check can make up for a lost commit. */
    @Test
    void noCommitIsLostWhileTheLeadReturns() {
        play(
                (cluster, preferred) -> {
                    preferred.kill(2 * Timeline.SECOND);
                    cluster.await("another broker leads", () -> !cluster.isElected(preferred));
                    cluster.pass(5);
                    BrokerHost deputy =
                            cluster.brokers.stream()
                                    .filter(cluster::isElected)
                                    .findFirst()
                                    .orElseThrow();
                    Caller producer = cluster.newClient(answers);
                    List<String> sent = new ArrayList<>();
                    for (int afterReturn = 0; afterReturn < 20 && sent.size() < 900; ) {
                        String name = "C" + (100_000 + sent.size());
                        RemotingCommand commit = sendHalf(cluster, producer, deputy, name);
                        cluster.time.sleep(100 * Timeline.MILLISECOND);
                        producer.oneway(deputy.address(), commit);
                        sent.add(name);
                        afterReturn += cluster.isElected(preferred) ? 1 : 0;
                    }
                    cluster.pass(1);

                    assertTrue(cluster.isElected(preferred));
                    assertEquals(sent, cluster.queue(preferred));
                });
    }

    private static void play(BiConsumer<ScriptedCluster, BrokerHost> script) {
        ScriptedCluster.play(
                THREE,
                BrokerHost::preferLast,
                cluster -> {
                    BrokerHost master = cluster.brokers.get(2);
                    cluster.await("the preferred master leads", () -> cluster.isElected(master));
                    cluster.pass(3);
                    cluster.createTopic(master);
                    script.accept(cluster, master);
                });
    }

    private Caller connect(ScriptedCluster cluster, BrokerHost broker) {
        return connect(cluster, broker, answers);
    }

    private static Caller connect(
            ScriptedCluster cluster, BrokerHost broker, ProcessorTable requests) {
        Caller producer = cluster.newClient(requests);
        announce(cluster, producer, broker, "producer");
        return producer;
    }

    private static void announce(
            ScriptedCluster cluster, Caller producer, BrokerHost broker, String id) {
        byte[] body = Producers.heartbeatOf(id);
        var heartbeat = RemotingCommand.request(RequestCode.HEART_BEAT, CommandHeader.EMPTY, body);
        assertTrue(cluster.call(producer, broker.address(), heartbeat).isPresent());
    }

    private static RemotingCommand sendHalf(
            ScriptedCluster cluster, Caller producer, BrokerHost broker, String name) {
        return sendHalf(cluster, producer, broker, Producers.TOPIC, name);
    }

    /** Returns the request that commits it. */
    private static RemotingCommand sendHalf(
            ScriptedCluster cluster,
            Caller producer,
            BrokerHost broker,
            String topic,
            String name) {
        var properties =
                MessageProperties.builder()
                        .put("UNIQ_KEY", name)
                        .put("TRAN_MSG", "true")
                        .put("PGROUP", Producers.GROUP);
        var half = Producers.request(topic, 0, TransactionType.PREPARED.bits(), properties, name);
        RemotingCommand receipt = cluster.call(producer, broker.address(), half).orElseThrow();
        assertEquals(ResponseCode.SUCCESS, receipt.code(), receipt.remark());
        return Producers.end(
                topic,
                receipt.fields().requireLong("queueOffset"),
                Long.parseLong(receipt.fields().requireString("msgId").substring(16), 16),
                name,
                false);
    }

    private static RemotingCommand reply(
            ScriptedCluster cluster, BrokerHost broker, String requester) {
        var header =
                new SendMessageRequestHeader(
                        "repliers",
                        Producers.TOPIC,
                        "TBW102",
                        1,
                        0,
                        0,
                        0,
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        BrokerHost.NAME);
        String properties =
                MessageProperties.builder()
                        .put(PropertyKeys.REPLY_TO_CLIENT, requester)
                        .build()
                        .encode();
        var request =
                RemotingCommand.request(
                        RequestCode.SEND_REPLY_MESSAGE_V2,
                        header.asV2(properties),
                        ("to " + requester).getBytes(StandardCharsets.UTF_8));
        return cluster.call(broker.address(), request).orElseThrow();
    }
}
