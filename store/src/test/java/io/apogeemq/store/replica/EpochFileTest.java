package io.apogeemq.store.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.store.replica.EpochFile.Epoch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EpochFileTest {

    private static final Epoch FIRST = new Epoch(1, 0);
    private static final Epoch SECOND = new Epoch(3, 500);
    private static final Epoch THIRD = new Epoch(4, 900);

    @TempDir private Path directory;

    private Path path;

    @BeforeEach
    void setPath() {
        path = directory.resolve("epochFileCheckpoint");
    }

    @Test
    void hasNoEpochsWithoutAFile() throws IOException {
        assertEquals(List.of(), open().epochs());
    }

    @Test
    void writesTheFormatOfThePeer() throws IOException {
        open().add(FIRST);
        open().add(SECOND);

        CRC32 crc = new CRC32();
        crc.update("1-0\n3-500\n".getBytes(StandardCharsets.US_ASCII));
        assertEquals(
                "2\n" + (crc.getValue() & 0x7FFFFFFF) + "\n1-0\n3-500\n", Files.readString(path));
        assertEquals(List.of(FIRST, SECOND), open().epochs());
    }

    @Test
    void acceptsAFileWithoutAChecksum() throws IOException {
        Files.writeString(path, "1\n0\n3-500");

        assertEquals(List.of(SECOND), open().epochs());
    }

    @Test
    void readsTheBackupOfADamagedFile() throws IOException {
        open().add(FIRST);
        open().add(SECOND);
        Files.writeString(path, Files.readString(path).replace("3-500", "3-501"));

        assertEquals(List.of(FIRST), open().epochs());
    }

    @Test
    void takesOverOtherEpochs() throws IOException {
        EpochFile file = open();
        file.add(FIRST);
        file.add(SECOND);
        file.add(THIRD);

        file.replace(List.of(FIRST));
        assertEquals(List.of(FIRST), open().epochs());

        file.replace(List.of());
        assertEquals(List.of(), open().epochs());
    }

    @Test
    void replacesAnEpochWithoutRecords() throws IOException {
        EpochFile file = open();
        file.add(FIRST);
        file.add(new Epoch(2, 0));

        assertEquals(List.of(new Epoch(2, 0)), file.epochs());
    }

    @Test
    void removesTheEpochsThatBeginBehindATruncatedLog() throws IOException {
        EpochFile file = open();
        file.add(FIRST);
        file.add(SECOND);

        file.add(new Epoch(4, 499));

        assertEquals(List.of(FIRST, new Epoch(4, 499)), open().epochs());
    }

    @Test
    void refusesAnOlderEpochButNotTheLastOneAgain() throws IOException {
        EpochFile file = open();
        file.add(FIRST);
        file.add(SECOND);

        assertThrows(IllegalArgumentException.class, () -> file.add(new Epoch(2, 600)));
        file.add(SECOND);

        assertEquals(List.of(FIRST, SECOND), open().epochs());
    }

    @Test
    void forgetsTheOldestOfTooMany() throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < EpochFile.MAX_ENTRIES; i++) {
            lines.append(i).append('-').append(10 * i).append('\n');
        }
        Files.writeString(path, EpochFile.MAX_ENTRIES + "\n0\n" + lines);

        open().add(new Epoch(5000, 50_000));

        assertEquals(EpochFile.MAX_ENTRIES, open().epochs().size());
        assertEquals(new Epoch(1, 10), open().epochs().get(0));
    }

    private EpochFile open() throws IOException {
        return new EpochFile(DurableFiles.onDisk(), path);
    }
}
