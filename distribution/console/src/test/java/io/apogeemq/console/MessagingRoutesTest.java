package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.Message;
import io.apogeemq.console.frame.Policy;
import io.apogeemq.console.frame.Room;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.frame.Visitor;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.http.HttpLimits;
import io.apogeemq.http.HttpServer;
import io.apogeemq.http.Routes.Route;
import io.apogeemq.remoting.access.AuditLog;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Walks every route about messages and groups, so that none can be added that forgets the rules. */
@Live
class MessagingRoutesTest {
    private static final String SECRET = "s3cret";
    private static final String MARKUP = "<img/src=x>\"'";

    private static ConsoleCluster cluster;
    private static Traffic traffic;
    private static String letterId;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = new ConsoleCluster(home);
        traffic = new Traffic(cluster);
        cluster.createTopic("orders", 1);
        traffic.producer().send(message());
        traffic.giveUp("billing", "orders", 1);
        letterId =
                Traffic.column(
                                cluster.http().json("/api/v1/topics/%25DLQ%25billing/messages"),
                                "messages",
                                "offsetMsgId")
                        .get(0);
        cluster.http().json("/api/v1/dlq/billing/redrives", "key=" + SECRET);
    }

    @AfterAll
    static void stop() {
        traffic.close();
        cluster.close();
    }

    @Test
    void aTopicTellsItsBytesAndItsQueuesCanBeBrowsedFromAnOffset() {
        cluster.createTopic("browsed", 2);
        for (int i = 0; i < 10; i++) {
            traffic.send("browsed", "x".repeat(1000));
        }
        Http http = cluster.http();
        String browse = "/api/v1/topics/browsed/messages?queue=";

        JsonObject found = http.json(browse + "broker-a/1&offset=2");

        assertEquals(
                List.of("1:2", "1:1", "1:0"),
                Traffic.rows(found, "messages").stream()
                        .map(it -> it.requireLong("queueId") + ":" + it.requireLong("queueOffset"))
                        .toList());
        for (String wrong :
                List.of("broker-a/2", "broker-a", "&offset=1", "broker-a/0&offset=-1")) {
            assertEquals(400, http.get(browse + wrong).statusCode(), wrong);
        }
        // Each record has the text as its body and as its key.
        Deadline.await(
                () -> http.json("/api/v1/topics/browsed").longOr("bytes", 0) / 5000 == 4,
                () -> http.text("/api/v1/topics/browsed"));
    }

    @Test
    void theLagPageNamesTheMemberOfEachQueue() {
        cluster.createTopic("shared", 2);
        traffic.send("shared", "one");
        try (PushConsumer member =
                traffic.consumer("owners", "shared")
                        .listener(any -> ConsumeResult.SUCCESS)
                        .build()) {
            String page = "/api/v1/groups/" + member.group();
            Deadline.await(
                    () -> cluster.http().get(page).body().contains("\"member\":\""),
                    () -> cluster.http().text(page));
        }
    }

    @Test
    void theOverviewTellsTheAgeOfItsDiagnosis() {
        Http http = cluster.http();
        Deadline.await(
                () -> http.text("/").contains("id=\"diagnosis-age\">Checked"),
                () -> http.text("/"));
    }

    @Test
    void aDeadLettersOwnPropertyComesFirst() {
        String letter = cluster.http().text("/api/v1/messages/" + letterId);
        assertTrue(letter.contains("\"properties\":{\"" + SECRET), letter);
    }

    private static Message message() {
        return Message.builder("orders")
                .body(SECRET + MARKUP)
                .keys(SECRET, MARKUP)
                .tags(MARKUP)
                .liteTopic("chat")
                .property(SECRET + MARKUP, SECRET + MARKUP)
                .build();
    }

    @Test
    void aConsoleThatOthersCanReachShowsNoContentAndChangesNothing() throws IOException {
        try (var served = new Served(Policy.PUBLIC)) {
            for (Route route : served.site.routes()) {
                if (route.method().equals("POST")) {
                    assertEquals(
                            403,
                            served.http.post(path(route), "all=true").statusCode(),
                            route.pattern());
                } else if (!route.pattern().endsWith("/events")) {
                    for (String url : urls(route)) {
                        HttpResponse<String> answer = served.http.get(url);
                        assertTrue(answer.statusCode() < 500, url);
                        assertFalse(answer.body().contains(SECRET), url);
                        assertFalse(answer.body().contains("73 33 63 72"), url);
                    }
                }
            }
            for (String url :
                    List.of(
                            "/topics/orders/messages?key=a",
                            "/topics/orders/messages?text=a",
                            "/messages/" + letterId + "/content",
                            "/topics/orders/messages?sql=a%3D1",
                            "/topics/orders/tail/events?key=a",
                            "/topics/orders/tail/events?sql=a%3D1",
                            "/dlq/billing?key=a",
                            "/dlq/billing/export.csv",
                            "/dlq/billing/export.jsonl",
                            "/messages/" + letterId + "/body")) {
                assertEquals(403, served.http.get("/api/v1" + url).statusCode(), url);
            }
            assertEquals(
                    404,
                    served.http.get("/api/v1/messages/" + SECRET).statusCode(),
                    "a key is no id");
            assertFalse(served.tail().contains(SECRET));
        }
    }

    @Test
    void everyPageHasBothLanguagesAndShowsTextAsText() throws IOException {
        try (var served = new Served(Policy.FULL)) {
            int withContent = 0;
            for (Route route : served.site.routes()) {
                if (route.method().equals("GET") && !route.pattern().matches("/(api|assets)/.*")) {
                    for (String url : urls(route)) {
                        String page =
                                served.http.text(url + "&lang=en")
                                        + served.http.text(url + "&lang=zh");
                        assertFalse(page.contains("<img/src"), url);
                        withContent += page.contains(SECRET + "&lt;img/src") ? 1 : 0;
                    }
                }
            }
            assertTrue(withContent >= 5, withContent + " pages had content");
            String rows = served.tail().replaceAll("(?s)event: round.*", "");
            assertTrue(rows.contains(SECRET + "&lt;img/src") && !rows.contains("<img/src"), rows);
        }
    }

    private static List<String> urls(Route route) {
        String path = path(route);
        String queue = "topic=orders&brokerName=broker-a&queueId=0&";
        String markup = URLEncoder.encode(MARKUP, StandardCharsets.UTF_8);
        return Stream.of(
                        "",
                        "id=" + letterId,
                        "format=hex",
                        "topic=orders&to=0&time=0",
                        "q=" + markup + "&tag=" + markup + "&id=" + markup)
                .map(
                        query ->
                                path.endsWith("/skip")
                                        ? queue + query.replace("topic=orders", "")
                                        : query)
                .map(
                        query ->
                                path
                                        + "?"
                                        + (path.endsWith("/reset")
                                                ? query.replace("to=0", "to=earliest")
                                                : query))
                .toList();
    }

    private static String path(Route route) {
        return route.pattern()
                .replace("{topic}", "orders")
                .replace("{group}", "billing")
                .replace("{id}", letterId)
                .replace("/lite/{name}", "/lite/chat")
                .replace("{name}", "tail.js");
    }

    /** These routes under a policy; on loopback whatever that is. */
    private static final class Served implements AutoCloseable {
        private final EventLoops loops = new EventLoops("walk-io", 1, EventLoops.Transport.AUTO);
        private final Site site;
        private final HttpServer server;
        private final Http http;

        Served(Policy policy) {
            site =
                    new Site(
                            cluster.nameServers(),
                            new Room(loops.budget()),
                            new AuditLog("", false, Clock.SYSTEM, null),
                            request -> new Visitor("", policy, false, () -> true));
            site.texts("topic");
            MessagingPages.declare(
                    site,
                    cluster.admin(),
                    cluster.roster(),
                    site.cached(
                            Deadline.LONG,
                            () -> GroupDirectory.read(cluster.admin(), cluster.roster())));
            server = new HttpServer("walk", loops, HttpLimits.SMALL, site);
            server.start("127.0.0.1", 0);
            http = new Http("http://127.0.0.1:" + server.port());
        }

        /** The events about one more message. */
        String tail() throws IOException {
            try (var events =
                    new EventStream(http.base() + "/api/v1/topics/orders/tail/events?html=true")) {
                traffic.producer().send(message());
                assertEquals(1, Traffic.rows(events.next("round"), "messages").size());
                return events.text();
            }
        }

        @Override
        public void close() {
            server.close();
            site.close();
            loops.close();
        }
    }

    @Test
    void theDialogsOfDeletionsCountWhatIsThereWhenTheyOpen() {
        cluster.createTopic("doomed", 1);
        traffic.consumeAll("doomedReader", "doomed");
        Http http = cluster.http();
        assertTrue(http.text("/topics/doomed/deletion").contains("id=\"stored\">0<"));
        assertTrue(http.text("/groups/doomedReader/deletion").contains("id=\"unread\">0<"));

        for (int i = 0; i < 5; i++) {
            http.json("/api/v1/topics/doomed/messages?deliverAt=+1h", "later");
        }
        traffic.send("doomed", "now");

        Deadline.await(
                () ->
                        http.text("/topics/doomed/deletion")
                                .matches(
                                        "(?s).*id=.stored.>1<.*id=.delayed.>5<.*id=.open.>0<.*doomedReader.*"),
                () -> http.text("/topics/doomed/deletion"));
        assertTrue(http.text("/groups/doomedReader/deletion").contains("id=\"unread\">1<"));
    }

    @Test
    void aDeliveryTimeThatHasPassedIsRefused() {
        for (String time : List.of("30", "0", "-5m", "2020-01-31")) {
            assertEquals(
                    400,
                    cluster.http()
                            .post("/api/v1/topics/orders/messages?deliverAt=" + time, "x")
                            .statusCode(),
                    time);
        }
    }
}
