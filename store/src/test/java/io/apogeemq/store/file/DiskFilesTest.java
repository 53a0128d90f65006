package io.apogeemq.store.file;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Quick;
import io.apogeemq.common.io.AtomicFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Quick
class DiskFilesTest {
    /** Not even root may read it. */
    private static final Path FORBIDDEN = Path.of("/proc/sys/vm/drop_caches");

    private final StoreFiles files = StoreFiles.onDisk();

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileOfAnotherUserIsNotTakenForDamaged(@TempDir Path folder) throws IOException {
        Path file = Files.createSymbolicLink(folder.resolve("topics.json"), FORBIDDEN);
        Files.writeString(folder.resolve("topics.json.bak"), "older");

        assertThrows(
                AccessDeniedException.class, () -> new AtomicFile(files, file).read(any -> true));

        assertFalse(Files.exists(folder.resolve("topics.json.unreadable")));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileThatCannotBeWrittenIsRead(@TempDir Path folder) throws IOException {
        // Not even root may open it for writing.
        Path file =
                Files.createSymbolicLink(
                        folder.resolve("topics.json"), Path.of("/proc/sys/kernel/ostype"));

        assertTrue(files.read(file).isPresent());
    }
}
