package io.apogeemq.store.flush;

/** What the disk has yet to write of the log, for those who pace appends. Safe for any thread. */
public interface FlushBacklog {
    /** End of the log in the page cache. Hot. */
    long writtenOffset();

    /**
     * How far the disk has got. Unlike the <em>flushed</em> watermark it also moves during a long
     * flush, and may point into a record. Hot.
     */
    long forcedOffset();

    /** Flushes soon, without waiting for the interval. Cheap if that is already asked for. */
    void hurry();
}
