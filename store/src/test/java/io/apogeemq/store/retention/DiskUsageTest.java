package io.apogeemq.store.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class DiskUsageTest {

    @TempDir Path directory;

    /** What the file system reserves for root counts neither as used nor as free. */
    @Test
    void isWhatDfSays() throws IOException {
        Process df = new ProcessBuilder("df", "-P", directory.toString()).start();
        List<String> lines = df.inputReader().lines().toList();
        String capacity = lines.get(lines.size() - 1).split(" +")[4];
        int percent = Integer.parseInt(capacity.replace("%", ""));

        double ratio = DiskUsage.of(StoreFiles.onDisk(), directory).usedRatio();

        assertEquals(percent, ratio * 100, 2, "df rounds up, and others use the disk, too");
    }
}
