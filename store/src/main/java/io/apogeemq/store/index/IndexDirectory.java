package io.apogeemq.store.index;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The index files, oldest first.
 *
 * <p>Threads: changed under {@code this}; any thread reads an immutable snapshot. Files created by
 * another thread need a lease.
 */
final class IndexDirectory {

    private static final Logger log = LoggerFactory.getLogger(IndexDirectory.class);
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmssSSS", Locale.ROOT);

    private final StoreFiles files;
    private final Path directory;
    private final IndexSize size;
    private final Clock clock;
    private volatile List<IndexFile> all = List.of(); // written under this

    IndexDirectory(StoreFiles files, Path directory, IndexSize size, Clock clock) {
        this.files = files;
        this.directory = directory;
        this.size = size;
        this.clock = clock;
    }

    List<IndexFile> all() {
        return all;
    }

    synchronized void set(List<IndexFile> found) {
        all = List.copyOf(found);
    }

    /** Creates and adds the next file. */
    synchronized IndexFile add() throws IOException {
        files.createPrivateDirectory(directory);
        IndexFile made = IndexFile.create(files, directory.resolve(nextName()), size);
        List<IndexFile> grown = new ArrayList<>(all);
        grown.add(made);
        all = List.copyOf(grown);
        return made;
    }

    /** The current time, but later than every existing name, because files are ordered by name. */
    private String nextName() {
        LocalDateTime now =
                LocalDateTime.ofInstant(
                        Instant.ofEpochMilli(clock.millis()), ZoneId.systemDefault());
        String name = NAME.format(now);
        if (!all.isEmpty()) {
            String last = all.get(all.size() - 1).path().getFileName().toString();
            if (name.compareTo(last) <= 0) {
                name = Long.toString(Long.parseLong(last) + 1);
            }
        }
        return name;
    }

    /** Deletes a file and all newer ones. */
    synchronized void dropFrom(IndexFile first) throws IOException {
        List<IndexFile> now = all;
        int index = now.indexOf(first);
        if (index >= 0) {
            remove(now.subList(index, now.size()));
            all = List.copyOf(now.subList(0, index));
            now.subList(index, now.size()).forEach(IndexFile::release);
        }
    }

    /** Deletes the files whose entries all point below a physical offset, but never the newest. */
    synchronized int deleteBelow(long physicalOffset) throws IOException {
        List<IndexFile> now = all;
        int count = 0;
        while (count < now.size() - 1
                && now.get(count).isSealed()
                && now.get(count).endPhysicalOffset() < physicalOffset) {
            count++;
        }
        for (int i = 0; i < count; i++) {
            remove(now.subList(i, i + 1));
            all = List.copyOf(now.subList(i + 1, now.size()));
            now.get(i).release();
        }
        return count;
    }

    /** Deletes from disk only; running searches can go on. */
    private void remove(List<IndexFile> gone) throws IOException {
        for (IndexFile file : gone) {
            files.delete(file.path());
            log.info("index file deleted file={}", file.path());
        }
        if (!gone.isEmpty()) {
            files.forceDirectory(directory);
        }
    }

    synchronized void close() {
        for (IndexFile file : all) {
            file.release();
        }
        all = List.of();
    }
}
