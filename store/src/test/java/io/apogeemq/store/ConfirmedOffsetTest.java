package io.apogeemq.store;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static io.apogeemq.store.StoreFixture.appendWithoutWaiting;
import static io.apogeemq.store.StoreFixture.awaitDispatched;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.open;
import static io.apogeemq.store.StoreFixture.syncConfig;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.replica.ConfirmedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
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
            long first = appendWithoutWaiting(store, "t", 0, "one").physicalOffset();
            store.confirmed()
                    .reach(store.offsets().max())
                    .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join();
            awaitDispatched(store);

            store.confirmUpTo(first);
            long end = appendWithoutWaiting(store, "t", 0, "two").physicalOffset() + 1;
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
    void aFailedFlushIsStillDue() throws IOException {
        AtomicBoolean fails = new AtomicBoolean();
        StoreFiles files =
                new ForwardingFiles(StoreFiles.onDisk()) {
                    @Override
                    public StoreFile open(Path path) throws IOException {
                        if (fails.getAndSet(false)) {
                            throw new IOException("Too many open files");
                        }
                        return super.open(path);
                    }
                };
        try (var file = new ConfirmedFile(files, root.resolve("confirmed"), 0)) {
            file.create();
            file.advance(7);
            fails.set(true);

            file.flush();
            assertTrue(file.needsFlush());
            file.flush();
            assertFalse(file.needsFlush());
        }
    }

    @Test
    void anInterruptDuringAWriteLosesNoConfirmedOffset() throws IOException {
        AtomicBoolean interrupts = new AtomicBoolean(true);
        StoreFiles files =
                new ForwardingFiles(StoreFiles.onDisk()) {
                    @Override
                    public StoreFile open(Path path) throws IOException {
                        return new ForwardingFile(super.open(path)) {
                            @Override
                            public void write(ByteBuffer source, long position) throws IOException {
                                if (interrupts.getAndSet(false)) {
                                    Thread.currentThread().interrupt();
                                }
                                super.write(source, position);
                            }
                        };
                    }
                };
        try (var file = new ConfirmedFile(files, root.resolve("confirmed"), 0)) {
            file.create();
            file.advance(7);

            assertTrue(Thread.interrupted());
            assertEquals(7, ConfirmedFile.read(files, file.path()));
        }
    }

    @Test
    void closesCleanlyWithMessagesThatNoReplicaHas() {
        CompletableFuture<Void> acknowledged;
        try (MessageStore store = open(config(root))) {
            store.confirmUpTo(0);
            appendWithoutWaiting(store, "t", 0, "one");
            acknowledged = store.confirmed().reach(store.offsets().max());
        }
        assertTrue(acknowledged.isCompletedExceptionally());

        try (MessageStore store = open(config(root))) {
            assertEquals(0, store.recordsScannedAtOpen());
            assertEquals(List.of("one"), bodies(store, "t", 0, 0));
        }
    }
}
