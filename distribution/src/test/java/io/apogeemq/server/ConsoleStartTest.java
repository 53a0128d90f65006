package io.apogeemq.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.console.Console;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.console.Http;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.commons.cli.DefaultParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class ConsoleStartTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @TempDir Path home;

    @Test
    void aTakenDefaultPortIsAWarningAndADeadNameServerAPageThatSaysSo() throws IOException {
        List<String> warnings = new ArrayList<>();
        String deadNameServer = "127.0.0.1:" + TestPorts.next();

        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Console console =
                        ConsoleOptions.startAnywhere(
                                ConsoleConfig.onLoopback(taken.getLocalPort()),
                                deadNameServer,
                                EventLoops.budgetOfThisProcess(),
                                warnings::add)) {
            var answer = new Http(console.url()).get("/");

            assertNotEquals("http://127.0.0.1:" + taken.getLocalPort(), console.url());
            assertTrue(
                    warnings.get(0).endsWith("so it is at " + console.url()), warnings::toString);
            assertEquals(503, answer.statusCode());
            assertTrue(answer.body().contains("no NameServer answered"), answer::body);
        }
    }

    @Test
    void aPortThatWasAskedForMustBeFree() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String port = Integer.toString(taken.getLocalPort());

            assertEquals(ServerMain.PORT_TAKEN, run("-n", "127.0.0.1:" + port, "--port", port));
            assertTrue(printed.toString(StandardCharsets.UTF_8).contains("set --port"));
        }
    }

    @Test
    void saysWhichOfTwoClustersItShows() throws Exception {
        String shown = "127.0.0.1:" + TestPorts.next();
        Files.writeString(home.resolve("context.conf"), "namesrvAddr=" + shown);
        var shell =
                Map.of(
                        "APOGEE_CONTEXT",
                        home.toString(),
                        "NAMESRV_ADDR",
                        "127.0.0.1:" + TestPorts.next());
        var program = new ConsoleMain();
        var line = new DefaultParser().parse(program.options(), new String[] {"--port", "0"});
        var warnings = new StartWarnings();

        try (var parts = new Parts()) {
            program.run(new ServerProgram.Start(line, home, shell, parts, warnings));
        }

        assertTrue(warnings.lines().toString().contains("using " + shown));
    }

    @Test
    void refusesWrongOptions() {
        assertEquals(ServerMain.INVALID_USAGE, run());
        assertEquals(ServerMain.INVALID_USAGE, run("-n", "no-port", "--port", "0"));
        assertEquals(ServerMain.INVALID_USAGE, run("-n", "no-port", "--port", "70000"));
        assertEquals(ServerMain.INVALID_USAGE, run("-n", "no-port", "--hosts", "http://a.test"));
    }

    private int run(String... args) {
        var out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        return new ServerMain(home, Map.of(), out, out).exitCode(new ConsoleMain(), args);
    }
}
