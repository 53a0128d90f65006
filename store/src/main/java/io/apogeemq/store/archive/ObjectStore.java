package io.apogeemq.store.archive;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps immutable objects under names like {@code a/b/c}: a folder or a bucket.
 *
 * <p>Threads: safe for any thread; all calls block.
 *
 * <p>Errors: the message of an {@link IOException} names the place and what to check.
 */
public interface ObjectStore extends AutoCloseable {

    /** An object in a listing. */
    record Listed(String name, long bytes) {}

    /** The back end for {@code s3://}. Its module is found as a service, so only its users load it. */
    interface S3 {
        ObjectStore open(ArchiveLocation location) throws IOException;
    }

    /**
     * Stores the parts as one object, durably, and whole or not at all. A failed call may have stored it.
     * Callers use a name again only for the same bytes.
     */
    void put(String name, List<byte[]> parts) throws IOException;

    /**
     * A range of an object; shorter, or empty, if the object ends before it.
     *
     * @throws NoSuchFileException only if the place is there and has no such object
     */
    byte[] read(String name, long position, int length) throws IOException;

    /**
     * Visits all objects below a folder. Those of one folder come in the order of their names.
     *
     * @param prefix empty, or ends with a slash
     */
    void list(String prefix, Consumer<Listed> each) throws IOException;

    /** Deletes an object if it exists. */
    void delete(String name) throws IOException;

    /** Fails unless the place exists and may be listed. */
    void check() throws IOException;

    /** Fails unless objects may be written and deleted. It may do both with an object of this name. */
    default void checkWritable(String name) throws IOException {
        put(name, List.of(new byte[] {'\n'}));
        delete(name);
    }

    @Override
    default void close() {}
}
