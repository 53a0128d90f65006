package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.PipedCommand.awaitStored;
import static io.apogeemq.admin.cli.PipedCommand.numbers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code produce} stores, and what it says when it stops. */
@Live
class ProduceCommandTest {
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

    private static List<JsonObject> stored(String topic, int count) {
        awaitStored(cluster, topic, count);
        return cluster.done("consume --output json -t " + topic)
                .lines()
                .map(WireJson::object)
                .toList();
    }

    private static void assertEnds(int code, String text, CommandLineRun run) {
        assertTrue(run.exitCode() == code && run.err().contains(text), run::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "shop%plain, message.type=NORMAL, --tag a, 3000, 4",
        "packed, queue.type=BatchCQ, --tag a, 3000, 4",
        "fifo, message.type=FIFO, --messageGroup g, 3000, 1",
        "ranked, message.type=PRIORITY, --priority 2, 100, 1",
        "lite, message.type=LITE, --liteTopic chat, 100, 1",
        "committed, message.type=TRANSACTION, --tag a, 100, 4"
    })
    void linesArriveInOrderInEachKindOfTopic(
            String topic, String attribute, String option, int count, int queues) {
        create(topic + " -r 4 -w 4 -a +" + attribute);

        CommandLineRun run =
                produce(String.join("\n", numbers(1, count)), topic + " --property n=1 " + option);

        assertEquals(
                List.of("Sent " + count + " messages to " + topic + "."),
                run.outLines(),
                run::toString);
        assertEquals(
                queues,
                stored(topic, count).stream()
                        .map(it -> it.requireInt("queueId"))
                        .distinct()
                        .count());
        assertEquals(numbers(1, count), bodies(topic));
        assertEquals(numbers(count - 6, count), bodies(topic + " --last 7 --sql n=1"));
    }

    @Test
    void optionsReachADelayedMessage() {
        create("later -a +message.type=DELAY");

        CommandLineRun.assertDone(
                produce(
                        "{\"id\": 1}\n",
                        "later --tag paid --key 1 --key 2 --property region=e=u --delay 1s"));

        JsonObject message = stored("later", 1).get(0);
        assertEquals("{\"id\": 1}", message.requireString("body"));
        assertEquals("paid", message.requireString("tag"));
        assertEquals(List.of("1", "2"), message.arrayOrEmpty("keys").toStrings());
        assertEquals(Map.of("region", "e=u"), message.requireObject("properties").toTexts());
        produce("waits", "later --delay 1h30m").assertSucceeded();
        assertEnds(0, "without --delay arrive at once", produce("now", "later"));
        assertEquals("now", stored("later", 2).get(1).requireString("body"));
    }

    @Test
    void thePipeCopiesAllThatAnApplicationHasSetAndIsNoRepeat() {
        create("copied -a +dedup.window=1h");
        List<String> lines =
                List.of(
                        "'tag':'\\u5317','keys':['a','b'],'flag':7,'properties':{'\\u00fc':' x\\n'},'bodyBase64':'AP8b'}",
                        "'keys':[],'messageGroup':'g','properties':{},'body':'a\\r\\n\\ud83d\\ude00\\ufffd'}",
                        "'keys':[],'liteTopic':'chat','properties':{},'body':' '}",
                        "'keys':[],'priority':3,'properties':{},'body':'"
                                + "compressed".repeat(1000)
                                + "'}");
        String input = ("{" + String.join("\n{", lines) + "\n").replace('\'', '"');
        produce(input, "copied --input json").assertSucceeded();
        awaitStored(cluster, "copied", 4);

        produce(cluster.done("consume -t copied --output json"), "copied --input json")
                .assertSucceeded();

        assertEquals(
                8,
                stored("copied", 8).stream()
                        .map(it -> it.requireString("msgId"))
                        .distinct()
                        .count());
        String output =
                cluster.done("consume -t copied --output json")
                        .replaceAll("\"topic.*storeTime\":\\d+,", "");
        assertEquals((input + input).toLowerCase(Locale.ROOT), output.toLowerCase(Locale.ROOT));
        assertEquals(List.of(" ", " "), bodies("copied --sql __LITE_TOPIC='chat'"));
    }

