package io.apogeemq.store.verify;

import java.io.IOException;
import java.nio.file.Path;

/** One queue, as seen by a verification. Threads: confined to one. */
interface QueueView {

    String topic();

    int queueId();

    /** Why its files are unreadable or inconsistent; empty if they are fine. */
    default String problem() {
        return "";
    }

    /** Whether the end of the queue can be read from disk. */
    default boolean isReadable() {
        return true;
    }

    /** First queue offset that has an entry. */
    long minOffset();

    /** End offset, exclusive. */
    long maxOffset();

    /** A queue offset before which all records lie below a physical offset. */
    default long firstFrom(long physicalOffset) throws IOException {
        return minOffset();
    }

    /** The file that holds an entry. */
    Path fileOf(long queueOffset);

    /** Position of the entry in that file. */
    long positionOf(long queueOffset);

    /** Reads as many entries from an offset on as exist and fit. */
    void read(long from, EntryWindow target) throws IOException;

    /** Repairs an entry that does not match its record, if the store is open. */
    default void restore(long queueOffset) throws IOException {}
}
