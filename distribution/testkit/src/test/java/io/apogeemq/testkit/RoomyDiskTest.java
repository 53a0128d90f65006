package io.apogeemq.testkit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoomyDiskTest {
    @Test
    void isReportedAsEmptyButFailsLikeTheRealOne(@TempDir Path folder) throws IOException {
        StoreFiles files = RoomyDisk.files();

        assertTrue(files.usableBytes(folder) > 0.9 * files.totalBytes(folder));
        assertThrows(IOException.class, () -> files.open(folder.resolve("missing")));
    }
}
