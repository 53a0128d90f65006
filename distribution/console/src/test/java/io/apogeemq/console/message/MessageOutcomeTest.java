package io.apogeemq.console.message;

import static io.apogeemq.console.Traffic.column;
import static io.apogeemq.console.Traffic.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A consumer commits a message on one broker and sends its retry to any, as Apache's orderly listener does. */
@Live
class MessageOutcomeTest {
    private static ConsoleCluster cluster;
    private static Traffic traffic;
    private static Http http;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = new ConsoleCluster(home);
        cluster.startBroker("broker-b");
        traffic = new Traffic(cluster);
        http = cluster.http();
    }

    @AfterAll
    static void stop() {
        traffic.close();
        cluster.close();
    }

    @Test
    void aDeadLetterOnAnotherBrokerIsTheOutcome() {
        String id = fail("orders", "billing", "broker-b", 0);

        assertOutcome("orders", id, "dead-letter", "Dead letter", "dead letter");
        String list = http.text("/api/v1/topics/orders/messages?id=" + id);
        assertTrue(list.matches("(?is).*dead.letter.*"), list);
        String letter = column(http.json("/api/v1/messages/" + id), "groups", "copyId").get(0);
        assertEquals(
                List.of("sent", "fetched", "dead-letter"),
                column(http.json("/api/v1/messages/" + letter), "history", "kind"));
    }

    @Test
    void theToolsWarnWhileTheSetOfTheDeadLetterIsDown() {
        cluster.startBroker("broker-c");
        String id = fail("parcels", "shipping", "broker-c", 0);
        cluster.stopBroker("broker-c");
        try {
            String warning = "(?s).*dead letter may be missing: replica set 'broker-c'.*";
            assertPrints(warning, "queryMsgTraceById -i " + id);
            assertPrints(warning, "queryMsgById -i " + id);
        } finally {
            cluster.startBroker("broker-c");
        }
    }

    @Test
    void aSearchFoldsRetriesAndDeadLettersIntoTheirMessage() {
        String offsetId = fail("eu%folded", "eu%folding", "broker-b", 0);
        String id =
                column(http.json("/api/v1/messages?id=" + offsetId), "messages", "msgId").get(0);
        String search = "/messages?id=" + id;
        Supplier<List<String>> copies =
                () -> column(http.json("/api/v1" + search), "messages", "offsetMsgId");
        Deadline.await(
                () -> copies.get().size() == 2 && http.text(search).contains(">Dead letter"),
                () -> http.text(search));

        String table = http.text(search).split("</?tbody>", -1)[1];

        assertEquals(1, table.split("<tr>", -1).length - 1, table);
        assertTrue(table.split("class=\"badge", -1).length - 1 <= 1, table);
        copies.get().forEach(it -> assertTrue(table.contains("/messages/" + it), table));
    }

    @Test
    void soIsARetry() {
        assertOutcome(
                "refunds",
                fail("refunds", "ledger", "broker-b", 5),
                "retrying",
                "Retry 1",
                "failed; retry 1.*");
    }

    @Test
    void theConsumerMayLeaveOutTheNamespace() {
        for (String broker : List.of("broker-a", "broker-b")) {
            String topic = "eu%to-" + broker;
            assertOutcome(
                    topic,
                    fail(topic, "eu%of-" + broker, broker, 0),
                    "dead-letter",
                    "Dead letter",
                    "dead letter");
        }
    }

    @Test
    void eachGroupHasOneRowAndWhatItHasSkippedIsNotConsumed() {
        cluster.createTopic("news", 1);
        String id = send(Message.builder("news").body("x").build(), "broker-a");
        traffic.consumeAll("early", "news");
        String master = cluster.admin().cluster().master("broker-a").address();
        cluster.admin().groups().update(master, SubscriptionGroupConfig.named("late"));
        cluster.admin().cluster().contents(master).commit("late", "news", 0, 1);

        Supplier<List<String>> rows =
                () ->
                        Pattern.compile("(?s)<details class=\"outcome\".*?</summary>")
                                .matcher(http.text("/messages/" + id))
                                .results()
                                .map(it -> it.group().replaceAll("(<[^>]*>|\\s)+", " ").strip())
                                .toList();
        Deadline.await(
                () -> rows.get().equals(List.of("early Consumed", "late Skipped")),
                () -> rows.get().toString());
    }

    /** Returns the offset id of the original, once it is committed. */
    private static String fail(String topic, String group, String target, int maxRetries) {
        String retries = GroupName.retryTopic(group);
        cluster.createTopic(topic, 1);
        cluster.createTopic(retries, 1);
        String id = send(Message.builder(topic).body("x").build(), "broker-a");
        MessageListener listener =
                message -> {
                    var properties =
                            MessageProperties.EMPTY
                                    .with(PropertyKeys.UNIQUE_KEY, message.msgId())
                                    .with(
                                            PropertyKeys.RETRY_TOPIC,
                                            topic.substring(topic.indexOf('%') + 1))
                                    .with(PropertyKeys.RECONSUME_TIME, "1")
                                    .with(
                                            PropertyKeys.MAX_RECONSUME_TIMES,
                                            Integer.toString(maxRetries))
                                    .with(PropertyKeys.DELAY, "18");
                    send(
                            Message.builder(retries).body("x").build().withProperties(properties),
                            target);
                    return ConsumeResult.SUCCESS;
                };
        try (PushConsumer consumer = traffic.consumer(group, topic).listener(listener).build()) {
            Deadline.await(() -> consumer.progress().containsValue(1L), () -> "not consumed");
        }
        return id;
    }

    private static String send(Message message, String broker) {
        var queue = new MessageQueue(message.topic(), broker, 0);
        return traffic.producer()
                .send(message, SendOptions.DEFAULT.withSelector((all, it) -> queue))
                .offsetMessageId();
    }

    private static void assertOutcome(
            String topic, String id, String state, String badge, String lastLine) {
        String url = "/api/v1/messages/" + id;
        String story = ".*sent .*\n.*fetched .*\n.*" + lastLine;
        Deadline.await(
                () -> String.join("\n", column(http.json(url), "history", "text")).matches(story),
                () -> http.text(url));
        assertEquals(List.of(state), column(http.json(url), "groups", "state"));
        String page = http.text("/messages/" + id);
        assertTrue(page.contains(">" + badge) && !page.contains(">Consumed<"), page);
        assertPrints("#Time.*\n" + story, "queryMsgTraceById -i " + id);
        assertPrints("#Time.*\n" + story, "queryMsgTraceById -i " + id + " --topic " + topic);
        assertPrints("(?s).*State: +" + badge + ".*", "queryMsgById -i " + id);
    }

    private static void assertPrints(String pattern, String line) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        Supplier<String> printed =
                () -> {
                    bytes.reset();
                    MqAdmin.run(
                            line.split(" "),
                            out,
                            out,
                            Map.of("NAMESRV_ADDR", cluster.nameServers()));
                    return bytes.toString(StandardCharsets.UTF_8).strip();
                };
        Deadline.await(() -> printed.get().matches(pattern), printed);
    }
}
