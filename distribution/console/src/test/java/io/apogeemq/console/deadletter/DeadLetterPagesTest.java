package io.apogeemq.console.deadletter;

import static io.apogeemq.console.Traffic.column;
import static io.apogeemq.console.Traffic.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dead letters over HTTP, on two brokers. Each test has a topic and a group of one name. */
@Live
class DeadLetterPagesTest {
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

    private static List<SendReceipt> giveUp(String name, int messages) {
        cluster.createTopic(name, 1);
        List<SendReceipt> sent =
                IntStream.range(0, messages).mapToObj(i -> traffic.send(name, "key-" + i)).toList();
        traffic.giveUp(name, name, messages);
        Deadline.await(
                () -> rows(http.json("/api/v1/dlq/" + name), "deadLetters").size() == messages,
                () -> http.text("/api/v1/dlq/" + name));
        return sent;
    }

    @ParameterizedTest
    @ValueSource(strings = {"pull", "orderly", "pop", "popToTheGroupsLimit"})
    void aLetterSaysWhyItHasFailed(String way) {
        cluster.createTopic(way, 1);
        traffic.send(way, "thrown");
        traffic.send(way, "asked");
        MessageListener listener =
                message -> {
                    if (message.keys().contains("thrown")) {
                        throw new IllegalStateException("<b>no\1stock" + "!".repeat(50_000));
                    }
                    return ConsumeResult.RETRY_LATER;
                };
        var builder = traffic.consumer(way, way);
        switch (way) {
            case "pull" -> builder.maxRetries(0).listener(listener);
            case "orderly" -> builder.maxRetries(0).orderly(listener);
            case "pop" -> builder.maxRetries(0).pop().listener(listener);
            default -> {
                http.json("/api/v1/groups", "retryMaxTimes=0&group=" + way);
                builder.pop().listener(listener);
            }
        }
        try (PushConsumer consumer = builder.build()) {
            traffic.awaitDeadLetters(consumer.group(), 2);
        }

        List<String> reasons =
                column(http.json("/api/v1/dlq/" + way), "deadLetters", "reason").stream()
                        .sorted()
                        .toList();
        assertTrue(reasons.get(0).startsWith("java.lang.IllegalStateException: <b>no stock!"));
        assertTrue(reasons.get(0).endsWith("!..."));
        assertEquals("the listener asked for a retry", reasons.get(1));
        assertTrue(http.text("/dlq/" + way).contains("&lt;b&gt;no stock"));
        assertTrue(http.text("/dlq/" + way + "/open").contains(">2<"));
    }

    @Test
    void findsADeadLetterByEveryIdWithAndWithoutItsGroup() {
        SendReceipt sent = giveUp("finding", 4).get(2);
        String letterId =
                rows(http.json("/api/v1/dlq/finding?key=key-2"), "deadLetters")
                        .get(0)
                        .requireObject("message")
                        .requireString("offsetMsgId");

        for (String id : List.of(sent.messageId(), sent.offsetMessageId(), letterId)) {
            JsonObject anywhere = http.json("/api/v1/dlq?id=" + id).requireObject("matches");
            assertEquals(List.of(letterId), column(anywhere, "messages", "offsetMsgId"));
            assertEquals(
                    List.of("finding"),
                    column(
                            http.json("/api/v1/dlq/finding?id=" + id),
                            "deadLetters",
                            "originTopic"));
        }
        assertEquals(List.of(), rows(http.json("/api/v1/dlq/finding?id=other"), "deadLetters"));
        assertEquals(
                List.of(), rows(http.json("/api/v1/dlq/finding?originTopic=other"), "deadLetters"));
        Deadline.await(
                () ->
                        column(
                                        http.json("/api/v1/dlq?q=FIND").requireObject("groups"),
                                        "items",
                                        "deadLetters")
                                .equals(List.of("4")),
                () -> http.text("/api/v1/dlq"));
    }

