package io.apogeemq.store;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static io.apogeemq.store.StoreFixture.append;
import static io.apogeemq.store.StoreFixture.awaitDispatched;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.open;
import static io.apogeemq.store.StoreFixture.syncConfig;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfirmedOffsetTest {

    @TempDir private Path root;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acknowledgementsAndConsumersWaitForReplicas(boolean isSync) {
        try (MessageStore store = open(isSync ? syncConfig(root) : config(root))) {
            long first = append(store, "t", 0, "one").physicalOffset();
            store.confirmed()
                    .reach(store.offsets().max())
                    .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join();
            awaitDispatched(store);

            store.confirmUpTo(first);
            long end = append(store, "t", 0, "two").physicalOffset() + 1;
            long all = store.offsets().max();
            CompletableFuture<Void> acknowledged = store.confirmed().reach(all);
            store.flushed().reach(all).orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();

            assertEquals(end - 1, store.confirmed().value(), "it never goes back");
            assertFalse(acknowledged.isDone());
            assertEquals(List.of("one"), bodies(store, "t", 0, 0));

            store.confirmUpTo(all);
            acknowledged.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
            awaitDispatched(store);
            assertEquals(List.of("one", "two"), bodies(store, "t", 0, 0));
        }
    }

    @Test
    void closesCleanlyWithMessagesThatNoReplicaHas() {
        CompletableFuture<Void> acknowledged;
        try (MessageStore store = open(config(root))) {
            store.confirmUpTo(0);
            append(store, "t", 0, "one");
            acknowledged = store.confirmed().reach(store.offsets().max());
        }
        assertTrue(acknowledged.isCompletedExceptionally());

        try (MessageStore store = open(config(root))) {
            assertEquals(0, store.recordsScannedAtOpen());
            assertEquals(List.of("one"), bodies(store, "t", 0, 0));
        }
    }
}
