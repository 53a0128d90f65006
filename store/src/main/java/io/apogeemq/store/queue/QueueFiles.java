package io.apogeemq.store.queue;

import io.apogeemq.store.file.ForceFailed;
import io.apogeemq.store.file.Misplaced;
import io.apogeemq.store.file.OpenFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The files of all queues, of which only a few are open at a time, and the position of each entry.
 *
 * <p>Threads: safe for any thread.
 *
 * <p>Errors: after a failed flush the content of the disk is unknown, and the next flush may
 * succeed without writing anything. So the failure is remembered, and later flushes don't count.
 */
final class QueueFiles implements AutoCloseable {

    private static final int NAMES = 256;
    private static final int PRELOADED_AT_ONCE = 1024;

    private final StoreFiles files;
    private final int entryBytes;
    private final int fileBytes;
    private final OpenFiles open;
    private final OpenFiles.Maker maker = this::openOrCreate;
    private final Named[] names; // racy on purpose: values are immutable
    private final AtomicBoolean forceFailed;

    /** A cached path of a queue file. */
    private record Named(Path directory, long file, Path path) {}

    QueueFiles(StoreFiles files, int fileBytes, int openLimit) {
        this.files = files;
        this.fileBytes = fileBytes;
        this.entryBytes = ConsumeQueueEntry.BYTES;
        this.open = new OpenFiles(files, openLimit);
        this.names = new Named[NAMES];
        this.forceFailed = new AtomicBoolean();
    }

    private QueueFiles(QueueFiles all, int entryBytes, int fileBytes) {
        this.files = all.files;
        this.entryBytes = entryBytes;
        this.fileBytes = fileBytes;
        this.open = all.open;
        this.names = new Named[2];
        this.forceFailed = all.forceFailed;
    }

    /** For one queue with entries of another size. It shares the open files and their failures. */
    QueueFiles withEntries(int bytes, int bytesPerFile) {
        return new QueueFiles(this, bytes, bytesPerFile);
    }

    int entriesPerFile() {
        return fileBytes / entryBytes;
    }

    /** Index of the file that holds an entry. */
    long fileOf(long queueOffset) {
        return queueOffset / entriesPerFile();
    }

    Path pathOf(Path directory, long file) {
        int slot = (directory.hashCode() * 31 + (int) file) & (names.length - 1);
        Named named = names[slot];
        if (named == null || named.file != file || !named.directory.equals(directory)) {
            Path path = directory.resolve(StoreLayout.segmentName(file * fileBytes));
            named = new Named(directory, file, path);
            names[slot] = named;
        }
        return named.path;
    }

    /** Writes entries without flushing them. */
    void write(Path directory, long queueOffset, byte[] entries, int index, int count)
            throws IOException {
        long at = queueOffset;
        int done = 0;
        while (done < count) {
            int inFile = (int) (at % entriesPerFile());
            int n = Math.min(count - done, entriesPerFile() - inFile);
            ByteBuffer bytes =
                    ByteBuffer.wrap(entries, (index + done) * entryBytes, n * entryBytes);
            open.write(pathOf(directory, fileOf(at)), bytes, (long) inFile * entryBytes, maker);
            at += n;
            done += n;
        }
    }

    /** Durably zeroes the entries of a range. */
    void erase(Path directory, long from, long to) throws IOException {
        int most = 1 << 12;
        byte[] zeros = new byte[most * entryBytes];
        for (long at = from; at < to; at += most) {
            write(directory, at, zeros, 0, (int) Math.min(to - at, most));
        }
        force(directory, from, to);
    }

    /** Reads the entries of a range of offsets into the target; missing ones are zeros. */
    void read(Path directory, long from, long to, EntryBuffer target) throws IOException {
        read(directory, from, to, target.place((int) (to - from)));
        target.added((int) (to - from));
    }