    @Test
    void redrivesOnlyWhatIsNamedAndMarksIt() {
        SendReceipt sent = giveUp("naming", 4).get(1);
        String redrives = "/api/v1/dlq/naming/redrives";

        assertEquals(400, http.post(redrives, "").statusCode());
        assertEquals(400, http.post(redrives, "id=+").statusCode());
        assertEquals(400, http.post(redrives, "all=true&topic=naming").statusCode());
        assertEquals(404, http.post(redrives, "id=" + sent.messageId() + "&id=other").statusCode());
        assertEquals(List.of(), rows(http.json(redrives), "redrives"));
        http.json(redrives, "id=" + sent.offsetMessageId());

        awaitStates(redrives, List.of("complete"));
        assertEquals(List.of("1"), column(http.json(redrives), "redrives", "sent"));
        assertEquals(
                List.of(sent.messageId()),
                rows(http.json("/api/v1/dlq/naming"), "deadLetters").stream()
                        .filter(it -> it.has("redrivenMillis"))
                        .map(it -> it.requireObject("message").requireString("msgId"))
                        .toList());
        assertEquals(
                List.of("redriven"),
                column(http.json("/api/v1/messages/" + sent.offsetMessageId()), "groups", "state"));
    }

    @Test
    void redrivesAndCountsOnlyOpenLetters() {
        List<SendReceipt> sent = giveUp("closing", 4);
        String letters = "/api/v1/dlq/closing";
        String first = "id=" + sent.get(0).messageId();

        assertEquals(400, http.post(letters + "/dismiss", "").statusCode());
        assertEquals(1, http.json(letters + "/dismiss", first).requireLong("dismissed"));

        assertEquals(409, http.post(letters + "/dismiss", first).statusCode());
        assertEquals(409, http.post(letters + "/redrives", first + "&open=true").statusCode());
        assertEquals(
                List.of("dismissed"),
                column(http.json(letters + "?" + first), "deadLetters", "state"));
        assertEquals(3, http.text(letters + "/export.jsonl?state=open").lines().count());

        http.json(letters + "/redrives", "all=true&open=true");

        awaitStates(letters + "/redrives", List.of("complete", "complete"));
        assertEquals(
                3,
                rows(http.json(letters + "/redrives"), "redrives").stream()
                        .mapToLong(it -> it.requireLong("sent"))
                        .sum());
        assertEquals(3, rows(http.json(letters + "?state=redriven"), "deadLetters").size());
        assertEquals(List.of(), rows(http.json(letters + "?state=open"), "deadLetters"));
        for (String list : List.of("/api/v1/dlq?q=closing", "/api/v1/groups?q=closing")) {
            Deadline.await(
                    () -> http.text(list).contains("\"deadLetters\":4,\"openDeadLetters\":0"),
                    () -> http.text(list));
        }
    }

    @Test
    void showsTheProgressOfARedriveAndStopsIt() {
        cluster.createTopic("slow", 1);
        for (int batch = 0; batch < 2; batch++) {
            traffic.producer()
                    .send(
                            Collections.nCopies(200, "x").stream()
                                    .map(it -> Message.builder("slow").body(it).build())
                                    .toList());
        }
        traffic.giveUp("slow", "slow", 400);
        String redrives = "/api/v1/dlq/slow/redrives";

        http.json(redrives, "{\"all\":true,\"rate\":1,\"target\":\"origin\"}");
        awaitStates(redrives, List.of("running", "running"));
        assertTrue(http.text("/dlq/slow").contains("<progress"));
        assertEquals(503, http.post(redrives, "all=true").statusCode());
        http.json(redrives + "/stop", "");

        awaitStates(redrives, List.of("stopped", "stopped"));
        for (JsonObject redrive : rows(http.json(redrives), "redrives")) {
            assertEquals(200, redrive.requireLong("sent") + redrive.requireLong("remaining"));
        }
    }

    @Test
    void redrivesToATopicThatHasMoved() {
        String first = "id=" + giveUpAndMove(cluster, "moved").get(0).messageId();
        String letters = "/api/v1/dlq/moved";

        http.json(letters + "/redrives", first + "&open=true&target=origin");
        awaitStates(letters + "/redrives", Collections.nCopies(2, "complete"));
        Deadline.await(
                () -> rows(http.json(letters + "?state=open"), "deadLetters").size() == 2,
                () -> http.text(letters));
        http.json(letters + "/redrives", "all=true&open=true&target=origin");

        Deadline.await(
                () ->
                        rows(http.json(letters), "deadLetters").stream()
                                        .filter(it -> it.has("redrivenMillis"))
                                        .count()
                                == 3,
                () -> http.text(letters));
        assertEquals(
                3,
                rows(http.json(letters + "/redrives"), "redrives").stream()
                        .mapToLong(it -> it.requireLong("sent"))
                        .sum());
        String page = http.text("/dlq/moved");
        assertTrue(page.contains("broker-a → broker-b"), page);
        assertFalse(page.contains("<td class=\"bad\">"), page);
    }

