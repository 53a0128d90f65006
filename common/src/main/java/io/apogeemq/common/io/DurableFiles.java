package io.apogeemq.common.io;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file operations needed to make small files crash-safe. Tests implement it to record what is
 * durable, and to build the disk that a power cut would leave.
 *
 * <p>Threads: safe for any thread.
 */
public interface DurableFiles {

    /** The local file system. */
    static DurableFiles onDisk() {
        return new DiskDurableFiles();
    }

    boolean exists(Path path);

    /** The content of a small file; empty if it does not exist. */
    Optional<byte[]> read(Path path) throws IOException;

    /**
     * Creates or overwrites a file and fsyncs it. A new name is durable only after {@link
     * #forceDirectory}.
     */
    void writeForced(Path path, byte[] content) throws IOException;

    /** Durably creates an empty file, and its directory if needed. */
    default void createMarker(Path path) throws IOException {
        createPrivateDirectory(path.getParent());
        writeForced(path, new byte[0]);
        forceDirectory(path.getParent());
    }

    /** Renames atomically, replacing the target. Durable after {@link #forceDirectory}. */
    void rename(Path from, Path to) throws IOException;

    /** Deletes a file or an empty directory if it exists. Durable after {@link #forceDirectory}. */
    void delete(Path path) throws IOException;

    /** The same, and durable when it returns. */
    default void deleteDurably(Path path) throws IOException {
        delete(path);
        forceDirectory(path.toAbsolutePath().getParent());
    }

    /** Creates a directory and its parents durably. */
    void createDirectories(Path directory) throws IOException;

    /** The same, but the directory is closed to other accounts if it is new. */
    default void createPrivateDirectory(Path directory) throws IOException {
        boolean isNew = !exists(directory);
        createDirectories(directory);
        if (isNew) {
            closeToOthers(directory, true);
        }
    }

    /** Closes a directory to other accounts. Returns false if it stays open, as one of another owner does. */
    default boolean closeToOthers(Path directory, boolean isNew) throws IOException {
        return true;
    }

    /** Creates a directory that holds only our data, and closes it also if it exists. Returns as {@link #closeToOthers} does. */
    default boolean claimDirectory(Path directory) throws IOException {
        createPrivateDirectory(directory);
        return closeToOthers(directory, false);
    }

    /** Fsyncs a directory, which makes creations, renames and deletions in it durable. Not on Windows. */
    void forceDirectory(Path directory) throws IOException;
}
