package io.apogeemq.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
    void deletingAGroupSaysThatItsOffsetsStay(@TempDir Path home) {
        try (var cluster = new TwoBrokers(home)) {
            cluster.done("updateSubGroup -c DefaultCluster -g billing");
            assertTrue(
                    cluster.run("deleteSubGroup -c DefaultCluster -g billing")
                            .err()
                            .contains("-r true"));

            cluster.done("updateSubGroup -c DefaultCluster -g billing");
            assertEquals(
                    "", cluster.run("deleteSubGroup -c DefaultCluster -g billing -r true").err());
        }
    }
}
