package io.apogeemq.e2e.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.message.Message;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Nightly;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The history of one among ten million messages ({@code -Dhistory.messages}), which three groups have consumed. */
@Nightly
class HistoryBenchmarkIT {

    private static final int MESSAGES = Integer.getInteger("history.messages", 10_000_000);
    private static final int BATCH = 500;
    private static final int LOOKUPS = 20;
    private static final List<String> GROUPS = List.of("billing", "shipping", "audit");

    @Test
    void eachLookUpFindsAllGroups(@TempDir Path home) {
        try (var cluster = new ConsoleCluster(home, "mappedFileSizeCommitLog=1073741824");
                var traffic = new Traffic(cluster)) {
            cluster.createTopic("orders", 4);
            List<String> ids = send(traffic);
            GROUPS.forEach(group -> consume(traffic, group));
            lookUp(cluster, traffic.send("orders", "loads the classes").messageId());

            long[] millis = new long[ids.size()];
            for (int i = 0; i < millis.length; i++) {
                long begin = System.nanoTime();
                String printed = lookUp(cluster, ids.get(i));
                millis[i] = Duration.ofNanos(System.nanoTime() - begin).toMillis();
                GROUPS.forEach(
                        group ->
                                assertTrue(
                                        printed.matches("(?s).*" + group + " +fetched by .*"),
                                        printed));
            }

            Arrays.sort(millis);
            System.out.printf(
                    "look-ups among %d messages: median %d ms, longest %d ms%n",
                    MESSAGES, millis[millis.length / 2], millis[millis.length - 1]);
        }
    }

    /** Returns ids from all over the log. */
    private static List<String> send(Traffic traffic) {
        List<String> ids = new ArrayList<>();
        for (int sent = 0; sent < MESSAGES; sent += BATCH) {
            if ((long) sent * LOOKUPS >= (long) ids.size() * MESSAGES) {
                ids.add(traffic.send("orders", "order-" + sent).messageId());
            }
            traffic.producer()
                    .send(
                            Stream.generate(() -> Message.builder("orders").body("x").build())
                                    .limit(BATCH)
                                    .toList());
        }
        return ids;
    }

    private static void consume(Traffic traffic, String group) {
        var consumed = new LongAdder();
        try (PushConsumer consumer =
                traffic.consumer(group, "orders")
                        .listener(
                                message -> {
                                    consumed.increment();
                                    return ConsumeResult.SUCCESS;
                                })
                        .build()) {
            Awaitility.await(consumer.group())
                    .atMost(Duration.ofMinutes(5))
                    .until(() -> consumed.sum() >= MESSAGES + LOOKUPS);
        }
    }

    private static String lookUp(ConsoleCluster cluster, String id) {
        var printed = new ByteArrayOutputStream();
        var out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        int code =
                MqAdmin.run(
                        new String[] {"queryMsgTraceById", "-i", id},
                        out,
                        out,
                        Map.of("NAMESRV_ADDR", cluster.nameServers()));
        assertEquals(0, code, () -> printed.toString(StandardCharsets.UTF_8));
        return printed.toString(StandardCharsets.UTF_8);
    }
}
