package io.apogeemq.console.message;

import static io.apogeemq.console.Traffic.column;
import static io.apogeemq.console.Traffic.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.EventStream;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Search, tail, sending and the page of one message, over HTTP and on two brokers. */
@Live
class MessagePagesTest {
    private static final int ORDERS = 300;
    private static final String SEARCH = "/api/v1/topics/orders/messages";

    private static ConsoleCluster cluster;
    private static Traffic traffic;
    private static Http http;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = new ConsoleCluster(home, "traceTopicEnable=true");
        cluster.startBroker("broker-b");
        traffic = new Traffic(cluster);
        http = cluster.http();
        sendOrders();
    }

    @AfterAll
    static void stop() {
        traffic.close();
        cluster.close();
    }

    /** In batches, so that many messages share a millisecond. */
    private static void sendOrders() {
        cluster.createTopic("orders", 3);
        for (int first = 0; first < ORDERS; first += 20) {
            traffic.producer()
                    .send(
                            IntStream.range(first, first + 20)
                                    .mapToObj(MessagePagesTest::order)
                                    .toList());
        }
    }

    private static Message order(int number) {
        return Message.builder("orders")
                .body("order " + number)
                .keys("order-" + number, "shift-" + number % 2)
                .tags(number % 3 == 0 ? "paid" : "new")
                .property("amount", Integer.toString(number))
                .build();
    }

    @Test
    void pagesThroughAllMessagesOnceNewestFirst() {
        List<JsonObject> all = allPages(SEARCH + "?limit=7");

        assertEquals(ORDERS, all.size());
        assertEquals(ORDERS, all.stream().map(it -> it.requireString("msgId")).distinct().count());
        List<Long> times = all.stream().map(it -> it.requireLong("storeTimestamp")).toList();
        assertEquals(times.stream().sorted(Comparator.reverseOrder()).toList(), times);
    }

    @Test
    void searchesByTagSqlKeyAndTime() {
        assertEquals(ORDERS / 3, allPages(SEARCH + "?tag=paid").size());
        assertEquals(3, allPages(SEARCH + "?tag=paid&sql=amount+BETWEEN+1+AND+10").size());
        assertEquals(
                List.of("order 7"),
                column(http.json(SEARCH + "?key=order-7"), "messages", "preview"));
        assertEquals(ORDERS / 2, allPages(SEARCH + "?key=shift-1&limit=17").size());

        List<JsonObject> all = allPages(SEARCH + "?limit=200");
        long from = all.get(200).requireLong("storeTimestamp");
        long to = all.get(100).requireLong("storeTimestamp");
        assertEquals(
                all.stream()
                        .map(it -> it.requireLong("storeTimestamp"))
                        .filter(it -> it >= from && it <= to)
                        .count(),
                allPages(SEARCH + "?from=" + from + "&to=" + to).size());
    }

    @Test
    void searchesBodiesAndSaysHowFarItHasRead() {
        assertEquals(11, allPages(SEARCH + "?text=DER+29&limit=4").size());
        assertEquals(5, allPages(SEARCH + "?text=der+29&key=shift-0").size());
        String page = "/topics/orders/messages?text=der+29";
        assertTrue(http.text(page).contains("11 of 300 scanned messages match · nothing older"));
        assertTrue(http.text(page + "&limit=1").contains("read back to 2"));
    }

    @Test
    void searchesAndExpandsACompressedBody() {
        cluster.createTopic("parcels", 1);
        String search = "/api/v1/topics/parcels/messages";
        String body = "{\"padding\":\"" + "x".repeat(9000) + "\",\"to\":\"北京\"}";
        String id =
                traffic.producer()
                        .send(Message.builder("parcels").body(body).build())
                        .offsetMessageId();

        Deadline.await(
                () -> allPages(search + "?text=%E5%8C%97").size() == 1, () -> http.text(search));
        String shown =
                http.json("/api/v1/messages/" + id + "/content")
                        .requireObject("body")
                        .requireString("text");
        assertTrue(shown.contains("\n\t\"to\": \"北京\"\n"), shown);
    }

    @Test
    void inflatedBodiesSpendTheBudgetAndNoPageSkipsOne() {
        cluster.createTopic("bales", 1);
        String search = "/api/v1/topics/bales/messages?limit=100";
        for (int i = 0; i < 60; i++) { // the small ones let a batch grow to all 32 large ones
            traffic.producer()
                    .send(
                            Message.builder("bales")
                                    .body("x".repeat(i < 32 ? 2_200_000 : 1))
                                    .build());
        }
        Deadline.await(() -> allPages(search).size() == 60, () -> http.text(search));

        assertTrue(column(http.json(search + "&text=x"), "messages", "msgId").size() < 60);
        assertEquals(60, allPages(search + "&text=x").size());
    }

    @Test
    void theOverviewHasNoLowerRateThanItsTopics() {
        JsonObject overview = http.json("/api/v1/overview");

        double ofTopics =
                column(overview, "busiestTopics", "inTps").stream()
                        .mapToDouble(Double::parseDouble)
                        .sum();
        assertTrue(
                Double.parseDouble(overview.member("inTps").asString()) > ofTopics - 0.1,
                overview::toString);
    }

    @Test
    void showsHowItReadsATimeAndRefusesSeconds() {
        String query = "?from=2020-01-31%2308:00:00:000";
        var seconds = http.get(SEARCH + "?from=1798736400");

        assertEquals(400, seconds.statusCode());
        assertTrue(seconds.body().contains("looks like seconds"), seconds.body());
        assertTrue(
                http.get(SEARCH + query)
                        .headers()
                        .firstValue("Apogee-Times")
                        .orElseThrow()
                        .startsWith("2020-01-31 08:00:00.000"));
        String page = SEARCH.replace("/api/v1", "") + query;
        assertTrue(http.text(page).contains("is read as 2020-01-31 08:00"));
        assertTrue(http.with("Accept-Language", "zh-CN").text(page).contains("解析为 2020-01-31"));
    }

    @Test
    void saysThatAKeyOrIdMissesTheBatchesOfAPackedTopic() {
        var config = TopicConfig.of("logs", 1, 1, QueuePermission.READ_WRITE);
        String master = cluster.admin().cluster().masters().get(0).address();
        cluster.admin().topics().update(master, config, "+queue.type=BatchCQ");
        Deadline.await(
                () -> cluster.admin().topics().findRoute("logs").isPresent(), () -> "no route");
        Message line = Message.builder("logs").body("line").keys("k").build();
        traffic.producer().send(List.of(line, line));
        String search = "/api/v1/topics/logs/messages?";
        Deadline.await(
                () -> rows(http.json(search + "sql=KEYS='k'"), "messages").size() == 2,
                () -> "no batch");
        String id = rows(http.json(search), "messages").get(0).requireString("msgId");

        for (String url :
                List.of(
                        search + "key=k",
                        search + "id=" + id,
                        "/api/v1/messages?topic=logs&key=k",
                        "/api/v1/messages?topic=logs&id=" + id,
                        "/topics/logs/messages?key=k")) {
            assertTrue(http.text(url).contains("is packed"), url);
        }
        assertFalse(http.text(SEARCH + "?key=absent").contains("is packed"));
    }

    @Test
    void goesOnWhereASpentBudgetHasEndedASearch() {
        var finder =
                new MessageFinder(
                        cluster.admin(),
                        cluster.roster(),
                        () -> new Budget(30, Long.MAX_VALUE, Deadline.LONG));
        Predicate<MessageExt> filter = MessageFilter.of("", "", "amount < 2");
        List<String> found = new ArrayList<>();
        int pages = 0;

        Optional<Position> before = Optional.empty();
        do {
            Found page =
                    finder.scan(
                            new Search(
                                    "orders",
                                    it -> filter.test(it.message()),
                                    0,
                                    Long.MAX_VALUE,
                                    before,
                                    50,
                                    true,
                                    () -> 0));
            page.messages().forEach(row -> found.add(row.preview().orElseThrow()));
            before = page.next().map(Position::parse);
            assertTrue(++pages <= ORDERS, "the search does not get ahead");
        } while (before.isPresent());

        assertEquals(Set.of("order 0", "order 1"), Set.copyOf(found));
        assertEquals(2, found.size());
        assertTrue(pages > 3, pages + " pages");
    }

    @Test
    void saysWhatIsWrongWithASearch() {
        for (String query :
                List.of(
                        "sql=amount+%3E",
                        "from=yesterday", "from=-1", "before=x", "limit=0", "tga=a")) {
            assertEquals(400, http.get(SEARCH + "?" + query).statusCode(), query);
        }
        assertTrue(http.text("/topics/orders/messages?sql=amount+%3E").contains("sql: "));
        assertEquals(404, http.get("/api/v1/topics/missing/messages?key=a").statusCode());
        assertEquals(404, http.get("/api/v1/messages/missing").statusCode());
    }

    @Test
    void browsingLeavesNoGroupAndNoOffset() {
        List<Object> before = groupsAndOffsets();

        String id = column(http.json(SEARCH), "messages", "msgId").get(0);
        http.text("/messages/" + id + "?group=stranger");
        assertEquals(404, http.get("/groups/stranger/settings").statusCode());

        assertEquals(before, groupsAndOffsets());
    }

    @Test
    void sendsTheBodyOfARequestAndFindsItByEitherId() {
        cluster.createTopic("curl", 1);
        String body = "a=1&b=%zz " + "compressed ".repeat(1000);

        JsonObject sent =
                http.json(
                        "/api/v1/topics/curl/messages?tag=t&keys=k1+k2&property=region%3Deu", body);

        for (String id : List.of(sent.requireString("msgId"), sent.requireString("offsetMsgId"))) {
            JsonObject shown = http.json("/api/v1/messages/" + id);
            JsonObject content = shown.requireObject("content");
            assertEquals(body, content.requireObject("body").requireString("text"));
            assertEquals("eu", content.requireObject("properties").requireString("region"));
            assertEquals("k1 k2", shown.requireObject("message").requireString("keys"));
            assertTrue(shown.requireObject("storage").booleanOr("compressed", false));
            assertEquals(body, http.text("/api/v1/messages/" + id + "/body"));
            assertEquals(
                    List.of("curl"),
                    column(http.json("/api/v1/messages?id=" + id), "messages", "topic"));
        }
    }

    @Test
    void aSendThatNoSlaveConfirmsFails(@TempDir Path home) {
        try (var alone = new ConsoleCluster(home, "brokerRole=SYNC_MASTER")) {
            alone.createTopic("orders", 1);

            var answer = alone.http().post(SEARCH, "a");

            assertEquals(503, answer.statusCode());
            assertTrue(answer.body().contains("SLAVE_NOT_AVAILABLE"), answer::body);
        }
    }

    @Test
    void refusesWhatCannotBeSent() {
        assertEquals(404, http.post("/api/v1/topics/ordres/messages", "a").statusCode());
        assertTrue(cluster.admin().topics().findRoute("ordres").isEmpty());
        assertEquals(400, http.post(SEARCH, "").statusCode());
        assertEquals(400, http.post(SEARCH + "?property=UNIQ_KEY%3Dx", "a").statusCode());
        assertEquals(400, http.post(SEARCH + "?tag=a%02b", "a").statusCode());
    }

    @Test
    void neverConnectsToTheAddressInAnId() throws IOException {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var id = new MessageId(listener.getInetAddress(), listener.getLocalPort(), 0);

            assertEquals(404, http.get("/api/v1/messages/" + id.text()).statusCode());
            assertEquals(
                    404,
                    http.post("/api/v1/transactions/resume", "offsetMsgId=" + id.text())
                            .statusCode());

            listener.setSoTimeout(1);
            assertThrows(SocketTimeoutException.class, listener::accept);
        }
    }

    @Test
    void tellsTheStateInEachGroupAndTheTrace() {
        cluster.createTopic("fates", 1);
        String id;
        try (Producer producer = traffic.producerSettings().trace().build()) {
            id =
                    producer.send(Message.builder("fates").body("x").tags("a").build())
                            .offsetMessageId();
        }
        traffic.consumeAll("done", "fates");
        traffic.giveUp("dead", "fates", 1);
        try (PushConsumer failing =
                        traffic.consumer("failing", "fates")
                                .listener(it -> ConsumeResult.retryAtLevel(18))
                                .build();
                PushConsumer choosy =
                        PushConsumer.builder()
                                .nameServers(cluster.nameServers())
                                .group("choosy")
                                .subscribe("fates", FilterExpression.sql("TAGS = 'b'"))
                                .listener(it -> ConsumeResult.SUCCESS)
                                .build()) {
            String url = "/api/v1/messages/" + id;

            Deadline.await(
                    () ->
                            column(http.json(url), "groups", "state")
                                    .equals(
                                            List.of(
                                                    "filtered",
                                                    "dead-letter",
                                                    "consumed",
                                                    "retrying")),
                    () -> http.text(url));
            assertEquals(
                    List.of(choosy.group(), "dead", "done", failing.group()),
                    column(http.json(url), "groups", "group"));
            assertEquals(
                    List.of("waiting"), column(http.json(url + "?group=late"), "groups", "state"));
            Deadline.await(
                    () -> column(http.json(url), "trace", "kind").equals(List.of("send")),
                    () -> http.text(url));
        }
    }

    @Test
    void tailsWhatArrivesAndCountsWhatItSkips() throws IOException {
        cluster.createTopic("busy", 2);
        traffic.producer().send(Message.builder("busy").body("before").tags("a").build());
        try (var events =
                new EventStream(http.base() + "/api/v1/topics/busy/tail/events?tag=a&rate=10")) {
            traffic.producer()
                    .send(
                            IntStream.range(0, 100)
                                    .mapToObj(
                                            i ->
                                                    Message.builder("busy")
                                                            .body("x")
                                                            .tags(i < 60 ? "a" : "b")
                                                            .build())
                                    .toList());

            long accounted = 0;
            while (accounted < 60) {
                JsonObject round = events.next("round");
                List<String> shown = column(round, "messages", "preview");
                assertTrue(
                        !shown.isEmpty() && shown.size() <= 5 && !shown.contains("before"),
                        events.text());
                accounted += shown.size() + round.requireLong("skipped");
            }
            assertEquals(60, accounted);
        }
    }

    @Test
    void tailsQueuesThatAreAddedLater() {
        cluster.createTopic("growing", 1);
        var tail = new Tail(cluster.admin(), cluster.roster(), "growing", it -> true, 200, true);
        cluster.createTopic("growing", 2);
        var added = new MessageQueue("growing", "broker-a", 1);
        Deadline.await(
                () -> cluster.admin().reader("growing").queues().contains(added),
                () -> "no " + added);

        traffic.producer()
                .send(
                        Message.builder("growing").body("x").build(),
                        SendOptions.DEFAULT.withSelector((all, it) -> added));

        Deadline.await(() -> tail.next().messages().size() == 1, () -> "the tail shows nothing");
        assertFalse(tail.next().hasArrivals());
    }

    @Test
    void findsAnOffsetIdOfABrokerThatHasAnotherAddressNow(@TempDir Path home) {
        try (var moving = new ConsoleCluster(home)) {
            moving.createTopic("kept", 1);
            String id =
                    moving.http()
                            .json("/api/v1/topics/kept/messages", "x")
                            .requireString("offsetMsgId");

            moving.stopBroker("broker-a");
            moving.startBroker("broker-a");

            assertEquals("x", moving.http().text("/api/v1/messages/" + id + "/body"));
        }
    }

    @Test
    void tailsATopicThatIsDeletedAndCreatedAgain() {
        cluster.createTopic("fleeting", 1);
        traffic.send("fleeting", "old");
        var tail = new Tail(cluster.admin(), cluster.roster(), "fleeting", it -> true, 200, true);

        cluster.admin()
                .cluster()
                .masters()
                .forEach(it -> cluster.admin().topics().delete(it.address(), "fleeting"));
        cluster.admin().topics().deleteRoute("", "fleeting");
        assertFalse(tail.next().hasArrivals());
        cluster.createTopic("fleeting", 1);
        IntStream.range(0, 2).forEach(i -> traffic.send("fleeting", "new"));

        List<MessageRow> shown = new ArrayList<>();
        Deadline.await(
                () -> {
                    shown.addAll(tail.next().messages());
                    return shown.size() == 2;
                },
                shown::toString);
    }

    private static List<Object> groupsAndOffsets() {
        return cluster.admin().cluster().masters().stream()
                .map(master -> cluster.admin().cluster().contents(master.address()))
                .flatMap(it -> Stream.<Object>of(it.groups().keySet(), it.consumerOffsets()))
                .toList();
    }

    private static List<JsonObject> allPages(String url) {
        List<JsonObject> all = new ArrayList<>();
        String before = "";
        do {
            JsonObject page = http.json(url + "&before=" + before);
            all.addAll(rows(page, "messages"));
            before = page.stringOr("next", "");
            assertTrue(all.size() <= ORDERS, "the pages repeat");
        } while (!before.isEmpty());
        return all;
    }
}
