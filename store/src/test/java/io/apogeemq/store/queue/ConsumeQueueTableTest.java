package io.apogeemq.store.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many queues that share memory, files and the time for forcing. */
class ConsumeQueueTableTest {

    private static final int QUEUES = 10;
    private static final int MOST_TAIL_BYTES = 2000;
    private static final long RECORD_BYTES = 100;

    @TempDir Path root;
    private long logMin;

    /** A round forces one queue, the least it may. */
    private ConsumeQueueTable table() {
        return table(0);
    }

    private ConsumeQueueTable table(long unforcedLogBytes) {
        StoreFiles files = StoreFiles.onDisk();
        StoreLayout layout = new StoreLayout(root, root.resolve("commitlog"));
        LogView log =
                new LogView() {
                    @Override
                    public LogReplay replay() {
                        return LogReplay.ofNothing();
                    }

                    @Override
                    public long minOffset() {
                        return logMin;
                    }

                    @Override
                    public boolean confirms(
                            String topic, int queueId, long queueOffset, long physical, int bytes) {
                        return true;
                    }
                };
        return new ConsumeQueueTable(
                files,
                layout,
                new QueueTableConfig(
                        2000,
                        2,
                        MOST_TAIL_BYTES,
                        unforcedLogBytes,
                        Long.MAX_VALUE,
                        Duration.ZERO,
                        Duration.ZERO,
                        Duration.ZERO),
                new DeletedTopics(),
                QueueRegistry.Content.EMPTY,
                log,
                Clock.SYSTEM);
    }

    /** One entry in each queue, in log order. */
    private static void fill(ConsumeQueueTable table, int queueOffset) throws IOException {
        for (int i = 0; i < QUEUES; i++) {
            long physicalOffset = (queueOffset * QUEUES + i) * RECORD_BYTES;
            table.forAdding(table.find("t", i).orElse(null), "t", i)
                    .add(queueOffset, physicalOffset, (int) RECORD_BYTES, 0);
        }
    }

    @Test
    void flushesLightTrafficAtEveryTwelfthCheckpoint() throws IOException {
        try (ConsumeQueueTable table = table(Long.MAX_VALUE)) {
            for (int round = 1; round <= 12; round++) {
                fill(table, round - 1);
                long onDisk = table.forceProgress(RECORD_BYTES * QUEUES * round);
                assertEquals(round < 12 ? 0 : RECORD_BYTES, onDisk, "round " + round);
            }
        }
    }

    /** A round has time for one queue here, and all of them get entries all the time. */
    @Test
    void restsWhenItHasFlushedWhatWasDue() throws IOException {
        try (ConsumeQueueTable table = table(Long.MAX_VALUE)) {
            long end = QUEUES * RECORD_BYTES;
            fill(table, 0);
            table.forceProgress(end);
            long onDisk = table.forceProgress(end); // due, as nothing has come since
            for (int round = 1; round < QUEUES; round++) {
                assertTrue(table.isBehind());
                fill(table, round);
                onDisk = table.forceProgress((round + 1) * end);
            }
            assertFalse(table.isBehind());

            fill(table, QUEUES);
            assertEquals(onDisk, table.forceProgress((QUEUES + 1) * end));
        }
    }

    @Test
    void flushesSoonerWhenTheLogHasGrownEnough() throws IOException {
        try (ConsumeQueueTable table = table(2 * QUEUES * RECORD_BYTES)) {
            fill(table, 0);
            assertEquals(0, table.forceProgress(QUEUES * RECORD_BYTES));
            fill(table, 1);
            assertEquals(RECORD_BYTES, table.forceProgress(2 * QUEUES * RECORD_BYTES));
        }
    }

    @Test
    void flushesSoonerWhenTheTrafficEnds() throws IOException {
        try (ConsumeQueueTable table = table(Long.MAX_VALUE)) {
            fill(table, 0);
            assertEquals(0, table.forceProgress(QUEUES * RECORD_BYTES));
            assertEquals(RECORD_BYTES, table.forceProgress(QUEUES * RECORD_BYTES));
        }
    }

