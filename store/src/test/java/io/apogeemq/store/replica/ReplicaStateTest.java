package io.apogeemq.store.replica;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static io.apogeemq.store.StoreFixture.append;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.copyTree;
import static io.apogeemq.store.StoreFixture.open;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.store.MessageStore;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.queue.ConsumeQueueEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What replicas need besides the log: deleted topics, and next offsets of empty queues. */
class ReplicaStateTest {

    @TempDir private Path root;

    @Test
    void deletesOnlyTheMessagesBeforeTheDeletion() throws IOException {
        try (MessageStore store = open(config(root.resolve("store")))) {
            append(store, "t", 0, "old");
            append(store, "t", 1, "old");
            long below = append(store, "other", 0, "kept").physicalOffset();
            append(store, "t", 0, "new");

            store.deleteTopicBelow("t", below)
                    .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join();

            isDeleted(store);
            assertEquals(Map.of("t", below), store.deletedTopics());
            copyTree(root.resolve("store"), root.resolve("killed"));
            assertEquals(2, append(store, "t", 0, "newer").queueOffset());
        }
        try (MessageStore killed = open(config(root.resolve("killed")))) {
            isDeleted(killed);
            assertEquals(2, append(killed, "t", 0, "newer").queueOffset());
            assertEquals(1, append(killed, "t", 1, "newer").queueOffset());
        }
    }

    /** The list of queues is older than the first message of the new topic, which a power cut then takes. */
    @Test
    void keepsADeletionWhenTheLogLosesTheNewerMessages() throws IOException {
        try (MessageStore store = open(config(root.resolve("store")))) {
            append(store, "t", 0, "listed");
        }
        long end;
        try (MessageStore store = open(config(root.resolve("store")))) {
            append(store, "t", 0, "old");
            long below = append(store, "other", 0, "kept").physicalOffset();
            end = append(store, "t", 0, "new").physicalOffset();
            store.deleteTopicBelow("t", below)
                    .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join();
            copyTree(root.resolve("store"), root.resolve("cut"));
        }
        new ClosedStore(config(root.resolve("cut")), StoreFiles.onDisk()).truncate(end);

        try (MessageStore cut = open(config(root.resolve("cut")))) {
            assertFalse(cut.hasQueue("t", 0));
            assertEquals(2, append(cut, "t", 0, "newer").queueOffset());
        }
    }

    /** The file of a queue with newer messages still has the entries of the deleted ones. */
    @Test
    void restoresNoDamagedEntryOfADeletedMessage() throws IOException {
        long below;
        try (MessageStore store = open(config(root.resolve("store")))) {
            for (int i = 0; i < 5; i++) {
                append(store, "t", 0, "old");
            }
            below = append(store, "t", 0, "new").physicalOffset();
        }
        try (MessageStore store = open(config(root.resolve("store")))) {
            store.deleteTopicBelow("t", below)
                    .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join();
            copyTree(root.resolve("store"), root.resolve("killed"));
        }
        Path file = root.resolve("killed/consumequeue/t/0/00000000000000000000");
        byte[] entries = Files.readAllBytes(file);
        Arrays.fill(entries, 3 * ConsumeQueueEntry.BYTES, 5 * ConsumeQueueEntry.BYTES, (byte) 0);
        Files.write(file, entries);

        try (MessageStore store = open(config(root.resolve("killed")))) {
            assertEquals(List.of("new"), bodies(store, "t", 0, store.minOffset("t", 0)));
        }
    }

    private static void isDeleted(MessageStore store) {
        assertEquals(1, store.minOffset("t", 0));
        assertEquals(List.of("new"), bodies(store, "t", 0, 1));
        assertFalse(store.hasQueue("t", 1));
        assertEquals(List.of("kept"), bodies(store, "other", 0, 0));
    }

    @Test
    void keepsRaisedOffsetsOfEmptyQueues() throws IOException {
        try (MessageStore store = open(config(root.resolve("store")))) {
            append(store, "t", 0, "one");

            store.raiseNextOffsets(
                    List.of(new NextOffset("t", 1, 70), new NextOffset("empty", 2, 5)));
            store.raiseNextOffsets(List.of(new NextOffset("t", 1, 60)));

            copyTree(root.resolve("store"), root.resolve("killed"));
        }
        try (MessageStore killed = open(config(root.resolve("killed")))) {
            assertEquals(1, killed.nextOffset("t", 0));
            assertEquals(70, killed.nextOffset("t", 1));
            assertEquals(5, append(killed, "empty", 2, "first").queueOffset());
        }
    }
}
