package io.apogeemq.e2e.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.ApacheTools;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Servers;
import io.apogeemq.remoting.json.JsonObject;
import java.nio.file.Path;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The commands for backlog, from Apache's mqadmin to our broker and from ours to Apache's. */
@GateOnly
class BacklogIT {
    @Test
    void apachesToolSkipsAndClonesOnOurBroker() {
        // Not a constant: OurClientOnApacheIT uses this class, and its JVM would empty the folder.
        Path folder = Install.folderFor(BacklogIT.class);
        try (Servers servers = OurServers.start(Install.shared(), folder, Map.of());
                ApacheTools tools = new ApacheTools(folder.resolve("tools"))) {
            prepare(servers);
            // The tool finds a group's brokers by its retry topic, which the first member creates.
            done(servers, "updateTopic -c DefaultCluster -t %RETRY%first -r 1 -w 1");
            String at = " -n " + servers.nameServers();
            long backlog = progress(servers, "first").requireLong("diffTotal");
            tools.awaitPrinted(
                    "Consume Diff Total: " + backlog, "consumerProgress -g first -t Backlog" + at);

            tools.awaitPrinted("#offset", "skipAccumulatedMessage -g first -t Backlog" + at);
            // It does not end its line, so the end of its output is found by that of a second
            // command.
            String clone = "cloneGroupOffset -s first -d second -t Backlog" + at;
            tools.awaitPrinted("offset success", clone + "\ntopicList" + at);

            assertEquals(0, progress(servers, "first").requireLong("diffTotal"));
            assertEquals(0, progress(servers, "second").requireLong("diffTotal"));
        }
    }

    /** For a test that has started Apache's servers anyway. */
    static void checkOurToolOnApache(Servers servers) {
        prepare(servers);

        CommandLineRun preview =
                done(servers, "skipAccumulatedMessage -g first -t Backlog --dryRun");
        JsonObject before = progress(servers, "first");
        String text = done(servers, "consumerProgress -g first").out();
        done(servers, "skipAccumulatedMessage -g first -t Backlog");
        done(servers, "cloneGroupOffset -s first -d second -t Backlog");

        assertTrue(preview.out().matches("(?s).*Skipped: [1-9].*"), preview::toString);
        assertTrue(before.requireLong("readyTotal") >= 3);
        assertFalse(before.has("oldestAgeMillis"));
        assertTrue(text.contains("Waiting For Retry: N/A"), text);
        assertEquals(0, progress(servers, "first").requireLong("diffTotal"));
        assertEquals(0, progress(servers, "second").requireLong("diffTotal"));
    }

    /** Three messages (more if a send timed out), a group at their start, and one without offsets. */
    private static void prepare(Servers servers) {
        done(servers, "updateTopic -c DefaultCluster -t Backlog -r 1 -w 1");
        done(servers, "updateSubGroup -c DefaultCluster -g first");
        done(servers, "updateSubGroup -c DefaultCluster -g second");
        done(servers, "topicRoute -t Backlog");
        for (int i = 0; i < 3; i++) {
            done(servers, "sendMessage -t Backlog -p body");
        }
        Deadline.await(
                () -> progress(servers, "first").requireLong("diffTotal") >= 3,
                () -> "the messages are not in their queue");
        done(servers, "resetOffsetByTime -g first -t Backlog -s 0");
    }

    private static JsonObject progress(Servers servers, String group) {
        return CommandLineRun.json(
                done(servers, "consumerProgress -t Backlog --output json -g " + group));
    }

    /** Repeats a command until it succeeds: a broker that has just started can be slow. */
    private static CommandLineRun done(Servers servers, String command) {
        return Awaitility.await(command)
                .atMost(Deadline.LONG)
                .until(() -> run(servers, command), run -> run.exitCode() == 0);
    }

    private static CommandLineRun run(Servers servers, String command) {
        return CommandLineRun.in(Map.of("NAMESRV_ADDR", servers.nameServers()), command.split(" "));
    }
}