    @Test
    void eachMessageGroupKeepsItsQueueAndOrder() {
        cluster.run("updateTopic -c DefaultCluster -t grouped").assertSucceeded();
        String input =
                IntStream.range(0, 1000)
                        .mapToObj(
                                it ->
                                        "{\"body\":\""
                                                + it
                                                + "\",\"messageGroup\":"
                                                + it % 10
                                                + "}\n")
                        .collect(Collectors.joining());

        produce(input, "grouped --input json").assertSucceeded();

        Map<String, JsonObject> newest = new HashMap<>();
        for (JsonObject message : stored("grouped", 1000)) {
            JsonObject before = newest.put(message.requireString("messageGroup"), message);
            if (before != null) {
                assertEquals(before.requireInt("body") + 10, message.requireInt("body"));
                assertEquals(before.requireInt("queueId"), message.requireInt("queueId"));
            }
        }
    }

    @Test
    void saysWhatATopicDropsForItsKeys() {
        create("keyed -a +dedup.window=1h,+dedup.by=key");

        CommandLineRun run =
                produce(String.join("\n", numbers(1, 50)), "keyed --key same --output json");

        assertEnds(1, "has dropped 49 messages", run);
        assertEquals(1, CommandLineRun.json(run).requireInt("confirmed"));
    }

    @Test
    void aFileIsOneMessage() throws IOException {
        byte[] bytes = new byte[1_100_000];
        new Random(1).nextBytes(bytes);
        Path file = Files.write(home.resolve("picture"), bytes);
        create("files");

        produce("", "files --file " + file).assertSucceeded();

        assertArrayEquals(
                bytes,
                Base64.getDecoder().decode(stored("files", 1).get(0).requireString("bodyBase64")));
        cluster.assertPrints("... (1100000 bytes)", "consume -t files");
        assertTrue(cluster.done("consume -t files").length() < 200);
        assertEnds(1, "cannot read", produce("", "files --file " + home));
        assertEnds(1, "is empty", produce("", "files --input whole"));
    }

    @Test
    void aBadLineStopsItAfterAllEarlierOnes() {
        create("stopped");

        CommandLineRun run =
                produce(
                        "{\"body\":\"a\"}\n".repeat(100) + "\n{\"body\n{\"body\":\"b\"}",
                        "stopped --input json");

        assertEnds(1, "line 102: it is not one JSON object", run);
        assertEquals(
                List.of("Sent 100 messages to stopped. Empty lines skipped: 1."), run.outLines());
        awaitStored(cluster, "stopped", 100);
    }

    @Test
    void findsTheLineThatABrokerRefusesInABatch() {
        create("small");
        String setting =
                "updateBrokerConfig -b " + cluster.address("broker-a") + " -k maxMessageSize -v ";
        cluster.run(setting + 2048).assertSucceeded();
        CommandLineRun run =
                produce(
                        "a\n".repeat(1000) + "x".repeat(3000) + "\nb".repeat(100),
                        "small --output json");
        cluster.run(setting + (4 << 20)).assertSucceeded();

        assertEnds(1, "All lines before it are confirmed, and no later one.", run);
        assertEquals(1001, CommandLineRun.json(run).requireInt("failedLine"));
        awaitStored(cluster, "small", 1000);
    }

    @Test
    void aSlowInputIsSentAsItComesAndOutlastsARestart() throws IOException {
        cluster.run("updateTopic -t typed -b " + cluster.address("broker-b")).assertSucceeded();
        Pipe keyboard = Pipe.open();
        try (var command =
                PipedCommand.start(
                        cluster, Channels.newInputStream(keyboard.source()), "produce -t typed")) {
            try (OutputStream keys = Channels.newOutputStream(keyboard.sink())) {
                keys.write("one\ntw".getBytes(UTF_8));
                awaitStored(cluster, "typed", 1);
                cluster.stopSecond();
                keys.write("o\n".getBytes(UTF_8));
                command.awaitWarning("Waiting up to");
                cluster.startSecond();
            }
            command.end().assertSucceeded();
        }
        Deadline.await(
                () -> bodies("typed").stream().distinct().toList().equals(List.of("one", "two")),
                () -> bodies("typed").toString());
    }