    @Test
    void saysWhyTheLettersOfAMovedTopicAreNotFetched(@TempDir Path home) {
        try (var own = new ConsoleCluster(home)) {
            String target = own.startBroker("broker-b");
            giveUpAndMove(own, "closed");
            own.admin()
                    .topics()
                    .update(target, TopicConfig.of("closed", 1, 1, QueuePermission.READ));
            String redrives = "/api/v1/dlq/closed/redrives";

            own.http().json(redrives, "all=true&target=origin");

            Deadline.await(
                    () -> own.http().text(redrives).contains("not fetched: "),
                    () -> own.http().text(redrives));
        }
    }

    /** Leaves three dead letters on broker-a, and their topic on broker-b. */
    private static List<SendReceipt> giveUpAndMove(ConsoleCluster servers, String name) {
        servers.operate(
                "updateTopic -r 1 -w 1 -t "
                        + name
                        + " -b "
                        + servers.admin().cluster().master("broker-a").address());
        try (var shop = new Traffic(servers)) {
            List<SendReceipt> sent =
                    IntStream.range(0, 3).mapToObj(i -> shop.send(name, "key")).toList();
            shop.giveUp(name, name, 3);
            servers.operate("topicMove --to broker-b --finish --routeWait 0 -t " + name);
            return sent;
        }
    }

    @Test
    void exportsTextAsText() {
        cluster.createTopic("export", 1);
        traffic.producer()
                .send(
                        Message.builder("export")
                                .body("=1+1\n\"two\"")
                                .keys("@key")
                                .tags("-tag")
                                .build());
        traffic.producer().send(Message.builder("export").body(new byte[] {(byte) 0xFF}).build());
        traffic.giveUp("export", "export", 2);

        String csv = http.text("/api/v1/dlq/export/export.csv");
        List<JsonObject> lines =
                http.text("/api/v1/dlq/export/export.jsonl?key=@key")
                        .lines()
                        .map(WireJson::object)
                        .toList();

        assertTrue(csv.contains("\"'-tag\",\"'@key\",\"'=1+1\n\"\"two\"\"\",\"\""), csv);
        assertTrue(csv.contains("\"\",\"/w==\""), csv);
        assertEquals(
                List.of("=1+1\n\"two\""),
                lines.stream().map(it -> it.requireString("body")).toList());
        assertEquals(404, http.get("/api/v1/dlq/nobody/export.csv").statusCode());
    }

    @Test
    void showsDeadLettersFromASlaveWhileItsMasterIsDown(@TempDir Path home) {
        try (var pair = new ConsoleCluster(home);
                var shop = new Traffic(pair)) {
            String slave =
                    pair.startBroker(
                            "slave", "brokerName=broker-a", "brokerId=1", "brokerRole=SLAVE");
            pair.createTopic("orders", 1);
            String id = shop.send("orders", "key").offsetMessageId();
            shop.giveUp("billing", "orders", 1);
            Deadline.await(
                    () ->
                            pair.admin().backlog().summaries(slave).orElseThrow().stream()
                                    .anyMatch(it -> it.deadLetters().count() == 1),
                    () -> "the slave has no dead letter");

            pair.stopBroker("broker-a");

            String search = "/api/v1/dlq/billing?id=" + id;
            Deadline.await(
                    () -> pair.http().get(search).body().contains("\"originTopic\":\"orders\""),
                    () -> pair.http().get(search).body());
            assertEquals(
                    List.of("dead-letter"),
                    column(
                            pair.http().json("/api/v1/messages/" + id + "?group=billing"),
                            "groups",
                            "state"));
            assertTrue(
                    pair.http().post("/api/v1/dlq/billing/redrives", "all=true").statusCode()
                            >= 400);
            assertFalse(pair.http().text("/dlq/billing").contains("You can search and export"));
        }
    }

    private static void awaitStates(String url, List<String> states) {
        Deadline.await(
                () -> column(http.json(url), "redrives", "state").equals(states),
                () -> http.text(url));
    }
}
