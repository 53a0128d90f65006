package io.apogeemq.broker.storage.backup;

import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

/** A file with the hours for which the first broker on a restored store must keep messages. */
public final class RestoredRetention {
    private RestoredRetention() {}

    private static Path in(Path storeDir) {
        return storeDir.resolve("restoredRetention");
    }

    public static void write(DurableFiles files, Path storeDir, long hours) throws IOException {
        files.writeForced(in(storeDir), (hours + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Deletes the file once a broker keeps that long, because an operator may lower the setting later.
     *
     * @throws StoreException if the broker would not
     */
    public static void require(DurableFiles files, Path storeDir, Duration fileReservedTime) {
        Path file = in(storeDir);
        if (!files.exists(file)) {
            return;
        }
        try {
            String hours =
                    new String(files.read(file).orElseThrow(), StandardCharsets.UTF_8).strip();
            if (fileReservedTime.toHours() < Long.parseLong(hours)) {
                throw new StoreException(
                        "the restored messages of '%s' would expire early: set fileReservedTime=%s, or delete '%s' to let them expire"
                                .formatted(storeDir, hours, file));
            }
            files.delete(file);
        } catch (IOException | NumberFormatException e) {
            throw new StoreException(
                    "'" + file + "' can't be used: check fileReservedTime, and delete that file",
                    e);
        }
    }
}
