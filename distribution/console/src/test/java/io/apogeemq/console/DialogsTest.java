package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Holds each dialog of the console that counts a loss against the dry run of its command. */
@Live
class DialogsTest {
    private static ConsoleCluster cluster;

    /** On two replica sets, billing has given up four messages and has six yet to read. Two more wait for their time. */
    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = new ConsoleCluster(home);
        cluster.startBroker("broker-b");
        cluster.createTopic("orders", 1);
        try (var traffic = new Traffic(cluster)) {
            IntStream.range(0, 4).forEach(i -> traffic.send("orders", "old"));
            traffic.giveUp("billing", "orders", 4);
            IntStream.range(0, 6).forEach(i -> traffic.send("orders", "new"));
        }
        for (int i = 0; i < 2; i++) {
            cluster.http().json("/api/v1/topics/orders/messages?deliverAt=+1h", "later");
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void deletingATopic() {
        JsonObject plan = dryRun("deleteTopic -c DefaultCluster -t orders");

        assertEquals(
                List.of(10L, 2L, 0L, 6L),
                List.of(
                        plan.requireLong("messages"),
                        plan.requireLong("delayed"),
                        plan.requireLong("openTransactions"),
                        plan.requireObject("unread").requireLong("billing")));
        assertEquals(List.of(10L, 2L, 0L, 6L), figures("/topics/orders/deletion"));
    }

    @Test
    void deletingAGroup() {
        assertEquals(
                6 + 4, dryRun("deleteSubGroup -c DefaultCluster -g billing").requireLong("unread"));
        assertEquals(List.of(6L + 4), figures("/groups/billing/deletion"));
    }

    @Test
    void resettingAGroup() {
        JsonObject back =
                cluster.http().json("/api/v1/groups/billing/reset?topic=orders&to=earliest");
        JsonObject ahead =
                cluster.http().json("/api/v1/groups/billing/reset?topic=orders&to=latest");

        assertEquals(
                4, dryRun("resetOffsetByTime -g billing -t orders -s 0").requireLong("repeated"));
        assertEquals(4, back.requireLong("repeated"));
        assertEquals(
                6, dryRun("skipAccumulatedMessage -g billing -t orders").requireLong("skipped"));
        assertEquals(6, ahead.requireLong("skipped"));
    }

    @Test
    void redrivingAllOpenLetters() {
        String counts = run("dlqRedrive -g billing --all --open --dryRun");

        assertEquals(
                4,
                numbers("(\\d+) [a-z ]*would be sent", counts).stream().mapToLong(it -> it).sum(),
                counts);
        assertEquals(List.of(4L), figures("/dlq/billing/open"));
    }

    private static List<Long> figures(String dialog) {
        return numbers("<dd[^>]*>(\\d+)</dd>", cluster.http().text(dialog));
    }

    private static List<Long> numbers(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(it -> Long.valueOf(it.group(1)))
                .toList();
    }

    private static JsonObject dryRun(String line) {
        return WireJson.object(run(line + " --dryRun --output json"));
    }

    private static String run(String line) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        assertEquals(
                0,
                MqAdmin.run(
                        line.split(" "),
                        out,
                        System.err,
                        Map.of("NAMESRV_ADDR", cluster.nameServers())),
                line);
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
