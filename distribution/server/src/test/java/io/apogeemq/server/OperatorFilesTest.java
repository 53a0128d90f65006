package io.apogeemq.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Config files as operators write them, read by broker, name server and controller. */
class OperatorFilesTest {
    @TempDir Path home;

    private record Run(int exitCode, List<String> out, String err) {}

    private enum Server {
        BROKER(new BrokerMain(), "storePathRootDir"),
        NAMESRV(new NamesrvMain(), "kvConfigPath"),
        CONTROLLER(new ControllerMain(), "controllerStorePath");

        private final ServerProgram program;
        private final String pathKey;

        Server(ServerProgram program, String pathKey) {
            this.program = program;
            this.pathKey = pathKey;
        }
    }

    @ParameterizedTest
    @EnumSource
    void namesUnknownLinesInOneWarningUnlessStrict(Server server) throws IOException {
        String text =
                String.join(
                        "\n",
                        "<!--",
                        "  a licence",
                        "-->",
                        "# a comment about",
                        server.pathKey + " that an editor wrapped, and",
                        "listenPort too, twice",
                        "listenPrt=secret",
                        "listenPort=1234",
                        "serverWorkerThreads=8",
                        "");

        Run run = print(server, text);

        assertPrinted("listenPort=1234", run);
        assertFalse(run.out.toString().contains("editor"));
        assertTrue(run.out.toString().contains("# without effect: serverWorkerThreads"));
        assertEquals(1, run.err.lines().count(), run.err);
        for (int line : List.of(1, 2, 3, 5, 6, 7)) {
            assertTrue(run.err.contains("my.conf:" + line), run.err);
        }
        assertTrue(run.err.contains("did you mean 'listenPort'"), run.err);
        assertFalse(run.err.contains("secret"));
        assertEquals(6, print(server, text + "strictConfig=true").exitCode);
    }

    @ParameterizedTest
    @CsvSource({
        "BROKER, flushDiskTyp=SYNC_FLUSH, flushDiskType",
        "BROKER, FLUSH_DISK_TYPE=SYNC_FLUSH, flushDiskType",
        "BROKER, flushDiskType\uFF1DSYNC_FLUSH, flushDiskType",
        "BROKER, fileReserveTime=720, fileReservedTime",
        "BROKER, storePathRoot=/data, storePathRootDir",
        "BROKER, enableAcl=true, aclEnable",
        "BROKER, enableDLedgerCommitLog=true, enableDLegerCommitLog",
        "BROKER, enableDLegerCommitLog=true, enableControllerMode=true",
        "BROKER, enableSlaveActingMaster=true, enableControllerMode=true",
        "NAMESRV, bindAdress=127.0.0.1, bindAddress",
        "CONTROLLER, controllerDLedgerPeers=n0-a:1, controllerDLegerPeers",
        "CONTROLLER, jRaftInitConf=a:9880, controllerDLegerPeers"
    })
    void stopsWhereDataIsAtRiskAndSaysWhatToUse(Server server, String line, String advice)
            throws IOException {
        Run run = print(server, "other=1\n".repeat(100) + "# a comment\n" + line);

        assertEquals(6, run.exitCode);
        assertEquals(1, run.err.lines().count(), run.err);
        assertTrue(run.err.contains("my.conf:102") && run.err.contains(advice), run.err);
    }

    @ParameterizedTest
    @CsvSource({
        "maxMessageSize=1024 * 1024, maxMessageSize=1048576",
        "maxIndexNum=5000*4, maxIndexNum=20000",
        "fileReservedTime=24 * 7 # a week, fileReservedTime=168",
        "brokerName\u00A0=\u00A0a\u200B, brokerName=a",
        "brokerName=a#1, brokerName=a#1",
        "brokerName=a \\#1, brokerName=a #1",
        "brokerName a, brokerName=a",
        "brokerName=\u0645\u200C\u0631, brokerName=\u0645\u200C\u0631",
        "traceOn=False, traceOn=false",
        "flushDiskType=sync_flush, flushDiskType=SYNC_FLUSH",
        "messageDelayLevel 1s 2s, messageDelayLevel=1s 2s",
        "//traceOn=false, traceOn=true"
    })
    void readsWhatWasMeant(String line, String expected) throws IOException {
        assertPrinted(expected, print(Server.BROKER, "# a comment\n" + line));
    }

