package io.apogeemq.store;

import static io.apogeemq.store.StoreFixture.append;
import static io.apogeemq.store.StoreFixture.awaitDispatched;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.copyTree;
import static io.apogeemq.store.StoreFixture.deleteTree;
import static io.apogeemq.store.StoreFixture.open;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.flush.FlushConfig;
import io.apogeemq.store.read.TimeBoundary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queue files that are damaged or outdated cost no message and no number: the log has them all. */
@Live
class QueueFileDamageTest {

    private static final int MESSAGES = 240; // five files of 50 entries
    private static final int ENTRY_BYTES = 20;

    @TempDir Path directory;
    private Path live;
    private Path killed;

    @BeforeEach
    void paths() {
        live = directory.resolve("live");
        killed = directory.resolve("killed");
    }

    @Test
    void findsOutAfterAKillThatAQueueIsShort() throws IOException {
        killAtRest();
        Path file = queueFile(killed, 0);
        for (int i = 1; i < 5; i++) {
            Files.delete(queueFile(killed, i));
        }
        truncate(file, 143);

        try (MessageStore store = open(config(killed))) {
            assertEquals(messages(0, MESSAGES), bodies(store, "t", 0, 0));
            assertEquals(MESSAGES, append(store, "t", 0, "m" + MESSAGES).queueOffset());
            assertEquals(messages(0, MESSAGES + 1), bodies(store, "t", 0, 0));
        }
    }

    @Test
    void findsOutAfterAKillThatAQueueIsOlderThanTheOthers() throws IOException {
        killAtRest();
        Path older = directory.resolve("older");
        Files.copy(queueFile(killed, 4), older);
        int more = 5;
        try (MessageStore store = open(frequentCheckpoints(killed))) {
            appendAll(store, MESSAGES, MESSAGES + more);
            awaitCheckpoint(killed, store);
            deleteTree(live);
            copyTree(killed, live);
        }
        Files.copy(older, queueFile(live, 4), StandardCopyOption.REPLACE_EXISTING);

        try (MessageStore store = open(config(live))) {
            assertEquals(messages(0, MESSAGES + more), bodies(store, "t", 0, 0));
            assertEquals(MESSAGES + more, append(store, "t", 0, "next").queueOffset());
        }
    }

    @Test
    void aDamagedTagHashHidesNoMessageFromAFilter() throws IOException {
        try (MessageStore store = open(config(live))) {
            for (int i = 0; i < MESSAGES; i++) {
                String tag = i % 2 == 0 ? "paid" : "sent";
                store.append(
                        StoreFixture.message("t", 0, 0, "m" + i, "TAGS\u0001" + tag + "\u0002"));
            }
            StoreFixture.awaitDispatched(store);
        }
        try (FileChannel file = FileChannel.open(queueFile(live, 1), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {0x55}), 4 * ENTRY_BYTES + 17);
            file.write(ByteBuffer.allocate(Long.BYTES), 8 * ENTRY_BYTES + 12);
        }