    @Test
    void saysThatQueuesAreOnDiskUpToTheFirstEntryThatIsNot() throws IOException {
        try (ConsumeQueueTable table = table()) {
            fill(table, 0);

            for (int i = 1; i < QUEUES; i++) {
                assertEquals(i * RECORD_BYTES, table.forceProgress(QUEUES * RECORD_BYTES));
                assertTrue(table.isBehind());
            }
            fill(table, 1); // those that were forced come behind the last that was not

            assertEquals(QUEUES * RECORD_BYTES, table.forceProgress(2 * QUEUES * RECORD_BYTES));
            for (int i = 1; i <= QUEUES; i++) {
                table.forceProgress(2 * QUEUES * RECORD_BYTES);
            }
            assertEquals(2 * QUEUES * RECORD_BYTES, table.forceProgress(2 * QUEUES * RECORD_BYTES));
            assertFalse(table.isBehind());
        }
    }

    @Test
    void keepsTailsOfAllQueuesWithinTheirBoundAndReadsWhatWasLetGo() throws IOException {
        try (ConsumeQueueTable table = table()) {
            for (int i = 0; i < 50; i++) {
                fill(table, i);
                assertTrue(table.tailBytes() <= 2 * MOST_TAIL_BYTES, "bytes " + table.tailBytes());
            }
            assertTrue(table.openFileCount() <= 2);

            EntryBuffer entries = new EntryBuffer(100);
            for (int queueId = 0; queueId < QUEUES; queueId++) {
                table.find("t", queueId).orElseThrow().read(0, 100, entries);
                assertEquals(50, entries.count());
                for (int i = 0; i < 50; i++) {
                    assertEquals((i * QUEUES + queueId) * 100L, entries.physicalOffset(i));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsNothingOfADeletedQueue(boolean hasTopicNewerMessages) throws IOException {
        try (ConsumeQueueTable table = table()) {
            table.forAdding(null, "t", 0).add(0, 0, (int) RECORD_BYTES, 0);
            var deleted = new WeakReference<>(table.find("t", 0).orElseThrow());
            if (hasTopicNewerMessages) {
                table.forAdding(null, "t", 1).add(0, RECORD_BYTES, (int) RECORD_BYTES, 0);
            }
            table.forceProgress(2 * RECORD_BYTES);

            table.deleteTopicBelow("t", RECORD_BYTES);
            table.forceProgress(2 * RECORD_BYTES);

            System.gc();
            assertNull(deleted.get());
        }
    }

    @Test
    void entriesThatPointBehindTheLogDoNotStopTheExpiry() throws IOException {
        try (ConsumeQueueTable table = table()) {
            ConsumeQueue queue = table.forAdding(null, "t", 0);
            for (int i = 0; i < 100; i++) {
                queue.add(i, i * RECORD_BYTES, (int) RECORD_BYTES, 0);
            }
            queue.letGoOfTail();
            Path file = root.resolve("consumequeue/t/0/" + StoreLayout.segmentName(0));
            byte[] bytes = Files.readAllBytes(file);
            bytes[10 * ConsumeQueueEntry.BYTES] = 1;
            bytes[11 * ConsumeQueueEntry.BYTES] = 1;
            Files.write(file, bytes);

            for (int expired : new int[] {10, 60}) {
                logMin = expired * RECORD_BYTES;
                assertEquals(expired, queue.minOffset());
                assertEquals(expired, queue.registered(100).minOffset());
            }
        }
    }

    @Test
    void writesOutAtAStopWhatItHasNoTimeToForceAndSaysSo() throws IOException {
        try (ConsumeQueueTable table = table()) {
            fill(table, 0);

            assertEquals(RECORD_BYTES, table.finish(QUEUES * RECORD_BYTES));

            for (int i = 0; i < QUEUES; i++) {
                Path file = root.resolve("consumequeue/t/" + i + "/" + StoreLayout.segmentName(0));
                ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
                assertEquals(i * RECORD_BYTES, bytes.getLong(0));
                assertEquals(RECORD_BYTES, bytes.getInt(8));
                QueueRegistry.Queue said = table.find("t", i).orElseThrow().registered(1);
                assertEquals(i == 0 ? 1 : 0, said.forcedOffset());
                assertEquals(
                        i == 0 ? QueueRegistry.Queue.ON_DISK : i * RECORD_BYTES, said.dirtyFrom());
            }
        }
    }
}
