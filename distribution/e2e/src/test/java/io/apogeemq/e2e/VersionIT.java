package io.apogeemq.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every program of the archive tells its version, and the commit that it was built from. */
@GateOnly
class VersionIT {
    @Test
    void everyProgramPrintsTheVersionOfTheArchive() throws IOException {
        Path home = Install.shared().home();
        String version = home.getFileName().toString().replace("apogeemq-", "") + commit();
        List<Path> programs;
        try (Stream<Path> files = Files.list(home.resolve("bin"))) {
            programs = files.filter(it -> !it.toString().matches(".*\\.(sh|cmd)")).toList();
        }
        Path folder = Install.folderFor(VersionIT.class);

        assertTrue(programs.contains(home.resolve("bin/mqadmin")), programs.toString());
        for (Path program : programs) {
            String name = program.getFileName().toString();
            try (OsProcess process =
                    OsProcess.start(
                            name, folder, Map.of(), List.of(program.toString(), "--version"))) {
                assertEquals(0, process.awaitExit(Deadline.LONG), process.toString());
                assertEquals(List.of(name + " (ApogeeMQ) " + version), process.out());
            }
        }
    }

    /** A source tree without Git's data has no commit to name. */
    private static String commit() {
        Path git = Path.of("../..", ".git").toAbsolutePath();
        if (!Files.exists(git)) {
            return "";
        }
        List<String> command = List.of("git", "--git-dir=" + git, "rev-parse", "HEAD");
        try (OsProcess process =
                OsProcess.start("git", Install.folderFor(VersionIT.class), Map.of(), command)) {
            assertEquals(0, process.awaitExit(Deadline.LONG), process.toString());
            return ", commit " + process.out().get(0).substring(0, 8);
        }
    }
}
