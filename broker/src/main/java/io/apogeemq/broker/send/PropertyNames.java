package io.apogeemq.broker.send;

import io.apogeemq.common.message.PropertyKeys;
import java.nio.charset.StandardCharsets;

/**
 * Determines by name how the broker treats a property, using a small hash table over the bytes of
 * the names.
 *
 * <p>Threads: immutable.
 */
final class PropertyNames {
    /** How the broker treats a property. */
    enum Treatment {
        /** Application property: stored. */
        KEEP,
        /** Set by brokers, or by the consumer of a message that is sent on: removed. */
        DROP,
        /** The unique key. */
        UNIQUE_KEY,
        /** Whether the producer waits for the flush. */
        WAIT,
        /** Delay by level. */
        DELAY_LEVEL,
        /** Delay in seconds. */
        DELAY_SECONDS,
        /** Delay in milliseconds. Counts if there is none in seconds. */
        DELAY_MILLIS,
        /** Delivery time. Counts if there is no delay. */
        DELIVER_AT,
        /** Delivery time of the clouds' clients. Counts if there is none of the above. */
        START_TIME,
        /** The key of an ordered message. */
        SHARDING_KEY,
        /** Chooses the queue. */
        PRIORITY,
        /** The client that waits for a reply. */
        REQUESTER,
        /** Names further queues. */
        ADDRESS,
        /** The same, and is removed, since the store writes it. */
        DROPPED_ADDRESS,
        /** Half message of a transaction. */
        TRANSACTION
    }

    private static final int SLOTS = 256;

    private static final byte[] TRANSIENT_PREFIX =
            PropertyKeys.TRANSIENT_PREFIX.getBytes(StandardCharsets.US_ASCII);

    private final byte[][] names = new byte[SLOTS][]; // open addressing; null: free
    private final Treatment[] treatments = new Treatment[SLOTS];
    private final boolean[] mayBeForbidden = new boolean[256]; // by the first byte of a name

    PropertyNames() {
        for (String name : PropertyKeys.Trait.ADDRESS.names()) { // the first entry counts
            add(
                    name,
                    PropertyKeys.Trait.STRIPPED.isOf(name)
                            ? Treatment.DROPPED_ADDRESS
                            : Treatment.ADDRESS);
        }
        PropertyKeys.Trait.STRIPPED.names().forEach(name -> add(name, Treatment.DROP));
        add(PropertyKeys.UNIQUE_KEY, Treatment.UNIQUE_KEY);
        add(PropertyKeys.WAIT, Treatment.WAIT);
        add(PropertyKeys.DELAY, Treatment.DELAY_LEVEL);
        add(PropertyKeys.TIMER_DELAY_SEC, Treatment.DELAY_SECONDS);
        add(PropertyKeys.TIMER_DELAY_MS, Treatment.DELAY_MILLIS);
        add(PropertyKeys.TIMER_DELIVER_MS, Treatment.DELIVER_AT);
        add(PropertyKeys.START_DELIVER_TIME, Treatment.START_TIME);
        add(PropertyKeys.SHARDING_KEY, Treatment.SHARDING_KEY);
        add(PropertyKeys.TRANSACTION_PREPARED, Treatment.TRANSACTION);
        add(PropertyKeys.REPLY_TO_CLIENT, Treatment.REQUESTER);
        add(PropertyKeys.PRIORITY, Treatment.PRIORITY);
        mayBeForbidden[TRANSIENT_PREFIX[0]] = true;
    }

    private void add(String name, Treatment treatment) {
        byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        int slot = slot(bytes, 0, bytes.length);
        while (names[slot] != null) {
            slot = (slot + 1) & (SLOTS - 1);
        }
        names[slot] = bytes;
        if (treatment != Treatment.UNIQUE_KEY
                && treatment != Treatment.WAIT
                && treatment != Treatment.REQUESTER) {
            mayBeForbidden[bytes[0]] = true;
        }
        treatments[slot] = treatment;
    }

    /** Whether a name with this first byte may be forbidden in batches. Hot. */
    boolean mayBeForbidden(byte first) {
        return mayBeForbidden[first & 0xFF];
    }

    /** Hot: touches three bytes of most names. */
    Treatment of(byte[] text, int offset, int length) {
        int slot = slot(text, offset, length);
        byte[] name;
        while ((name = names[slot]) != null) {
            if (name.length == length && startsWith(text, offset, name)) {
                return treatments[slot];
            }
            slot = (slot + 1) & (SLOTS - 1);
        }
        boolean isTransient =
                length >= TRANSIENT_PREFIX.length
                        && text[offset] == '_'
                        && startsWith(text, offset, TRANSIENT_PREFIX);
        return isTransient ? Treatment.DROP : Treatment.KEEP;
    }

    private static int slot(byte[] text, int offset, int length) {
        int hash =
                (length * 31 + text[offset] * 7 + text[offset + length - 1]) * 31
                        + text[offset + length / 2];
        return (hash ^ hash >>> 8) & (SLOTS - 1);
    }

    private static boolean startsWith(byte[] text, int offset, byte[] prefix) {
        for (int i = 0; i < prefix.length; i++) {
            if (text[offset + i] != prefix[i]) {
                return false;
            }
        }
        return true;
    }
}
