package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.PipedCommand.awaitStored;
import static io.apogeemq.admin.cli.PipedCommand.numbers;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code topicList --long}. */
@Live
class TopicTableTest {
    @TempDir Path home;

    @Test
    void sumsTheReplicaSetsAndHidesInternalTopics() {
        try (var cluster = new TwoBrokers(home);
                var admin =
                        AdminClient.connect(
                                cluster.nameServer(), it -> it.requestTimeout(Deadline.LONG))) {
            for (String name : List.of("broker-a", "broker-b")) {
                admin.topics()
                        .update(
                                cluster.address(name),
                                TopicConfig.named("shop%orders"),
                                "+retention=2h,+message.type=FIFO");
            }
            BrokerContents first = admin.cluster().contents(cluster.address("broker-a"));
            first.updateTopics(
                    List.of(
                            TopicConfig.named("idle"),
                            TopicConfig.named("%DLQ%billing"),
                            TopicConfig.named("%RETRY%billing")));
            cluster.run("updateSubGroup -c DefaultCluster -g billing").assertSucceeded();
            first.commit("billing", "shop%orders", 0, 0);
            PipedCommand.run(cluster, "a\n".repeat(50), "produce -t shop%orders").assertSucceeded();
            awaitStored(cluster, "shop%orders", 50);
            List<String> expected =
                    List.of(
                            "#Topic #Type #Queues #Messages #InTPS #Retention #Groups #Bytes #InBytes/s",
                            "idle - 16 0 RATE 3d - ~0 RATE",
                            "shop%orders FIFO 32 50 RATE 2h billing ~BYTES RATE");

            assertEquals(expected, table(cluster));
            cluster.assertPrints(
                    "\"retentionSeconds\":7200,\"groups\":[\"billing\"]",
                    "topicList --long --output json");

            first.updateTopics(
                    numbers(1, 3000).stream()
                            .map(it -> TopicConfig.named("t" + it).withQueueNums(1, 1))
                            .toList());
            List<String> many = table(cluster);
            assertEquals(3003, many.size());
            assertEquals(expected, many.subList(0, 3));

            cluster.stopSecond();
            cluster.assertFails(0, "replica set 'broker-b' is down", "topicList --long");
            cluster.assertFails(1, "replica set 'broker-b' is down", "consume -t shop%orders");
        }
    }

    private static List<String> table(TwoBrokers cluster) {
        return cluster.done("topicList --long")
                .replaceAll(" +", " ")
                .replaceAll("(?m)\\d+\\.\\d\\d|(?<= )\\d+$", "RATE")
                .replaceAll("~\\d{4,5}", "~BYTES")
                .lines()
                .toList();
    }
}
