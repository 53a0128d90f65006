package io.apogeemq.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every program of the archive tells its version. */
class VersionIT {
    @Test
    void everyProgramPrintsTheVersionOfTheArchive() throws IOException {
        Path home = Install.shared().home();
        String version = home.getFileName().toString().replace("apogeemq-", "");
        List<Path> programs;
        try (Stream<Path> files = Files.list(home.resolve("bin"))) {
            programs = files.filter(it -> !it.toString().endsWith(".sh")).toList();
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
}
