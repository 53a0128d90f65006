package io.apogeemq.store;

import static io.apogeemq.store.StoreFixture.append;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.FileMap;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What reads of old messages fetch from the disk. */
class ReadAheadTest {
    private static final int MIB = 1 << 20;
    private static final int PAGE = 4096;
    private static final int ROUNDS = 300; // 9 MiB: two blocks and a part
    private static final int RARE_EVERY = 20;
    private static final String FILLING = "x".repeat(30 * 1024);

    private final PageCache cache = new PageCache();

    @TempDir Path root;

    @Test
    void readsTheLogInSequenceForAQueueWhoseRecordsAreClose() {
        try (MessageStore store = filled(1)) {
            assertEquals(numbers(ROUNDS), bodies(store, "dense", 0, 0));

            assertTrue(cache.jumps < 10, () -> cache.jumps + " jumps");
        }
    }

    @Test
    void loadsTheLogOnceForAllQueues() {
        try (MessageStore store = filled(1)) {
            bodies(store, "dense", 0, 0);
            cache.resetCounts();

            assertEquals(numbers(ROUNDS), bodies(store, "dense", 1, 0));

            assertEquals(0, cache.jumps);
            assertTrue(cache.copiedBytes <= ROUNDS * 2 * PAGE, () -> cache.copiedBytes + " bytes");
        }
    }

    @Test
    void copiesNoRecordOfAColdBlockThatWasJustLoaded() {
        try (MessageStore store = filled(1)) {
            readOnce(store, 0);
            cache.resetCounts();

            readOnce(store, 32);

            assertEquals(0, cache.copiedBytes);
        }
    }

    @Test
    void distrustsAKernelThatCallsEveryPageCached() {
        try (MessageStore store = filled(1)) {
            cache.pages.set(0, 12 * MIB / PAGE);

            readOnce(store, 0);

            assertTrue(store.mayWaitForDisk(store.physicalOffset("dense", 0, 32)));
        }
    }

    @Test
    void readsOnlyThePagesOfRecordsThatAreFarApart() {
        try (MessageStore store = filled(1)) {
            assertEquals(numbers(ROUNDS / RARE_EVERY), bodies(store, "rare", 0, 0));

            assertTrue(cache.pages.cardinality() <= 2 * ROUNDS / RARE_EVERY, cache.pages::toString);
        }
    }

    @Test
    void loadsNoBlockForOneBatch() {
        try (MessageStore store = filled(1)) {
            store.appendBatch(StoreFixture.batch("burst", 0, numbers(32)));
            append(store, "other", 0, FILLING);
            cache.evictAll();

            assertEquals(numbers(32), bodies(store, "burst", 0, 0));

            assertTrue(cache.copiedBytes <= 32 * PAGE, () -> cache.copiedBytes + " bytes");
        }
    }

    @Test
    void keepsThePageOfTheNextAppendInMemory() {
        try (MessageStore store = filled(1)) {
            long end = store.offsets().max();

            readOnce(store, 0);

            assertTrue(cache.pages.get((int) (end / PAGE)));
            assertFalse(cache.pages.get((int) (end / PAGE) - 1), "the read ended long before");
        }
    }

    @Test
    void appendsWithoutReadingTheZerosThatWereEvicted() {
        try (MessageStore store = filled(1)) {
            int messages = 5_000;
            numbers(messages).forEach(body -> append(store, "live", 0, body));

            // The eviction has also taken the pages that were checked last.
            assertTrue(cache.readsOfWrites <= 16, () -> cache.readsOfWrites + " reads");
            assertEquals(numbers(messages), bodies(store, "live", 0, 0));
            assertEquals(numbers(ROUNDS), bodies(store, "dense", 1, 0));
        }
    }

    @Test
    void loadsBlocksWhereverTheLogHasLeftTheCache() {
        filled(64 * MIB).close();
        try (MessageStore store = open(64 * MIB)) {
            cache.evictAll();
            assertTrue(store.mayBeCold(from(0)));

            assertEquals(numbers(ROUNDS), bodies(store, "dense", 0, 0));

            assertTrue(cache.jumps < 10, () -> cache.jumps + " jumps");
            assertEquals(
                    0,
                    store.recentStart("dense", 0),
                    "where new groups begin does not depend on the cache");
        }
    }

    @Test
    void asksTheKernelOnceForEachReadOfACachedBacklog() {
        filled(64 * MIB).close();
        try (MessageStore store = open(64 * MIB)) {
            cache.pages.set(0, 12 * MIB / PAGE);
            cache.resetCounts();

            readOnce(store, 0);

            assertEquals(1, cache.askedRanges);
            assertEquals(0, cache.copiedBytes);
        }
    }

    @Test
    void knowsWhetherAllOfASingleRecordIsCached() {
        filled(64 * MIB).close();
        try (MessageStore store = open(64 * MIB)) {
            long record = store.physicalOffset("other", 0, 50);
            assertFalse(store.mayWaitForDisk(record));

            cache.pages.clear((int) (record / PAGE) + 3);

            assertTrue(store.mayWaitForDisk(record));
        }
    }

