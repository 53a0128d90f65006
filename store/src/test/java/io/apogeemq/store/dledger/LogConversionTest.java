package io.apogeemq.store.dledger;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.dledger.DLedgerStore.Stored;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.verify.ReadOnlyFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Assume;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterTry;
import net.jqwik.api.lifecycle.BeforeTry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Any DLedger log becomes the same records, and no damage becomes a wrong one. */
class LogConversionTest {
    private static final int FILE_BYTES = 2048;

    private final StoreFiles disk = StoreFiles.onDisk();
    private Path folder;
    private List<Stored> appended;

    @BeforeEach
    @BeforeTry
    void makeFolder() throws IOException {
        folder = Files.createTempDirectory("dledger");
        Files.createDirectory(folder.resolve("new"));
        appended = new ArrayList<>();
    }

    @AfterEach
    @AfterTry
    void deleteFolder() throws IOException {
        disk.deleteTree(folder);
    }

    @Property(tries = 40)
    void keepsEveryRecordAndMovesItsOffsets(@ForAll long seed) throws IOException {
        writeLog(new Random(seed));
        DLedgerLog log = find();

        List<byte[]> converted = convert(log);

        assertEquals(appended.size(), converted.size());
        try (NewOffsets offsets = new NewOffsets(log)) {
            for (int i = 0; i < converted.size(); i++) {
                ByteBuffer expected = ByteBuffer.wrap(appended.get(i).bytes());
                long at = offsets.of(appended.get(i).physicalOffset());
                int source = RecordLayout.preparedTransactionOffset(8, 8);
                expected.putLong(RecordLayout.PHYSICAL_OFFSET, at);
                if (expected.getLong(source) > 0) {
                    expected.putLong(source, offsets.of(expected.getLong(source)));
                }
                assertArrayEquals(expected.array(), converted.get(i));
                assertTrue(at >= log.endOffset(), "an old offset names a new record");
            }
        }
    }

    @Property(tries = 120)
    void refusesDamageOrEndsTheLogBeforeIt(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        List<Path> files = writeLog(random);
        int number = random.nextInt(files.size());
        byte[] damaged = damage(Files.readAllBytes(files.get(number)), random);
        // An oldest file that is blank can't be told from one that was never used.
        Assume.that(number > 0 || Arrays.mismatch(damaged, new byte[damaged.length]) >= 0);
        Files.write(files.get(number), damaged);

        List<byte[]> converted;
        try {
            converted = convert(find());
        } catch (IOException refused) {
            assertTrue(refused.getMessage().contains("another member"), refused::toString);
            return;
        }

        assertTrue(converted.size() == appended.size() || number == files.size() - 1);
        for (int i = 0; i < converted.size(); i++) {
            assertArrayEquals(body(appended.get(i).bytes()), body(converted.get(i)));
        }
    }

    private static byte[] body(byte[] record) {
        return Arrays.copyOfRange(record, 88, 88 + ByteBuffer.wrap(record).getInt(84));
    }

    private static byte[] damage(byte[] file, Random random) {
        int at = random.nextInt(random.nextBoolean() ? 140 : file.length - 4);
        int[] lengths = {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, 0, 47, 49, FILE_BYTES};
        switch (random.nextInt(4)) {
            case 0 -> file[at] ^= (byte) (1 << random.nextInt(8));
            case 1 ->
                    ByteBuffer.wrap(file).putInt(at & ~3, lengths[random.nextInt(lengths.length)]);
            case 2 -> Arrays.fill(file, at, file.length, (byte) 0);
            default -> {
                return Arrays.copyOf(file, at);
            }
        }
        return file;
    }

    @Test
    void convertsRecordsThatAreLargerThanItsBuffers() throws IOException {
        DLedgerStore store = new DLedgerStore(folder, 8 << 20, 0, false);
        List<Integer> sizes = List.of(700_000, 700_000, 3_000_000, 10, 1_048_576 - 92);
        sizes.forEach(size -> store.append("t", 0, "x".repeat(size)));
        store.write();

        List<byte[]> converted = convert(find());

        assertEquals(sizes, converted.stream().map(it -> body(it).length).toList());
    }

    @Test
    void renewsAChecksumThatAClientHasSentOn() throws IOException {
        DLedgerStore store = new DLedgerStore(folder, FILE_BYTES, 0, false);
        store.append("t", 0, "body", "a=b;__CRC32#=0123456789;", 0);
        store.write();

        MessageExt message = RecordDecoder.decode(ByteBuffer.wrap(convert(find()).get(0)));

        assertEquals("b", message.property("a").orElseThrow());
    }

    @Test
    void copiesAFileAgainThatDiffersFromItsSource() throws IOException {
        writeLog(new Random(1));
        convert(find());
        Path first = disk.listFiles(folder.resolve("new")).get(0);
        byte[] bytes = Files.readAllBytes(first);
        bytes[RecordLayout.FLAG]++; // no checksum covers it
        Files.write(first, bytes);

        IOException found = assertThrows(IOException.class, () -> convert(find()));

        assertTrue(found.getMessage().contains("differed from its source"), found::toString);
        assertFalse(Files.exists(first));
        assertEquals(appended.size(), convert(find()).size());
    }

    @Test
    void refusesALogWithoutOneOfItsFiles() throws IOException {
        Files.delete(writeLog(new Random(1)).get(1));

        IOException found = assertThrows(IOException.class, this::find);

        assertTrue(found.getMessage().contains("a file is missing"), found::toString);
    }

    /** It may begin as an ordinary log, and behind 2^31. */
    private List<Path> writeLog(Random random) throws IOException {
        int ordinary = random.nextBoolean() ? 0 : random.nextInt(15);
        long firstOffset = random.nextBoolean() ? 0 : (long) FILE_BYTES * random.nextInt(1 << 30);
        DLedgerStore store = new DLedgerStore(folder, FILE_BYTES, firstOffset, true);
        for (int i = 0; i < 30; i++) {
            if (i == ordinary) {
                store.switchToDLedger();
            }
            if (i >= ordinary && random.nextInt(8) == 0) {
                store.elect();
            }
            boolean isCommit = i > 0 && random.nextInt(4) == 0;
            long half = isCommit ? appended.get(random.nextInt(i)).physicalOffset() : 0;
            String body = Integer.toString(i).repeat(random.nextInt(200));
            appended.add(store.append("t" + i % 3, i % 2, body, "KEYS=k" + i + ';', half));
        }
        return store.write();
    }

    private DLedgerLog find() throws IOException {
        return DLedgerLog.find(
                new ReadOnlyFiles(),
                List.of(folder.resolve("commitlog")),
                List.of(folder.resolve("dledger-n0/data")));
    }

    private List<byte[]> convert(DLedgerLog log) throws IOException {
        LogConversion conversion = new LogConversion(log, disk, folder.resolve("new"));
        conversion.copy(bytes -> {});
        List<byte[]> records = new ArrayList<>();
        conversion.compare(
                (record, at) -> record.queueOffset(),
                (source, converted) -> {
                    byte[] record = new byte[converted.limit()];
                    converted.get(0, record);
                    records.add(record);
                },
                bytes -> {});
        return records;
    }
}
