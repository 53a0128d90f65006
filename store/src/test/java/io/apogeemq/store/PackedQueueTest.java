package io.apogeemq.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Slow;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.Crc31;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.read.TagMatches;
import io.apogeemq.store.read.TimeBoundary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The queue of a packed topic is derived from the log, like any other. Message n has the body n. */
@Slow
class PackedQueueTest {
    private static final int UNIT_BYTES = 46;
    private static final int UNITS_PER_FILE = 16;
    private static final Duration KEPT = Duration.ofHours(24);

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();
    private final List<AppendOutcome.Appended> records = new ArrayList<>();
    private final AtomicReference<Runnable> afterReadAhead = new AtomicReference<>();
    private Random random;
    private Path root;
    private HandLoops loops;
    private MessageStore store;

    /** RocketMQ can be set to small files, whose size the store keeps. */
    @BeforeEach
    void openWithSmallFiles() throws IOException {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        random = new Random(seed);
        root = directory.resolve("store");
        Files.createDirectories(unitFile(0).getParent());
        Files.write(unitFile(0), new byte[UNITS_PER_FILE * UNIT_BYTES]);
        open();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void keepsOneUnitForEachRecordAndServesEveryOffset() throws IOException {
        fill(50);
        reopen();

        assertEquals(UNITS_PER_FILE * UNIT_BYTES, Files.size(unitFile(49)));
        assertFalse(Files.exists(unitFile(64)) || Files.exists(root.resolve("consumequeue/p")));
        for (int i = 0; i < 30; i++) {
            requireAllFrom(random.nextInt((int) store.maxOffset("p", 0)));
        }
        assertEquals(
                records.get(20).queueOffset(),
                store.offsetByTime("p", 0, records.get(20).storeTimestamp(), TimeBoundary.LOWER));
        long max = store.maxOffset("p", 0);
        assertEquals(
                new TagMatches((max - 3 + 1) / 2, 3),
                store.countByTag("p", 0, 2, max, code -> code == "1".hashCode()));
    }

    @Test
    void recoversFromAKill() throws IOException {
        fill(20);
        checkpoint();
        long end = fill(20);

        StoreFixture.copyTree(root, directory.resolve("killed"));
        root = directory.resolve("killed");
        reopen();

        assertEquals(end, store.nextOffset("p", 0));
        fill(5);
        requireAllFrom(0);
    }

    @Test
    void forgetsTheBatchesThatWereTruncated() throws IOException {
        fill(40);
        store.close();

        new ClosedStore(config(), StoreFiles.onDisk()).truncate(records.get(20).physicalOffset());
        open();

        assertEquals(records.get(20).queueOffset(), store.nextOffset("p", 0));
        fill(5);
        reopen();
        requireAllFrom(0);
    }

    @Test
    void restoresDamagedUnitsAndLostFiles() throws IOException {
        long end = fill(60);
        for (int round = 0; round < 25; round++) {
            store.close();
            Path file = unitFile(random.nextInt(60));
            if (round == 24) {
                StoreFixture.deleteTree(root.resolve("batchconsumequeue"));
            } else if (round == 23) {
                Files.delete(file);
            } else {
                byte[] bytes = Files.readAllBytes(file);
                byte[] garbage = new byte[1 + random.nextInt(200)];
                if (random.nextBoolean()) {
                    random.nextBytes(garbage);
                }
                System.arraycopy(
                        garbage,
                        0,
                        bytes,
                        random.nextInt(bytes.length - garbage.length),
                        garbage.length);
                Files.write(file, bytes);
            }
            open();

            assertEquals(
                    List.of(0L, end),
                    List.of(store.minOffset("p", 0), store.maxOffset("p", 0)),
                    "round " + round);
            requireAllFrom(random.nextInt((int) end));
            requireAllFrom(0);
        }
        assertFalse(Files.exists(root.resolve("consumequeue/p")));
    }

    @Test
    void forgetsADamagedUnitThatWasReadAheadDuringItsRepair() throws IOException {
        random = new Random(1); // begins with a batch
        fill(10);
        reopen();
        long damaged = records.get(1).queueOffset();
        assertTrue(damaged > 1);
        byte[] units = Files.readAllBytes(unitFile(0));
        ByteBuffer.wrap(units).putLong(UNIT_BYTES, records.get(2).physicalOffset());
        Files.write(unitFile(0), units);
        afterReadAhead.set(() -> CompletableFuture.runAsync(() -> requireAllFrom(damaged)).join());

        requireAllFrom(0);

        assertNull(afterReadAhead.get());
        assertEquals(1, store.stats().badEntries());
    }

    @Test
    void restoresNoDamagedUnitOfADeletedTopic() throws IOException {
        fill(10);
        store.deleteTopicBelow("p", records.get(5).physicalOffset()).join();
        store.close();
        byte[] units = Files.readAllBytes(unitFile(0));
        Arrays.fill(units, 3 * UNIT_BYTES, 5 * UNIT_BYTES, (byte) 0);
        Files.write(unitFile(0), units);
        open();

        assertEquals(records.get(5).queueOffset(), store.minOffset("p", 0));
        requireAllFrom(records.get(5).queueOffset());
    }

    /** The log still has the records of the deleted topic, before those of the damaged units. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoresTheFirstUnitsOfATopicThatWasCreatedAgain(boolean restarts) throws IOException {
        long first = fill(5);
        store.deleteTopic("p").join();
        fill(5);
        reopen();
        zeroTheFirstTwoUnits();
        if (restarts) {
            reopen();
        }

        assertEquals(first, store.minOffset("p", 0));
        requireAllFrom(first);
    }

    /** The repaired record has no unit, so the log has more records than the damaged units had. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoresTheFirstUnitsAroundARecordThatWasRepairedLate(boolean isCreatedAgain)
            throws IOException {
        long first = 0;
        if (isCreatedAgain) {
            first = fill(5);
            store.deleteTopic("p").join();
            records.clear();
        }
        fill(5);
        store.close();
        flipABitOf(records.get(1));
        StoreFixture.deleteTree(root.resolve("batchconsumequeue"));
        open();
        store.close();
        flipABitOf(records.get(1));
        open();

        zeroTheFirstTwoUnits();

        requireAllFrom(first);
        reopen();
        assertEquals(first, store.minOffset("p", 0));
        requireAllFrom(first);
    }

    @Test
    void passesADamagedBatchAndNothingElse() throws IOException {
        long end = fill(10);
        store.close();
        flipABitOf(records.get(4));
        open();

        List<Long> expected =
                LongStream.range(0, end)
                        .filter(
                                n ->
                                        n < records.get(4).queueOffset()
                                                || n >= records.get(5).queueOffset())
                        .boxed()
                        .toList();
        assertEquals(expected, numbers(store, 0));
        assertEquals(1, store.stats().damagedRecords());
    }

    @Test
    void dropsTheUnitsOfExpiredBatches() throws IOException {
        fill(200);
        clock.advance(KEPT.multipliedBy(2));
        fill(10);
        checkpoint();

        store.retention().requestExpired();
        loops.run("retention");

        long logMin = store.offsets().min();
        long min =
                records.stream()
                        .filter(it -> it.physicalOffset() >= logMin)
                        .findFirst()
                        .orElseThrow()
                        .queueOffset();
        assertTrue(min > 0);
        assertFalse(Files.exists(unitFile(0)));
        assertEquals(min, store.minOffset("p", 0));
        reopen();
        assertEquals(min, store.minOffset("p", 0));
        requireAllFrom(min);
    }

    @Test
    void givesAReplicaTheSameQueue() throws IOException {
        long end = fill(100);

        try (MessageStore replica =
                MessageStore.open(
                        StoreFixture.config(directory.resolve("replica")),
                        ArrivalListener.NONE,
                        clock)) {
            replica.follow();
            replica.start();
            for (long at = 0; at < store.offsets().max(); ) {
                try (MappedSlice slice = store.replicaLog().slice(at, 5000).orElseThrow()) {
                    replica.replicaLog().append(slice.buffer());
                    at += slice.length();
                }
            }
            StoreFixture.awaitDispatched(replica);

            assertTrue(replica.isPacked("p"));
            assertEquals(end, replica.nextOffset("p", 0));
            assertEquals(LongStream.range(0, end).boxed().toList(), numbers(replica, 0));
        }
    }

    @Test
    void goesOnCountingWhenADeletedTopicIsCreatedAgain() {
        long end = fill(5);
        store.deleteTopic("p").join();

        fill(5);
        reopen();

        assertEquals(end, store.minOffset("p", 0));
        requireAllFrom(end);
    }

    @Test
    void handsOutABatchWithAWrongCountAsOneMessage() {
        AppendReceipt receipt = new AppendReceipt();
        store.stagePacked(
                StoreFixture.message("p", 0, "no batch, but as RocketMQ stores it"), 9, receipt);
        store.publish();
        fill(3);

        assertEquals(
                "no batch, but as RocketMQ stores it",
                StoreFixture.bodies(store, "p", 0, 0).get(0));
        assertEquals(9, numbers(store, 1).get(0));
    }

    private StoreConfig config() {
        return StoreFixture.config(root).toBuilder()
                .retention(StoreFixture.retention(1.0, KEPT))
                .build();
    }

    private void open() {
        loops = new HandLoops("retention", "checkpoint");
        store =
                MessageStore.open(config(), ArrivalListener.NONE, clock, new WatchedFiles(), loops)
                        .start();
    }

    private void reopen() {
        store.close();
        open();
    }

    private void checkpoint() {
        store.flush().join();
        clock.advance(Duration.ofHours(1));
        loops.run("checkpoint");
    }

    private void flipABitOf(AppendOutcome.Appended record) throws IOException {
        Path log = root.resolve("commitlog").resolve(StoreLayout.segmentName(0));
        byte[] bytes = Files.readAllBytes(log);
        bytes[(int) record.physicalOffset() + 100] ^= 1;
        Files.write(log, bytes);
    }

    private void zeroTheFirstTwoUnits() throws IOException {
        try (FileChannel units = FileChannel.open(unitFile(0), StandardOpenOption.WRITE)) {
            units.write(ByteBuffer.allocate(2 * UNIT_BYTES));
        }
    }

    private Path unitFile(int unit) {
        return root.resolve("batchconsumequeue/p/0")
                .resolve(
                        StoreLayout.segmentName(
                                (long) unit / UNITS_PER_FILE * UNITS_PER_FILE * UNIT_BYTES));
    }

    /** Appends batches and some single messages; returns the end of the queue. */
    private long fill(int count) {
        for (int i = 0; i < count; i++) {
            clock.advance(Duration.ofMillis(1));
            long next = store.nextOffset("p", 0);
            AppendReceipt receipt = new AppendReceipt();
            if (random.nextInt(4) == 0) {
                store.stage(
                        StoreFixture.message(
                                "p", 0, SysFlag.IN_PACKED_TOPIC, "" + next, "TAGS\1" + next % 2),
                        receipt);
            } else {
                List<Message> messages =
                        LongStream.range(next, next + 1 + random.nextInt(100))
                                .mapToObj(
                                        n ->
                                                Message.of(
                                                                "p",
                                                                ("" + n)
                                                                        .getBytes(
                                                                                StandardCharsets
                                                                                        .UTF_8))
                                                        .withProperties(
                                                                MessageProperties.EMPTY.with(
                                                                        "TAGS", "" + n % 2)))
                                .toList();
                ByteBuffer body = ByteBuffer.wrap(BatchEncoder.encode(messages));
                store.stagePacked(
                        new AppendRequest(
                                "p",
                                0,
                                0,
                                0,
                                1,
                                StoreFixture.HOST_V6,
                                StoreFixture.HOST,
                                0,
                                0,
                                body,
                                Crc31.of(body),
                                new byte[0],
                                0,
                                0),
                        messages.size(),
                        receipt);
            }
            store.publish();
            records.add(assertInstanceOf(AppendOutcome.Appended.class, receipt.toOutcome()));
            StoreFixture.append(store, "other", 0, "between");
        }
        return store.maxOffset("p", 0);
    }

    private void requireAllFrom(long from) {
        assertEquals(
                LongStream.range(from, store.nextOffset("p", 0)).boxed().toList(),
                numbers(store, from));
    }

    private static List<Long> numbers(MessageStore store, long from) {
        List<Long> numbers = new ArrayList<>();
        store.readToEnd(
                "p",
                0,
                from,
                slice -> {
                    for (MessageExt message : RecordDecoder.decodeAll(slice.buffer())) {
                        assertEquals(
                                "" + message.queueOffset(),
                                new String(message.body(), StandardCharsets.UTF_8));
                        numbers.add(message.queueOffset());
                    }
                });
        return numbers;
    }

    /** Runs {@link #afterReadAhead} once, when several units were read from the first file. */
    private final class WatchedFiles extends ForwardingFiles {
        WatchedFiles() {
            super(StoreFiles.onDisk());
        }

        @Override
        public StoreFile open(Path path) throws IOException {
            return new ForwardingFile(super.open(path)) {
                @Override
                public int read(ByteBuffer target, long position) throws IOException {
                    int bytes = super.read(target, position);
                    if (bytes > UNIT_BYTES && path.equals(unitFile(0))) {
                        Optional.ofNullable(afterReadAhead.getAndSet(null))
                                .ifPresent(Runnable::run);
                    }
                    return bytes;
                }
            };
        }
    }
}
