package io.apogeemq.store;

import static io.apogeemq.store.StoreFixture.appendWithoutWaiting;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.message;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.BatchOutcome;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Under light traffic, the thread that publishes a message also makes it visible. */
@Live
class EarlyEntriesTest {

    private final HandLoops loops = new HandLoops("dispatch");
    private final List<String> arrivals = new ArrayList<>();
    private final ArrivalListener listener =
            (topic, queueId, queueOffset, tagsCode, time) -> arrivals.add(topic + queueOffset);

    @TempDir Path directory;

    @Test
    void showsAMessageWithoutTheDispatchThreadAndAnnouncesItOnce() {
        try (MessageStore store = openWithQueue()) {
            publish(store, "t", "early");

            assertEquals(List.of("first", "early"), bodies(store, "t", 0, 0));
            assertEquals(List.of("t0", "t1"), arrivals);

            loops.run("dispatch");

            assertEquals(store.offsets().max(), store.offsets().dispatched());
            assertEquals(List.of("first", "early"), bodies(store, "t", 0, 0));
            assertEquals(List.of("t0", "t1"), arrivals);
        }
    }

    @Test
    void announcesEachMessageOfALongBatchOnceItIsConfirmed() {
        List<String> sent = IntStream.rangeClosed(1, 120).mapToObj(i -> "t" + i).toList();
        try (MessageStore store = openWithQueue()) {
            arrivals.clear();
            store.limitConfirmed(store.offsets().max());
            var stored =
                    (BatchOutcome.Appended) store.appendBatch(StoreFixture.batch("t", 0, sent));

            store.limitConfirmed(stored.physicalOffsets()[100] + 1);
            store.confirm();
            loops.run("dispatch");
            assertEquals(sent.subList(0, 100), bodies(store, "t", 0, 1));
            assertEquals(sent.subList(0, 100), arrivals);

            store.limitConfirmed(stored.endOffset());
            store.confirm();
            loops.run("dispatch");
            assertEquals(sent, bodies(store, "t", 0, 1));
            assertEquals(sent, arrivals);
        }
    }

    @Test
    void leavesANewQueueAndAllBehindItToTheDispatchThread() {
        try (MessageStore store = openWithQueue()) {
            publish(store, "new", "one");
            publish(store, "t", "behind");

            assertEquals(List.of("t0"), arrivals);

            loops.run("dispatch");

            assertEquals(List.of("t0", "new0", "t1"), arrivals);
        }
    }

    @Test
    void showsNothingThatReplicasHaveNotConfirmed() {
        try (MessageStore store = openWithQueue()) {
            store.limitConfirmed(store.offsets().max() + 1);

            publish(store, "t", "unconfirmed");

            assertEquals(List.of("first"), bodies(store, "t", 0, 0));
        }
    }

    @Test
    void theThreadThatConfirmsShowsWhatReplicasHaveAndNoMore() {
        try (MessageStore store = openWithQueue()) {
            store.limitConfirmed(store.offsets().max());
            publish(store, "t", "reported");
            long reported = store.offsets().max();
            publish(store, "t", "unconfirmed");

            store.limitConfirmed(reported);
            store.confirm();

            assertEquals(List.of("first", "reported"), bodies(store, "t", 0, 0));
            assertEquals(List.of("t0", "t1"), arrivals);
        }
    }

    @Test
    void deletesWithItsTopicWhatWasShownEarly() {
        try (MessageStore store = openWithQueue()) {
            CompletableFuture<Void> deleted = store.deleteTopic("t");
            publish(store, "t", "early");

            loops.run("dispatch");
            deleted.join();

            assertEquals(0, store.maxOffset("t", 0));
            assertEquals(List.of("t0", "t1"), arrivals);
        }
    }

