package io.apogeemq.e2e.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cli.ScriptedNameServer;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a real broker of Apache's still has keeps it from being stopped or replaced. A scripted NameServer stands for the nodes.
 * The steps share the broker, so each ends with the messages consumed, or with an option that names them.
 */
@Live
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LeavingApacheTest {
    private static final String SENDS_FROM = "startAcceptSendRequestTimeStamp";

    private final ScriptedNameServer nodes =
            new ScriptedNameServer(
                    RequestCode.REGISTER_BROKER,
                    RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER,
                    RequestCode.GET_ROUTEINFO_BY_TOPIC,
                    RequestCode.GET_BROKER_CONFIG);
    private final AdminClient admin = AdminClient.connect(nodes.address());
    private final List<String> options = new ArrayList<>();
    private Path folder;
    private ApacheBroker apache;
    private BrokerContents contents;
    private int sent;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        folder = temporary;
        apache =
                new ApacheBroker(
                        folder,
                        nodes.address(),
                        Map.of(
                                "brokerName", "old",
                                "storePathRootDir", folder.resolve("store").toString(),
                                "enableLmq", "true",
                                "enableMultiDispatch", "true",
                                "recallMessageEnable", "true",
                                "flushConsumerOffsetInterval", "200",
                                "mappedFileSizeConsumeQueue", "20000",
                                "maxHashSlotNum", "1000",
                                "maxIndexNum", "4000"));
        register(0);
        nameInContext(apache.address());
        apache.start();
        contents = admin.cluster().contents(apache.address());
    }

    @AfterAll
    void stop() {
        apache.close();
        admin.close();
        nodes.close();
    }

    @Test
    @Order(1)
    void aProducerThatNamesItsQueueCouldStillSend() {
        topic("Named", 1, "");
        send("Named", 0, "");
        commit("G", "Named", 0, 1);

        assertBlocked("still takes sends", SENDS_FROM, "--ignoreSenders");

        set(SENDS_FROM, "32503680000000");
        try {
            assertReleased();
            assertEquals(1, trySend("Named", 0, "", RemotingCommand::code));
        } finally {
            set(SENDS_FROM, "0");
        }
        assertReleasedWith("--ignoreSenders");
    }

    @Test
    @Order(2)
    void messagesThatNoGroupHasReadCount() {
        topic("Fresh", 1, "");
        send("Fresh", 0, "");
        send("Fresh", 0, "");
        send("old", 0, "");

        assertBlocked("no group has read 2 messages in 'Fresh'", "1 messages in 'old'");

        commit("G", "Fresh", 0, 2);
        assertReleasedWith("--ignoreTopic", "old");
    }

    @Test
    @Order(3)
    void queuesBeyondTheReadCountAndOffsetsBeyondTheEndCount() {
        topic("Shrunk", 8, "");
        send("Shrunk", 0, "");
        send("Shrunk", 7, "");
        commit("G", "Shrunk", 0, 50);
        topic("Shrunk", 2, "");

        assertBlocked("group 'G' has 2 unread messages in 'Shrunk'", "8 queues");

        topic("Shrunk", 8, "");
        commit("G", "Shrunk", 0, 1);
        commit("G", "Shrunk", 7, 1);
        assertReleased();
    }

    @Test
    @Order(4)
    void aGroupWithoutOffsetsMayBeAStoppedBroadcaster() {
        group("Caches", Map.of());

        assertBlocked("group 'Caches' has no offsets");

        String heartbeat =
                """
                {"clientID":"cache-1","consumerDataSet":[{"groupName":"Caches","consumeType":"CONSUME_PASSIVELY",
                "messageModel":"BROADCASTING","consumeFromWhere":"CONSUME_FROM_LAST_OFFSET",
                "subscriptionDataSet":[{"topic":"Fresh","subString":"*","subVersion":1}]}]}""";
        try (AdminClient consumer = AdminClient.connect(nodes.address())) {
            var request =
                    RemotingCommand.request(
                            RequestCode.HEART_BEAT, CommandHeader.EMPTY, heartbeat.getBytes(UTF_8));
            consumer.connections().call(apache.address(), request, Deadline.LONG).join().release();

            assertBlocked("group 'Caches' broadcasts", "does not tell its offsets, has 2 unread");
        }
        assertReleasedWith("--ignoreUnseenConsumers");
    }

    @Test
    @Order(5)
    void liteTopicsAndLightQueuesCount() {
        topic("Chats", 1, "+message.type=LITE");
        group("Agents", Map.of("+lite.bind.topic", "Chats"));
        for (String channel : List.of("a", "a", "b")) {
            send("Chats", 0, "__LITE_TOPIC\1" + channel + "\2");
        }
        send("Named", 0, "INNER_MULTI_DISPATCH\1%LMQ%x\2");
        commit("G", "Named", 0, 2);
        commit("Agents", "%LMQ%$Chats$a", 0, 1);
        commit("%LMQ%g", "%LMQ%x", 0, 0);

        assertBlocked(
                "group 'Agents' has 1 unread messages in '%LMQ%$Chats$a'",
                "group '%LMQ%g' has 1 unread messages in '%LMQ%x'",
                "no group has read 1 messages in 'Chats'",
                "no group has read 1 light queues");

        commit("Agents", "%LMQ%$Chats$a", 0, 2);
        commit("Agents", "%LMQ%$Chats$b", 0, 1);
        commit("%LMQ%g", "%LMQ%x", 0, 1);
        assertReleased();
    }

    @Test
    @Order(6)
    void aSlaveWithoutItsMasterIsNotReleased() {
        send("Fresh", 0, "");
        List<String> before = List.copyOf(options);
        register(1);
        try {
            assertBlocked("'old' has no master", "--ignoreMaster old");
            assertEquals(1, run("switchCheck", "--registered", "--wait", "1").exitCode());
            CommandLineRun moved = run("topicSwitch", "-t", "Fresh", "--back", "--dryRun");
            assertTrue(moved.err().contains("'old' has no master"), moved::toString);

            options.addAll(List.of("--ignoreMaster", "old"));
            assertBlocked("group 'G' has 1 unread messages in 'Fresh'");
            commit("G", "Fresh", 0, 3);
            assertReleased();
        } finally {
            options.clear();
            options.addAll(before);
            register(0);
        }
    }

    @Test
    @Order(7)
    void aSlaveWithMoreOfTheLogThanItsMasterIsNamed() throws IOException {
        try (var slave =
                new ScriptedNameServer(
                        RequestCode.GET_BROKER_CONFIG,
                        RequestCode.GET_BROKER_RUNTIME_INFO,
                        RequestCode.GET_ALL_CONSUMER_OFFSET)) {
            slave.answer(RequestCode.GET_BROKER_CONFIG, "brokerRole=SLAVE");
            nodes.register("0:\"%s\",1:\"%s\"".formatted(apache.address(), slave.address()));
            nameInContext(apache.address() + ';' + slave.address());
            assertReleased();

            slave.answer(
                    RequestCode.GET_BROKER_RUNTIME_INFO,
                    "{\"table\":{\"commitLogMaxOffset\":\"99999999\"}}");

            assertBlocked("has more of the log than its master", "--ignoreMaster old");
        } finally {
            register(0);
            nameInContext(apache.address());
        }
    }

    @Test
    @Order(8)
    void aSecondRecallHidesNoOtherTimer() {
        String first = timer(3600);
        String second = timer(7200);
        recall(first);
        recall(first);
        Deadline.await(
                () -> status("timerOffsetBehind") == 0 && status("timerCongestNum") == 0,
                () -> "Apache's count of timers has not fallen to 0");

        assertBlocked("1 timed messages wait");

        recall(second);
        assertReleased();
    }

    /** The surplus recall of the last step hides this pop in Apache's count of timers. */
    @Test
    @Order(9)
    void anUnacknowledgedPopKeepsTheBrokerAndStopsALiveMigration() {
        topic("Jobs", 1, "");
        group("P", Map.of());
        for (int i = 0; i < 3; i++) {
            send("Jobs", 0, "");
        }
        var pop =
                new PopMessageRequestHeader(
                        "P",
                        "Jobs",
                        0,
                        32,
                        3_600_000,
                        0,
                        System.currentTimeMillis(),
                        0,
                        "",
                        "",
                        false,
                        "",
                        false);
        List<PoppedMessage> popped =
                call(RequestCode.POP_MESSAGE, pop, it -> PoppedMessage.allOf(it, "old"));
        assertEquals(3, popped.size());
        var ack = AckMessageRequestHeader.of("P", "Jobs", popped.get(0).receipt(), true);
        assertEquals(0, call(RequestCode.ACK_MESSAGE, ack, RemotingCommand::code));

        StringBuilder slave = new StringBuilder();
        admin.cluster()
                .brokerConfig(apache.address())
                .forEach((key, value) -> slave.append(key + '=' + value + '\n'));
        nodes.answer(
                RequestCode.GET_BROKER_CONFIG,
                slave.toString().replace("sendMessageThreadPoolNums", "unknown")
                        + "brokerRole=SLAVE\nbrokerId=1\n");
        String migrate =
                "migrate -f %s -t %s --timeout 0".formatted(apache.address(), nodes.address());
        CommandLineRun refused = run(migrate.split(" "));
        assertTrue(refused.err().contains("--discardPops"), refused::toString);
        CommandLineRun further = run((migrate + " --discardPops").split(" "));
        assertTrue(further.err().contains("registration"), further::toString);

        assertBlocked("pops are not settled", "--ignorePops");
        assertReleasedWith("--ignorePops");
    }

    @Test
    @Order(10)
    void delayLevelsTransactionsRetriesAndDeadLettersEachNeedTheirOption() {
        send("Named", 0, "DELAY\00118\2");
        send("Named", 0, "TRAN_MSG\1true\2PGROUP\1PG\2");
        send("%RETRY%G", 0, "");
        send("%DLQ%G", 0, "");

        assertBlocked(
                "1 delayed messages",
                "1 transactions are open",
                "group 'G' has 1 retries",
                "group 'G' has 1 dead letters");

        assertReleasedWith(
                "--ignoreTimers",
                "--ignoreTransactions",
                "--ignoreDeadLetters",
                "--ignoreTopic",
                "%RETRY%G");
    }

    /** After the pops, since Apache's broker saves no offset of a pop for some seconds after it was a slave. */
    @Test
    @Order(11)
    void aSlaveThatIsNotInTheContextAndAMasterThatHasSteppedDownAreNamed() {
        nodes.register("0:\"" + apache.address() + "\",1:\"127.0.0.1:1\"");
        try {
            assertBlocked("127.0.0.1:1, which is not in the context");
            register(0);
            set("brokerRole", "SLAVE");
            assertBlocked("is not the master");
        } finally {
            register(0);
            set("brokerRole", "ASYNC_MASTER");
        }
    }

    @Test
    @Order(12)
    void ourBrokerOnItsStoreDeliversTheUnacknowledgedPopsAgain() {
        Path offsets = folder.resolve("store/config/lmqConsumerOffset.json");
        Deadline.await(
                () -> Files.exists(offsets) && Files.readString(offsets).contains("Jobs@P"),
                () -> "Apache's broker has not saved its offsets");
        apache.kill();

        withOurBroker(
                ours -> {
                    assertEquals(Map.of(0, 1L), ours.consumerOffsets().get("Jobs@P"));
                    assertEquals(Map.of(0, 3L), ours.consumerOffsets().get("Fresh@G"));
                    ours.commit("P", "Jobs", 0, 3);
                });
        withOurBroker(ours -> assertEquals(Map.of(0, 3L), ours.consumerOffsets().get("Jobs@P")));
    }

    private void withOurBroker(Consumer<BrokerContents> use) {
        int port = TestPorts.next();
        String settings =
                "listenPort=%d brokerName=old brokerIP1=127.0.0.1 bindAddress=127.0.0.1 diskSpaceReserve=64k mappedFileSizeCommitLog=16m mappedFileSizeConsumeQueue=20000 maxHashSlotNum=1000 maxIndexNum=4000"
                        .formatted(port);
        var values =
                BrokerConfigKeys.SCHEMA
                        .resolver()
                        .words(List.of(settings.split(" ")))
                        .words(List.of("storePathRootDir=" + folder.resolve("store")))
                        .resolve();
        try (var loops = new EventLoops("ours", 1, EventLoops.Transport.NIO);
                var ours =
                        new BrokerServer(
                                BrokerConfig.of(values, Optional.empty(), folder), loops)) {
            ours.start();
            use.accept(admin.cluster().contents("127.0.0.1:" + port));
        }
    }

    private void assertBlocked(String... texts) {
        CommandLineRun run = check();
        for (String text : texts) {
            assertTrue(run.out().contains(text), () -> text + " is not in " + run);
        }
        assertFalse(run.out().contains("can be stopped"), run::toString);
        assertEquals(1, run.exitCode(), run::toString);
    }

    private void assertReleased() {
        CommandLineRun run = check("--wait", "30");
        run.assertSucceeded();
        assertTrue(run.out().contains("old can be stopped."), run::toString);
    }

    private void assertReleasedWith(String... more) {
        options.addAll(List.of(more));
        assertReleased();
    }

    private CommandLineRun check(String... more) {
        return run(
                Stream.of(List.of("switchCheck"), options, List.of(more))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
    }

    private CommandLineRun run(String... words) {
        return CommandLineRun.in(Map.of("APOGEE_CONTEXT", folder.toString()), words);
    }

    private void register(int brokerId) {
        nodes.register(brokerId + ":\"" + apache.address() + '"');
    }

    private void nameInContext(String addresses) throws IOException {
        Files.writeString(
                folder.resolve("context.conf"),
                "namesrvAddr=" + nodes.address() + "\noldBrokerAddr=" + addresses + '\n');
    }

    private void set(String key, String value) {
        admin.cluster().updateBrokerConfig(apache.address(), Map.of(key, value));
    }

    private long status(String key) {
        return Long.parseLong(admin.cluster().brokerStatus(apache.address()).get(key));
    }

    /** It is read-only, as after {@code topicSwitch}. */
    private void topic(String name, int queues, String attributes) {
        admin.topics()
                .update(
                        apache.address(),
                        TopicConfig.of(name, queues, queues, QueuePermission.READ),
                        attributes);
    }

    private void group(String name, Map<String, String> attributes) {
        admin.groups()
                .update(
                        apache.address(),
                        SubscriptionGroupConfig.named(name).toBuilder()
                                .attributes(attributes)
                                .build());
    }

    private void commit(String group, String topic, int queueId, long offset) {
        if (group.equals("G")) {
            group(group, Map.of());
        }
        contents.commit(group, topic, queueId, offset);
    }

    /** Returns when the message is in its queue. */
    private void send(String topic, int queueId, String properties) {
        assertEquals(
                "", trySend(topic, queueId, properties, it -> it.code() == 0 ? "" : it.remark()));
        Deadline.await(() -> status("dispatchBehindBytes") == 0, () -> "not dispatched");
    }

    private <T> T trySend(
            String topic, int queueId, String properties, Function<RemotingCommand, T> read) {
        String all = properties + "UNIQ_KEY\1%032X\2".formatted(++sent);
        var header =
                new SendMessageRequestHeader(
                        "PG",
                        topic,
                        "TBW102",
                        4,
                        queueId,
                        0,
                        System.currentTimeMillis(),
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        "old");
        return call(RequestCode.SEND_MESSAGE_V2, header.asV2(all), read);
    }

    /** Returns the handle for a recall. */
    private String timer(int seconds) {
        return trySend(
                "Named",
                0,
                "TIMER_DELAY_SEC\1" + seconds + "\2",
                it -> it.fields().requireString("recallHandle"));
    }

    private void recall(String handle) {
        long before = contents.nextOffset(TopicName.TIMER_WHEEL, 0);
        CommandHeader header =
                out -> {
                    out.put("producerGroup", "PG");
                    out.put("topic", "Named");
                    out.put("recallHandle", handle);
                };
        assertEquals(0, call(RequestCode.RECALL_MESSAGE, header, RemotingCommand::code));
        Deadline.await(
                () -> contents.nextOffset(TopicName.TIMER_WHEEL, 0) > before, () -> "no recall");
    }

    private <T> T call(int code, CommandHeader header, Function<RemotingCommand, T> read) {
        RemotingCommand answer =
                admin.connections()
                        .call(
                                apache.address(),
                                RemotingCommand.request(code, header, "x".getBytes(UTF_8)),
                                Deadline.LONG)
                        .join();
        try {
            return read.apply(answer);
        } finally {
            answer.release();
        }
    }
}
