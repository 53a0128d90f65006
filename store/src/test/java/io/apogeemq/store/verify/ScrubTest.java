package io.apogeemq.store.verify;

import static io.apogeemq.store.StoreFixture.append;
import static io.apogeemq.store.StoreFixture.appendWithoutWaiting;
import static io.apogeemq.store.StoreFixture.awaitDispatched;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.message;
import static io.apogeemq.store.StoreFixture.open;
import static io.apogeemq.store.StoreFixture.retention;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.ForwardingFile;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.SampleStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.checkpoint.StoreCheckpoint;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.index.IndexConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifications of a store that is open. */
@Live
class ScrubTest {

    private static final long UNBOUNDED = 1L << 40;

    @TempDir Path directory;

    @Test
    void findsNothingInASoundStoreAlsoWhileItIsWritten() throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        try (MessageStore store = open(config(directory))) {
            fill(store, 2000);
            Thread writer =
                    new Thread(
                            () -> {
                                for (int i = 0; !isOver.get() && i < 100_000; i++) {
                                    append(store, "t" + i % 3, i % 4, "more " + i);
                                }
                            });
            writer.start();

            for (int i = 0; i < 5; i++) {
                ScrubStatus status = verify(store);

                assertTrue(status.isComplete(), status.problem());
                assertEquals(List.of(), status.findings());
                assertTrue(status.records() >= 2000, "records " + status.records());
            }
            isOver.set(true);
            writer.join();
        }
    }

    @Test
    void findsWhatABrokenDiskDidToOldMessages() throws Exception {
        try (MessageStore store = open(config(directory))) {
            long damaged = fill(store, 2000);
            VerifyFixture.flip(directory.resolve("commitlog/00000000000000000000"), damaged + 100);

            ScrubStatus status = verify(store);

            assertTrue(status.isComplete(), status.problem());
            assertTrue(status.damages() > 0);
            assertEquals(damaged, status.findings().get(0).physicalOffset());
            assertEquals(FindingKind.RECORD_DAMAGED, status.findings().get(0).kind());
            assertEquals(0, status.notes());
            assertEquals(status.damages(), store.stats().scrub().damages());
        }
    }

    /** A slave's dispatch takes its time while nobody waits for it. */
    @Test
    void coversWhatWasStoredJustBefore() throws Exception {
        try (MessageStore store = open(config(directory))) {
            fill(store, 1);
            for (int records = 2; records <= 4; records++) {
                store.limitConfirmed(store.offsets().max());
                appendWithoutWaiting(store, "t0", 0, "the latest");
                store.confirmUpTo(store.offsets().max());

                assertEquals(records, verify(store).records());
            }
        }
    }

    @Test
    void saysWhatItLeavesOutWhileTheDispatchStalls() {
        try (MessageStore store = open(config(directory))) {
            fill(store, 10);
            long end = store.offsets().max();
            store.limitConfirmed(end);
            appendWithoutWaiting(store, "t0", 0, "not dispatched");

            ScrubStatus status = verify(store);

            assertFalse(status.isComplete());
            assertEquals(end, status.logBytes());
            assertEquals(store.offsets().max(), status.logBytesTotal());
            assertTrue(status.problem().contains("from offset '" + end + "'"), status.problem());
        }
    }

    /** Consumers who filter by tag never get to the record, so that reading does not reveal it. */
    @Test
    void restoresTheTagOfAQueueEntry() throws Exception {
        try (MessageStore store = open(config(directory))) {
            fill(store, 200);
        }
        VerifyFixture.flip(
                directory.resolve("consumequeue/t0/0/00000000000000000000"), 3 * 20 + 19);
        try (MessageStore store = open(config(directory))) {
            assertEquals(
                    List.of(FindingKind.QUEUE_DAMAGED),
                    verify(store).findings().stream().map(Finding::kind).toList());

            assertEquals(List.of(), verify(store).findings());
        }
    }

    @Test
    void raisesNoAlarmForTopicsThatAreDeletedMeanwhile() throws Exception {
        try (MessageStore store = open(config(directory))) {
            fill(store, 2000);
            store.scrub().verifyNow(200_000);
            awaitRunning(store);

            store.deleteTopic("t1").join();

            Awaitility.await().until(() -> !store.scrub().status().isRunning());
            ScrubStatus status = store.scrub().status();
            assertTrue(status.isComplete(), status.problem());
            assertEquals(List.of(), status.findings());
        }
    }

    /** The pauses of its rate put the expiry into the first file, a later one, or the search for stray entries. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void raisesNoAlarmForFilesThatExpireMeanwhile(int filesRead) {
        var config = config(directory).toBuilder().checkpointInterval(Duration.ofMillis(20));
        try (MessageStore store = open(config.build())) {
            for (int i = 0; i < 2000; i++) {
                store.append(message("t" + i % 3, i % 4, 0, "x".repeat(100), "KEYS\u0001key" + i));
            }
            awaitDispatched(store);
            store.scrub().verifyNow(300_000);
            Awaitility.await()
                    .until(() -> store.scrub().status().logBytes() > filesRead * 128L * 1024);

            store.retention().change(retention(1.0, Duration.ZERO));

            Awaitility.await()
                    .until(
                            () -> {
                                store.retention().requestExpired();
                                return store.offsets().min() > 0
                                        && !store.scrub().status().isRunning();
                            });
            ScrubStatus status = store.scrub().status();
            assertTrue(status.isComplete(), status.problem());
            assertEquals(List.of(), status.findings());
        }
    }

    /** A checkpoint writes an index file's links, header and mark one after the other. */
    @Test
    void raisesNoAlarmInTheMiddleOfACheckpoint() {
        var opened = new AtomicReference<MessageStore>();
        var statuses = new CopyOnWriteArrayList<ScrubStatus>();
        Action verify =
                () ->
                        Optional.ofNullable(opened.get())
                                .map(ScrubTest::verify)
                                .ifPresent(statuses::add);
        StoreFiles files = afterEachIndexFlush(verify);
        try (MessageStore store = openWithCheckpoints(files, new IndexConfig(true, 1000, 5000))) {
            opened.set(store);
            appendAndCheckpoint(store, 10);
            appendAndCheckpoint(store, 10);
            appendAndCheckpoint(store, 200); // only these are worth linking
            opened.set(null);
        }

        assertTrue(statuses.size() >= 6, statuses::toString);
        assertEquals(List.of(), statuses.stream().flatMap(s -> s.findings().stream()).toList());
    }

    /** A failed flush makes the index replace a file by one with another name. */
    @Test
    void raisesNoAlarmForAnIndexThatIsRebuiltMeanwhile() throws IOException {
        var failsOnce = new AtomicBoolean();
        var beforeReadingTheLog = new AtomicReference<Runnable>();
        StoreFiles failing =
                afterEachIndexFlush(
                        () -> {
                            if (failsOnce.getAndSet(false)) {
                                throw new IOException("Input/output error");
                            }
                        });
        StoreFiles files =
                new ForwardingFiles(failing) {
                    @Override
                    public StoreFile openToRead(Path path) throws IOException {
                        if (path.startsWith(directory.resolve("commitlog"))) {
                            Optional.ofNullable(beforeReadingTheLog.getAndSet(null))
                                    .ifPresent(Runnable::run);
                        }
                        return super.openToRead(path);
                    }
                };
        try (MessageStore store = openWithCheckpoints(files, new IndexConfig(true, 50, 40))) {
            appendAndCheckpoint(store, 50);
            List<Path> before = files.listFiles(directory.resolve("index"));
            Path newest = before.get(before.size() - 1);
            beforeReadingTheLog.set(
                    () -> {
                        failsOnce.set(true);
                        appendAndCheckpoint(store, 1);
                        Awaitility.await().until(() -> !files.exists(newest));
                    });

            ScrubStatus status = verify(store);

            assertFalse(files.exists(newest));
            assertTrue(status.isComplete(), status.problem());
            assertEquals(List.of(), status.findings());
        }
    }

    /** The folder of the first light queue is made before its checkpoint. */
    @Test
    void raisesNoAlarmForLightQueuesThatAreAboutToBegin() throws IOException {
        try (MessageStore store = open(config(directory))) {
            fill(store, 10);
            Files.createDirectories(
                    new StoreLayout(directory, directory.resolve("commitlog")).lightQueuesDir());

            assertEquals(List.of(), verify(store).findings());
        }
    }

    private interface Action {
        void run() throws IOException;
    }

    private MessageStore openWithCheckpoints(StoreFiles files, IndexConfig index) {
        var config =
                config(directory).toBuilder()
                        .checkpointInterval(Duration.ofMillis(20))
                        .index(index);
        return MessageStore.open(
                        config.build(), ArrivalListener.NONE, Clock.SYSTEM, files, Loops.threads())
                .start();
    }

    /** Each message has two entries in one chain. */
    private void appendAndCheckpoint(MessageStore store, int messages) {
        for (int i = 0; i < messages; i++) {
            store.append(message("t0", 0, 0, "body", "KEYS\u0001same same"));
        }
        Awaitility.await().until(() -> checkpointed() == store.offsets().max());
    }

    private StoreFiles afterEachIndexFlush(Action action) {
        return new ForwardingFiles(StoreFiles.onDisk()) {
            @Override
            public StoreFile create(Path path) throws IOException {
                return new ForwardingFile(super.create(path)) {
                    @Override
                    public void force() throws IOException {
                        super.force();
                        if (path.startsWith(directory.resolve("index"))) {
                            action.run();
                        }
                    }
                };
            }
        };
    }

    private long checkpointed() throws IOException {
        return StoreCheckpoint.read(StoreFiles.onDisk(), directory.resolve("checkpoint"))
                .found()
                .queuesOffset();
    }

    /** A table's file has another name for a moment while it is replaced. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void raisesNoAlarmForAFileThatIsReplacedMeanwhile(boolean seemsToExist) throws Exception {
        Path table =
                Files.writeString(
                        Files.createDirectory(directory.resolve("config")).resolve("a.json"), "{}");
        var replacing =
                new ForwardingFiles(StoreFiles.onDisk()) {
                    @Override
                    public boolean exists(Path path) {
                        return seemsToExist && path.equals(table);
                    }

                    @Override
                    public StoreFile openToRead(Path path) throws IOException {
                        return super.openToRead(path.resolveSibling("gone"));
                    }
                };
        var findings = new Findings(1, any -> {});
        var layout = new StoreLayout(directory, directory.resolve("commitlog"));

        new SmallFilesCheck(replacing, layout, findings, new ReadMeter(), any -> true).run(0, true);

        assertEquals(List.of(), findings.kept());
    }

    @Test
    void keepsToItsRateAndStopsWhenTold() throws Exception {
        try (MessageStore store = open(config(directory))) {
            fill(store, 2000);
            store.scrub().verifyNow(1000);
            awaitRunning(store);
            assertFalse(store.scrub().status().isComplete());

            store.scrub().stop();

            Awaitility.await().until(() -> !store.scrub().status().isRunning());
            assertEquals("it was stopped", store.scrub().status().problem());
        }
    }

    @Test
    void beginsByItselfOnceInEachPeriod() throws Exception {
        ScrubConfig often = new ScrubConfig(true, UNBOUNDED, Duration.ofMillis(200), any -> true);
        try (MessageStore store = open(config(directory).toBuilder().scrub(often).build())) {
            fill(store, 100);

            Awaitility.await().until(() -> store.scrub().status().run() >= 3);
        }
    }

    @Test
    void findsNothingInTheStoresOfThePeer() throws Exception {
        for (String name : new String[] {"clean-5.4.0", "killed-5.4.0", "variants-5.4.0"}) {
            Path root = SampleStore.unpack(name, directory.resolve(name));
            StoreConfig config = StoreConfig.at(root).sizes(1 << 20, 6000, 512 * 1024).build();
            try (MessageStore store = open(config)) {
                ScrubStatus status = verify(store);

                assertTrue(status.isComplete(), status.problem());
                assertEquals(List.of(), status.findings(), name);
            }
        }
    }

    private static ScrubStatus verify(MessageStore store) {
        long run = store.scrub().verifyNow(UNBOUNDED);
        Awaitility.await()
                .until(
                        () -> {
                            ScrubStatus now = store.scrub().status();
                            return now.run() >= run && !now.isRunning();
                        });
        return store.scrub().status();
    }

    private static void awaitRunning(MessageStore store) {
        Awaitility.await().until(() -> store.scrub().status().isRunning());
    }

    /** Gives the physical offset of one of the first messages. */
    private static long fill(MessageStore store, int messages) {
        long offset = 0;
        for (int i = 0; i < messages; i++) {
            long at =
                    append(store, "t" + i % 3, i % 4, "message " + i + "x".repeat(100))
                            .physicalOffset();
            offset = i == 9 ? at : offset;
        }
        awaitDispatched(store);
        return offset;
    }
}
