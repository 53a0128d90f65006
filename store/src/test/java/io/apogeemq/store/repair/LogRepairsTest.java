package io.apogeemq.store.repair;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Slow;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.LightTargets;
import io.apogeemq.store.archive.ObjectBuilder;
import io.apogeemq.store.archive.StoredQueues;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.crash.PowerCut;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.query.QueryResult;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store whose log is damaged, and folders that stand for the other members. */
@Slow
class LogRepairsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int FILE_BYTES = 128 << 10;
    private static final int MESSAGES = 600;
    private static final String LIGHT = "%LMQ%a";

    @TempDir Path directory;
    private Path mine;
    private Path other;
    private final StoreFiles files = StoreFiles.onDisk();
    private final List<Long> offsets = new ArrayList<>();
    private final List<String> bodies = new ArrayList<>();
    private final List<Path> members = new ArrayList<>();
    private volatile boolean answers = true;
    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicLong skippedNanos = new AtomicLong();
    private final Clock clock =
            new Clock() {
                @Override
                public long millis() {
                    return System.currentTimeMillis();
                }

                @Override
                public long nanoTime() {
                    return System.nanoTime() + skippedNanos.get();
                }
            };

    @BeforeEach
    void fillTwoStores() throws IOException {
        mine = directory.resolve("mine");
        other = directory.resolve("other");
        members.add(other);
        fill();
    }

    private void fill() throws IOException {
        try (MessageStore store = open()) {
            for (int i = 0; i < MESSAGES; i++) {
                bodies.add(i + "x".repeat(800));
                offsets.add(append(store, "Orders", bodies.get(i)));
            }
        }
        StoreFixture.copyTree(mine, other);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 30, 60, 200, 910})
    void repairsAnyByteOfARecordThatAReaderMeets(int position) throws IOException {
        flip(mine, offsets.get(7) + position);

        try (MessageStore store = open()) {
            assertEquals(bodies, readAll(store, "Orders"));
            await().atMost(PATIENCE).until(() -> store.repairs().counts().repairs() == 1);
            assertEquals(0, store.stats().damagedRecords());
        }
        assertSameLog();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPreallocatedFileDoesNotHideTheLossOfTheNewestOne(boolean hasCrashed) throws IOException {
        long newest = offsets.get(MESSAGES - 1) / FILE_BYTES * FILE_BYTES;
        Files.delete(file(mine, newest));
        Files.write(file(mine, newest + FILE_BYTES), new byte[FILE_BYTES]);
        if (hasCrashed) {
            Files.createFile(mine.resolve("abort"));
        }
        List<String> expected = new ArrayList<>(bodies.subList(0, offsets.indexOf(newest)));
        expected.add("next");

        try (MessageStore store = open()) {
            assertEquals(newest, store.offsets().max());
            assertEquals(newest, append(store, "Orders", "next"));
            await().atMost(PATIENCE).until(() -> readAll(store, "Orders").equals(expected));
        }
        try (MessageStore store = open()) {
            assertEquals(expected, readAll(store, "Orders"));
        }
    }

    @Test
    void aReaderWaitsUntilACopyAnswers() throws IOException {
        flip(mine, offsets.get(7) + 200);
        answers = false;

        try (MessageStore store = open()) {
            ReadResult result =
                    store.read(new ReadRequest("Orders", 0, 7, 10, 1 << 20, EntryFilter.ALL));
            assertEquals(new ReadResult.NoMatchUntil(7, 0, MESSAGES, offsets.get(7)), result);
            assertEquals(offsets.get(7), store.physicalOffset("Orders", 0, 7));

            answers = true;
            assertEquals(bodies, readAll(store, "Orders"));
        }
    }

    @Test
    void theArchiveLeavesOutNoRecordThatMayStillBeRepaired() throws IOException {
        flip(mine, offsets.get(7) + 200);
        flip(other, offsets.get(7) + 200);
        flip(mine, offsets.get(9) + 200);
        answers = false;
        var limits = new StoredQueues.Limits(Long.MAX_VALUE, Long.MAX_VALUE, true);

        try (MessageStore store = open()) {
            Callable<Long> archived =
                    () -> {
                        var object = new ObjectBuilder("Orders");
                        store.storedQueues().copy("Orders", 0, 0, limits, object);
                        return object.messages();
                    };
            assertThrows(StoredQueues.Unreadable.class, archived::call);

            answers = true;
            await().atMost(PATIENCE)
                    .ignoreException(StoredQueues.Unreadable.class)
                    .until(archived, messages -> messages == MESSAGES - 1);
        }
    }

    @Test
    void takesEachRecordFromTheCopyThatHasItAndSkipsOnlyWhatNoneHas() throws IOException {
        Path third = directory.resolve("third");
        StoreFixture.copyTree(other, third);
        members.add(third);
        zero(mine, offsets.get(10), offsets.get(20));
        zero(other, offsets.get(12), offsets.get(16));
        flip(third, offsets.get(13) + 200);

        try (MessageStore store = open()) {
            bodies.remove(13);
            assertEquals(bodies, readAll(store, "Orders"));
            DamageReports reports = store.repairs().reports();
            assertEquals(offsets.get(14) - offsets.get(13), reports.lostBytes());
            assertEquals(
                    List.of(new DamageReports.Passed("Orders", 0, 13, offsets.get(13))),
                    reports.passed());
        }
    }

    @Test
    void writesNoBytesOfAnotherHistory() throws IOException {
        new ClosedStore(config(other), files).truncate(offsets.get(5));
        try (MessageStore store = StoreFixture.open(config(other))) {
            for (int i = 5; i < MESSAGES; i++) { // the same offsets, sizes and queue entries
                append(store, "Orders", bodies.get(i).replace('x', 'y'));
            }
        }
        zero(mine, offsets.get(7), offsets.get(8));

        try (MessageStore store = open()) {
            bodies.remove(7);
            assertEquals(bodies, readAll(store, "Orders"));
            assertEquals(0, store.repairs().counts().bytes());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 200})
    void repairsTheLastRecordByWhatIsLeftOfIt(int position) throws IOException {
        long last = offsets.get(MESSAGES - 1);
        try (MessageStore store = open()) {
            flip(mine, last + position);

            assertEquals(bodies, readAll(store, "Orders"));
        }
        assertSameLog();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void restoresALostAndAShortenedFileAtTheStart(int lost) throws IOException {
        Files.delete(file(mine, (long) lost * FILE_BYTES));
        try (RandomAccessFile file =
                new RandomAccessFile(file(mine, (lost + 1L) * FILE_BYTES).toFile(), "rw")) {
            file.setLength(5000);
        }

        try (MessageStore store = open()) {
            assertEquals(0, store.damage().skippedBytes());
            assertEquals(bodies, readAll(store, "Orders"));
        }
        assertSameLog();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void restoresALostFileWhileItIsOpen(int lost) throws IOException {
        Files.delete(file(mine, (long) lost * FILE_BYTES));
        answers = false;

        try (MessageStore store = open()) {
            answers = true;
            assertEquals(bodies, readAll(store, "Orders"));
        }
        assertSameLog();
    }

    @ParameterizedTest
    @ValueSource(longs = {1L << 31, 1L << 32})
    void repairsAcrossTheLimitsOfAnInt(long border) throws IOException {
        StoreFixture.deleteTree(mine);
        StoreFixture.deleteTree(other);
        offsets.clear();
        bodies.clear();
        new ClosedStore(config(mine), files).beginAt(border - 2L * FILE_BYTES);
        fill();
        zero(mine, border - 3000, border - 1);
        Files.delete(file(mine, border));
        flip(mine, offsets.get(MESSAGES - 2) + 200);

        try (MessageStore store = open()) {
            assertEquals(bodies, readAll(store, "Orders"));
        }
        assertSameLog();
    }

    @Test
    void aPowerCutAtAnyStepChangesNoIntactRecordAndTheRepairIsDoneAgain() throws IOException {
        zero(mine, offsets.get(10) + 50, offsets.get(20) - 50);
        Files.delete(file(mine, FILE_BYTES));
        try (var file = new RandomAccessFile(file(mine, 2L * FILE_BYTES).toFile(), "rw")) {
            file.setLength(5000);
        }
        flip(mine, offsets.get(MESSAGES - 1) + 200);
        SimulatedDisk damaged = new SimulatedDisk(1);
        try (Stream<Path> all = Files.walk(mine)) {
            for (Path path : all.filter(Files::isRegularFile).toList()) {
                damaged.createDirectories(path.getParent());
                damaged.writeForced(path, Files.readAllBytes(path));
                damaged.forceDirectory(path.getParent());
            }
        }
        Set<Long> intact = intactRecords(damaged);

        int step = 0;
        for (boolean isCut = true; isCut; step++) {
            SimulatedDisk disk = damaged.afterKill(step);
            disk.cutPowerAfter(step + 1);
            try {
                repair(disk);
                isCut = false;
            } catch (PowerCut e) {
                assertTrue(disk.isOff());
            }
            for (int seed = 3 * step; seed < 3 * step + 3; seed++) {
                SimulatedDisk left = disk.afterPowerCut(seed);
                Set<Long> found = intactRecords(left);
                assertTrue(found.containsAll(isCut ? intact : offsets), "seed " + seed);
                repair(left);
                for (long at = 0; at <= offsets.get(MESSAGES - 1); at += FILE_BYTES) {
                    assertArrayEquals(
                            Files.readAllBytes(file(other, at)),
                            left.bytesOf(file(mine, at)),
                            "seed " + seed);
                }
                left.giveBack();
            }
            disk.giveBack();
        }
        assertTrue(step > 10, "steps: " + step);
    }

    /** What a start and the verification after it do. */
    private void repair(StoreFiles disk) throws IOException {
        Repairer repairer = repairer(disk);
        repairer.restoreFiles();
        repairer.repairAll();
    }

    private Set<Long> intactRecords(SimulatedDisk disk) throws IOException {
        var log = new FileCopy("mine", disk, LogFile.of(disk, mine.resolve("commitlog")));
        Set<Long> intact = new HashSet<>();
        for (long at : offsets) {
            ByteBuffer bytes = log.read(at, 2000).bytes();
            if (new RecordScanner().inspect(bytes, 0, bytes.limit(), at, true)
                    == RecordScanner.RecordCheck.VALID) {
                intact.add(at);
            }
        }
        return intact;
    }

    @Test
    void bringsBackNoFileThatRetentionHasDeleted() throws IOException {
        try (MessageStore store =
                MessageStore.open(
                                config(mine).toBuilder()
                                        .retention(StoreFixture.retention(0.85, Duration.ZERO))
                                        .build(),
                                ArrivalListener.NONE,
                                Clock.SYSTEM)
                        .start()) {
            await().atMost(PATIENCE)
                    .until(
                            () -> {
                                store.retention().requestExpired();
                                return store.offsets().min() > 0;
                            });
        }

        try (MessageStore store = open()) {
            assertEquals(0, store.repairs().counts().bytes());
        }
    }

    @Test
    void recoveryRepairsBeforeItBuildsTheQueues() throws IOException {
        flip(mine, offsets.get(7) + 200);
        StoreFixture.deleteTree(mine.resolve("consumequeue"));

        try (MessageStore store = open()) {
            assertEquals(0, store.damage().skippedBytes());
            assertEquals(bodies, readAll(store, "Orders"));
        }
    }

    @Test
    void restoresTheEntriesThatTheDispatchHasSkipped() throws IOException {
        long alone;
        try (MessageStore store = open()) {
            alone = append(store, "Rare", "the only one");
            append(store, "Orders", "last");
            bodies.add("last");
        }
        StoreFixture.deleteTree(other);
        StoreFixture.copyTree(mine, other);
        flip(mine, offsets.get(7) + 200);
        flip(mine, alone + 90);
        StoreFixture.deleteTree(mine.resolve("consumequeue"));
        StoreFixture.deleteTree(mine.resolve("index"));
        Files.delete(mine.resolve("queues"));
        Files.deleteIfExists(mine.resolve("queues.bak"));
        StoreFixture.open(config(mine)).close();

        try (MessageStore store = open()) {
            store.scrub().verifyNow(1L << 30);
            await().atMost(PATIENCE)
                    .until(
                            () ->
                                    store.repairs().counts().repairs() == 2
                                            && store.maxOffset("Rare", 0) == 1);

            assertEquals(bodies, readAll(store, "Orders"));
            assertEquals(List.of("the only one"), readAll(store, "Rare"));
            assertEquals(1, store.nextOffset("Rare", 0));
            await().atMost(PATIENCE).until(() -> hasKey(store, "Rare"));
        }
    }

    @Test
    void readersWaitAgainForWhatTheStartHasGivenUp() throws IOException {
        flip(mine, offsets.get(7) + 200);
        answers = false;
        try (MessageStore store = open()) {
            await().atMost(PATIENCE)
                    .until(
                            () -> {
                                skippedNanos.addAndGet(Duration.ofMinutes(11).toNanos());
                                return !store.awaitsRepair(offsets.get(7));
                            });

            store.repairs().tryAgain();
            int before = attempts.get();

            await().atMost(PATIENCE)
                    .until(() -> store.awaitsRepair(offsets.get(7)) && attempts.get() > before + 1);
            answers = true;
            assertEquals(bodies, readAll(store, "Orders"));
        }
    }

    @Test
    void readsALostFileThatHasComeBackInAnotherWay() throws IOException {
        Files.delete(file(mine, FILE_BYTES));
        answers = false;
        try (MessageStore store = open()) {
            Path copy = Files.copy(file(other, FILE_BYTES), directory.resolve("copy"));
            Files.move(copy, file(mine, FILE_BYTES));

            assertEquals(bodies, readAll(store, "Orders"));
        }
    }

    @Test
    void takesNoRecordOutOfTheBodyOfOneThatIsDamagedInBothLogs() throws IOException {
        long outer;
        long inner;
        long innerEnd;
        try (MessageStore store = StoreFixture.open(config(other))) {
            append(store, "Orders", "x".repeat(100));
            inner = append(store, "Forged", "by a producer");
            innerEnd = store.offsets().max();
        }
        byte[] forged = new byte[(int) (innerEnd - inner)];
        ByteBuffer.wrap(Files.readAllBytes(file(other, inner)))
                .get((int) (inner % FILE_BYTES), forged);
        try (MessageStore store = open()) {
            outer = append(store, "Orders", "x".repeat(2000));
            append(store, "Orders", "last");
            bodies.add("last");
        }
        write(mine, inner, forged);
        StoreFixture.deleteTree(other);
        StoreFixture.copyTree(mine, other);

        try (MessageStore store = open()) {
            assertEquals(bodies, readAll(store, "Orders"));
            assertEquals(0, store.nextOffset("Forged", 0));
            assertEquals(outer, store.repairs().reports().lost().get(0).from());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Packed", "%LMQ%a"})
    void readersOfPackedTopicsAndLightQueuesWaitToo(String queue) throws IOException {
        List<String> sent = List.of("first", "second", "third");
        List<Long> places = new ArrayList<>();
        try (MessageStore store = open()) {
            for (String body : sent) {
                AppendReceipt receipt = new AppendReceipt();
                if (queue.equals("Packed")) {
                    store.stage(
                            StoreFixture.message(queue, 0, SysFlag.IN_PACKED_TOPIC, body, ""),
                            receipt);
                } else {
                    var targets = new LightTargets(List.of(queue), Set.of(), Integer.MAX_VALUE);
                    store.lightQueues()
                            .stage(StoreFixture.message("Parent", 0, body), targets, receipt);
                }
                store.publish();
                places.add(receipt.physicalOffset());
            }
        }
        StoreFixture.deleteTree(other);
        StoreFixture.copyTree(mine, other);
        flip(mine, places.get(1) + 90);

        try (MessageStore store = open()) {
            assertEquals(sent, readAll(store, queue));
        }
        assertSameLog();
    }

    @Test
    void restoresWhatTheDispatchHasSkippedInAPackedTopic() throws IOException {
        List<Long> places = new ArrayList<>();
        try (MessageStore store = open()) {
            for (String body : List.of("first", "second", "third", "fourth", "fifth")) {
                AppendReceipt receipt = new AppendReceipt();
                store.stage(
                        StoreFixture.message("Packed", 0, SysFlag.IN_PACKED_TOPIC, body, ""),
                        receipt);
                store.publish();
                places.add(receipt.physicalOffset());
            }
        }
        flip(mine, places.get(2) + 90);
        StoreFixture.deleteTree(other);
        StoreFixture.copyTree(mine, other);
        flip(mine, places.get(1) + 90);
        flip(mine, places.get(3) + 90);
        Files.delete(mine.resolve("checkpoint"));
        StoreFixture.open(config(mine)).close();
        List<String> intact = List.of("first", "second", "fourth", "fifth");

        try (MessageStore store = open()) {
            store.repairs().awaitRepair(places.get(1));
            await().atMost(PATIENCE).until(() -> !store.repairs().reports().lost().isEmpty());
            assertEquals(intact, readAll(store, "Packed"));
        }
        try (MessageStore store = open()) {
            assertEquals(intact, readAll(store, "Packed"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "2", "12", "012"})
    void restoresWhatTheDispatchHasSkippedInALightQueue(String skipped) throws IOException {
        List<Long> places = buildLightQueueWithout(skipped, store -> {});

        try (MessageStore store = open()) {
            awaitRepairs(store, places);
            appendLight(store, "new");
            assertEquals(List.of("m0", "m1", "m2", "new"), readAll(store, LIGHT));
        }
        try (MessageStore store = open()) {
            assertEquals(List.of("m0", "m1", "m2", "new"), readAll(store, LIGHT));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "12", "012"})
    void soDoesARepairBeforeTheStoreOpens(String skipped) throws IOException {
        List<Long> places = buildLightQueueWithout(skipped, store -> {});
        Repairer repairer = repairer(files);
        repairer.repairClosed(places.get(0), Long.MAX_VALUE);

        try (MessageStore store =
                MessageStore.open(
                                config(mine),
                                ArrivalListener.NONE,
                                clock,
                                files,
                                Loops.threads(),
                                repairer)
                        .start()) {
            appendLight(store, "new");
            assertEquals(List.of("m0", "m1", "m2", "new"), readAll(store, LIGHT));
        }
    }

    @Test
    void aRepairBringsBackNoLightQueueThatWasDeleted() throws IOException {
        List<Long> places =
                buildLightQueueWithout(
                        "2",
                        store ->
                                store.lightQueues()
                                        .delete(List.of(LIGHT), Long.MAX_VALUE, StoreFixture.HOST));

        try (MessageStore store = open()) {
            awaitRepairs(store, places);
            assertEquals(0, store.lightQueues().count());
        }
    }

    @Test
    void aRebuildKeepsALightQueueWhoseLastOffsetWasUsedAgain() throws IOException {
        repairAfterTheOffsetWasUsedAgain();
        Files.delete(mine.resolve("checkpoint"));

        try (MessageStore store = open()) {
            assertEquals(List.of("m0", "m1", "new"), readAll(store, LIGHT));
        }
    }

    private void repairAfterTheOffsetWasUsedAgain() throws IOException {
        List<Long> places = buildLightQueueWithout("2", store -> {});
        try (MessageStore store = StoreFixture.open(config(mine))) {
            appendLight(store, "new");
        }
        try (MessageStore store = open()) {
            awaitRepairs(store, places);
            store.losses().review();
            assertEquals(
                    List.of(Map.of(LIGHT, 1L)),
                    store.losses().reported().stream().map(it -> it.messages().byTopic()).toList());
        }
    }

    /** Sends three messages, and rebuilds the queues while those with these digits are damaged. */
    private List<Long> buildLightQueueWithout(String skipped, Consumer<MessageStore> then)
            throws IOException {
        List<Long> places = new ArrayList<>();
        try (MessageStore store = open()) {
            append(store, "Parent", "first");
            for (int i = 0; i < 3; i++) {
                places.add(appendLight(store, "m" + i));
            }
            then.accept(store);
            append(store, "Parent", "last");
        }
        StoreFixture.deleteTree(other);
        StoreFixture.copyTree(mine, other);
        for (int i = 0; i < skipped.length(); i++) {
            flip(mine, places.get(skipped.charAt(i) - '0') + 89);
        }
        Files.delete(mine.resolve("checkpoint"));
        StoreFixture.open(config(mine)).close();
        return places;
    }

    private static void awaitRepairs(MessageStore store, List<Long> places) {
        places.forEach(store.repairs()::awaitRepair);
        await().atMost(PATIENCE)
                .until(() -> store.repairs().reports().firstPending() == DamageReports.NONE);
    }

    private static long appendLight(MessageStore store, String body) {
        AppendReceipt receipt = new AppendReceipt();
        var targets = new LightTargets(List.of(LIGHT), Set.of(), Integer.MAX_VALUE);
        store.lightQueues().stage(StoreFixture.message("Parent", 0, body), targets, receipt);
        store.publish();
        StoreFixture.awaitDispatched(store);
        return receipt.physicalOffset();
    }

    @Test
    void anOffsetWithinARecordIsNoDamage() {
        try (MessageStore store = open()) {
            await().atMost(PATIENCE).until(() -> !store.awaitsRepair(offsets.get(7) + 100));

            assertEquals(List.of(), store.repairs().reports().lost());
        }
    }

    private static boolean hasKey(MessageStore store, String topic) {
        try (QueryResult found =
                store.query(new KeyQuery(topic, "k", false, 1, 1 << 20, 0, Long.MAX_VALUE))
                        .orElseThrow()) {
            return !found.records().isEmpty();
        }
    }

    private static StoreConfig config(Path root) {
        return StoreFixture.config(root).toBuilder().sizes(FILE_BYTES, 2000, 4096).build();
    }

    private Repairer repairer(StoreFiles disk) {
        var layout = new StoreLayout(mine, mine.resolve("commitlog"));
        return new Repairer(disk, layout, FILE_BYTES, new Members(), Clock.SYSTEM);
    }

    private MessageStore open() {
        Repairer repairer = repairer(files);
        assertDoesNotThrow(repairer::restoreFiles);
        return MessageStore.open(
                        config(mine), ArrivalListener.NONE, clock, files, Loops.threads(), repairer)
                .start();
    }

    private final class Members implements LogCopies {
        @Override
        public boolean mayExist() {
            return true;
        }

        @Override
        public Duration patience() {
            return Duration.ofMinutes(10);
        }

        @Override
        public Session open() {
            attempts.incrementAndGet();
            return new Session(
                    answers ? members.stream().map(this::copy).toList() : List.of(), () -> {});
        }

        private LogCopy copy(Path root) {
            try {
                return new FileCopy(
                        root.toString(), files, LogFile.of(files, root.resolve("commitlog")));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static long append(MessageStore store, String topic, String body) {
        var outcome = store.append(StoreFixture.message(topic, 0, 0, body, "KEYS\u0001k\u0002"));
        return assertInstanceOf(AppendOutcome.Appended.class, outcome).physicalOffset();
    }

    private static List<String> readAll(MessageStore store, String topic) {
        List<String> read = new ArrayList<>();
        assertTimeoutPreemptively(
                PATIENCE,
                () ->
                        store.readToEnd(
                                topic,
                                0,
                                0,
                                slice ->
                                        RecordDecoder.decodeAll(slice.buffer())
                                                .forEach(
                                                        it ->
                                                                read.add(
                                                                        new String(
                                                                                it.body(),
                                                                                StandardCharsets
                                                                                        .UTF_8)))));
        return read;
    }

    private void assertSameLog() throws IOException {
        for (long at = offsets.get(0); at <= offsets.get(MESSAGES - 1); at += FILE_BYTES) {
            assertEquals(-1, Files.mismatch(file(mine, at), file(other, at)), "file at " + at);
        }
    }

    private static Path file(Path root, long physicalOffset) {
        return root.resolve("commitlog")
                .resolve(StoreLayout.segmentName(physicalOffset / FILE_BYTES * FILE_BYTES));
    }

    private static void flip(Path root, long physicalOffset) throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(file(root, physicalOffset).toFile(), "rw")) {
            file.seek(physicalOffset % FILE_BYTES);
            int old = file.read();
            file.seek(physicalOffset % FILE_BYTES);
            file.write(old ^ 0x55);
        }
    }

    private static void zero(Path root, long from, long to) throws IOException {
        write(root, from, new byte[(int) (to - from)]);
    }

    private static void write(Path root, long from, byte[] bytes) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(file(root, from).toFile(), "rw")) {
            file.seek(from % FILE_BYTES);
            file.write(bytes);
        }
    }
}