        try (MessageStore store = open(config(live))) {
            QueueCursor cursor = store.queues().cursor("t", 0, 0);
            var found = new AtomicInteger();
            while (cursor.offset() < MESSAGES) {
                cursor.next(
                        32,
                        1 << 20,
                        hash -> hash == "paid".hashCode(),
                        it -> found.addAndGet(it.messages()));
            }
            assertEquals(MESSAGES / 2, found.get());
        }
    }

    @Test
    void restoresZeroedEntriesWhenTheyAreReadAndNamesThemOnce() throws IOException {
        fill();
        zero(queueFile(live, 1), 7, 40);

        try (CapturedLog log = new CapturedLog();
                MessageStore store = open(config(live))) {
            assertEquals(messages(50, MESSAGES), bodies(store, "t", 0, 50));
            assertEquals(messages(0, MESSAGES), bodies(store, "t", 0, 0));
            assertEquals(
                    List.of(
                            "queue file is damaged or outdated, restoring entries from the log"
                                    + " file="
                                    + queueFile(live, 1)
                                    + " from=57 to=90"),
                    log.warnings());
        }
        try (CapturedLog log = new CapturedLog();
                MessageStore store = open(config(live))) {
            assertEquals(messages(0, MESSAGES), bodies(store, "t", 0, 0));
            assertEquals(List.of(), log.warnings(), "they were written");
        }
    }

    @Test
    void servesNoMessagesOfAnotherQueueFromSwappedFiles() throws IOException {
        try (MessageStore store = open(config(live))) {
            for (int i = 0; i < 60; i++) {
                append(store, "t", 0, "m" + i);
                append(store, "t", 1, "other" + i);
                append(store, "u", 0, "more" + i);
            }
        }
        Path first = queueFile(live, 0);
        Path second = live.resolve("consumequeue/u/0/00000000000000000000");
        Path aside = directory.resolve("aside");
        Files.move(first, aside);
        Files.move(second, first);
        Files.move(aside, second);

        try (MessageStore store = open(config(live))) {
            assertEquals(messages(0, 60), bodies(store, "t", 0, 0));
            assertEquals(60, bodies(store, "u", 0, 0).size());
            assertEquals("more7", bodies(store, "u", 0, 7).get(0));
        }
    }

    @Test
    void restoresFilesThatAreDamagedWhileTheStoreIsOpen() throws IOException {
        fill();

        try (MessageStore store = open(config(live))) {
            zero(queueFile(live, 0), 0, 50);
            truncate(queueFile(live, 1), 33);
            zero(queueFile(live, 4), 10, 40);
            assertEquals(messages(0, MESSAGES), bodies(store, "t", 0, 0));
            assertEquals(MESSAGES, append(store, "t", 0, "next").queueOffset());
        }
    }

    /** Its length leads nowhere, so there is nothing whose checksum could be wrong. */
    @Test
    void reportsARecordWhoseLengthIsDestroyed() throws IOException {
        long damaged;
        try (MessageStore store = open(config(live))) {
            appendAll(store, 0, 5);
            damaged = append(store, "t", 0, "damaged").physicalOffset();
            appendAll(store, 6, 10);
        }
        Path file = live.resolve("commitlog/00000000000000000000");
        overwrite(file, damaged, new byte[] {0x7F, 1, 2, 3});

        try (CapturedLog log = new CapturedLog();
                MessageStore store = open(config(live))) {
            assertEquals(9, bodies(store, "t", 0, 0).size());
            assertEquals(1, store.stats().damagedRecords());
            String place = "file=" + file + " physicalOffset=" + damaged;
            assertTrue(
                    log.warnings().stream().anyMatch(line -> line.endsWith(place)),
                    () -> log.warnings().toString());
        }
    }

    @Test
    void startsWhenAQueueAndTheLogFileWithItsEndAreLost() throws IOException {
        try (MessageStore store = open(config(live))) {
            append(store, "t", 0, "m0");
            appendOthers(store); // into the second log file
            append(store, "t", 0, "m1");
            appendOthers(store); // into the third
        }
        Files.delete(live.resolve("commitlog/00000000000000131072"));
        deleteTree(live.resolve("consumequeue/t"));

        numbersAreNotGivenAgain();
    }

    @Test
    void givesNoNumberAgainWhenAQueueAndItsLastRecordAreLost() throws IOException {
        long last;
        try (MessageStore store = open(config(live))) {
            append(store, "t", 0, "m0");
            last = append(store, "t", 0, "m1").physicalOffset();
            append(store, "other", 0, "behind it");
        }
        overwrite(live.resolve("commitlog/00000000000000000000"), last + 4, new byte[4]);
        deleteTree(live.resolve("consumequeue/t"));

        numbersAreNotGivenAgain();
    }

    @Test
    void saysThatConsumersMayBeAheadOfALogWhoseLastRecordIsDamaged() throws IOException {
        long last;
        try (MessageStore store = open(config(live))) {
            append(store, "t", 0, "m0");
            last = append(store, "t", 0, "m1").physicalOffset();
        }
        overwrite(live.resolve("commitlog/00000000000000000000"), last + 4, new byte[4]);
        deleteTree(live.resolve("consumequeue/t")); // so that the log is read

        try (MessageStore store = open(config(live))) {
            assertEquals(1, store.maxOffset("t", 0));
            assertTrue(store.mayHaveLostMessages());
        }
    }

    @Test
    void findsAMessageByTimeThoughItsEntryIsFarFromOthersInTheLog() throws IOException {
        ManualClock clock = new ManualClock(1000);
        try (MessageStore store =
                MessageStore.open(config(live), ArrivalListener.NONE, clock).start()) {
            append(store, "t", 0, "m0");
            for (int i = 0; i < 70; i++) {
                appendOthers(store); // more than is read at once
            }
            for (int i = 1; i < 5; i++) {
                clock.advanceMillis(10);
                append(store, "t", 0, "m" + i);
            }
        }
        zero(queueFile(live, 0), 1, 4);

        try (CapturedLog log = new CapturedLog();
                MessageStore store = open(config(live))) {
            assertEquals(1, store.offsetByTime("t", 0, 1010, TimeBoundary.LOWER));
            assertEquals(1, log.warnings().size(), () -> log.warnings().toString());
        }
    }

    @Test
    void isEmptyWhenTheMessagesOfALostFileHaveExpired() throws IOException {
        try (MessageStore store = open(config(live))) {
            appendAll(store, 0, 60);
            appendOthers(store);
        }
        Files.delete(live.resolve("commitlog/00000000000000000000"));
        Files.delete(queueFile(live, 1));
        Files.write(live.resolve("checkpoint"), new byte[] {1, 2, 3});

        try (MessageStore store = open(config(live))) {
            assertEquals(60, store.minOffset("t", 0));
            assertEquals(60, store.maxOffset("t", 0));
        }
    }

    /** A little more than a log file holds. */
    private static void appendOthers(MessageStore store) {
        for (int i = 0; i < 9; i++) {
            append(store, "other", 0, "x".repeat(15_000));
        }
    }

    /** The queue had two messages, of which the second is lost. */
    private void numbersAreNotGivenAgain() throws IOException {
        try (MessageStore store = open(config(live))) {
            assertEquals(2, store.maxOffset("t", 0));
            assertEquals(List.of("m0"), bodies(store, "t", 0, 0));
            assertEquals(2, append(store, "t", 0, "m2").queueOffset());
            assertEquals(List.of("m0", "m2"), bodies(store, "t", 0, 0));
        }
    }

    @Test
    void keepsADeletedTopicDeletedWhenAllQueuesAreRebuilt() throws IOException {
        try (MessageStore store = open(frequentCheckpoints(live))) {
            appendAll(store, 0, 30);
            append(store, "other", 0, "stays");
            store.deleteTopic("t").join();
            awaitCheckpoint(live, store);
            copyTree(live, killed);
        }
        deleteTree(killed.resolve("consumequeue"));
        Files.delete(killed.resolve("checkpoint"));

        try (MessageStore store = open(config(killed))) {
            assertEquals(List.of("stays"), bodies(store, "other", 0, 0));
            assertEquals(List.of(), bodies(store, "t", 0, 0));
            assertEquals(30, append(store, "t", 0, "new").queueOffset());
            assertEquals(List.of("new"), bodies(store, "t", 0, 30));
        }
    }

    private void fill() {
        try (MessageStore store = open(config(live))) {
            appendAll(store, 0, MESSAGES);
        }
    }

    /** A store that was killed after everything had got to disk, and was never stopped. */
    private void killAtRest() throws IOException {
        try (MessageStore store = open(frequentCheckpoints(live))) {
            appendAll(store, 0, MESSAGES);
            awaitCheckpoint(live, store);
            copyTree(live, killed);
        }
    }

    private static StoreConfig frequentCheckpoints(Path root) {
        return config(root).toBuilder()
                .checkpointInterval(Duration.ofMillis(10))
                .flush(FlushConfig.sync())
                .build();
    }

    /** Waits until the checkpoint and the lengths of the queues are on disk. */
    private static void awaitCheckpoint(Path root, MessageStore store) {
        awaitDispatched(store);
        long end = store.offsets().max();
        Awaitility.await()
                .until(
                        () ->
                                longIn(root.resolve("checkpoint"), 272) == end
                                        && longIn(root.resolve("queues"), 8) == end);
    }

    private static long longIn(Path file, int position) throws IOException {
        return Files.exists(file)
                ? ByteBuffer.wrap(Files.readAllBytes(file)).getLong(position)
                : -1;
    }

    private static void appendAll(MessageStore store, int from, int to) {
        for (int i = from; i < to; i++) {
            append(store, "t", 0, "m" + i);
        }
    }

    private static List<String> messages(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "m" + i).toList();
    }

    private static Path queueFile(Path root, int number) {
        return root.resolve(String.format("consumequeue/t/0/%020d", number * 1000));
    }

    private static void zero(Path file, int fromEntry, int toEntry) throws IOException {
        overwrite(
                file,
                (long) fromEntry * ENTRY_BYTES,
                new byte[(toEntry - fromEntry) * ENTRY_BYTES]);
    }

    private static void overwrite(Path file, long at, byte[] bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes), at);
        }
    }

    private static void truncate(Path file, long length) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(length);
        }
    }
}
