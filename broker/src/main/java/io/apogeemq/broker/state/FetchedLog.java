package io.apogeemq.broker.state;

import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * {@code config/fetchedFrom.json}: where the log of a starting master ended before it fetched more from its slaves. Its
 * tables lack the changes behind that, even if their files have no stamp. Exists until all of them have one.
 */
public final class FetchedLog {
    private final MessageStore store;
    private final Path path;
    private final JsonTable<Long> file;

    public FetchedLog(MessageStore store, Path configDir) {
        this.store = store;
        this.path = configDir.resolve("fetchedFrom.json");
        this.file = new JsonTable<>(store.smallFiles(), path, in -> in.requireLong("logEnd"));
    }

    /** Call before the log grows while the tables are not open. */
    public void begin() {
        long end = ownLogEnd();
        file.write(out -> out.beginObject().member("logEnd", end).endObject());
    }

    long ownLogEnd() {
        return Math.min(store.offsets().max(), file.loadIfReadable().orElse(Long.MAX_VALUE));
    }

    void end() {
        DurableFiles files = store.smallFiles();
        try {
            for (Path version : List.of(new AtomicFile(path).backupPath(), path)) {
                if (files.exists(version)) {
                    files.deleteDurably(version);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("'" + path + "' can't be deleted, check the disk", e);
        }
    }
}
