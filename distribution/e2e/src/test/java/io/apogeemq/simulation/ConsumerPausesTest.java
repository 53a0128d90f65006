package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static io.apogeemq.simulation.Timeline.MILLISECOND;
import static io.apogeemq.simulation.Timeline.SECOND;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.heartbeat.UnregisterClientRequestHeader;
import io.apogeemq.remoting.protocol.lite.LiteReceiptHeader;
import io.apogeemq.remoting.protocol.lite.PopLiteRequestHeader;
import io.apogeemq.remoting.protocol.lite.PoppedLiteMessage;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.lock.LockBatchResponseBody;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.BatchAckBody;
import io.apogeemq.remoting.protocol.pop.ChangeInvisibleTimeRequestHeader;
import io.apogeemq.remoting.protocol.pop.FurtherAcks;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Consumers go on as soon as senders do. All leases last a minute, so one that is left over shows. */
class ConsumerPausesTest {
    private static final Layout THREE =
            new Layout(Layout.Kind.ELECTED, 3, 2, MASTER_FLUSH, false, false);
    private static final String TOPIC = Producers.TOPIC;
    private static final String GROUP = "readers";
    private static final String KEY = "key";
    private static final String GATEWAY = "127.0.4.3";
    private static final long INVISIBLE_MILLIS = 60_000;

