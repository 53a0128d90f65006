package io.apogeemq.admin.mqstore;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.dispatch.ArrivalListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Rebuilds all derived files from the log by opening the store like a broker. */
final class Rebuild {
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private Rebuild() {}

    /** A new quarantine directory in the store. */
    static Path quarantine(Path store) {
        Path parent = store.resolve("quarantine");
        String name = NAME.format(Instant.now());
        Path directory = parent.resolve(name);
        for (int i = 2; Files.exists(directory); i++) {
            directory = parent.resolve(name + "-" + i);
        }
        return directory;
    }

    /**
     * Opens and closes the store. Releases the lock first; a broker that takes it in between
     * rebuilds the files as well.
     *
     * @return number of records read
     */
    static long run(StoreCall call) throws IOException {
        StoreConfig config = call.config();
        call.unlock();
        try (MessageStore store = MessageStore.open(config, ArrivalListener.NONE, Clock.SYSTEM)) {
            return store.recordsScannedAtOpen();
        }
    }
}
