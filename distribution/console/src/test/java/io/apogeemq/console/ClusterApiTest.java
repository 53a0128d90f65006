package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API for topics and brokers, on a master with a slave, and a second master. */
@Live
class ClusterApiTest {

    private static ConsoleCluster cluster;
    private static Http api;
    private static String slave;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = new ConsoleCluster(home);
        cluster.startBroker("broker-b");
        slave =
                cluster.startBroker(
                        "slave", "brokerName=broker-a", "brokerId=1", "brokerRole=SLAVE");
        api = new Http(cluster.console().url() + "/api/v1");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void theShippedOpenApiFileIsTheOneThatIsServed() throws IOException {
        String served = api.text("/openapi.json");
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(OpenApiFile.PATH, served);
        }

        assertTrue(
                served.equals(Files.readString(OpenApiFile.PATH)),
                "write it with -Ddocs.write=true");
        JsonObject paths = WireJson.object(served).requireObject("paths");
        for (var route : cluster.console().site().routes()) {
            String path = route.pattern().replaceFirst("^/api/v1", "");
            if (!path.equals(route.pattern()) && !path.equals("/openapi.json")) {
                String method = route.method().equals("GET") ? "get" : "post";
                assertTrue(paths.requireObject(path.isEmpty() ? "/" : path).has(method), path);
            }
        }
    }

    @Test
    void theRootListsTheOperations() {
        for (String root : List.of("", "/")) {
            JsonObject index = api.json(root);

            assertEquals("/api/v1/openapi.json", index.requireString("openapi"));
            assertTrue(Traffic.column(index, "operations", "path").contains("/api/v1/topics"));
        }
    }

    @Test
    void listsTopicsFilteredSortedAndPagedWithTheirSums() {
        for (String name : List.of("list-a", "list-b", "list-c")) {
            api.json("/topics", "topic=" + name + "&queues=2");
        }
        try (var producer =
                Producer.builder()
                        .nameServers(cluster.nameServers())
                        .group("shop")
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            for (int i = 0; i < 7; i++) {
                producer.send(Message.builder(i < 5 ? "list-b" : "list-c").body("x").build());
            }
        }

        Deadline.await(
                () -> topics("q=LIST-&sort=-messages&pageSize=2").equals("list-b:4:5 list-c:4:2"),
                () -> topics("q=list-"));
        assertEquals("list-a:4:0", topics("q=list-&sort=-messages&pageSize=2&page=2"));
        assertEquals("", topics("q=list-&page=2147483647"));
        assertEquals("", topics("q=broker-a"), "a broker's own topic is one of the system");
        assertEquals(5, api.json("/topics/list-b").requireLong("messages"));
    }

    @Test
    void createsOnEveryMasterAndNeverChangesATopicThatExists() {
        var created =
                api.json(
                        "/topics",
                        "{\"topic\":\"once\",\"messageType\":\"fifo\",\"replicaSets\":\"all\"}");

        assertEquals(2, created.arrayOrEmpty("brokers").size());
        assertProblem(409, "exists", api.post("/topics", "{\"topic\":\"once\",\"queues\":1}"));
        var settings =
                api.json("/topics/once/settings").arrayOrEmpty("brokers").toObjects(it -> it);
        assertEquals(
                List.of(8, 8),
                settings.stream().map(it -> it.requireInt("readQueueNums")).toList());
        assertEquals(
                "FIFO", settings.get(0).requireObject("attributes").requireString("message.type"));
    }

    @Test
    void putsOrderedLiteAndDeduplicatingTopicsOnOneReplicaSet() {
        for (String form :
                List.of(
                        "topic=sole-a&messageType=fifo",
                        "topic=sole-b&replicaSets=auto&messageType=lite",
                        "topic=sole-c&replicaSets=auto&attributes=dedup.window%3D1m",
                        "topic=sole-d&queues=&replicaSets=one")) {
            assertEquals(1, api.json("/topics", form).arrayOrEmpty("brokers").size(), form);
        }
    }

    @Test
    void deletesOnlyWithTheNameAndNoTopicOfTheSystem() {
        api.json("/topics", "{\"topic\":\"doomed\"}");

        assertProblem(400, "'confirm' is required", api.post("/topics/doomed/delete", "{}"));
        assertProblem(400, "doomed", api.post("/topics/doomed/delete", "confirm=yes"));
        assertProblem(400, "TBW102", api.post("/topics/TBW102/delete", "confirm=TBW102"));
        assertEquals("doomed:16:0", topics("q=doomed"));
        api.json("/topics/doomed/delete", "confirm=doomed");

        assertEquals("", topics("q=doomed"));
        assertProblem(404, "does not exist", api.get("/topics/never"));
    }

    @Test
    void saysWhatIsWrongWithAnInput() {
        assertProblem(400, "did you mean 'queues'", api.post("/topics", "topic=t&queus=1"));
        assertProblem(
                400, "from 1 to 65536", api.post("/topics", "{\"topic\":\"t\",\"queues\":0}"));
        assertProblem(400, "a b", api.post("/topics", "{\"topic\":\"a b\"}"));
        assertProblem(400, "at byte", api.post("/topics", "{\"topic\":"));
        assertProblem(400, "an array", api.post("/topics", "{\"topic\":[]}"));
        assertProblem(404, "Nowhere", api.post("/topics", "topic=t&cluster=Nowhere"));
        assertProblem(400, "'sort' must be one of", api.get("/topics?sort=colour"));
        assertProblem(405, "POST", api.get("/topics/t/delete"));
    }

    @Test
    void refusesSeparatorsInAMessageAndATimeRangeThatEndsBeforeItBegins() {
        cluster.createTopic("orders", 1);
        for (String field : List.of("tag=a", "keys=a", "property=a%3Db", "property=a")) {
            for (String separator : List.of("%01", "%02")) {
                var answer =
                        api.post("/topics/orders/messages?" + field + separator + "c%3Dd", "x");
                assertEquals(400, answer.statusCode(), field + separator);
            }
        }
        assertEquals(400, api.post("/dlq/billing/redrives", "from=-1m&to=-2m").statusCode());
        assertEquals(400, api.get("/topics/orders/messages?from=-1m&to=-2m").statusCode());
    }

    @Test
    void showsASlaveInSyncThenWithoutItsMasterAndRefusesToDeleteMeanwhile() {
        cluster.createTopic("kept", 1);
        Deadline.await(
                () ->
                        api.text("/brokers/broker-a").contains("\"inSync\":true")
                                && api.text("/topics/kept/route").contains("\"1\":"),
                () -> api.text("/brokers/broker-a"));
        // Without its master, a broker name has the routes of the slave's topics.
        Deadline.await(
                () -> cluster.admin().cluster().contents(slave).topic("kept").isPresent(),
                () -> "the slave lacks the topic");

        cluster.stopBroker("broker-a");

        try {
            Deadline.await(
                    () -> api.text("/overview").contains("\"state\":\"gone\""),
                    () -> api.text("/overview"));
            assertFalse(api.text("/brokers/broker-a").contains("\"inSync\":true"));
            assertTrue(cluster.http().text("/brokers/broker-a").contains("No master"));
            Deadline.await(
                    () -> api.text("/topics/kept/route").contains("broker-a"),
                    () -> api.text("/topics/kept/route"));
            assertProblem(503, "no master", api.post("/topics/kept/delete", "confirm=kept"));
        } finally {
            cluster.startBroker("broker-a");
        }
        Deadline.await(
                () -> api.json("/overview").arrayOrEmpty("brokersDown").size() == 0,
                () -> api.text("/overview"));
    }

    @Test
    void showsTheSettingsOfTheMemberThatIsAskedFor() {
        JsonObject values =
                api.json("/brokers/broker-a/settings?id=1&q=role").requireObject("values");

        assertEquals("SLAVE", values.requireString("brokerRole"));
        assertFalse(values.has("brokerName"));
        assertProblem(404, "broker-a", api.get("/brokers/broker-a/status?id=9"));
    }

    @Test
    void passesTheIdOfAMessageOnFromTheSearch() {
        String id = "7F000001".repeat(4);

        HttpResponse<String> answer = cluster.http().get("/search?q=" + id);

        assertEquals("/messages?id=" + id, answer.headers().firstValue("Location").orElseThrow());
    }

    /** Each as {@code name:queues:messages}. */
    private static String topics(String query) {
        return String.join(
                " ",
                api.json("/topics?" + query)
                        .requireObject("topics")
                        .arrayOrEmpty("items")
                        .toObjects(
                                it ->
                                        it.requireString("name")
                                                + (":" + it.requireInt("writeQueues"))
                                                + (":" + it.requireLong("messages"))));
    }

    private static void assertProblem(int status, String part, HttpResponse<String> answer) {
        assertEquals(status, answer.statusCode(), answer::body);
        assertEquals(
                "application/problem+json",
                answer.headers().firstValue("Content-Type").orElseThrow());
        assertTrue(
                WireJson.object(answer.body()).requireString("detail").contains(part),
                answer::body);
    }
}