    @Test
    void indexesAfterACrashWhatWasOnlyShown() throws IOException {
        Path crashed = directory.resolve("crashed");
        try (MessageStore store = openWithQueue()) {
            publish(store, "t", "early");
            StoreFixture.copyTree(directory.resolve("live"), crashed);
        }

        try (MessageStore store = StoreFixture.open(config(crashed))) {
            assertEquals(List.of("first", "early"), bodies(store, "t", 0, 0));
            KeyedStore.awaitIndexed(store);
            assertTrue(isFound(store, "early"));
        }
    }

    @Test
    void findsByKeyWhatConsumersCanRead() throws InterruptedException {
        Semaphore shown = new Semaphore(0);
        ArrivalListener counting = (topic, queueId, queueOffset, tagsCode, time) -> shown.release();
        try (MessageStore store =
                MessageStore.open(config(directory), counting, Clock.SYSTEM).start()) {
            KeyedStore.awaitIndexed(store);
            for (int i = 0; i < 100; i++) {
                publish(store, "t", "key" + i);
                assertTrue(shown.tryAcquire(20, TimeUnit.SECONDS));

                assertTrue(isFound(store, "key" + i), "key" + i);
            }
        }
    }

    @Test
    void findsByItsOffsetWhatWasOnlyShown() {
        try (MessageStore store = openWithQueue()) {
            publish(store, "t", "early");
            long second = store.offsets().max();
            publish(store, "t", "sent back");

            store.message(second).orElseThrow().close();
            assertTrue(store.offsets().dispatched() < second);
        }
    }

    @Test
    void announcesEachMessageOnceAndInOrderWhilePublishersRaceWithTheDispatchThread() {
        int publishers = 3;
        int messages = 2000;
        List<BlockingQueue<Long>> announced =
                Stream.<BlockingQueue<Long>>generate(LinkedBlockingQueue::new)
                        .limit(publishers)
                        .toList();
        ArrivalListener noting =
                (topic, queueId, queueOffset, tagsCode, time) ->
                        announced.get(queueId).add(queueOffset);
        ExecutorService threads = Executors.newFixedThreadPool(publishers);
        try (MessageStore store =
                MessageStore.open(config(directory), noting, Clock.SYSTEM).start()) {
            IntStream.range(0, publishers)
                    .mapToObj(
                            id ->
                                    CompletableFuture.runAsync(
                                            () ->
                                                    publishEach(
                                                            store, id, messages, announced.get(id)),
                                            threads))
                    .toList()
                    .forEach(CompletableFuture::join);

            // Nobody wakes the dispatch thread for the last ones.
            store.dispatched().reach(store.offsets().max(), Duration.ofSeconds(20)).join();
            assertTrue(announced.stream().allMatch(BlockingQueue::isEmpty));
        } finally {
            threads.shutdown();
        }
    }

    /** Waits for each announcement, so that no later message can make up for a lost wake-up. */
    private static void publishEach(
            MessageStore store, int queueId, int messages, BlockingQueue<Long> announced) {
        for (long offset = 0; offset < messages; offset++) {
            store.stage(message("t", queueId, 0, "body", ""), new AppendReceipt());
            store.publish();
            assertEquals(offset, assertDoesNotThrow(() -> announced.poll(20, TimeUnit.SECONDS)));
        }
    }

    private MessageStore openWithQueue() {
        StoreConfig config = config(directory.resolve("live"));
        MessageStore store =
                MessageStore.open(config, listener, Clock.SYSTEM, StoreFiles.onDisk(), loops)
                        .start();
        appendWithoutWaiting(store, "t", 0, "first");
        loops.run("dispatch");
        return store;
    }

    /** The body is the message's key, too. */
    private static void publish(MessageStore store, String topic, String body) {
        store.stage(message(topic, 0, 0, body, "KEYS\1" + body + "\2"), new AppendReceipt());
        store.publish();
    }

    private static boolean isFound(MessageStore store, String key) {
        return !KeyedStore.find(store, "t", key).isEmpty();
    }
}
