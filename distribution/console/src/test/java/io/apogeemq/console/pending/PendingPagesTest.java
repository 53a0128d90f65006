package io.apogeemq.console.pending;

import static io.apogeemq.console.Traffic.column;
import static io.apogeemq.console.Traffic.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timers, transactions and copy jobs over HTTP. */
@Live
class PendingPagesTest {
    private static ConsoleCluster cluster;
    private static Traffic traffic;
    private static Http http;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster =
                new ConsoleCluster(
                        home,
                        "transactionTimeOut=3600000",
                        "transactionCheckInterval=100",
                        "transactionCheckMax=1");
        traffic = new Traffic(cluster);
        http = cluster.http();
    }

    @AfterAll
    static void stop() {
        traffic.close();
        cluster.close();
    }

    @Test
    void recallsATimer() {
        cluster.createTopic("later", 1);
        String id =
                http.json("/api/v1/topics/later/messages?deliverAt=+1h", "x")
                        .requireString("msgId");
        Deadline.await(
                () ->
                        column(onBroker("/api/v1/timers?topic=later"), "timers", "msgId")
                                .equals(List.of(id)),
                () -> http.text("/api/v1/timers"));
        assertTrue(http.text("/timers").contains(id));
        assertTrue(http.text("/messages/" + id).contains("/topics/later"));
        String handle =
                column(onBroker("/api/v1/timers?topic=later"), "timers", "recallHandle").get(0);

        assertTrue(http.text("/messages/" + id).contains(handle.replace("=", "")));
        assertEquals(400, http.post("/api/v1/timers/recall", "recallHandle=x").statusCode());
        http.json("/api/v1/timers/recall", "{\"recallHandle\":\"" + handle + "\"}");

        Deadline.await(
                () -> rows(onBroker("/api/v1/timers?topic=later"), "timers").isEmpty(),
                () -> http.text("/api/v1/timers"));
    }

    @Test
    void listsTimersPageByPageInTheOrderOfTheirTimes() {
        cluster.createTopic("paged", 1);
        List<String> ids = new ArrayList<>();
        for (String delay : List.of("5h", "4h", "3h")) {
            ids.add(
                    0,
                    http.json("/api/v1/topics/paged/messages?deliverAt=+" + delay, "x")
                            .requireString("msgId"));
        }
        String list = "/api/v1/timers?topic=paged&broker=broker-a";
        Deadline.await(
                () -> column(onBroker(list), "timers", "msgId").equals(ids), () -> http.text(list));

        JsonObject first = onBroker(list + "&limit=2");
        JsonObject second = onBroker(list + "&limit=2&from=" + first.requireLong("next"));

        assertEquals(ids.subList(0, 2), column(first, "timers", "msgId"));
        assertEquals(ids.subList(2, 3), column(second, "timers", "msgId"));
        assertTrue(
                http.text("/timers?topic=paged&limit=2")
                        .contains("from=" + first.requireLong("next")));
        assertEquals(404, http.get("/api/v1/timers?broker=nowhere").statusCode());
    }

    @Test
    void asksAgainAboutATransactionThatWasGivenUp() {
        cluster.createTopic("paying", 1);
        var knowsOutcome = new AtomicBoolean();
        try (TransactionProducer producer =
                TransactionProducer.builder()
                        .sending(traffic.producerSettings().group("payer"))
                        .checker(
                                half ->
                                        knowsOutcome.get()
                                                ? TransactionState.COMMIT
                                                : TransactionState.UNKNOWN)
                        .build()) {
            producer.send(
                    Message.builder("paying").body("x").build(), id -> TransactionState.UNKNOWN);
            Deadline.await(
                    () -> http.text("/transactions").contains("payer"),
                    () -> http.text("/api/v1/transactions"));
            assertEquals(
                    List.of("paying"),
                    column(onBroker("/api/v1/transactions"), "transactions", "topic"));
            cluster.admin()
                    .cluster()
                    .updateBrokerConfig(master(), Map.of("transactionTimeOut", "0"));
            String givenUp = "/api/v1/transactions/given-up";
            Deadline.await(
                    () -> !rows(http.json(givenUp), "messages").isEmpty(),
                    () -> http.text("/api/v1/transactions"));
            assertTrue(http.text("/transactions/given-up").contains("payer"));
            knowsOutcome.set(true);

            http.json(
                    "/api/v1/transactions/resume",
                    "offsetMsgId=" + column(http.json(givenUp), "messages", "offsetMsgId").get(0));

            Deadline.await(
                    () -> !rows(http.json("/api/v1/topics/paying/messages"), "messages").isEmpty(),
                    () -> http.text(givenUp));
            assertEquals(List.of(), rows(http.json(givenUp), "messages"));
        }
    }

    @Test
    void stopsACopyJob() {
        cluster.createTopic("source", 1);
        cluster.createTopic("target", 1);
        cluster.admin()
                .copyJobs()
                .start(
                        master(),
                        new CopyOrder(
                                "job 1",
                                "broker-a",
                                "source",
                                "target",
                                false,
                                List.of(new CopyRange(0, 0, CopyRange.OPEN)),
                                10));
        assertEquals(List.of("running"), column(http.json("/api/v1/copy-jobs"), "jobs", "state"));
        assertTrue(http.text("/copy-jobs").contains("name=job%201"));

        assertEquals(
                404,
                http.post("/api/v1/copy-jobs/stop", "brokerName=broker-a&name=other").statusCode());
        assertEquals(
                404,
                http.post("/api/v1/copy-jobs/release", "brokerName=broker-a&name=other")
                        .statusCode());
        http.json("/api/v1/copy-jobs/stop", "brokerName=broker-a&name=job+1");

        Deadline.await(
                () ->
                        column(http.json("/api/v1/copy-jobs"), "jobs", "state")
                                .equals(List.of("stopped")),
                () -> http.text("/api/v1/copy-jobs"));
    }

    private static JsonObject onBroker(String url) {
        return rows(http.json(url), "brokers").get(0);
    }

    private static String master() {
        return cluster.admin().cluster().master("broker-a").address();
    }
}
