package io.apogeemq.broker.state;

/**
 * A new value for a key of a table. The table gives keys and values their meaning.
 *
 * @param table its {@link StateTable#name}
 * @param value empty: the key is removed
 */
@SuppressWarnings("ArrayRecordComponent") // entries are never compared
public record StateEntry(String table, String key, byte[] value) {
    /** Removes a key. */
    public static StateEntry removal(String table, String key) {
        return new StateEntry(table, key, new byte[0]);
    }

    public boolean isRemoval() {
        return value.length == 0;
    }
}
