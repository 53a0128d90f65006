package io.apogeemq.store.file;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the store asks of Windows; {@code WindowsIT} runs it there. */
class WindowsFilesTest {
    @TempDir Path directory;

    private final StoreFiles files = new WindowsFiles(new DiskFiles());

    @Test
    void deletesInOrderOnceTheLastUserHasLeft() throws IOException {
        Path folder = Files.createDirectory(directory.resolve("log"));
        Path older = folder.resolve(StoreLayout.segmentName(0));
        Path newer = Files.createFile(folder.resolve(StoreLayout.segmentName(4096)));
        MappedFile leased = MappedFile.create(files, older, 4096);

        files.deleteTree(folder);

        assertEquals(List.of(older, newer), files.listFiles(folder));
        assertThrows(IOException.class, () -> files.create(newer));
        assertThrows(IOException.class, () -> files.writeForced(newer, new byte[1]));
        leased.release();
        assertFalse(Files.exists(folder));
    }

    @Test
    void zeroesExactlyTheTailOfAMappedFile() throws IOException {
        byte[] content = new byte[3 * MappedFile.CHUNK_BYTES + 5];
        Arrays.fill(content, (byte) 7);
        Path path = Files.write(directory.resolve(StoreLayout.segmentName(0)), content);
        MappedFile file = MappedFile.open(files, path, content.length);

        file.cut(1001);
        file.release();

        Arrays.fill(content, 1001, content.length, (byte) 0);
        assertArrayEquals(content, Files.readAllBytes(path));
    }
}
