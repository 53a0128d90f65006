package io.apogeemq.store;

import static io.apogeemq.store.StoreFixture.append;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.open;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store that has opened takes messages, however its log folder came to be, or it says that it has stopped. */
@Live
class CopiedLogTest {
    private static final int FILE_BYTES = 128 * 1024;

    @TempDir Path root;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void anEmptyFileBehindTheEndOfACleanLogIsRemoved(int number) throws IOException {
        try (MessageStore store = open(config(root))) {
            append(store, "t", 0, "before");
        }
        Files.write(logFile(number), new byte[FILE_BYTES]);

        try (MessageStore store = open(config(root))) {
            append(store, "t", 0, "after");
            StoreFixture.awaitDispatched(store);

            assertEquals(List.of("before", "after"), bodies(store, "t", 0, 0));
        }
    }

    @Test
    void aFileWithMessagesBehindTheEndIsNotDeleted(@TempDir Path other) throws IOException {
        try (MessageStore store = open(config(root));
                MessageStore longer = open(config(other))) {
            append(store, "t", 0, "before");
            for (int i = 0; i < 20; i++) {
                append(longer, "t", 0, "x".repeat(10_000));
            }
        }
        Files.copy(other.resolve(root.relativize(logFile(1))), logFile(1));

        try (MessageStore store = open(config(root))) {
            append(store, "u", 0, "after");
            StoreFixture.awaitDispatched(store);

            assertEquals(List.of("after"), bodies(store, "u", 0, 0));
        }
        assertTrue(Files.exists(logFile(1)));
    }

    @Test
    void anyExceptionOfAWriteStopsTheStore() {
        var fails = new AtomicBoolean();
        var files =
                new ForwardingFiles(StoreFiles.onDisk()) {
                    @Override
                    public StoreFile open(Path path) throws IOException {
                        return new ForwardingFile(super.open(path)) {
                            @Override
                            public void write(ByteBuffer source, long position) throws IOException {
                                if (path.equals(logFile(0))
                                        && source.get(source.position() + 4) != 0
                                        && fails.getAndSet(false)) {
                                    throw new IllegalArgumentException("Negative position");
                                }
                                super.write(source, position);
                            }
                        };
                    }
                };
        try (MessageStore store = open(config(root))) {
            append(store, "t", 0, "before");
        }
        try (MessageStore store = KeyedStore.open(config(root), Clock.SYSTEM, files)) {
            fails.set(true);
            store.append(StoreFixture.message("t", 0, "lost"));

            var state = assertInstanceOf(StoreState.NotWritable.class, store.state());
            assertEquals(RefusalReason.FAIL_STOP, state.reason());
        }
    }

    private Path logFile(int number) {
        return root.resolve("commitlog").resolve("%020d".formatted((long) number * FILE_BYTES));
    }
}
