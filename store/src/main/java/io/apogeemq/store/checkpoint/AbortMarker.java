package io.apogeemq.store.checkpoint;

import io.apogeemq.store.file.PageCacheId;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that exists while a store is open: if it is found on start, the store was not closed
 * cleanly.
 *
 * <pre>
 * text, one a line: process id, as the peer writes it; the {@link PageCacheId}, if known,
 * and before it "truncated " if only the log has changed since a clean stop
 * </pre>
 */
public final class AbortMarker {

    private static final Logger log = LoggerFactory.getLogger(AbortMarker.class);

    private static final String TRUNCATED = "truncated ";

    private final StoreFiles files;
    private final Path path;

    public AbortMarker(StoreFiles files, Path path) {
        this.files = files;
        this.path = path;
    }

    public boolean isPresent() {
        return files.exists(path);
    }

    /** Page cache with which the file was written; empty if unknown. */
    public String pageCacheId() {
        String text;
        try {
            text = files.read(path).map(b -> new String(b, StandardCharsets.US_ASCII)).orElse("");
        } catch (IOException e) {
            log.warn("abort file can't be read, assuming that the machine went down too", e);
            return "";
        }
        int newLine = text.indexOf('\n');
        return newLine < 0 ? "" : text.substring(newLine + 1).trim();
    }

    /** Creates the file, durably. */
    public void put(PageCacheId cache) throws IOException {
        put(cache.text());
    }

    /** The same, but the next start trusts nothing that was not flushed. */
    public void putAsAfterPowerCut() throws IOException {
        put("");
    }

    /**
     * Call before the log is truncated. The next start goes on as after a power cut, but after a clean stop it
     * {@link #wasOnlyTruncated may trust} the queue entries that the stop has written.
     */
    public void putForTruncation(PageCacheId cache) throws IOException {
        put(!isPresent() || wasOnlyTruncated(cache) ? TRUNCATED + cache.text() : "");
    }

    /** Whether the store was closed cleanly, and nothing but truncations of the log have followed in this page cache. */
    public boolean wasOnlyTruncated(PageCacheId cache) {
        String text = pageCacheId();
        return text.startsWith(TRUNCATED) && cache.isSameAs(text.substring(TRUNCATED.length()));
    }

    private void put(String pageCacheId) throws IOException {
        String text = ProcessHandle.current().pid() + "\n" + pageCacheId;
        try (StoreFile file = files.create(path)) {
            file.setLength(0);
            file.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)), 0);
            file.force();
        }
        files.forceDirectory(path.toAbsolutePath().getParent());
    }

    /** Deletes the file, durably; everything else must be flushed before. */
    public void remove() throws IOException {
        files.deleteDurably(path);
    }
}