    void read(Path directory, long from, long to, ByteBuffer target) throws IOException {
        long at = from;
        while (at < to) {
            int inFile = (int) (at % entriesPerFile());
            int n = (int) Math.min(to - at, entriesPerFile() - inFile);
            target.limit(target.position() + n * entryBytes);
            try {
                open.read(pathOf(directory, fileOf(at)), target, (long) inFile * entryBytes);
            } catch (NoSuchFileException e) {
                // same as a short file
            }
            while (target.hasRemaining()) {
                target.put((byte) 0);
            }
            at += n;
        }
    }

    /** Reads a range of offsets only to bring it into the page cache. */
    void preload(Path directory, long from, long to) throws IOException {
        int step = (int) Math.max(0, Math.min(to - from, PRELOADED_AT_ONCE));
        ByteBuffer scratch = ByteBuffer.allocate(step * entryBytes);
        for (long at = from; at < to; at += step) {
            read(directory, at, Math.min(to, at + step), scratch.clear());
        }
    }

    /** Flushes the files of a range of offsets. */
    void force(Path directory, long from, long to) throws IOException {
        if (from >= to) {
            return;
        }
        for (long file = fileOf(from); file <= fileOf(to - 1); file++) {
            try {
                open.force(pathOf(directory, file), StoreFiles::open);
            } catch (ForceFailed e) {
                forceFailed.set(true);
                throw e;
            }
        }
    }

    /**
     * Flushes the directories of a queue, so that the names of its files are durable.
     *
     * @param forcedParents those that were flushed since this queue's directory was made; it adds its own
     */
    void forceNames(Path directory, Set<Path> forcedParents) throws IOException {
        Path ofTopic = directory.getParent();
        try {
            files.forceDirectory(directory);
            for (Path parent : List.of(ofTopic, ofTopic.getParent())) {
                if (forcedParents.add(parent)) {
                    files.forceDirectory(parent);
                }
            }
        } catch (IOException e) {
            forceFailed.set(true);
            throw e;
        }
    }

    /** Whether any flush has failed. */
    boolean hasForceFailed() {
        return forceFailed.get();
    }

    /** Deletes the files below an index, oldest first, each durably before the next. */
    int deleteBelow(Path directory, long file) throws IOException {
        int count = 0;
        for (Path path : files.listFiles(directory)) {
            if (StoreLayout.isSegmentName(path.getFileName().toString())
                    && StoreLayout.firstOffset(path) < file * fileBytes) {
                open.close(path);
                files.deleteDurably(path);
                count++;
            }
        }
        return count;
    }

    /** Deletes some files of a queue durably, the last one first. */
    void deleteAll(List<Path> unwanted) throws IOException {
        for (int i = unwanted.size() - 1; i >= 0; i--) {
            open.close(unwanted.get(i));
            files.deleteDurably(unwanted.get(i));
        }
    }

    /** Deletes a queue's files and directory. */
    void delete(Path directory) throws IOException {
        for (Path file : files.listFiles(directory)) {
            open.close(file);
            files.delete(file);
        }
        files.delete(directory);
    }

    private StoreFile openOrCreate(StoreFiles from, Path path) throws IOException {
        StoreFile file;
        try {
            file = from.create(path);
        } catch (IOException e) {
            makeRoom(from, path);
            file = from.create(path);
        }
        if (file.length() != fileBytes) {
            file.setLength(fileBytes);
        }
        return file;
    }

    /** Creates the directory, and renames anything that is in the place of it or of the file. */
    private static void makeRoom(StoreFiles from, Path path) throws IOException {
        Path directory = path.getParent();
        try {
            from.makeDirectories(directory);
        } catch (IOException notADirectory) {
            Misplaced.makeRoomForDirectory(from, directory.getParent());
            Misplaced.makeRoomForDirectory(from, directory);
            from.makeDirectories(directory);
        }
        if (from.exists(path)) {
            Misplaced.makeRoomForFile(from, path);
        }
    }

    int openCount() {
        return open.openCount();
    }

    @Override
    public void close() {
        open.close();
    }
}
