package io.apogeemq.e2e.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program that dies again and again does not fill its disk. */
@GateOnly
class CrashFilesIT {
    private static final Path FOLDER = Install.folderFor(CrashFilesIT.class);

    private static Install install;
    private static int runs;

    @TempDir private Path state;

    @BeforeAll
    static void unpack() {
        install = Install.in(FOLDER.resolve("install"));
    }

    @ParameterizedTest
    @CsvSource({
        "node, 50, logs/hs_err_node.log logs/java_pid.hprof logs/last.hprof",
        "node, 81, logs/hs_err_node.log logs/java_pid.hprof",
        "mqadmin, 50, hs_err_mqadmin.log mqadmin.hprof"
    })
    void crashesLeaveABoundedNumberOfFiles(String program, int percentUsed, String left)
            throws IOException {
        for (int i = 0; i < 3; i++) {
            crash(program, percentUsed);
        }

        try (Stream<Path> files = Files.walk(state)) {
            assertEquals(
                    List.of(left.split(" ", -1)),
                    files.filter(Files::isRegularFile)
                            .map(it -> state.relativize(it).toString().replaceAll("\\d", ""))
                            .sorted()
                            .toList());
        }
    }

    @Test
    void theNewestDumpAndRenamedOnesStay() throws IOException {
        Path logs = Files.createDirectories(state.resolve("logs"));
        long millis = 0;
        for (String name : List.of("mine", "java_pid03", "java_pid01", "java_pid02")) {
            millis += 10_000;
            Files.setLastModifiedTime(
                    Files.writeString(logs.resolve(name + ".hprof"), name),
                    FileTime.fromMillis(millis));
        }

        crash("broker", 50);

        assertEquals("java_pid02", Files.readString(logs.resolve("last.hprof")));
        assertEquals("mine", Files.readString(logs.resolve("mine.hprof")));
    }

    private void crash(String program, int percentUsed) {
        String script =
                """
                . "$0"; cd "$APOGEE_STATE_DIR"
                df() { echo Capacity; echo 'disk 9 5 4 %d%% /'; }
                run_java %s 16m 16m io.apogeemq.admin.cli.MqAdmin
                """
                        .formatted(percentUsed, program);
        String dies = "-Xshare:off -XX:MaxMetaspaceSize=5m -XX:+CrashOnOutOfMemoryError";
        runs++;
        try (OsProcess java =
                OsProcess.start(
                        "run-" + runs,
                        FOLDER,
                        Map.of("APOGEE_STATE_DIR", state.toString(), "JAVA_OPT", dies),
                        List.of("sh", "-c", script, install.script("mq-env.sh").toString()))) {
            assertNotEquals(0, java.awaitExit(Deadline.LONG), java::toString);
        }
    }
}
