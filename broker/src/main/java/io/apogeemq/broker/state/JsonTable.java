package io.apogeemq.broker.state;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of {@code config/}: a table in RocketMQ's format, replaced atomically and durably. If
 * the file is damaged the previous version is used; the broker never silently starts with an empty
 * table.
 *
 * <p>Threads: confined to one thread at a time. Not for io threads.
 *
 * @param <T> the table in memory
 */
public final class JsonTable<T> {
    private static final Logger log = LoggerFactory.getLogger(JsonTable.class);

    private final DurableFiles files;
    private final AtomicFile file;
    private final Function<JsonObject, T> read;
    private boolean wasNewest;
    private volatile int bytes;

    /**
     * @param files file operations of the store, which has a reserve for a full disk
     * @param read parses the table; any exception means that the file is damaged
     */
    public JsonTable(DurableFiles files, Path file, Function<JsonObject, T> read) {
        this.files = files;
        this.file = new AtomicFile(files, file);
        this.read = read;
    }

    /**
     * Loads the table; empty if it was never written.
     *
     * @throws MqException (fault) if there are files but no readable version
     */
    public Optional<T> load() {
        try {
            AtomicReference<T> table = new AtomicReference<>(); // the last version parsed
            boolean exists = file.read(content -> parse(content, table)).isPresent();
            wasNewest = files.exists(file.path()); // a damaged one was moved aside
            return exists ? Optional.of(table.get()) : Optional.empty();
        } catch (IOException e) {
            throw new MqException(ErrorCategory.FAULT, e.getMessage(), e);
        }
    }

    /**
     * Like {@link #load}, but also empty if no version is readable: for tables that can be rebuilt.
     * Unreadable files are moved aside.
     *
     * @throws MqException (fault) if this process may not read the file, which is no damage
     */
    public Optional<T> loadIfReadable() {
        try {
            return load();
        } catch (MqException e) {
            if (e.getCause() instanceof AccessDeniedException) {
                throw e;
            }
            log.error(
                    "no version of the table can be read, continuing without it file={}",
                    file.path(),
                    e);
            file.moveAway();
            wasNewest = false;
            return Optional.empty();
        }
    }

    /** Whether {@link #load} found the latest version, not the previous one or none. */
    public boolean wasNewest() {
        return wasNewest;
    }

    /**
     * Writes the table.
     *
     * @throws MqException (fault) if that fails; the file is unchanged then
     */
    public void write(JsonBody table) {
        try {
            byte[] content = table.toJson();
            file.replace(content);
            bytes = content.length;
        } catch (IOException e) {
            throw new MqException(
                    ErrorCategory.FAULT,
                    "'" + file.path() + "' cannot be written, check the disk: " + e,
                    e);
        }
    }

    /** The size of the version that was last read or written. Any thread may ask. */
    int bytes() {
        return bytes;
    }

    private boolean parse(byte[] content, AtomicReference<T> table) {
        try {
            table.set(read.apply(WireJson.file(content)));
            bytes = content.length;
            return true;
        } catch (RuntimeException e) {
            log.warn("damaged version of a file file={} problem={}", file.path(), e.toString());
            return false;
        }
    }
}
