package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands deleteTopic and deleteSubGroup. */
@Live
class DeletionCommandsTest {
    @Test
    void succeedAndWarnWhileOneNameServerIsDown(@TempDir Path home) {
        try (var cluster = new TwoBrokers(home)) {
            String down;
            try (var other = CommandServer.start(home.resolve("other"))) {
                down = other.nameServerAddress();
            }
            cluster.done("updateTopic -c DefaultCluster -t orders");
            cluster.done("updateSubGroup -c DefaultCluster -g billing");

            for (String line : List.of("deleteTopic -t orders", "deleteSubGroup -g billing")) {
                CommandLineRun run =
                        cluster.run(
                                line
                                        + " -c DefaultCluster -n "
                                        + down
                                        + ";"
                                        + cluster.nameServer());
                run.assertSucceeded();
                assertTrue(run.err().contains("NameServer " + down), run::toString);
            }
            assertFalse(cluster.done("topicList").contains("orders"));
        }
    }

    @Test
    void aGroupLosesItsOffsetsButUnreadMessagesNeedAnOption(@TempDir Path home) {
        try (var cluster = new TwoBrokers(home)) {
            String delete = "deleteSubGroup -c DefaultCluster -g billing";
            String create = "updateSubGroup -c DefaultCluster -g billing";
            String reset = "resetOffsetByTime -g billing -t orders -s now";
            String progress = "consumerProgress -g billing";
            cluster.done("updateTopic -c DefaultCluster -t orders -r 1 -w 1");
            cluster.done(create);
            cluster.run(reset).assertSucceeded();
            cluster.done("sendMessage -t orders -b broker-b -i 0 -p unread");

            cluster.assertFails(1, "--dropUnconsumed", delete);
            cluster.assertFails(1, "1 unread message", delete + " -r true");
            cluster.assertPrints("broker-a", "getConsumerConfig -g billing");

            cluster.run(delete + " -r false").assertSucceeded();
            cluster.done(create);
            cluster.assertPrints("Diff Total: 1", progress);

            cluster.done(delete + " --dropUnconsumed");
            cluster.done(create);
            assertLacksOrders(cluster.run(progress));

            cluster.run(reset).assertSucceeded();
            cluster.done(delete);
            cluster.done(create);
            assertLacksOrders(cluster.run(progress));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%RETRY%billing", "%DLQ%billing"})
    void retriesAndDeadLettersAreUnreadToo(String topic, @TempDir Path home) {
        try (var cluster = new TwoBrokers(home)) {
            String delete = "deleteSubGroup -c DefaultCluster -g billing";
            cluster.done("updateSubGroup -c DefaultCluster -g billing");
            cluster.done("updateTopic -c DefaultCluster -r 1 -w 1 -t " + topic);
            cluster.done("sendMessage -b broker-b -i 0 -p failed -t " + topic);

            cluster.assertFails(1, "--dropUnconsumed", delete);
            cluster.run(delete + " -r false").assertSucceeded();
            cluster.assertPrints(topic, "topicList");

            cluster.run(delete + " --dropUnconsumed").assertSucceeded();
            assertFalse(cluster.done("topicList").contains(topic));
        }
    }

    private static void assertLacksOrders(CommandLineRun run) {
        assertFalse(run.out().contains("orders"), run::toString);
    }
}
