package io.apogeemq.store.verify;

import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the log file that the background verification has reached. A file begins with a record, also after a
 * truncation or a restore, so any value that names one is safe. It is never flushed.
 *
 * <p>Threads: confined to the loop {@code scrub}. Errors: logged; a verification then repeats some work.
 */
final class ScrubPosition {
    private static final Logger log = LoggerFactory.getLogger(ScrubPosition.class);

    private final OpenStore store;
    private final Path path;
    private long saved;

    ScrubPosition(OpenStore store) {
        this.store = store;
        this.path = store.layout().scrubPositionFile();
    }

    /** The physical offset at which to go on; 0 for the whole log. */
    long read() {
        long found = 0;
        try {
            found =
                    store.files()
                            .read(path)
                            .filter(it -> it.length == Long.BYTES)
                            .map(it -> ByteBuffer.wrap(it).getLong())
                            .orElse(0L);
        } catch (IOException e) {
            warn(e);
        }
        saved =
                found < store.commitLog().writtenOffset() && found == startOfFile(found)
                        ? found
                        : 0;
        return saved;
    }

    /** Notes that all below an offset is verified. Writes once for each log file. */
    void advance(long physicalOffset) {
        long start = startOfFile(physicalOffset);
        if (start > saved) {
            saved = start;
            try (StoreFile file = store.files().create(path)) {
                file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, start), 0);
            } catch (IOException e) {
                warn(e);
            }
        }
    }

    void clear() {
        try {
            if (store.files().exists(path)) {
                store.files().delete(path);
            }
        } catch (IOException e) {
            warn(e);
        }
    }

    private long startOfFile(long physicalOffset) {
        return store.commitLog()
                .files()
                .find(physicalOffset)
                .map(MappedFile::firstOffset)
                .orElse(0L);
    }

    private void warn(IOException cause) {
        log.warn(
                "the position of the verification can't be kept file={} problem={}",
                path,
                cause.toString());
    }
}
