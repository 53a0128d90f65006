package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.server.StandaloneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compose files check their NameServer with clusterList, where a broker's address may be meant for the host. */
@Live
class ClusterListTest {
    @Test
    @SuppressWarnings("try")
    void aBrokerThatCannotBeReachedIsAWarningUnlessMoreWasAsked(@TempDir Path home)
            throws IOException {
        try (StandaloneServer server = CommandServer.start(home.resolve("a"));
                var unused = startUnreachable(server, home.resolve("b"))) {
            Deadline.awaitServers(
                    () -> CommandLineRun.at(server, "clusterList").out().contains("broker-b"),
                    () -> "the NameServer does not know broker-b");
            Path context =
                    Files.writeString(
                            home.resolve("context.conf"),
                            "namesrvAddr=" + server.nameServerAddress());

            CommandLineRun plain = CommandLineRun.at(server, "clusterList");

            assertEquals(0, plain.exitCode(), plain::toString);
            assertTrue(
                    plain.err().startsWith("warning: ") && plain.err().contains("cannot connect"),
                    plain::toString);
            for (String more :
                    List.of("-c DefaultCluster", "--output json", "--context " + context)) {
                CommandLineRun run = CommandLineRun.at(server, ("clusterList " + more).split(" "));
                assertEquals(1, run.exitCode(), run::toString);
                assertTrue(run.out().contains("broker-a"), run::toString);
            }
        }
    }

    /** It does not listen at the address that it announces. */
    private static StandaloneServer startUnreachable(StandaloneServer first, Path home) {
        List<String> words =
                List.of(
                        "bindAddress=127.0.0.2",
                        "brokerIP1=127.0.0.1",
                        "brokerIP2=127.0.0.1",
                        "listenPort=" + TestPorts.next(),
                        "brokerName=broker-b",
                        "namesrvAddr=" + first.nameServerAddress(),
                        "mappedFileSizeCommitLog=16777216");
        return StandaloneServer.start(
                home,
                0,
                BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                Optional.empty());
    }
}
