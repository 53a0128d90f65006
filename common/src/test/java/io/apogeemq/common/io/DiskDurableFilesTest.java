package io.apogeemq.common.io;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskDurableFilesTest {
    private final DurableFiles files = DurableFiles.onDisk();

    @TempDir Path directory;

    /** Like that of Windows, a ZIP file system is not POSIX and can't open a directory. */
    @Test
    void worksWhereDirectoriesCannotBeOpened() throws IOException {
        try (FileSystem zip =
                FileSystems.newFileSystem(
                        directory.resolve("disk.zip"), Map.of("create", "true"))) {
            Path marker = zip.getPath("/group/marker");

            files.createMarker(marker);

            assertTrue(Files.exists(marker));
        }
    }

    @Test
    void reportsADirectoryThatItFailsToSync() {
        assertThrows(IOException.class, () -> files.forceDirectory(directory.resolve("missing")));
    }
}
