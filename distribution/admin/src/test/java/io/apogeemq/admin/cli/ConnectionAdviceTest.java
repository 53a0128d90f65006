package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class ConnectionAdviceTest {
    @Test
    void aCommandWithoutAClusterAdvisesAContext() {
        for (String command : List.of("topicList", "doctor", "checkNodes", "salvage")) {
            CommandLineRun run = CommandLineRun.of(command);

            assertEquals(2, run.exitCode());
            assertTrue(run.err().contains("--context FOLDER"), run::err);
        }
        assertFalse(CommandLineRun.of("acknowledgeLoss").err().contains("--context"));
    }

    @Test
    void silenceLeadsToWhereTheAddressWasGiven(@TempDir Path folder) throws IOException {
        String address = "127.0.0.1:" + TestPorts.next();
        Path file = Files.writeString(folder.resolve(Context.FILE_NAME), "namesrvAddr=" + address);

        String without = CommandLineRun.of("topicList", "-n", address).err();
        String with = CommandLineRun.of("topicList", "--context", folder.toString()).err();

        assertTrue(without.contains("--context") && !without.contains("mqnamesrv"), without);
        assertTrue(with.contains("correct namesrvAddr in '" + file), with);
    }

    @Test
    void theCommandForAMissingTopicCanBePasted(@TempDir Path folder) throws IOException {
        Files.writeString(
                folder.resolve(Context.FILE_NAME), "namesrvAddr=a:1;b:2\nclusterName=Shop");
        var destination =
                new Destination(null, Optional.of(Context.read(folder)), "a:1;b:2", Map.of());

        String plain = NoRouteException.topicMissing("x|y", "a:1;b:2").getMessage();
        String reworded = ConnectionAdvice.reworded(plain, destination);

        assertTrue(plain.contains("-n \"a:1;b:2\" -c DefaultCluster -t \"x|y\""), plain);
        assertTrue(reworded.contains("--context " + folder + " -c Shop -t"), reworded);
    }
}