    private ScriptedCluster cluster;
    private Consumption kind;
    private SimulatedProcess application;
    private Caller consumer;
    private BrokerHost master;
    private int sent;

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY_POP", "KEY_POP", "LITE_POP"})
    void theNextMessageComesSoonAfterAKill(Consumption consumption) {
        play(consumption, () -> assertGoesOn(this::ack, "m2", master::kill, 5));
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY_POP", "KEY_POP", "LITE_POP"})
    void theNextMessageComesSoonAfterAPowerCut(Consumption consumption) {
        play(consumption, () -> assertGoesOn(this::ack, "m2", master::cutPower, 15));
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY_POP", "KEY_POP", "LITE_POP"})
    void aMessageThatWasGivenBackComesSoonAfterAKill(Consumption consumption) {
        play(consumption, () -> assertGoesOn(this::giveBack, "m1", master::kill, 5));
    }

    @ParameterizedTest
    @EnumSource(names = {"ORDERLY_POP", "KEY_POP"})
    void aBatchOfAcknowledgementsOutlastsAKill(Consumption consumption) {
        play(
                consumption,
                () -> assertGoesOn(ConsumerPausesTest::ackAsBatch, "m2", master::kill, 5));
    }

    private void assertGoesOn(
            Function<Receipt, RemotingCommand> end, String next, LongConsumer fault, int seconds) {
        send(2);
        assertSuccess(end.apply(pop(1).get(0).receipt()));
        fault.accept(FOR_GOOD);
        assertComes(next, seconds);
    }

    @ParameterizedTest
    @CsvSource({"ORDERLY_POP, true", "ORDERLY_POP, false", "LITE_POP, false"})
    void aKillInTheMiddleOfABatchLeavesNoLease(Consumption consumption, boolean remembers) {
        play(
                consumption,
                () -> {
                    send(3);
                    List<PoppedMessage> batch = pop(2);
                    Receipt first = batch.get(0).receipt();
                    assertSuccess(ack(first, 0, remembers));
                    master.kill(FOR_GOOD);

                    long earlier = remembers ? FurtherAcks.bitOf(first) : 0;
                    cluster.await(
                            "the successor takes it",
                            () -> succeeds(ack(batch.get(1).receipt(), earlier, remembers)));
                    assertComes("m3", 1);
                });
    }

    @Test
    void aGiveBackTellsTheSuccessorOfTheEarlierAcknowledgements() {
        play(
                Consumption.ORDERLY_POP,
                () -> {
                    send(2);
                    List<PoppedMessage> batch = pop(2);
                    Receipt first = batch.get(0).receipt();
                    assertSuccess(ack(first, 0, true));
                    master.kill(FOR_GOOD);

                    cluster.await(
                            "the successor takes it",
                            () ->
                                    succeeds(
                                            giveBack(batch.get(1).receipt())
                                                    .withMoreFields(
                                                            out ->
                                                                    FurtherAcks.write(
                                                                            out,
                                                                            FurtherAcks.bitOf(
                                                                                    first),
                                                                            false))));
                    assertComes("m2", 1);
                });
    }

    @Test
    void aMasterThatIsCutOffConfirmsNoAcknowledgementHoweverOftenItIsRepeated() {
        play(
                Consumption.ORDERLY_POP,
                () -> {
                    send(2);
                    Receipt receipt = pop(1).get(0).receipt();
                    cluster.separate(master, otherMembers(), FOR_GOOD);
                    cluster.separate(master, ControllerGroup.HOSTS, FOR_GOOD);
                    for (int i = 0; i < 4; i++) {
                        assertEquals(
                                ResponseCode.SERVICE_NOT_AVAILABLE,
                                application.await(call(consumer, master, ack(receipt))).code());
                    }

                    cluster.await("the successor takes it", () -> succeeds(ack(receipt)));
                    assertComes("m2", 1);
                });
    }

    @Test
    void neitherAFullDiskNorTooFewReplicasRefuseAnAcknowledgement() {
        List<Runnable> faults =
                List.of(
                        () -> {
                            // The slaves come first, or the master would hand over to one that has
                            // yet to notice.
                            cluster.brokers.stream()
                                    .filter(it -> it != master)
                                    .forEach(it -> it.disk().setFull(true));
                            cluster.pass(2);
                            master.disk().setFull(true);
                        },
                        () ->
                                cluster.brokers.stream()
                                        .filter(it -> it != master)
                                        .forEach(it -> it.kill(FOR_GOOD)));
        for (Runnable fault : faults) {
            play(
                    Consumption.ORDERLY_POP,
                    () -> {
                        send(1);
                        Receipt receipt = pop(1).get(0).receipt();
                        // This disk also refuses allocated blocks, so a late record would stop the
                        // store.
                        cluster.pass(2);
                        fault.run();
                        cluster.pass(1);

                        assertSuccess(ack(receipt));
                    });
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POP", "ORDERLY_POP"})
    void anAcknowledgementThatFreesNothingWaitsForNoReplica(Consumption consumption) {
        play(
                consumption,
                () -> {
                    send(2);
                    Receipt receipt = pop(2).get(0).receipt();
                    cluster.separate(master, otherMembers(), FOR_GOOD);
                    long begin = cluster.time.now();

                    assertSuccess(ack(receipt, 0, true));
                    assertTrue(cluster.time.now() - begin < 200 * MILLISECOND);
                });
    }

    @Test
    void theWaitingPopsOfASilentGatewayTakeNothing() {
        play(
                Consumption.POP,
                () -> {
                    Caller gateway = cluster.process(GATEWAY).client();
                    IntStream.range(0, 3)
                            .forEach(it -> call(gateway, master, popRequest(1, 20_000, true)));
                    cluster.pass(2);
                    var waiting = call(consumer, master, popRequest(1, 20_000, false));
                    cluster.separate(master, List.of(GATEWAY), FOR_GOOD);
                    long begin = cluster.time.now();
                    send(1);

                    assertEquals(List.of("m1"), names(messagesOf(application.await(waiting))));
                    assertTrue(cluster.time.now() - begin < SECOND);
                });
    }

    @Test
    void theWaitingPopOfAQuietGatewayGetsItsMessage() {
        play(
                Consumption.POP,
                () -> {
                    var waiting = call(consumer, master, popRequest(1, 20_000, true));
                    cluster.pass(10);
                    long begin = cluster.time.now();
                    send(1);

                    assertEquals(List.of("m1"), names(messagesOf(application.await(waiting))));
                    assertTrue(cluster.time.now() - begin < 200 * MILLISECOND);
                });
    }

    /** Its consumer may still work, so the lease ends neither early nor late. */
    @ParameterizedTest
    @ValueSource(ints = {0, 30, 58, 200})
    void aHeldLeaseEndsAMinuteAfterItsGatewayWentSilent(int heldSeconds) {
        play(
                Consumption.ORDERLY_POP,
                () -> {
                    send(1);
                    Caller gateway = cluster.process(GATEWAY).client();
                    assertEquals(
                            1,
                            messagesOf(
                                            application.await(
                                                    call(gateway, master, popRequest(1, 0, true))))
                                    .size());
                    assertNothingComesFor(heldSeconds);
                    cluster.separate(master, List.of(GATEWAY), FOR_GOOD);

                    assertNothingComesFor(heldSeconds == 0 ? 58 : 48); // it is asked every 10 s
                    assertComes("m1", heldSeconds == 0 ? 7 : 17);
                });
    }

    @Test
    void aGatewayThatWasCutOffForAWhileKeepsItsLeases() {
        play(
                Consumption.ORDERLY_POP,
                () -> {
                    send(1);
                    application.await(
                            call(
                                    cluster.process(GATEWAY).client(),
                                    master,
                                    popRequest(1, 0, true)));
                    cluster.pass(50);
                    cluster.separate(master, List.of(GATEWAY), 30 * SECOND);

                    assertNothingComesFor(150);
                });
    }

    @Test
    void theWaitingPopsOfAConsumerThatHasLeftItsGroupTakeNothing() {
        play(
                Consumption.POP,
                () -> {
                    send(1);
                    Caller leaving = application.client();
                    application.await(call(leaving, master, popRequest(1, 0, false)));
                    IntStream.range(0, 3)
                            .forEach(it -> call(leaving, master, popRequest(1, 15_000, false)));
                    var header = new UnregisterClientRequestHeader("leaving", "", GROUP);
                    application.await(
                            call(
                                    leaving,
                                    master,
                                    RemotingCommand.request(
                                            RequestCode.UNREGISTER_CLIENT, header)));
                    send(1);

                    assertComes("m2", 3);
                    assertNothingComesFor(50); // its listener may still have the first
                });
    }

    /** Apache's client sends each unlock once, to the master of its last route. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyUnlockOfAHandOverReachesTheNextMaster(boolean isStop) {
        play(
                Consumption.POP,
                () -> {
                    List<String> groups =
                            IntStream.range(0, 1000).mapToObj(it -> "g" + it).toList();
                    groups.forEach(it -> assertTrue(locks(it, "first")));
                    BrokerHost next = cluster.brokers.get(0);

                    if (isStop) {
                        master.stop(FOR_GOOD);
                    } else {
                        cluster.tellController(
                                RequestCode.CONTROLLER_ELECT_MASTER,
                                new ElectMasterRequestHeader(
                                        BrokerHost.CLUSTER,
                                        BrokerHost.NAME,
                                        cluster.brokers.indexOf(next) + 1,
                                        true));
                    }
                    for (String group : groups) {
                        consumer.oneway(
                                master.address(),
                                lockRequest(RequestCode.UNLOCK_BATCH_MQ, group, "first"));
                        cluster.time.sleep(MILLISECOND / 2);
                    }
                    cluster.pass(3);

                    assertNotSame(master, cluster.leader());
                    assertEquals(
                            List.of(), groups.stream().filter(it -> !locks(it, "second")).toList());
                });
    }

    private boolean locks(String group, String clientId) {
        RemotingCommand answer =
                application.await(
                        call(
                                consumer,
                                cluster.leader(),
                                lockRequest(RequestCode.LOCK_BATCH_MQ, group, clientId)));
        return !WireJson.read(answer.bodyBytes(), LockBatchResponseBody.class)
                .lockOkMqSet()
                .isEmpty();
    }

    private static RemotingCommand lockRequest(int code, String group, String clientId) {
        var queues = List.of(new MessageQueue(TOPIC, BrokerHost.NAME, 0));
        return RemotingCommand.request(
                code,
                CommandHeader.EMPTY,
                new LockBatchRequestBody(group, clientId, queues, false).toJson());
    }

    private void play(Consumption consumption, Runnable script) {
        ScriptedCluster.play(
                THREE,
                BrokerHost::preferLast,
                started -> {
                    cluster = started;
                    kind = consumption;
                    sent = 0;
                    application = cluster.process("127.0.4.2");
                    consumer = application.client();
                    master = cluster.brokers.get(2);
                    cluster.await("the preferred master leads", () -> cluster.isElected(master));
                    cluster.pass(3);
                    createTopicAndGroup();
                    script.run();
                });
    }

    private void createTopicAndGroup() {
        TopicConfig topic =
                TopicConfig.of(TOPIC, 1, 1, QueuePermission.READ_WRITE)
                        .withAttributes(isLite() ? Map.of("+message.type", "LITE") : Map.of());
        assertSuccess(
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                        CommandHeader.EMPTY,
                        new TopicConfigList(List.of(topic)).toJson()));
        assertSuccess(
                RemotingCommand.request(
                        RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                        CommandHeader.EMPTY,
                        SubscriptionGroupConfigJson.toJson(kind.settings(GROUP, TOPIC, 16))));
        assertEquals(List.of(), pop(1));
    }

    private boolean isLite() {
        return kind == Consumption.LITE_POP;
    }

    private List<String> otherMembers() {
        return cluster.brokers.stream().filter(it -> it != master).map(BrokerHost::ip).toList();
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            String name = "m" + ++sent;
            var properties =
                    MessageProperties.builder()
                            .put("UNIQ_KEY", name)
                            .put(
                                    isLite() ? PropertyKeys.LITE_TOPIC : PropertyKeys.SHARDING_KEY,
                                    KEY);
            assertSuccess(Producers.request(application.millis(), 0, properties, name));
        }
    }

    private void assertComes(String name, int seconds) {
        assertEquals(List.of(name), names(firstWithin(seconds)), "within " + seconds + " s");
    }

    private void assertNothingComesFor(int seconds) {
        assertEquals(List.of(), names(firstWithin(seconds)), "within " + seconds + " s");
    }

    private List<PoppedMessage> firstWithin(int seconds) {
        long end = cluster.time.now() + seconds * SECOND;
        List<PoppedMessage> popped = List.of();
        while (popped.isEmpty() && cluster.time.now() < end) {
            popped = pop(1);
            cluster.time.sleep(100 * MILLISECOND);
        }
        return popped;
    }

    private static List<String> names(List<PoppedMessage> popped) {
        return popped.stream().map(it -> new String(it.message().body(), UTF_8)).toList();
    }

    private List<PoppedMessage> pop(int count) {
        return cluster.call(consumer, cluster.leader().address(), popRequest(count, 0, false))
                .map(this::messagesOf)
                .orElse(List.of());
    }

    private RemotingCommand popRequest(int count, long waitMillis, boolean isHeld) {
        return isLite()
                ? RemotingCommand.request(
                        RequestCode.POP_LITE_MESSAGE,
                        new PopLiteRequestHeader(
                                "member",
                                GROUP,
                                TOPIC,
                                count,
                                INVISIBLE_MILLIS,
                                waitMillis,
                                0,
                                "",
                                isHeld,
                                false))
                : RemotingCommand.request(
                        RequestCode.POP_MESSAGE,
                        new PopMessageRequestHeader(
                                GROUP,
                                TOPIC,
                                PopMessageRequestHeader.ANY_QUEUE,
                                count,
                                INVISIBLE_MILLIS,
                                waitMillis,
                                0,
                                PopMessageRequestHeader.FROM_FIRST,
                                "",
                                "",
                                kind.isOrdered(),
                                "",
                                isHeld));
    }

    private List<PoppedMessage> messagesOf(RemotingCommand answer) {
        if (!RoutedClient.isSuccess(answer)) {
            return List.of();
        }
        return isLite()
                ? PoppedLiteMessage.allOf(answer, BrokerHost.NAME).stream()
                        .map(PoppedLiteMessage::popped)
                        .toList()
                : PoppedMessage.allOf(answer, BrokerHost.NAME);
    }

    private RemotingCommand ack(Receipt receipt) {
        return ack(receipt, 0, false);
    }

    private RemotingCommand ack(Receipt receipt, long earlier, boolean isRemembered) {
        CommandHeader header =
                inLiteTopic(AckMessageRequestHeader.of(GROUP, TOPIC, receipt, true), false);
        return RemotingCommand.request(RequestCode.ACK_MESSAGE, header)
                .withMoreFields(out -> FurtherAcks.write(out, earlier, isRemembered));
    }

    private static RemotingCommand ackAsBatch(Receipt it) {
        String first = Base64.getEncoder().encodeToString(new byte[] {1});
        var acks =
                new BatchAckBody.Acks(
                        GROUP,
                        TOPIC,
                        it.mark(),
                        it.queueOffset(),
                        it.queueId(),
                        it.reviveQid(),
                        it.popTime(),
                        INVISIBLE_MILLIS,
                        first);
        return RemotingCommand.request(
                RequestCode.BATCH_ACK_MESSAGE,
                CommandHeader.EMPTY,
                new BatchAckBody(BrokerHost.NAME, List.of(acks)).toJson());
    }

    private RemotingCommand giveBack(Receipt receipt) {
        return RemotingCommand.request(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                inLiteTopic(
                        ChangeInvisibleTimeRequestHeader.givingBack(GROUP, TOPIC, receipt), true));
    }

    private CommandHeader inLiteTopic(CommandHeader plain, boolean isGivenBack) {
        return isLite() ? new LiteReceiptHeader(plain, KEY, isGivenBack) : plain;
    }

    private boolean succeeds(RemotingCommand request) {
        return cluster.call(consumer, cluster.leader().address(), request)
                .filter(RoutedClient::isSuccess)
                .isPresent();
    }

    private void assertSuccess(RemotingCommand request) {
        RemotingCommand answer = application.await(call(consumer, master, request));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private static CompletableFuture<RemotingCommand> call(
            Caller from, BrokerHost to, RemotingCommand request) {
        return from.call(to.address(), request, Duration.ofSeconds(30));
    }
}