    @Test
    void outlastsAQuotaAndAMove() throws IOException {
        create("moving -r 2 -w 2");
        cluster.run("updateQuota -t moving --messages 500").assertSucceeded();
        Pipe pipe = Pipe.open();
        try (var command =
                PipedCommand.start(
                        cluster,
                        Channels.newInputStream(pipe.source()),
                        "produce -t moving --messageGroup g")) {
            try (OutputStream lines = Channels.newOutputStream(pipe.sink())) {
                lines.write(
                        String.join("\n", numbers(1, 1001))
                                .getBytes(UTF_8)); // the last one has no end yet
                awaitStored(cluster, "moving", 1000);
                cluster.run("topicMove --to broker-b --routeWait 0 -t moving").assertSucceeded();
            }
            command.end().assertSucceeded();
        }
        awaitStored(cluster, "moving", 1001);
        CommandLineRun read = cluster.run("consume -t moving --bodies");
        assertEquals(numbers(1, 1001), read.outLines());
        assertEnds(0, "the queues on 'broker-a' are closed", read);
    }

    @Test
    void namesANewTopicAndAClosedOne() {
        create("closed -p 4");

        assertEnds(0, "Topic 'odrers' is new", produce("a", "odrers"));
        assertEnds(1, "takes no messages", produce("a", "closed"));
    }

    @ParameterizedTest
    @CsvSource({
        "--delay 30, like 30s",
        "--property a, name=value",
        "--property a=1 --property a=2, once",
        "--property UNIQ_KEY=1, reserved",
        "--key a~b, one word",
        "--input csv, json or whole",
        "--tag \uFFFD, LC_ALL"
    })
    void refusesAWrongOption(String option, String reason) {
        assertEnds(2, reason, produce("a", "unused " + option));
    }

    @Test
    void theMessagesOfASourceQueueStayTogetherUnlessTheyChooseTheirOwn() {
        create("lanes -r 4 -w 4");
        String lines =
                IntStream.range(0, 300)
                        .mapToObj(
                                it ->
                                        "{\"brokerName\":\"old\",\"queueId\":%d,\"body\":\"%d\"%s}"
                                                .formatted(
                                                        it % 3,
                                                        it,
                                                        it < 270 ? "" : ",\"messageGroup\":\"g\""))
                        .collect(Collectors.joining("\n"));

        produce(lines, "lanes --input json").assertSucceeded();

        Map<String, Set<Integer>> queues = new TreeMap<>();
        Map<String, Integer> latest = new TreeMap<>();
        for (JsonObject message : stored("lanes", 300)) {
            int number = Integer.parseInt(message.requireString("body"));
            String lane = number < 270 ? "" + number % 3 : "g";
            queues.computeIfAbsent(lane, any -> new TreeSet<>()).add(message.requireInt("queueId"));
            assertEquals(number, latest.merge(lane, number, Math::max), "overtaken");
        }
        assertEquals(List.of(1, 1, 1, 1), queues.values().stream().map(Set::size).toList());
        assertEquals(3, Stream.of("0", "1", "2").map(queues::get).distinct().count());
    }

    @Test
    void pubIsEnoughToProduceAndSubToConsume() throws IOException {
        String send =
                "produce -t orders --file " + Files.writeString(home.resolve("body"), "hello");
        try (var broker = new GuardedBroker(home.resolve("guarded"))) {
            broker.createOrders();
            for (String right : List.of("Pub", "Sub")) {
                broker.done(
                        "createUser -b %s -u only%s -p hush-hush"
                                .formatted(broker.address(), right));
                broker.done(
                        "createAcl -b %s -s User:only%s -r Topic:orders -a %2$s -d Allow"
                                .formatted(broker.address(), right));
            }

            assertEnds(
                    1,
                    "NO_PERMISSION",
                    broker.runAs("onlyPub", "hush-hush", "consume -t orders --follow"));
            assertEnds(1, "Nothing is confirmed", broker.runAs("onlySub", "hush-hush", send));
            assertTrue(
                    broker.runAs("onlySub", "hush-hush", "topicList --long")
                            .out()
                            .contains("orders"));
            CommandLineRun.assertDone(broker.runAs("onlyPub", "hush-hush", send));
            assertEquals(
                    new CommandLineRun(0, "hello\n", ""),
                    broker.runAs(
                            "onlySub",
                            "hush-hush",
                            "consume -t orders --since 1 --last 1 --follow --count 1 --bodies"));
        }
    }
}