    @ParameterizedTest
    @EnumSource
    void keepsCommentsAndInvisibleCharactersOutOfPaths(Server server) throws IOException {
        Path path = home.resolve("big");
        for (String form :
                List.of("%s # big disk", "%s\u00A0", "\u3000%s", "\"%s\"", "%s // disk")) {
            Run run = print(server, server.pathKey + "=" + form.formatted(path));

            assertPrinted(server.pathKey + "=" + path, run);
            assertTrue(run.err.contains("my.conf:1"), run.err);
        }
    }

    @Test
    void keepsAStoreWhosePathHasAComment() throws IOException {
        String line = "storePathRootDir=" + Files.createDirectory(home.resolve("store # big disk"));

        Run run = print(Server.BROKER, line);

        assertPrinted(line, run);
        assertTrue(run.err.contains("exists"), run.err);
    }

    @Test
    void warnsOfAPathThatWasNotFilledIn() throws IOException {
        assertTrue(print(Server.BROKER, "storePathRootDir=~/store").err.contains("literally"));
        assertTrue(print(Server.BROKER, "storePathRootDir=").err.contains("is empty"));
    }

    @Test
    void warnsOfBackslashesThatChangeAPath() throws IOException {
        for (String path : List.of("C:\\data\\mq", "/data/mq\\\nflushDiskType=SYNC_FLUSH")) {
            String warning = print(Server.BROKER, "storePathRootDir=" + path).err;

            assertTrue(warning.contains("my.conf:1") && warning.contains("backslash"), warning);
        }
        assertEquals("", print(Server.BROKER, "storePathRootDir=C\\:\\\\data\\\\mq").err);
    }

    @Test
    void takesNoSentenceOfAnXmlCommentForASetting() throws IOException {
        String comment =
                """
                <!--
                  See http://example.org/broker

                  brokerRole decides how messages are copied, and
                  storePathRootDir where they are.
                -->
                """;

        Run run = print(Server.BROKER, comment + "\nbrokerName broker a");

        assertPrinted("brokerName=broker a", run);
        assertFalse(run.out.toString().contains("where they are"), run::toString);
        assertFalse(run.err.contains("'brokerRole' (" + home + "/my.conf:4) is unknown"), run.err);
    }

    @Test
    void aPrintoutWritesNoDefaultDownThatFollowsTheSizeOfTheSet() throws IOException {
        String elected = "enableControllerMode=true\ncontrollerAddr=127.0.0.1:9878\n";

        Run run = print(Server.BROKER, elected);

        assertEquals(0, run.exitCode, run::toString);
        assertFalse(run.out.stream().anyMatch(it -> it.startsWith("minInSync")), run::toString);
        assertPrinted("minInSyncReplicas=1", print(Server.BROKER, elected + "minInSyncReplicas=1"));
    }

    @Test
    void readsUtf16AndRefusesWhatIsNoText() throws IOException {
        assertPrinted(
                "brokerName=a",
                print(Server.BROKER, "\uFEFFbrokerName=a\r\n".getBytes(StandardCharsets.UTF_16LE)));
        assertEquals(2, print(Server.BROKER, new byte[100]).exitCode);
    }

    @ParameterizedTest
    @EnumSource
    void saysThatRocketMqsLoggingFileIsIgnored(Server server) throws IOException {
        System.setProperty("rmq.logback.configurationFile", "rmq.broker.logback.xml");
        try {
            assertTrue(print(server, "").err.contains("-Dlogback.configurationFile"));
        } finally {
            System.clearProperty("rmq.logback.configurationFile");
        }
    }

    private static void assertPrinted(String line, Run run) {
        assertTrue(run.out.contains(line), run::toString);
    }

    private Run print(Server server, String text) throws IOException {
        return print(server, text.getBytes(UTF_8));
    }

    private Run print(Server server, byte[] content) throws IOException {
        Path file = Files.write(home.resolve("my.conf"), content);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exitCode =
                new ServerMain(
                                home,
                                Map.of(),
                                new PrintStream(out, true, UTF_8),
                                new PrintStream(err, true, UTF_8))
                        .exitCode(server.program, "-p", "-c", file.toString());
        return new Run(exitCode, out.toString(UTF_8).lines().toList(), err.toString(UTF_8));
    }
}
