package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.contents.BrokerBacklog;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands status and groupList on separate servers. */
@Live
class StatusCommandsTest {
    @Test
    void addUpAllReplicaSetsAndSayWhenOneIsMissing(@TempDir Path home) {
        try (var cluster = new TwoBrokers(home)) {
            cluster.done("updateTopic -c DefaultCluster --topic orders");
            cluster.done("updateSubGroup -c DefaultCluster --group billing");
            cluster.done("updateSubGroup -c DefaultCluster --group idle");
            cluster.done("updateTopic -c DefaultCluster -t %DLQ%idle -r 1 -w 1");
            cluster.done("resetOffsetByTime -g billing -t orders -s 0");
            cluster.done("sendMessage -t orders -p x -b broker-a -i 0");
            cluster.done("sendMessage -t orders -p x -b broker-b -i 0");
            cluster.done("sendMessage -t %DLQ%idle -p x -b broker-a -i 0");

            assertLines(
                    cluster.done("groupList"),
                    "billing offline 0 2 \\w+ 0",
                    "idle offline 0 0 - 1");
            assertLines(
                    cluster.done("status"),
                    ".* up \\d+% broker-a",
                    ".* up \\d+% broker-b",
                    "NameServers: 1 of 1 up",
                    "billing offline 0 2 .*",
                    "Findings: .*");
            assertEquals(2, cluster.json("status").requireLong("lag"));
            assertEquals(2, cluster.json("groupList").arrayOrEmpty("groups").size());

            cluster.stopSecond();

            assertLines(
                    cluster.done("status"),
                    ".* down .*broker-b.*",
                    "No master: broker-b",
                    "billing offline 0 1\\+ .*",
                    "Groups: 2; total lag: 1\\+; .*",
                    "Incomplete: .*");
            assertLines(
                    CommandLineRun.in(Map.of("NAMESRV_ADDR", cluster.nameServer()), "doctor")
                            .out()
                            .replaceAll("\\s+", " "),
                    ".* has at least 1 open dead letter .* The figures of broker-b are missing.*");
            cluster.assertFails(1, "incomplete: replica set 'broker-b'", "groupList");
            for (String line :
                    List.of("consumerProgress", "consumerProgress -g billing", "statsAll")) {
                cluster.assertFails(0, "may be incomplete: replica set 'broker-b'", line);
            }
            assertLines(cluster.run("consumerProgress -g billing").out(), "Consume Diff Total: 1");
            assertLines(
                    cluster.run("explainConsumer -g billing").out().replaceAll("\\s+", " "),
                    ".*at least 1 .* The figures of broker-b are missing.*");

            cluster.run("wipeWritePerm -b broker-b").assertSucceeded();
            cluster.done("statsAll");
        }
    }

    @Test
    void longTablesComeFromListsAndHaveTheSameFigures(@TempDir Path home) {
        try (var cluster = new TwoBrokers(home);
                var admin = AdminClient.connect(cluster.nameServer())) {
            cluster.done("updateTopic -c DefaultCluster --topic orders");
            cluster.done("updateSubGroup -c DefaultCluster --group g0");
            cluster.done("resetOffsetByTime -g g0 -t orders -s 0");
            cluster.done("sendMessage -t orders -p x -b broker-a -i 0");
            cluster.done("sendMessage -t orders -p x -b broker-b -i 0");
            List<TopicConfig> retries =
                    IntStream.range(0, 60)
                            .mapToObj(i -> TopicConfig.named("%RETRY%g" + i))
                            .toList();
            admin.cluster()
                    .masters()
                    .forEach(it -> admin.cluster().contents(it.address()).updateTopics(retries));

            assertTrue(
                    BrokerBacklog.ofAll(admin, new Fanout(), admin.groups().names().size())
                            .isPresent());
            assertLines(cluster.done("consumerProgress"), "g0 0 OFFLINE 0 2 .*");
            assertLines(cluster.done("statsAll"), "orders g0 2 .*");
            assertLines(cluster.done("topicList -c"), "DefaultCluster orders g0 ?");
        }
    }

    @Test
    void showsAStandaloneServer(@TempDir Path home) {
        try (var server = CommandServer.start(home)) {
            assertLines(
                    CommandLineRun.at(server, "status").out(),
                    "\\S+ \\S*\\d\\S* up \\d+% broker-a");
        }
    }

    private static void assertLines(String text, String... patterns) {

        for (String pattern : patterns) {
            assertTrue(
                    text.replaceAll(" +", " ").lines().anyMatch(it -> it.matches(pattern)), text);
        }
    }
}
