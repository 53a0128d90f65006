package io.apogeemq.store;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static io.apogeemq.store.StoreFixture.HOST;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.copyTree;
import static io.apogeemq.store.StoreFixture.deleteTree;
import static io.apogeemq.store.StoreFixture.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.LightTargets;
import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.light.LightQueueState;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.read.TimeBoundary;
import io.apogeemq.store.replica.NextOffset;
import io.apogeemq.store.verify.FindingKind;
import io.apogeemq.store.verify.Findings;
import io.apogeemq.store.verify.ReadMeter;
import io.apogeemq.store.verify.StoreRepair;
import io.apogeemq.store.verify.StoreSizes;
import io.apogeemq.store.verify.StoreVerifier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LightQueuesTest {

    private static final String A = "%LMQ%a";
    private static final String B = "%LMQ%b";

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();
    private final List<String> arrivals = new ArrayList<>();
    private StoreConfig config;
    private HandLoops loops;
    private MessageStore store;

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void entersAMessageInEachOfItsQueuesAndTellsTheListener() {
        open();

        send("T", "one", A);
        send("T", "two", B, A);
        dispatch();

        assertEquals(List.of("one", "two"), bodies(store, A, 0, 0));
        assertEquals(List.of("two"), bodies(store, B, 0, 0));
        assertEquals(List.of("T@0", A + "@0", "T@1", B + "@0", A + "@1"), arrivals);
        assertEquals(Set.of("T"), store.queueCounts().keySet());
    }

    @Test
    void makesNoFileUntilThereIsALightQueue() {
        open();
        store.append(message("T", 0, "plain"));
        checkpoint();

        store.close();

        assertFalse(Files.exists(root().resolve("lightqueues")));
        assertFalse(Files.exists(root().resolve("lightcheckpoint")));
    }

    @Test
    void findsEveryOffsetAndTimeOfALongQueue() {
        open();
        long begin = clock.millis();
        for (int i = 0; i < 4200; i++) {
            send("T", "m" + i, A, "%LMQ%other" + i % 3);
            clock.advanceMillis(2);
        }
        reopen();

        for (int i = 0; i < 4200; i += 13) {
            assertEquals(begin + 2L * i, store.storeTimestamp(A, 0, i));
            assertEquals(i, store.offsetByTime(A, 0, begin + 2L * i - 1, TimeBoundary.LOWER));
            assertEquals(i, store.offsetByTime(A, 0, begin + 2L * i + 1, TimeBoundary.UPPER));
        }
        assertEquals(numbered(0, 4200), bodies(store, A, 0, 0));
        assertEquals(0, store.recordsScannedAtOpen());
    }

    @Test
    void listsByPrefixInPagesAndByIdleTimeAlsoAfterAStart() {
        open();
        long begin = clock.millis();
        for (String name : List.of("%LMQ%x2", "%LMQ%y", "%LMQ%x3", "%LMQ%x1", "%LMQ%x2")) {
            send("T", "m", name);
            clock.advanceMillis(10);
        }
        send("U", "m", A);
        reopen();
        reopen(); // now from the snapshot, which has no order

        LightQueueStore queues = store.lightQueues();
        assertEquals(List.of("%LMQ%x1", "%LMQ%x2"), names(queues.list("%LMQ%x", "", 2)));
        assertEquals(List.of("%LMQ%x3"), names(queues.list("%LMQ%x", "%LMQ%x2", 2)));
        assertEquals(List.of("%LMQ%y", "%LMQ%x3"), names(queues.idle("T", begin + 30, 9)));
        assertEquals(begin + 40, queues.find("%LMQ%x2").orElseThrow().lastSendMillis());
        assertEquals(4, queues.count("T"));
    }

    @Test
    void deletesOnlyIdleQueuesAndBeginsThemAgainAtZero() throws IOException {
        open();
        List<String> told = new ArrayList<>();
        store.lightQueues().onDeletion(told::add);
        send("T", "old", A, B);
        dispatch();
        clock.advanceMillis(10);
        send("T", "not dispatched yet", B);

        assertEquals(List.of(A), store.lightQueues().delete(List.of(A, B), clock.millis(), HOST));
        send("T", "new", A);
        dispatch();

        assertEquals(List.of(A), told);
        assertEquals(List.of("new"), bodies(store, A, 0, 0));
        store.close();
        deleteTree(root().resolve("lightqueues"));
        open();
        assertEquals(List.of("new"), bodies(store, A, 0, 0));
        assertEquals(2, store.maxOffset(B, 0));
    }

    @Test
    void deletesTheQueuesOfADeletedTopic() {
        open();
        send("T", "gone", A);
        send("U", "stays", B);
        dispatch();

        CompletableFuture<Void> deleted = store.deleteTopic("T");
        dispatch();

        assertTrue(deleted.isDone());
        assertInstanceOf(ReadResult.NoSuchQueue.class, StoreFixture.read(store, A, 0, 0, 1));
        reopen();
        assertEquals(List.of(B), names(store.lightQueues().list("", "", 9)));
        assertTrue(send("V", "free again", A).isStored());
    }

    @Test
    void refusesTheQueueOfAnotherTopicAndOneBeyondTheLimit() {
        open();
        send("T", "first", A);

        assertEquals(RefusalReason.BAD_ADDRESS, send("U", "x", B, A).reason());
        assertEquals(RefusalReason.BAD_ADDRESS, send("U", "x", "%LMQ%$T$c").reason());
        assertEquals(
                RefusalReason.TOO_MANY_LIGHT_QUEUES,
                send("T", "x", new LightTargets(List.of(B), Set.of(), 1)).reason());
        assertTrue(send("U", "joined", new LightTargets(List.of(A), Set.of("T"), 1)).isStored());

        dispatch();
        assertEquals(List.of("first", "joined"), bodies(store, A, 0, 0));
        assertFalse(store.hasQueue(B, 0));
    }

    @Test
    void givesACopyPlacesOfItsOwnAndARetryNone() {
        open();
        send("T", "original", A, "%LMQ%$T$c");
        String places =
                "INNER_MULTI_DISPATCH\1" + A + ",%LMQ%$T$c\2INNER_MULTI_QUEUE_OFFSET\0010,0";

        for (String topic : List.of("%RETRY%G", "%DLQ%G", "SCHEDULE_TOPIC_XXXX", "U", "T")) {
            store.append(message(topic, 0, 0, "in " + topic, places));
        }
        dispatch();

        assertEquals(List.of("original", "in T"), bodies(store, A, 0, 0));
        assertEquals(List.of("original", "in T"), bodies(store, "%LMQ%$T$c", 0, 0));
        assertEquals(List.of("in U"), bodies(store, "%LMQ%$U$c", 0, 0));
    }

    @Test
    void bringsBackWhatATruncatedTailHadDeleted() throws IOException {
        open();
        send("T", "kept", A);
        long end = send("T", "kept too", B).endOffset();
        store.lightQueues().delete(List.of(A), Long.MAX_VALUE, HOST);
        send("T", "cut", B, "%LMQ%c");
        reopen();
        reopen(); // the snapshot has the tail now
        store.close();

        new ClosedStore(config, StoreFiles.onDisk()).truncate(end);
        open();
        send("T", "next", B);
        reopen();

        assertEquals(List.of("kept"), bodies(store, A, 0, 0));
        assertEquals(List.of("kept too", "next"), bodies(store, B, 0, 0));
        assertEquals(2, store.lightQueues().count());
    }

    @Test
    void followsRetentionAndKeepsTheNextOffsetOfAnExpiredQueue() throws IOException {
        open();
        send("T", "expires", B);
        for (int i = 0; i < 3000; i++) {
            send("T", "m" + i, A);
        }
        expireAllButTheNewestFile();
        for (int i = 0; i < 3; i++) {
            checkpoint();
        }
        Path killed = directory.resolve("killed");
        copyTree(root(), killed);
        store.close();
        Files.delete(killed.resolve("checkpoint")); // everything is rebuilt

        for (Path root : List.of(root(), killed)) {
            open(root);
            int min = (int) store.minOffset("T", 0) - 1;
            assertTrue(min > 2000, "min " + min);
            assertEquals(min, store.minOffset(A, 0));
            assertEquals(numbered(min, 3000), bodies(store, A, 0, min));
            assertEquals(new ReadResult.OutOfRange(1, 1), StoreFixture.read(store, B, 0, 0, 1));
            assertFalse(Files.exists(entryFile(root)) && root.equals(root()));
            send("T", "goes on", B);
            dispatch();
            assertEquals(List.of("goes on"), bodies(store, B, 0, 1));
            assertEquals(1, store.minOffset(B, 0));
            store.close();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"lightcheckpoint", "lightqueues/heads", "lightqueues/00000000000000000000"})
    void restoresALostOrShortenedFile(String file) throws IOException {
        open();
        IntStream.range(0, 900).forEach(i -> send("T", "m" + i, A));
        reopen();
        store.close();
        byte[] bytes = Files.readAllBytes(root().resolve(file));
        Files.write(root().resolve(file), Arrays.copyOf(bytes, bytes.length / 2));

        open();
        assertEquals(numbered(0, 900), bodies(store, A, 0, 0));
        store.close();
        Files.delete(root().resolve(file));
        open();

        assertEquals(numbered(0, 900), bodies(store, A, 0, 0));
    }

    @Test
    void skipsNothingAtADamagedEntryAndRebuildsAtTheNextStart() throws IOException {
        open();
        IntStream.range(0, 900).forEach(i -> send("T", "m" + i, A));
        reopen();
        store.close();
        byte[] bytes = Files.readAllBytes(entryFile(root()));
        bytes[500] ^= 1;
        Files.write(entryFile(root()), bytes);
        open();

        assertThrows(UncheckedIOException.class, () -> bodies(store, A, 0, 0));
        assertTrue(store.troubles().toString().contains("restart the broker"));
        reopen();

        assertEquals(numbered(0, 900), bodies(store, A, 0, 0));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"lightcheckpoint", "lightqueues/heads", "lightqueues/00000000000000000000"})
    void verifyFindsADamagedFileAndRepairRebuildsIt(String file) throws IOException {
        open();
        IntStream.range(0, 900).forEach(i -> send("T", "m" + i, A, B));
        store.lightQueues().delete(List.of(B), Long.MAX_VALUE, HOST);
        reopen();
        store.close();
        assertEquals(List.of(), verify().kept());
        byte[] bytes = Files.readAllBytes(root().resolve(file));
        bytes[bytes.length / 2] ^= 1;
        Files.write(root().resolve(file), bytes);

        Findings findings = verify();
        var repair =
                new StoreRepair(
                        StoreFiles.onDisk(), layout(), sizes(), directory.resolve("quarantine"));
        repair.carryOut(repair.plan(findings));
        open();

        assertEquals(1, findings.count(FindingKind.QUEUE_DAMAGED));
        assertEquals(numbered(0, 900), bodies(store, A, 0, 0));
        assertFalse(store.hasQueue(B, 0));
        store.close();
        assertEquals(List.of(), verify().kept());
    }

    @Test
    void worksPastTwoToTheThirtyOne() throws IOException {
        long far = 1L << 32;
        config = config(root());
        new ClosedStore(config, StoreFiles.onDisk()).beginAt(far);
        open();
        store.raiseNextOffsets(List.of(new NextOffset(A, 0, far)));

        IntStream.range(0, 40).forEach(i -> send("T", "m" + i, A));
        reopen();

        assertEquals(far, store.minOffset(A, 0));
        assertEquals(numbered(3, 40), bodies(store, A, 0, far + 3));
    }

    @Test
    void goesOnInTheLightQueuesOfRocketMq() throws Exception {
        Path root = SampleStore.unpack("variants-5.4.0", directory);
        start(SampleStoreTest.sampleConfig(root));
        List<String> expected = new ArrayList<>(bodies(store, "%LMQ%alpha", 0, 0));
        assertEquals(store.maxOffset("%LMQ%alpha", 0), expected.size());
        assertFalse(expected.isEmpty());

        send("SampleLmqParent", "ours", "%LMQ%alpha");
        store.lightQueues().delete(List.of("%LMQ%beta"), Long.MAX_VALUE, HOST);
        store.close();
        start(config);

        expected.add("ours");
        assertEquals(expected, bodies(store, "%LMQ%alpha", 0, 0));
        assertEquals(0, store.maxOffset("%LMQ%beta", 0));
        assertEquals(0, store.recordsScannedAtOpen());
    }

    private Findings verify() throws IOException {
        Findings findings = new Findings(10, finding -> {});
        try (var verifier =
                StoreVerifier.atRest(
                        StoreFiles.onDisk(),
                        layout(),
                        sizes(),
                        config.delayLevels(),
                        any -> true,
                        findings,
                        new ReadMeter())) {
            while (verifier.step()) {
                // to the end
            }
        }
        return findings;
    }

    private StoreLayout layout() {
        return new StoreLayout(config.rootDir(), config.commitLogDir());
    }

    private StoreSizes sizes() throws IOException {
        return StoreSizes.find(StoreFiles.onDisk(), layout());
    }

    private Path root() {
        return directory.resolve("store");
    }

    private static Path entryFile(Path root) {
        return root.resolve("lightqueues").resolve(StoreLayout.segmentName(0));
    }

    private void open() {
        open(root());
    }

    private void open(Path root) {
        start(config(root));
    }

    private void start(StoreConfig wanted) {
        config = wanted;
        loops = new HandLoops("dispatch", "checkpoint", "retention");
        store =
                MessageStore.open(
                                config,
                                (topic, queueId, offset, tags, time) ->
                                        arrivals.add(topic + "@" + offset),
                                clock,
                                StoreFiles.onDisk(),
                                loops)
                        .start();
    }

    private void reopen() {
        store.close();
        open();
    }

    private void dispatch() {
        loops.run("dispatch");
    }

    private void checkpoint() {
        dispatch();
        store.flush().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        clock.advanceMillis(Duration.ofHours(2).toMillis());
        loops.run("checkpoint");
    }

    private void expireAllButTheNewestFile() throws IOException {
        store.close();
        List<Path> log;
        try (Stream<Path> files = Files.list(root().resolve("commitlog"))) {
            log = files.sorted().toList();
        }
        long end = store.offsets().max();
        for (Path file : log) {
            if (StoreLayout.firstOffset(file) + config.commitLogFileBytes() < end) {
                Files.delete(file);
            }
        }
        open();
    }

    private AppendReceipt send(String topic, String body, String... queues) {
        return send(topic, body, new LightTargets(List.of(queues), Set.of(), Integer.MAX_VALUE));
    }

    private AppendReceipt send(String topic, String body, LightTargets targets) {
        AppendReceipt receipt = new AppendReceipt();
        store.lightQueues().stage(message(topic, 0, body), targets, receipt);
        store.publish();
        return receipt;
    }

    private static List<String> numbered(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "m" + i).toList();
    }

    private static List<String> names(List<LightQueueState> queues) {
        return queues.stream().map(LightQueueState::name).toList();
    }
}
