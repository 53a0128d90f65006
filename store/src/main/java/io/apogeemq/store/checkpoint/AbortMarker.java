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
 * line 1   the process id, as the peer writes it, and " flush=1" if all that was confirmed is on disk, or else " flush=0"
 * line 2   the {@link PageCacheId}, if known, and before it "truncated " if only the log has changed since a clean stop
 * </pre>
 *
 * Every start of ours replaces the first line, so the flag counts only for the run that wrote it.
 */
public final class AbortMarker {

    private static final Logger log = LoggerFactory.getLogger(AbortMarker.class);

    private static final String TRUNCATED = "truncated ";
    private static final String FLUSHES = " flush=1\n";

    private final StoreFiles files;
    private final Path path;
    private volatile boolean isNoted; // whether this instance has written flush=1

    public AbortMarker(StoreFiles files, Path path) {
        this.files = files;
        this.path = path;
    }

    public boolean isPresent() {
        return files.exists(path);
    }

    /** Page cache with which the file was written; empty if unknown. */
    public String pageCacheId() {
        String text = text();
        int newLine = text.indexOf('\n');
        return newLine < 0 ? "" : text.substring(newLine + 1).trim();
    }

    /**
     * Whether a power cut has taken nothing that was confirmed. That also holds after a clean stop.
     *
     * @param isOurs whether the last run was ours. RocketMQ leaves the file as it finds it
     */
    public boolean flushedFirst(boolean isOurs) {
        return !isPresent() || (isOurs && text().contains(FLUSHES));
    }

    /** Changes the file that this instance has put, durably and in place. So it works on a full disk, and a kill leaves the rest intact. */
    public void noteFlushesFirst(boolean flushesFirst) throws IOException {
        if (flushesFirst != isNoted) {
            isNoted = true; // in doubt, it has yet to be withdrawn
            try (StoreFile file = files.open(path)) {
                file.write(StandardCharsets.US_ASCII.encode(firstLine(flushesFirst)), 0);
                file.force();
            }
            isNoted = flushesFirst;
        }
    }

    private static String firstLine(boolean flushesFirst) {
        return ProcessHandle.current().pid() + (flushesFirst ? FLUSHES : " flush=0\n");
    }

    private String text() {
        try {
            return files.read(path).map(b -> new String(b, StandardCharsets.US_ASCII)).orElse("");
        } catch (IOException e) {
            log.warn("abort file can't be read, assuming that the machine went down too", e);
            return "";
        }
    }

    /** Creates the file, durably. */
    public void put(PageCacheId cache, boolean flushesFirst) throws IOException {
        put(cache.text(), flushesFirst);
    }

    /** The same, but the next start trusts nothing that was not flushed. */
    public void putAsAfterPowerCut(boolean flushedFirst) throws IOException {
        put("", flushedFirst);
    }

    /**
     * Call before the log is truncated. The next start goes on as after a power cut, but after a clean stop it
     * {@link #wasOnlyTruncated may trust} the queue entries that the stop has written.
     */
    public void putForTruncation(PageCacheId cache, boolean flushedFirst) throws IOException {
        put(!isPresent() || wasOnlyTruncated(cache) ? TRUNCATED + cache.text() : "", flushedFirst);
    }

    /** Whether the store was closed cleanly, and nothing but truncations of the log have followed in this page cache. */
    public boolean wasOnlyTruncated(PageCacheId cache) {
        String text = pageCacheId();
        return text.startsWith(TRUNCATED) && cache.isSameAs(text.substring(TRUNCATED.length()));
    }

    private void put(String pageCacheId, boolean flushesFirst) throws IOException {
        String text = firstLine(flushesFirst) + pageCacheId;
        isNoted = flushesFirst;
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
