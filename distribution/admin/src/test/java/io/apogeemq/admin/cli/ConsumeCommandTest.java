package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.PipedCommand.awaitStored;
import static io.apogeemq.admin.cli.PipedCommand.numbers;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code consume} prints, also while its topic changes. */
@Live
class ConsumeCommandTest {
    @TempDir static Path home;
    private static TwoBrokers cluster;

    @BeforeAll
    static void start() {
        cluster = new TwoBrokers(home);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void create(String topic) {
        cluster.run("updateTopic -b " + cluster.address("broker-a") + " -t " + topic)
                .assertSucceeded();
    }

    private static CommandLineRun produce(String input, String options) {
        return PipedCommand.run(cluster, input, "produce -t " + options);
    }

    private static List<String> bodies(String options) {
        CommandLineRun run = PipedCommand.run(cluster, "", "consume --bodies -t " + options);
        CommandLineRun.assertDone(run);
        return run.outLines();
    }

    private static void send(int first, int last, String options) {
        produce(String.join("\n", numbers(first, last)), options).assertSucceeded();
    }

    private static PipedCommand follow(String options) {
        return PipedCommand.start(
                cluster, InputStream.nullInputStream(), "consume --follow --bodies -t " + options);
    }

    private static void assertPrinted(int first, int last, PipedCommand command) {
        CommandLineRun run = command.end();
        run.assertSucceeded();
        assertEquals(
                numbers(first, last),
                run.outLines().stream().sorted(Comparator.comparing(Integer::valueOf)).toList(),
                run::toString);
    }

    @Test
    void printsAShortLineAndLeavesNoGroup() {
        create("short -r 1 -w 1");
        assertEquals(List.of(), bodies("short"));
        produce("hello", "short --tag paid --key 1").assertSucceeded();
        awaitStored(cluster, "short", 1);

        assertEquals(
                "broker-a:0@0  tag=paid  key=1  hello\n",
                cluster.done("consume -t short").replaceFirst("^[-\\d]{10} [\\d:,]{12}  ", ""));
        try (AdminClient admin = AdminClient.connect(cluster.nameServer())) {
            assertEquals(Set.of(), admin.topics().groups("short"));
        }
    }

    @Test
    void selectsByTagConditionTimeAndNumber() {
        create("mixed");
        send(1, 30, "mixed --tag Aa --property n=1");
        awaitStored(cluster, "mixed", 30);
        long time = cluster.json("consume -t mixed --last 1").requireLong("storeTime");
        Deadline.await(() -> System.currentTimeMillis() > time + 50, () -> "the clock stands");
        send(31, 300, "mixed --tag BB --property n=2"); // the tags have the same hash
        awaitStored(cluster, "mixed", 300);

        assertEquals(numbers(1, 30), bodies("mixed --tag Aa||other"));
        assertEquals(numbers(28, 30), bodies("mixed --tag Aa --last 3"));
        assertEquals(numbers(1, 30), bodies("mixed --sql n~<~2 --last 1000"));
        assertEquals(numbers(29, 30), bodies("mixed --last 2 --until " + time));
        assertEquals(numbers(31, 35), bodies("mixed --count 5 --since " + (time + 1)));
        assertEquals(numbers(1, 300), bodies("mixed --since -1h --until +1h"));
        assertEquals(List.of(), bodies("mixed --since +1h"));
        assertEquals(List.of(), bodies("mixed --last 0"));
        cluster.assertFails(
                1, "SUBSCRIPTION_PARSE_FAILED", "consume -t mixed --last 0 --follow --sql n<");
        cluster.assertFails(1, "does not exist", "consume -t absent");
    }

    @Test
    void noControlCodeIsPrinted() {
        create("codes");
        byte[] body = {0x1B, '[', '\n', (byte) 0x9B, (byte) 0xC2, (byte) 0x9B, 7, (byte) 0xE5};
        PipedCommand.start(
                        cluster,
                        new ByteArrayInputStream(body),
                        "produce -t codes --input whole --tag a\033b --key a\233b")
                .end()
                .assertSucceeded();
        awaitStored(cluster, "codes", 1);

        assertEquals(List.of("\\u001B[\\n\\x9B\\u009B\\u0007\\xE5"), bodies("codes"));
        for (String format : List.of("text", "json")) {
            String out = cluster.done("consume -t codes --output " + format);
            assertTrue(out.matches("[ -~]+\n"), out);
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void showsACompressedTransactionAsItWasSent(CompressionType type) {
        create(type.name());
        Message message =
                Message.builder(type.name()).property("a", "b").body("long".repeat(2000)).build();
        var settings =
                Producer.builder()
                        .nameServers(cluster.nameServer())
                        .group("shop")
                        .sendTimeout(Deadline.LONG)
                        .compression(type);
        try (var producer =
                TransactionProducer.builder()
                        .sending(settings)
                        .checker(it -> TransactionState.UNKNOWN)
                        .build()) {
            producer.send(message, id -> TransactionState.ROLLBACK);
            producer.send(message, id -> TransactionState.COMMIT);
            awaitStored(cluster, type.name(), 1);
        }

        JsonObject shown = cluster.json("consume -t " + type.name());

        assertEquals("long".repeat(2000), shown.requireString("body"));
        assertEquals(Map.of("a", "b"), shown.requireObject("properties").toTexts());
    }

    @Test
    void aClosedPipeIsNoErrorButAFullDiskIs() throws IOException {
        create("cut");
        send(1, 1, "cut");

        assertEquals(new CommandLineRun(0, "", ""), printFailing("Broken pipe"));
        Pipe pipe = Pipe.open(); // its error is in the system's language
        try (OutputStream out = Channels.newOutputStream(pipe.sink())) {
            pipe.source().close();
            assertEquals(new CommandLineRun(0, "", ""), printTo(out));
        }
        assertEquals(
                List.of("consume: cannot write the output: No space left on device"),
                printFailing("No space left on device").errLines());
    }

    private static CommandLineRun printFailing(String reason) {
        var out =
                new OutputStream() {
                    @Override
                    public void write(int b) throws IOException {
                        throw new IOException(reason);
                    }
                };
        return printTo(out);
    }

    private static CommandLineRun printTo(OutputStream out) {
        return new PipedCommand(
                        Map.of("NAMESRV_ADDR", cluster.nameServer()),
                        InputStream.nullInputStream(),
                        out,
                        "consume -t cut --follow")
                .end();
    }

    @Test
    void followsNewQueuesAndGoesOnWhileABrokerIsDown() {
        create("grown -r 1 -w 1");
        send(1, 5, "grown");
        awaitStored(cluster, "grown", 5);
        try (var command = follow("grown --last 1 --count 56")) {
            command.awaitLines(1);
            create("grown -r 3 -w 3");
            cluster.run("updateTopic -t grown -r 3 -w 3 -b " + cluster.address("broker-b"))
                    .assertSucceeded();
            send(6, 20, "grown");
            command.awaitLines(16);
            cluster.stopSecond();
            command.awaitWarning("Waiting for 'broker-b'");
            send(21, 40, "grown");
            command.awaitLines(36);
            cluster.startSecond();
            send(41, 60, "grown");

            assertPrinted(5, 60, command);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SimpleCQ", "BatchCQ"})
    void followsAMovedTopicWithoutRepeats(String topic) {
        create(topic + " -r 4 -w 4 -a +queue.type=" + topic);
        send(1, 99, topic);
        send(100, 100, topic + " --tag rare");
        awaitStored(cluster, topic, 100);
        try (var all = follow(topic + " --last 1 --count 21");
                var rare = follow(topic + " --tag rare --count 21")) {
            all.awaitLines(1);
            rare.awaitLines(1);
            cluster.run("topicMove --to broker-b --routeWait 0 -t " + topic).assertSucceeded();
            send(101, 120, topic + " --tag rare");

            assertPrinted(100, 120, all);
            assertPrinted(100, 120, rare);
        }
        awaitStored(cluster, topic, 120);
        assertTrue(
                cluster.done("topicList --long")
                        .replaceAll(" +", " ")
                        .contains(topic + " - 4 120 "));
    }

    @Test
    void aFileComesBackExactlyUnlessItWouldReachATerminal() {
        create("files");
        byte[] file = new byte[300_000];
        new Random(1).nextBytes(file);
        PipedCommand.start(
                        cluster,
                        new ByteArrayInputStream(file),
                        "produce -t files --input whole --key 1 --key 4711")
                .end()
                .assertSucceeded();
        produce("other", "files --key 47").assertSucceeded();
        PipedCommand.awaitStored(cluster, "files", 2);
        String line = "consume -t files --key 4711 --raw -n " + cluster.nameServer();
        var out = new ByteArrayOutputStream();

        new PipedCommand(Map.of(), InputStream.nullInputStream(), out, line)
                .end()
                .assertSucceeded();
        var refused =
                new PipedCommand(
                                Map.of("MQADMIN_TO_TERMINAL", "true"),
                                InputStream.nullInputStream(),
                                out,
                                line)
                        .end();

        assertEquals(2, refused.exitCode());
        assertArrayEquals(file, out.toByteArray());
    }

    @Test
    void followsATopicThatIsDeletedAndCreatedAgain() {
        create("reborn -r 1 -w 1");
        send(1, 5, "reborn");
        awaitStored(cluster, "reborn", 5);
        try (var command = follow("reborn --count 20")) {
            command.awaitLines(5);
            cluster.run("deleteTopic --dropUnconsumed -c DefaultCluster -t reborn")
                    .assertSucceeded();
            command.awaitWarning("Waiting for 'broker-a'");
            create("reborn -r 1 -w 1");
            send(6, 20, "reborn");

            assertPrinted(1, 20, command);
        }
    }
}
