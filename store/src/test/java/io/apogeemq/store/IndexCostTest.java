package io.apogeemq.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.FileMap;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.index.IndexConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The index maps nothing, and its start costs only the unfinished work. */
class IndexCostTest {

    private static final Path ROOT = Path.of("/store");
    private static final int SLOTS = 30_000;
    private static final int KEYS = 100; // of a message
    private static final int FEW_BYTES = 20_000;

    private final ManualClock clock = new ManualClock();
    private final Set<String> mappedFolders = new HashSet<>();
    private IndexConfig index = new IndexConfig(true, SLOTS, 40_000);
    private SimulatedDisk disk = new SimulatedDisk(1);
    private ManualLoops loops;
    private MessageStore store;
    private long indexBytes; // read and written since the last opening

    @Test
    void onlyTheLogIsMapped() {
        open();
        store.replicaLog().knownConfirmed().create();
        append(0, 1);

        assertEquals(Set.of("commitlog"), mappedFolders);
        assertTrue(indexBytes < FEW_BYTES, "" + indexBytes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrashLinksNoOldKeyAgain(boolean followsAStart) {
        open();
        append(0, 200);
        append(200, 202);
        if (followsAStart) {
            store.close();
            open();
        }
        disk = disk.afterPowerCut(1);

        open();
        append(202, 203);

        assertTrue(indexBytes < FEW_BYTES, "" + indexBytes);
        assertFound(203);
    }

    @Test
    void aTruncationUnlinksOnlyWhatItCuts() {
        open();
        append(0, 200);
        int cut = (int) store.offsets().max();
        append(200, 201);
        int end = (int) store.offsets().max();
        store.close();
        disk.damage(disk.filesBelow(ROOT.resolve("commitlog")).get(0), cut, new byte[end - cut]);
        disk.remove(ROOT.resolve("checkpoint"));

        open();
        checkpoint();

        assertEquals(cut, store.offsets().max());
        assertTrue(indexBytes < FEW_BYTES, "" + indexBytes);
        append(200, 230);
        assertFound(230);
    }

    @Test
    void recordsWithoutKeysBehindAFullFileAreNotReadAgain() {
        index = new IndexConfig(true, 8, KEYS + 1);
        open();
        append(0, 1);
        IntStream.range(0, 50).forEach(i -> KeyedStore.append(store, "t", "", "", "no key"));
        checkpoint();
        store.close();

        open();

        assertEquals(0, store.recordsScannedAtOpen());
    }

    @Test
    void manySearchesGetTheNewestKeysLinked() {
        open();
        append(0, 15);
        IntStream.range(0, 10).forEach(i -> assertFound(15));
        checkpoint();

        indexBytes = 0;
        assertFound(1);

        assertTrue(indexBytes < FEW_BYTES, "" + indexBytes);
    }

    @Test
    void aFullDiskCostsNoIndexFile() {
        open();
        append(0, 30);
        KeyedStore.append(store, "t", "", "30-0", "m30");
        loops.takeTurns(new SplittableRandom(1));
        disk.setFull(true);
        checkpoint();
        assertFound(31);
        disk.setFull(false);
        checkpoint();

        assertTrue(store.damage().rebuiltMillis().isEmpty());
        assertFound(31);
    }

    @Test
    void slotsThatAnotherWriterLeftAheadHideNoKey() {
        open();
        append(0, 30);
        disk = disk.afterKill(1);
        ByteBuffer slots = ByteBuffer.allocate(4 * SLOTS / 2);
        while (slots.hasRemaining()) {
            slots.putInt(30 * KEYS + 1);
        }
        open();
        disk.damage(disk.filesBelow(ROOT.resolve("index")).get(0), 40, slots.array());

        assertFound(30);
        append(30, 60);
        assertFound(60);
        checkpoint();
        assertFound(60);
        store.close();
        assertFalse(disk.has(ROOT.resolve("abort")));
    }

    private void append(int from, int to) {
        for (int i = from; i < to; i++) {
            String prefix = i + "-";
            String keys =
                    IntStream.range(0, KEYS)
                            .mapToObj(k -> prefix + k)
                            .collect(Collectors.joining(" "));
            KeyedStore.append(store, "t", "", keys, "m" + i);
            loops.takeTurns(new SplittableRandom(1));
        }
        checkpoint();
    }

    private void checkpoint() {
        for (int round = 0; round < 2; round++) {
            clock.advance(Duration.ofSeconds(5));
            loops.takeTurns(new SplittableRandom(1));
        }
    }

    private void assertFound(int messages) {
        for (int i = 0; i < messages; i++) {
            assertEquals(List.of("m" + i), KeyedStore.find(store, "t", i + "-0"));
        }
    }

    private void open() {
        StoreConfig config =
                StoreConfig.at(ROOT)
                        .sizes(1 << 19, 6000, 3500)
                        .preallocateBytes(1 << 16)
                        .index(index)
                        .retention(SimulatedDisk.WITHOUT_RESERVE)
                        .build();
        indexBytes = 0;
        loops = new ManualLoops(clock);
        store =
                MessageStore.open(config, ArrivalListener.NONE, clock, new Counting(), loops)
                        .start();
    }

    private final class Counting extends ForwardingFiles {
        Counting() {
            super(disk);
        }

        @Override
        public StoreFile open(Path path) throws IOException {
            return counted(super.open(path), path);
        }

        @Override
        public StoreFile openToRead(Path path) throws IOException {
            return open(path);
        }

        @Override
        public StoreFile create(Path path) throws IOException {
            return counted(super.create(path), path);
        }

        private StoreFile counted(StoreFile file, Path path) {
            String folder = path.getParent().getFileName().toString();
            return new ForwardingFile(file) {
                @Override
                public int read(ByteBuffer target, long position) throws IOException {
                    indexBytes += folder.equals("index") ? target.remaining() : 0;
                    return super.read(target, position);
                }

                @Override
                public void write(ByteBuffer source, long position) throws IOException {
                    indexBytes += folder.equals("index") ? source.remaining() : 0;
                    super.write(source, position);
                }

                @Override
                public FileMap map(int bytes) throws IOException {
                    mappedFolders.add(folder);
                    return super.map(bytes);
                }
            };
        }
    }
}