    @Test
    void loadsEveryPageOfASliceForABackupOrASlave() {
        try (MessageStore store = filled(1);
                var slice = store.replicaLog().slice(0, MIB).orElseThrow()) {
            cache.pages.set(0, MIB / PAGE);
            cache.pages.clear(100);

            store.load(slice);

            assertTrue(cache.pages.get(100));
        }
    }

    @Test
    void deliversTheRecordsOfABlockThatHasABadSector() {
        try (MessageStore store = filled(1)) {
            cache.badPage = (int) (store.physicalOffset("other", 0, 50) / PAGE) + 3;

            assertEquals(numbers(ROUNDS), bodies(store, "dense", 0, 0));
            assertEquals(1, cache.failedReads);
        }
    }

    private MessageStore filled(long hotBytes) {
        MessageStore store = open(hotBytes);
        for (int i = 0; i < ROUNDS; i++) {
            append(store, "dense", 0, String.valueOf(i));
            append(store, "dense", 1, String.valueOf(i));
            if (i % RARE_EVERY == 0) {
                append(store, "rare", 0, String.valueOf(i / RARE_EVERY));
            }
            append(store, "other", 0, FILLING);
        }
        cache.evictAll();
        return store;
    }

    private MessageStore open(long hotBytes) {
        StoreConfig config =
                config(root).toBuilder()
                        .sizes(12 * MIB, 20_000, 64 * 1024)
                        .hotBytes(hotBytes)
                        .build();
        return MessageStore.open(config, ArrivalListener.NONE, Clock.SYSTEM, cache, Loops.threads())
                .start();
    }

    private static void readOnce(MessageStore store, long queueOffset) {
        assertInstanceOf(ReadResult.Found.class, store.read(from(queueOffset))).close();
    }

    private static ReadRequest from(long queueOffset) {
        return new ReadRequest("dense", 0, queueOffset, 32, MIB, EntryFilter.ALL);
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(String::valueOf).toList();
    }

    /** A model of the page cache of the first log file: it holds what the test's thread has read or written. */
    private static final class PageCache extends ForwardingFiles {
        private final Thread reader = Thread.currentThread();
        final BitSet pages = new BitSet();
        int badPage = -1;
        int failedReads;
        int jumps; // pages fetched from the disk that do not follow a cached one
        long copiedBytes;
        int askedRanges;
        int readsOfWrites; // of a page that is written in part

        PageCache() {
            super(StoreFiles.onDisk());
        }

        void evictAll() {
            pages.clear();
            resetCounts();
        }

        void resetCounts() {
            jumps = 0;
            copiedBytes = 0;
            askedRanges = 0;
            readsOfWrites = 0;
        }

        @Override
        public StoreFile open(Path path) throws IOException {
            return watched(path, super.open(path));
        }

        @Override
        public StoreFile create(Path path) throws IOException {
            return watched(path, super.create(path));
        }

        private StoreFile watched(Path path, StoreFile file) {
            return path.endsWith("commitlog/00000000000000000000") ? new LogFile(file) : file;
        }

        private void fetch(int page) throws IOException {
            if (page == badPage) {
                failedReads++;
                throw new IOException("Input/output error");
            }
            if (!pages.get(page) && page > 0 && !pages.get(page - 1)) {
                jumps++;
            }
            pages.set(page);
        }

        private final class LogFile extends ForwardingFile {
            LogFile(StoreFile file) {
                super(file);
            }

            @Override
            public int read(ByteBuffer target, long position) throws IOException {
                if (reader.equals(Thread.currentThread())) {
                    long end = position + target.remaining();
                    for (int page = (int) (position / PAGE); (long) page * PAGE < end; page++) {
                        fetch(page);
                    }
                    copiedBytes += target.remaining();
                }
                return super.read(target, position);
            }

            @Override
            public void write(ByteBuffer source, long position) throws IOException {
                if (reader.equals(Thread.currentThread())) {
                    long end = position + source.remaining();
                    for (long at = position / PAGE * PAGE; at < end; at += PAGE) {
                        boolean isWhole = at >= position && at + PAGE <= end;
                        readsOfWrites += isWhole || pages.get((int) (at / PAGE)) ? 0 : 1;
                        pages.set((int) (at / PAGE));
                    }
                }
                super.write(source, position);
            }

            @Override
            public FileMap map(int bytes) throws IOException {
                FileMap map = super.map(bytes);
                return new FileMap() {
                    @Override
                    public ByteBuffer buffer() {
                        return map.buffer();
                    }

                    @Override
                    public boolean isCached(int position) {
                        return pages.get(position / PAGE);
                    }

                    @Override
                    public boolean isCached(int from, int to) {
                        askedRanges++;
                        return FileMap.super.isCached(from, to);
                    }

                    @Override
                    public void force(int from, int length) throws IOException {
                        map.force(from, length);
                    }

                    @Override
                    public void unmap() {
                        map.unmap();
                    }
                };
            }
        }
    }
}
