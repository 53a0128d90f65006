package io.apogeemq.e2e.deploy;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node meets what systemd makes of its unit: read-only folders, and logs on standard output. */
@GateOnly
class NodeUnitIT {
    private static final String NODE = "127.0.9.8";
    private static final String QUICK = "-XX:TieredStopAtLevel=1";
    private static final String REMEDY = "(?i).*read-only file system.*ReadWritePaths.*";

    private final Install install = Install.shared();
    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource({"stateDir=VOLUME/state", "archiveLocation=VOLUME", "consolePort=-1"})
    void aReadOnlyFolderIsReportedWithItsRemedy(String setting) throws IOException {
        assumeTrue(
                finish(QUICK, "sh", "-c", "unshare -Urm true").awaitExit(Deadline.LONG) == 0,
                NOT_SHOWN + "needs user namespaces");
        Path node = initCluster();
        Path volume = Files.createDirectory(folder.resolve("volume"));
        if (!setting.contains("VOLUME")) { // then a store is a link to it
            Files.createSymbolicLink(
                    Files.createDirectory(node.resolve("data")).resolve("broker-a"), volume);
        }
        String protect =
                "mount --bind \"$0\" \"$0\" && mount -o remount,bind,ro \"$0\" && exec \"$@\"";

        try (OsProcess server =
                start(
                        QUICK,
                        "unshare",
                        "-Urm",
                        "sh",
                        "-c",
                        protect,
                        volume.toString(),
                        install.script("mqnode").toString(),
                        node.toString(),
                        "metricsExporterType=DISABLE",
                        setting.replace("VOLUME", volume.toString()))) {
            Deadline.await(
                    () ->
                            Stream.concat(server.out().stream(), server.err().stream())
                                    .anyMatch(it -> it.matches(REMEDY)),
                    server::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', cluster/" + NODE + "/logs", "stateDir = ../../disk, disk/logs"})
    void aHeapDumpLandsInTheFolderOfLogs(String setting, String logs) throws IOException {
        Path node = initCluster();
        Path settings = node.resolve("node.conf");
        Files.writeString(settings, Files.readString(settings) + setting + "\n");

        finish("-Xmx4m", install.script("mqnode").toString(), node.toString());

        try (Stream<Path> files = Files.list(folder.resolve(logs))) {
            assertTrue(files.anyMatch(it -> it.toString().endsWith(".hprof")));
        }
    }

    private Path initCluster() {
        OsProcess tool =
                finish(QUICK, install.script("mqadmin").toString(), "initCluster", "--nodes", NODE);
        assertEquals(0, tool.awaitExit(Deadline.LONG), tool::toString);
        return folder.resolve("cluster").resolve(NODE);
    }

    private OsProcess finish(String javaOptions, String... command) {
        try (OsProcess process = start(javaOptions, command)) {
            process.awaitExit(Deadline.LONG);
            return process;
        }
    }

    private OsProcess start(String javaOptions, String... command) {
        Map<String, String> environment =
                Map.of(
                        "APOGEE_LOG_TO", "stdout",
                        "APOGEE_IO_THREADS", "4",
                        "APOGEE_CLASS_ARCHIVE", "off",
                        "JAVA_OPT", javaOptions);
        return OsProcess.start("process", folder, environment, List.of(command));
    }
}
