package io.apogeemq.store.file;

import io.apogeemq.common.io.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The store's access to the file system. Every operation that matters for durability goes through
 * it, so that tests can simulate a power failure.
 *
 * <p>Threads: safe for any thread.
 */
public interface StoreFiles extends DurableFiles {

    /** The local file system. */
    static StoreFiles onDisk() {
        return WindowsFiles.IS_NEEDED ? new WindowsFiles(new DiskFiles()) : new DiskFiles();
    }

    /** Opens an existing file for reading and writing. */
    StoreFile open(Path path) throws IOException;

    /** Opens an existing file for reading only, which is cheaper. */
    default StoreFile openToRead(Path path) throws IOException {
        return open(path);
    }

    /** Opens a file, creating it if missing. Its name is durable after {@link #forceDirectory}. */
    StoreFile create(Path path) throws IOException;

    /** Regular files of a directory, sorted by name; empty if there is no such directory. */
    List<Path> listFiles(Path directory) throws IOException;

    /** Subdirectories, sorted by name; empty if there is no such directory. */
    List<Path> listDirectories(Path directory) throws IOException;

    /**
     * All names in a directory, sorted; empty if there is no such directory. Cheaper than listing
     * files and directories separately.
     */
    default List<String> names(Path directory) throws IOException {
        return Stream.concat(listFiles(directory).stream(), listDirectories(directory).stream())
                .map(path -> path.getFileName().toString())
                .sorted()
                .toList();
    }

    /**
     * Creates a directory and its parents. Each is durable only after {@link #forceDirectory} of
     * its parent.
     */
    default void makeDirectories(Path directory) throws IOException {
        createDirectories(directory);
    }

    /**
     * Identifies the current boot of the machine. Empty if unknown.
     */
    default String bootId() {
        return "";
    }

    /**
     * Identifies the current mount of a directory's file system within this boot: it differs after
     * the volume was mounted again. Empty if unknown.
     */
    default String mountId(Path directory) {
        return "";
    }

    /**
     * Locks out other processes, and other stores in this one, until the result is closed.
     *
     * @throws StoreInUse if the lock is taken
     */
    Closeable lock(Path path) throws IOException;

    /** Length of an existing file. */
    default long length(Path path) throws IOException {
        try (StoreFile file = open(path)) {
            return file.length();
        }
    }

    /** Deletes a directory recursively. */
    default void deleteTree(Path directory) throws IOException {
        for (Path child : listDirectories(directory)) {
            deleteTree(child);
        }
        for (Path file : listFiles(directory)) {
            delete(file);
        }
        delete(directory);
    }

    /** The other stores that use this file system in this process. */
    default Neighbours neighbours() {
        return Neighbours.none();
    }

    /** Free bytes on the disk of a path, for this process. */
    long usableBytes(Path path) throws IOException;

    /** Size of the disk of a path, without the blocks reserved for root. */
    long totalBytes(Path path) throws IOException;

    @Override
    default Optional<byte[]> read(Path path) throws IOException {
        if (!exists(path)) {
            return Optional.empty();
        }
        try (StoreFile file = openToRead(path)) {
            ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.length()));
            file.read(content, 0);
            return Optional.of(content.array());
        }
    }

    @Override
    default void writeForced(Path path, byte[] content) throws IOException {
        try (StoreFile file = create(path)) {
            file.setLength(0);
            file.write(ByteBuffer.wrap(content), 0);
            file.force();
        }
    }
}
