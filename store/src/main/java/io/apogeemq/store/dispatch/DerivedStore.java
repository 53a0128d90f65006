package io.apogeemq.store.dispatch;

import java.io.IOException;

/**
 * Data derived from the log with files of its own. It can be deleted and rebuilt as a whole; after
 * a crash only the tail is rebuilt.
 *
 * <pre>
 * load             what is on disk, as far as it can be trusted   opening thread
 * accept           record after record, in log order              opening thread, then dispatch
 * truncate         the log ended earlier than was thought          opening thread
 * forceProgress    every few seconds                              checkpoint
 * deleteBelow      old log files are gone                         retention thread
 * finish           last, on a clean stop                          closing thread
 * close            gives files back; writes nothing                closing thread
 * </pre>
 *
 * <p>Errors: an {@code IOException} of {@code accept} blocks the dispatch until a retry succeeds;
 * one of {@code forceProgress} leaves the durable progress where it was.
 */
public interface DerivedStore extends DispatchTarget, AutoCloseable {

    /** Name in logs and statistics: "queues", "index". */
    String name();

    /**
     * Loads the files and drops what can't be trusted.
     *
     * @return {@link #completeBelow}
     */
    long load(LastStop stop) throws IOException;

    /**
     * Every record that begins below this physical offset is included; later ones must be replayed.
     */
    long completeBelow();

    /** Drops everything that points to the new end of the log or behind. */
    void truncate(long logEnd) throws IOException;

    /**
     * Flushes accepted records, all or as many as one round allows. Called often, also when nothing
     * has changed.
     *
     * @param dispatchedBelow every record below was accepted before this call
     * @return every record below this offset is durably included
     */
    long forceProgress(long dispatchedBelow) throws IOException;

    /**
     * Deletes files whose messages are gone, oldest first, each durably before the next.
     *
     * @return number of deleted files
     */
    int deleteBelow(long logMinOffset) throws IOException;

    /** Drops what it keeps by topic of the records below a physical offset. */
    default void deleteTopicBelow(String topic, long physicalOffset) throws IOException {}

    /** Retention waits until the records below a physical offset are durably included. Any thread. */
    default void hurryBelow(long physicalOffset) {}

    /** What an operator should know; usually empty. */
    default String trouble() {
        return "";
    }

    /** Whether the last round left something unflushed, so that the next should come soon. */
    default boolean isBehind() {
        return false;
    }

    /** Whether it left so much that the next round should begin at once. */
    default boolean isFarBehind() {
        return false;
    }

    /**
     * The last round of a clean stop, after the last record was accepted. What it does not flush is
     * at least written. If it throws, the stop is not a clean one.
     */
    default long finish(long dispatchedBelow) throws IOException {
        return forceProgress(dispatchedBelow);
    }

    @Override
    void close();
}
