package io.apogeemq.remoting.command;

/** The named fields ("extFields") of a request or response. */
@FunctionalInterface
public interface CommandHeader {
    /** An empty header object. */
    CommandHeader EMPTY = out -> {};

    /** Writes all fields that are present. Names must be unique. */
    void write(HeaderWriter out);

    /** Throws if a value is null. A new command calls it, since {@link #write} runs later, on an io thread. */
    default void requireValues() {}
}
