package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static io.apogeemq.admin.cli.CommandLineRun.json;
import static io.apogeemq.admin.cli.CommandLineRun.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trace of a message, from the clients through the broker to the operator. */
@Live
class MessageTraceCommandTest {
    @TempDir static Path home;
    private static StandaloneServer server;

    @BeforeAll
    static void startServers() {
        server = CommandServer.start(home, "messageDelayLevel=1s 1s 1s");
    }

    @AfterAll
    static void stopServers() {
        server.close();
    }

    @Test
    void showsWhoSentAMessageAndWhoConsumedIt() throws Exception {
        CommandServer.createTopic(server, "Traced", 1);
        CommandLineRun sent =
                run("sendMessage", "-t", "Traced", "-p", "x", "-m", "true", "--output", "json");
        assertDone(sent);
        String id = json(sent).requireString("msgId");
        CountDownLatch calls = new CountDownLatch(2);
        try (PushConsumer consumer = consumer(calls)) {
            assertTrue(calls.await(30, TimeUnit.SECONDS), consumer::clientId);
        }

        CommandLineRun trace =
                await(
                        run ->
                                run.out().split("\nSub ", -1).length == 3
                                        && run.out().contains("\nPub ")
                                        && !run.out().contains("running"),
                        id);

        List<String> lines = trace.outLines();
        assertEquals(
                List.of(
                        "#Type",
                        "#ProducerGroup",
                        "#ClientHost",
                        "#SendTime",
                        "#CostTimes",
                        "#Status"),
                words(lines.get(0)));
        assertTrue(
                lines.get(1)
                        .matches("Pub +mqadmin +127\\.0\\.0\\.1 +[-0-9]+ [:0-9]+ +\\d+ms +success"),
                lines.get(1));
        assertEquals("#ConsumerGroup", words(lines.get(3)).get(1));
        assertTrue(lines.get(4).matches("Sub +Tracers +127\\..* +\\d+ms +failed"), lines.get(4));
        assertTrue(lines.get(5).matches("Sub +Tracers +127\\..* +\\d+ms +success"), lines.get(5));

        JsonObject asJson = json(run("queryMsgTraceById", "-i", id, "--output", "json"));
        List<JsonObject> deliveries = asJson.arrayOrEmpty("deliveries").toObjects(it -> it);
        assertEquals(id, asJson.requireString("msgId"));
        assertEquals("RETRY_LATER", deliveries.get(0).requireString("result"));
        assertEquals(1, deliveries.get(1).requireInt("reconsumeTimes"));
        List<String> kinds =
                asJson.arrayOrEmpty("history").toObjects(it -> it.requireString("kind"));
        assertTrue(
                kinds.containsAll(
                        List.of("sent", "client-send", "fetched", "failed", "client-delivery")),
                kinds::toString);
    }

    private static PushConsumer consumer(CountDownLatch calls) {
        return PushConsumer.builder()
                .nameServers(server.nameServerAddress())
                .group("Tracers")
                .subscribe("Traced")
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .trace()
                .listener(
                        message -> {
                            calls.countDown();
                            return calls.getCount() == 1
                                    ? ConsumeResult.RETRY_LATER
                                    : ConsumeResult.SUCCESS;
                        })
                .build();
    }

    @Test
    void tellsAnUntracedMessageFromAKey() {
        CommandServer.createTopic(server, "Keys", 1);
        try (Producer producer =
                Producer.builder()
                        .nameServers(server.nameServerAddress())
                        .group("Keyed")
                        .sendTimeout(Deadline.LONG)
                        .trace()
                        .build()) {
            producer.send(Message.builder("Keys").keys("order-1").body("x").build());
        }

        CommandLineRun unknown = run("queryMsgTraceById", "-i", "unknown");
        CommandLineRun key = await(run -> run.err().contains("has traces with the key"), "order-1");

        assertEquals(1, unknown.exitCode());
        assertTrue(
                unknown.err().contains("clients write traces only if this is switched on"),
                unknown.err());
        assertEquals(1, key.exitCode());
    }

    /** Repeats the query until the index has the traces. */
    private static CommandLineRun await(Predicate<CommandLineRun> isThere, String id) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> run("queryMsgTraceById", "-i", id), isThere);
    }

    private static CommandLineRun run(String... args) {
        return CommandLineRun.at(server, args);
    }
}
