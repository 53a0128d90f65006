package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.util.Optional;

/** A cluster of broker-a and broker-b in this process, and mqadmin for it. */
final class TwoBrokers implements AutoCloseable {
    private final StandaloneServer first;
    private final Path home;
    private StandaloneServer second;

    TwoBrokers(Path home, String... settingsOfFirst) {
        first = CommandServer.start(home.resolve("a"), settingsOfFirst);
        this.home = home;
        startSecond();
    }

    void startSecond() {
        second = CommandServer.startSecond(first, home.resolve("b"), Optional.empty());
        Deadline.awaitServers(
                () -> run("clusterList").out().contains("broker-b"),
                () -> "the NameServer does not know broker-b");
    }

    void stopSecond() {
        second.close();
        Deadline.await(
                () -> !run("clusterList").out().contains("broker-b"),
                () -> "the NameServer still lists broker-b");
    }

    String nameServer() {
        return first.nameServerAddress();
    }

    String address(String brokerName) {
        try (AdminClient admin =
                AdminClient.connect(nameServer(), it -> it.requestTimeout(PATIENCE))) {
            return admin.cluster().master(brokerName).address();
        }
    }

    /** Runs a command line whose words are separated by blanks. */
    CommandLineRun run(String line) {
        return CommandLineRun.at(first, line.split(" "));
    }

    /** The output of a command that must succeed without a warning. */
    String done(String line) {
        CommandLineRun run = run(line);
        assertDone(run);
        return run.out();
    }

    JsonObject json(String line) {
        return WireJson.object(done(line + " --output json"));
    }

    void assertPrints(String expected, String line) {
        String out = done(line);
        assertTrue(out.contains(expected), out);
    }

    void assertFails(int exitCode, String reason, String line) {
        CommandLineRun run = run(line);
        assertTrue(run.err().contains(reason), run.toString());
        assertEquals(exitCode, run.exitCode(), run.toString());
    }

    @Override
    public void close() {
        second.close();
        first.close();
    }
}
