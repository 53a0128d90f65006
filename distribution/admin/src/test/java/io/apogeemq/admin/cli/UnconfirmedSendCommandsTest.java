package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command fails if the master has stored its message, and no slave has confirmed it. */
@Live
class UnconfirmedSendCommandsTest {
    @Test
    void eachCommandFailsAndSendsOnlyOnce(@TempDir Path home) {
        try (TwoBrokers cluster = new TwoBrokers(home, "brokerRole=SYNC_MASTER")) {
            String broker = " -b " + cluster.address("broker-a");
            cluster.done("updateTopic -t orders -r 1 -w 1" + broker);

            assertFails(cluster.run("sendMessage -t orders -p first"));
            assertFails(PipedCommand.run(cluster, "second\n", "produce -t orders"));

            PipedCommand.awaitStored(cluster, "orders", 2);
            assertEquals(
                    List.of("first", "second"),
                    cluster.done("consume --bodies -t orders").lines().toList());
        }
    }

    private static void assertFails(CommandLineRun run) {
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().contains("has not confirmed it (SLAVE_NOT_AVAILABLE)"), run::toString);
    }
}
