package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two brokers have a topic, a group and its dead letters; then one leaves. */
@Live
class MissingBrokerTest {
    private static final String LEFT = "broker 'broker-b' has left the cluster";
    private static ConsoleCluster cluster;
    private static Http api;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = new ConsoleCluster(home);
        cluster.startBroker("broker-b");
        cluster.createTopic("orders", 1);
        try (var traffic = new Traffic(cluster)) {
            IntStream.range(0, 4).forEach(i -> traffic.send("orders", "key"));
            traffic.giveUp("billing", "orders", 4);
        }
        api = new Http(cluster.console().url() + "/api/v1");
        api.json("/overview");
        cluster.stopBroker("broker-b");
        Deadline.await(
                () -> cluster.admin().cluster().brokers().size() == 1,
                () -> "broker-b is registered");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/overview",
                "/topics",
                "/topics/orders",
                "/topics/orders/consumers",
                "/topics/orders/messages",
                "/topics/orders/messages?key=key",
                "/topics/orders/messages?id=unknown",
                "/messages?id=unknown",
                "/groups",
                "/groups/billing",
                "/groups/billing/reset?topic=orders&to=earliest",
                "/dlq",
                "/dlq/billing",
                "/dlq/billing/redrives",
                "/timers",
                "/transactions",
                "/transactions/given-up",
                "/copy-jobs"
            })
    void everyViewSaysWhoIsMissing(String path) {
        Deadline.await(() -> api.text(path).contains(LEFT), () -> api.text(path));
    }

    @Test
    void aRedriveOfAllAndAnExportGoOnWithoutItOnlyWhenToldTo() {
        assertRefused(api.post("/dlq/billing/redrives", "all=true"));
        assertRefused(api.get("/dlq/billing/export.csv"));
        assertEquals(List.of(), Traffic.rows(api.json("/dlq/billing/redrives"), "redrives"));

        JsonObject started = api.json("/dlq/billing/redrives", "all=true&partial=true");

        assertEquals(List.of("broker-a"), Traffic.column(started, "redrives", "brokerName"));
        assertEquals(List.of(LEFT), started.arrayOrEmpty("problems").toStrings());
        api.text("/dlq/billing/export.csv?partial=true");
        assertTrue(cluster.http().text("/dlq/billing").contains("name=\"partial\""));
    }

    @Test
    void creatingAndDeletingATopicSayWhoWasLeftOut() {
        JsonObject created = api.json("/topics", "topic=brief&partial=true");
        Deadline.await(() -> api.get("/topics/brief").statusCode() == 200, () -> "no route");
        JsonObject deleted = api.json("/topics/brief/delete", "confirm=brief&partial=true");

        assertEquals(List.of(LEFT), created.arrayOrEmpty("problems").toStrings());
        assertEquals(List.of(LEFT), deleted.arrayOrEmpty("problems").toStrings());
    }

    @Test
    void aTopicForOneReplicaSetIsCreatedOnlyWhenToldTo() {
        assertRefused(api.post("/topics", "topic=keyed&messageType=fifo&replicaSets=auto"));
        api.json("/topics", "topic=keyed&messageType=fifo&replicaSets=auto&partial=true");
    }

    @Test
    void aResetGoesOnWithoutItOnlyWhenToldTo() {
        String order = "topic=orders&plan=broker-a:0:0";
        assertRefused(api.post("/groups/billing/reset", order));

        String page = cluster.http().post("/groups/billing/reset", order + "&partial=true").body();

        assertTrue(page.contains("in these queues only"), page);
    }

    @Test
    void aMessageIsNotSaidToHaveNoGroupOrToBeUnknown() {
        cluster.createTopic("unread", 1);
        String id = api.json("/topics/unread/messages", "hello").requireString("offsetMsgId");

        String page = cluster.http().text("/messages/" + id);

        assertFalse(page.contains("No group consumes"));
        assertRefused(api.get("/messages/unknown"));
    }

    private static void assertRefused(HttpResponse<String> answer) {
        assertEquals(503, answer.statusCode(), answer::body);
        assertTrue(answer.body().contains(LEFT), answer::body);
    }
}
