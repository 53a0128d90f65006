package io.apogeemq.console.message;

import static io.apogeemq.console.Traffic.column;
import static io.apogeemq.console.Traffic.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.protocol.query.MessageState.Kind;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state of a message in the console and in mqadmin, as two tenants of one broker see it. */
@Live
class MessageStatesTest {
    private static final String TIME = "\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d";

    private static ConsoleCluster cluster;
    private static Credentials shop;
    private static Credentials bank;
    private static Http http;
    private static Producer producer;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster =
                ConsoleCluster.guarded(
                        home,
                        "messageDelayLevel=1s 1s 1s 1s 1h 2h",
                        "transactionTimeOut=3600000",
                        "transactionCheckInterval=100",
                        "transactionCheckMax=1",
                        "traceTopicEnable=true");
        shop = tenant("shop");
        bank = tenant("bank");
        http = cluster.http().signedIn(shop);
        producer = sending(shop).build();
    }

    @AfterAll
    static void stop() {
        producer.close();
        cluster.close();
    }

    private static Credentials tenant(String name) {
        return cluster.createUser(
                name,
                Rule.allow(Resource.parse("Topic:" + name + "-*"), Action.values()),
                Rule.allow(Resource.parse("Group:" + name + "-*"), Action.values()));
    }

    private static Producer.Builder sending(Credentials user) {
        return Producer.builder()
                .nameServers(cluster.nameServers())
                .credentials(user)
                .group(user.accessKey() + "-senders")
                .sendTimeout(Deadline.LONG);
    }

    @Test
    void aTimerWaitsAndIsRecalled() {
        for (Duration delay :
                List.of(Duration.ofHours(1), Duration.ofHours(60))) { // in the wheel, and beyond
            String topic = create("shop-timer-" + delay.toHours());
            long due = System.currentTimeMillis() + delay.toMillis();
            SendReceipt sent =
                    producer.send(message(topic).deliverAt(Instant.ofEpochMilli(due)).build());

            assertState("Waiting until " + TIME, topic, sent);
            String printed = mqadmin(shop, "queryMsgById -i " + sent.messageId());
            assertTrue(printed.contains("Topic:               " + topic + "\n"), printed);
            assertTrue(printed.contains("Waiting until " + TimeText.seconds(due)), printed);

            String handle = timers(topic, "recallHandle").get(0);
            String recall = "timerRecall -b " + master() + " -r " + handle;
            assertEquals("recalled: the message will not be delivered\n", mqadmin(shop, recall));
            assertState("Recalled", topic, sent);
            assertEquals(List.of(), timers(topic, "msgId"));
            assertHistory(
                    sent.messageId(),
                    "sent from 127.0.0.1, to broker-a",
                    "delayed until " + TIME,
                    "recalled");
            assertTrue(mqadmin(shop, recall).contains("there was no waiting message"));
        }
    }

    @Test
    void aRecallIsRememberedAfterItsTime() {
        String topic = create("shop-recalled");
        long due = System.currentTimeMillis() + 3000;
        SendReceipt sent =
                producer.send(message(topic).deliverAt(Instant.ofEpochMilli(due)).build());
        SendReceipt later =
                producer.send(
                        Message.builder(topic)
                                .body("x")
                                .deliverAt(Instant.ofEpochMilli(due + 1000))
                                .build());
        cluster.admin()
                .timers()
                .recall(
                        master(),
                        new RecallHandle(topic, "broker-a", due + 1, sent.messageId()).text());

        awaitPrinted("State: +In its topic", "queryMsgById -i " + later.offsetMessageId());
        assertState("Recalled", topic, sent);
    }

    @Test
    void delayLevelsAreListedAmongTheTimers() {
        String topic = create("shop-levels");
        SendReceipt last = producer.send(message(topic).delayLevel(6).build());
        assertState("Waiting until " + TIME, topic, last);
        List<String> ids =
                List.of(
                        producer.send(message(topic).delayLevel(5).build()).messageId(),
                        producer.send(message(topic).deliverAfter(Duration.ofMinutes(90)).build())
                                .messageId(),
                        last.messageId());

        awaitPrinted("(?s)" + String.join(".*", ids), "timerList -b " + master() + " -t " + topic);
        List<String> paged = new ArrayList<>();
        for (long from = 0; from >= 0; ) {
            JsonObject page =
                    rows(
                                    http.json(
                                            "/api/v1/timers?limit=1&topic="
                                                    + topic
                                                    + "&from="
                                                    + from),
                                    "brokers")
                            .get(0);
            paged.addAll(column(page, "timers", "msgId"));
            from = page.longOr("next", -1);
        }
        assertEquals(ids, paged);
        assertTrue(http.text("/timers?topic=" + topic).contains("Delay level 6"));
        // Without withDelayLevels, only the timer is listed.
        assertEquals(1, cluster.admin().timers().next(master(), topic, 0, 10).timers().size());
    }

    @Test
    void aDeliveredMessageIsFoundOnce() {
        String topic = create("shop-delivered");
        SendReceipt sent = producer.send(message(topic).delayLevel(1).build());

        assertState("In its topic", topic, sent);
        assertHistory(sent.messageId(), "sent .*", "delayed until .*", "due, in queue 0, offset 0");
        awaitPrinted("已到期", "queryMsgTraceById --language zh -k " + topic);
        assertEquals(
                2, mqadmin(shop, "queryMsgByKey -t " + topic + " -k " + topic).lines().count());
    }

    @Test
    void aDeletedTopicDropsItsTimers() {
        String topic = create("shop-deleted");
        SendReceipt sent = producer.send(message(topic).delayLevel(5).build());
        assertState("Waiting until " + TIME, topic, sent);

        cluster.admin().topics().delete(master(), topic);

        awaitPrinted("Dropped with its topic", "queryMsgById -i " + sent.offsetMessageId());
        assertEquals(404, http.get("/api/v1/messages/" + sent.messageId()).statusCode());
    }

    @Test
    void aTransactionIsCommittedRolledBackOpenOrGivenUp() {
        try (TransactionProducer payer =
                TransactionProducer.builder()
                        .sending(sending(shop))
                        .checker(half -> TransactionState.UNKNOWN)
                        .build()) {
            assertState(
                    "In its topic",
                    "shop-commit",
                    pay(payer, "shop-commit", TransactionState.COMMIT));
            assertState(
                    "Transaction rolled back",
                    "shop-back",
                    pay(payer, "shop-back", TransactionState.ROLLBACK));
            assertHistory(
                    pay(payer, "shop-told", TransactionState.COMMIT),
                    "sent by shop-senders from .*",
                    "transaction committed, in queue 0, offset 0");
            String open = pay(payer, "shop-open", TransactionState.UNKNOWN);
            assertState("Open transaction", "shop-open", open);

            cluster.admin()
                    .cluster()
                    .updateBrokerConfig(master(), Map.of("transactionTimeOut", "0"));
            assertState("Transaction given up", "shop-open", open);
        }
    }

    private static String pay(TransactionProducer payer, String topic, TransactionState outcome) {
        return payer.send(message(create(topic)).build(), id -> outcome).messageId();
    }

    @Test
    void aPulledMessageIsRetriedUpToTheLimitOfItsConsumer() {
        String topic = create("shop-pulled");
        create("%RETRY%shop-pullers"); // a new group would find it only after 20 s
        SendReceipt sent = producer.send(message(topic).build());

        try (PushConsumer failing =
                consumer("shop-pullers", topic)
                        .maxRetries(5)
                        .listener(it -> ConsumeResult.RETRY_LATER)
                        .build()) {
            assertState("Retry 3 of 5 at " + TIME, topic, sent);
            String fetched = "fetched by " + Pattern.quote(failing.clientId()) + ".* as shop";
            assertHistory(
                    sent.offsetMessageId(),
                    "sent .*",
                    fetched,
                    "failed; retry 1 of 5 at " + TIME,
                    fetched,
                    "failed; retry 2 of 5 at " + TIME,
                    fetched,
                    "failed; retry 3 of 5 at " + TIME);

            JsonObject group =
                    rows(http.json("/api/v1/messages/" + sent.messageId()), "groups").get(0);
            assertEquals(failing.group(), group.requireString("group"));
            assertEquals("retrying", group.requireString("state"));
            awaitPrinted(
                    "Retry 3 of 5 at " + TIME + " \\(group shop-pullers\\)",
                    "queryMsgById -i " + group.requireString("copyId"));
        }
    }

    @Test
    void aPoppedMessageIsRetriedAndConsumed() throws InterruptedException {
        String topic = create("shop-popped");
        SendReceipt sent = producer.send(message(topic).build());

        try (SimpleConsumer consumer =
                SimpleConsumer.builder()
                        .nameServers(cluster.nameServers())
                        .credentials(shop)
                        .group("shop-poppers")
                        .subscribe(topic)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .invisibleTime(Duration.ofHours(1))
                        .build()) {
            LeasedMessage first = consumer.receive(1, Deadline.LONG).get(0);
            assertState("In its topic", topic, sent);
            consumer.extend(first, Duration.ofHours(1));
            assertState("Retry 1 of 16 at " + TIME, topic, sent);

            consumer.extend(first, Duration.ofMillis(100));
            LeasedMessage second = consumer.receive(1, Deadline.LONG).get(0);
            assertState("Retry 1 of 16 is due", topic, sent);
            consumer.extend(second, Duration.ofHours(1));
            assertState("Retry 2 of 16 at " + TIME, topic, sent);

            consumer.ack(second);
            assertState("Consumed after a failure", topic, sent);
            assertHistory(
                    sent.messageId(),
                    "sent .*",
                    "fetched by .*",
                    "put off until .*",
                    "put off .*",
                    "not acknowledged; retry 1 of 16 is due",
                    "fetched by .*",
                    "put off .*",
                    "acknowledged by .*");
        }
    }

    @Test
    void aDeadLetterIsShownOnlyToThoseWhoMaySeeItsGroup() {
        String topic = create("shop-dead");
        SendReceipt sent = producer.send(message(topic).build());
        Credentials reader =
                cluster.createUser(
                        "reader", Rule.allow(Resource.parse("Topic:" + topic), Action.GET));

        try (PushConsumer failing =
                consumer("shop-quitters", topic)
                        .listener(it -> ConsumeResult.DEAD_LETTER)
                        .build()) {
            assertState("Dead letter", topic, sent);

            String printed = mqadmin(reader, "queryMsgByKey -t " + topic + " -k " + topic);
            assertTrue(printed.contains("In its topic"), printed);
            assertFalse(printed.contains(failing.group()), printed);
            String history = mqadmin(reader, "queryMsgTraceById -i " + sent.messageId());
            assertTrue(history.matches("(?s)#Time[^\\n]*\\n[^\\n]* sent from [^\\n]*\\n"), history);
        }
        awaitPrinted("dismissed", "dlqDismiss -g shop-quitters -i " + sent.messageId());
        assertState("Dead letter, dismissed", topic, sent);
        awaitPrinted(" sent to ", "dlqRedrive -g shop-quitters -i " + sent.messageId());
        assertState("Redriven, waiting", topic, sent);
        assertHistory(
                sent.messageId(),
                "sent .*",
                "fetched by .*",
                "dead letter",
                "redriven to %RETRY%shop-quitters",
                "not fetched: no member since " + TIME + ".*");
    }

    @Test
    void aTenantLearnsNothingAboutTheWaitingMessagesOfAnother() {
        String topic = create("shop-secret");
        SendReceipt timer =
                producer.send(
                        message(topic).keys("shared").deliverAfter(Duration.ofHours(3)).build());
        SendReceipt level = producer.send(message(topic).keys("shared").delayLevel(6).build());
        String own;
        try (Producer other = sending(bank).build()) {
            own =
                    other.send(message(create("bank-own")).keys("shared").delayLevel(5).build())
                            .messageId();
        }
        Http banker = cluster.http().signedIn(bank);
        Deadline.await(
                () -> banker.text("/search?q=shared").contains(own),
                () -> banker.text("/search?q=shared"));

        assertEquals(
                List.of(own),
                column(banker.json("/api/v1/messages?key=shared"), "messages", "msgId"));
        assertEquals(2, rows(http.json("/api/v1/search?q=shared"), "messages").size());
        JsonObject listed = rows(banker.json("/api/v1/timers?topic=bank-own"), "brokers").get(0);
        assertEquals(List.of(own), column(listed, "timers", "msgId"));
        assertEquals(-1, listed.requireLong("waiting"));
        assertEquals(403, banker.get("/api/v1/timers?topic=" + topic).statusCode());
        for (SendReceipt hidden : List.of(timer, level)) {
            String id = hidden.messageId();
            String unused = "F".repeat(id.length());
            for (String line :
                    List.of("queryMsgByUniqueKey -i ", "queryMsgByUniqueKey -t bank-own -i ")) {
                assertEquals(
                        mqadmin(bank, line + unused), mqadmin(bank, line + id).replace(id, unused));
            }
            assertEquals(404, banker.get("/api/v1/messages/" + id).statusCode());
            assertEquals(
                    403, banker.get("/api/v1/messages/" + hidden.offsetMessageId()).statusCode());
            assertTrue(
                    mqadmin(bank, "queryMsgByUniqueKey -t " + topic + " -i " + id)
                            .contains("NO_PERMISSION"));
            try (AdminClient admin = AdminClient.connect(cluster.nameServers(), bank)) {
                long offset = MessageId.parse(hidden.offsetMessageId()).physicalOffset();
                var refused =
                        assertThrows(
                                BrokerRefusedException.class,
                                () -> admin.messages().states(master(), offset));
                assertFalse(refused.getMessage().contains(topic), refused.getMessage());
            }
        }
    }

    @Test
    void aListShowsIdsAndOffsets() {
        String topic = create("shop-listed");
        producer.send(message(topic).build());
        String id = producer.send(message(topic).build()).messageId();

        awaitShown("(?s)>" + id + "<.*>offset 1<", "/topics/" + topic + "/messages");
    }

    @Test
    void aRestartShowsNoOtherLimitOfRetriesThanThatOfTheConsumer(@TempDir Path home) {
        try (var own = new ConsoleCluster(home);
                var traffic = new Traffic(own)) {
            own.createTopic("orders", 1);
            long offset =
                    MessageId.parse(traffic.send("orders", "a").offsetMessageId()).physicalOffset();
            Supplier<List<Integer>> limits =
                    () ->
                            own
                                    .admin()
                                    .messages()
                                    .states(
                                            own.admin().cluster().master("broker-a").address(),
                                            offset)
                                    .stream()
                                    .map(MessageState::maxRetries)
                                    .toList();
            MessageListener later = any -> ConsumeResult.retryAfter(Duration.ofHours(1));
            var wait = Awaitility.await().atMost(Deadline.LONG).ignoreExceptions();
            try (var pulling =
                            traffic.consumer("a", "orders").maxRetries(2).listener(later).build();
                    var popping =
                            traffic.consumer("b", "orders")
                                    .maxRetries(3)
                                    .pop()
                                    .listener(later)
                                    .build()) {
                wait.alias(pulling.group() + popping.group())
                        .until(limits::get, List.of(2, 3)::equals);
            }

            own.stopBroker("broker-a");
            own.startBroker("broker-a");

            wait.until(limits::get, List.of(0, 0)::equals);
        }
    }

    @Test
    void aSlaveAndARestartedMasterTellWhatTheLogShows(@TempDir Path home) {
        try (var pair = new ConsoleCluster(home);
                var traffic = new Traffic(pair)) {
            String slave =
                    pair.startBroker(
                            "slave", "brokerName=broker-a", "brokerId=1", "brokerRole=SLAVE");
            pair.createTopic("orders", 1);
            String master = pair.admin().cluster().master("broker-a").address();

            long due = System.currentTimeMillis() + Duration.ofHours(1).toMillis();
            SendReceipt level = traffic.producer().send(message("orders").delayLevel(18).build());
            SendReceipt timer =
                    traffic.producer()
                            .send(message("orders").deliverAt(Instant.ofEpochMilli(due)).build());
            pair.admin()
                    .timers()
                    .recall(
                            master,
                            new RecallHandle("orders", "broker-a", due + 1, timer.messageId())
                                    .text());
            Function<String, List<MessageState>> statesOn =
                    broker ->
                            Stream.of(level, timer)
                                    .map(
                                            it ->
                                                    MessageId.parse(it.offsetMessageId())
                                                            .physicalOffset())
                                    .flatMap(
                                            it ->
                                                    pair
                                                            .admin()
                                                            .messages()
                                                            .states(broker, it)
                                                            .stream())
                                    .toList();
            List<MessageState> expected = statesOn.apply(master);
            assertEquals(
                    List.of(Kind.WAITING, Kind.RECALLED),
                    expected.stream().map(MessageState::kind).toList());

            Awaitility.await()
                    .atMost(Deadline.LONG)
                    .ignoreExceptions()
                    .until(() -> statesOn.apply(slave), expected::equals);
            pair.stopBroker("broker-a");
            String restarted = pair.startBroker("broker-a");
            Awaitility.await()
                    .atMost(Deadline.LONG)
                    .ignoreExceptions()
                    .until(() -> statesOn.apply(restarted), expected::equals);
        }
    }

    @Test
    void aTraceIsMergedInOnlyForThoseWhoMayReadItsTopic() {
        String topic = create("shop-traced");
        String id;
        try (Producer traced = sending(ConsoleCluster.ROOT).trace().build()) {
            id = traced.send(message(topic).build()).messageId();
        }
        Http root = cluster.http().signedIn(ConsoleCluster.ROOT);
        String url = "/api/v1/messages/" + id + "/history";
        Deadline.await(
                () -> column(root.json(url), "history", "source").contains("client"),
                () -> root.text(url));

        assertTrue(
                mqadmin(ConsoleCluster.ROOT, "queryMsgTraceById -i " + id)
                        .contains("client's report: sent by root-senders"));
        assertHistory(id, "sent from .*");
        assertEquals(
                List.of(), http.json(url).arrayOrEmpty("problems").toObjects(Object::toString));
        assertEquals(404, cluster.http().signedIn(bank).get(url).statusCode());
    }

    /** All lines, in both tools. */
    private static void assertHistory(String id, String... lines) {
        String url = "/api/v1/messages/" + id + "/history";
        Deadline.await(
                () ->
                        String.join("\n", column(http.json(url), "history", "text"))
                                .matches(String.join("\n", lines)),
                () -> http.text(url));
        awaitPrinted(
                "\\A#Time.*\n.*" + String.join("\n.*", lines) + "\n\\z",
                "queryMsgTraceById -i " + id);
    }

    /** By each id and by key, with and without the topic, in both tools. */
    private static void assertState(String state, String topic, SendReceipt sent) {
        assertState(state, topic, sent.messageId(), sent.offsetMessageId());
    }

    private static void assertState(String state, String topic, String... ids) {
        for (String id : ids) {
            for (String named : List.of("", topic)) {
                awaitPrinted(
                        "State: +" + state,
                        "queryMsgById -i " + id + (named.isEmpty() ? "" : " -t " + named));
                awaitShown(">" + state + "<", "/messages?id=" + id + "&topic=" + named);
            }
            awaitShown("(?s)/topics/" + topic + "/messages.*>" + state + "<", "/messages/" + id);
        }
        awaitPrinted("State: +" + state, "queryMsgByUniqueKey -t " + topic + " -i " + ids[0]);
        awaitPrinted(ids[0] + ".*" + state, "queryMsgByKey -t " + topic + " -k " + topic);
        awaitShown(ids[0], "/topics/" + topic + "/messages?key=" + topic);
    }

    private static void awaitPrinted(String pattern, String line) {
        Deadline.await(
                () -> Pattern.compile(pattern).matcher(mqadmin(shop, line)).find(),
                () -> "no '" + pattern + "' in " + line + ": " + mqadmin(shop, line));
    }

    private static void awaitShown(String pattern, String url) {
        Deadline.await(
                () -> Pattern.compile(pattern).matcher(http.get(url).body()).find(),
                () ->
                        "no '"
                                + pattern
                                + "' in "
                                + url
                                + ": "
                                + http.get(url).body().replaceAll("(?s).*<main|\\s{2,}", ""));
    }

    /** Output and errors. */
    private static String mqadmin(Credentials user, String line) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        MqAdmin.run(
                line.split(" "),
                out,
                out,
                Map.of(
                        "NAMESRV_ADDR", cluster.nameServers(),
                        "ROCKETMQ_ACCESS_KEY", user.accessKey(),
                        "ROCKETMQ_SECRET_KEY", user.secretKey()));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static PushConsumer.Builder consumer(String group, String topic) {
        return PushConsumer.builder()
                .nameServers(cluster.nameServers())
                .credentials(shop)
                .group(group)
                .subscribe(topic)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
    }

    private static List<String> timers(String topic, String member) {
        return column(
                rows(http.json("/api/v1/timers?topic=" + topic), "brokers").get(0),
                "timers",
                member);
    }

    /** Its key is its topic. */
    private static Message.Builder message(String topic) {
        return Message.builder(topic).body("x").keys(topic);
    }

    private static String create(String topic) {
        cluster.createTopic(topic, 1);
        return topic;
    }

    private static String master() {
        return cluster.admin().cluster().master("broker-a").address();
    }
}
