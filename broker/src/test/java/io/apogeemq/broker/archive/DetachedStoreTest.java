package io.apogeemq.broker.archive;

import static io.apogeemq.broker.archive.ArchivingBroker.until;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.archive.ArchiveLocation;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class DetachedStoreTest {

    /** To open a named pipe blocks until somebody writes to it, as a frozen server does. */
    @Test
    void reportsAFrozenArchiveWhileItsCallStillWaits(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("object");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        var clock = new ManualClock();
        try (var store =
                new DetachedStore(new ArchiveLocation(folder.toString(), "", "", true), clock)) {
            clock.advance(Duration.ofHours(1));
            assertEquals(Optional.empty(), store.silence());

            new Thread(new FutureTask<>(() -> store.read("object", 0, 1))).start();
            until(
                    () -> {
                        clock.advance(Duration.ofSeconds(1));
                        return store.silence().orElse("").contains("has not answered");
                    });

            until(
                    () -> {
                        new RandomAccessFile(pipe.toFile(), "rw").close();
                        return store.silence().isEmpty();
                    });
        }
    }
}
