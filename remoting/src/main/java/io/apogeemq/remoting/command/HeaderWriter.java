package io.apogeemq.remoting.command;

/**
 * Writes header fields directly into the frame being encoded.
 *
 * <p>Threads: valid only during the call of {@link CommandHeader#write}.
 */
public interface HeaderWriter {
    /** Adds a text field; {@code null} omits it. */
    void put(String name, String value);

    /** Adds a text field, unless it is empty: in a header record that stands for an absent field. */
    default void putUnlessEmpty(String name, String value) {
        put(name, value.isEmpty() ? null : value);
    }

    /** Adds a number, unless it is the value that readers assume for an absent field. */
    default void putUnless(String name, long value, long ifAbsent) {
        if (value != ifAbsent) {
            put(name, value);
        }
    }

    /** Adds ASCII text without control characters, quotes and backslashes, such as ids. */
    void putPlain(String name, byte[] value);

    /** Adds a number as its decimal text. */
    void put(String name, int value);

    /** Adds a number as its decimal text. */
    void put(String name, long value);

    /** Adds {@code true} or {@code false}. */
    void put(String name, boolean value);

    /** Adds a field whose name and value are already UTF-8, to forward a received header. */
    void put(byte[] data, int nameOffset, int nameLength, int valueOffset, int valueLength);
}
