package io.apogeemq.store.append;

/**
 * Validates and completes the messages of a batch while they are encoded, before anything is stored, so that
 * their properties are parsed only once.
 *
 * <p>A method rejects the batch by throwing a {@link RuntimeException}, which the append rethrows.
 *
 * <p>Threads: called by the appending thread only.
 */
public interface BatchCheck {

    /** Accepts every message. */
    BatchCheck NONE =
            new BatchCheck() {
                @Override
                public void message(int index, int bodyBytes) {
                    // any is right
                }

                @Override
                public boolean looksAt(byte first) {
                    return false;
                }

                @Override
                public void property(byte[] text, int start, int end) {
                    // not called
                }
            };

    /** A message begins; the first has index 0. */
    void message(int index, int bodyBytes);

    /** Whether to pass properties whose names begin with this byte. Hot. */
    boolean looksAt(byte first);

    /**
     * Checks a property, {@code text[start .. end)}: name, 0x01, value, as the producer sent it, so
     * either may be missing. Never called for tag and keys.
     */
    void property(byte[] text, int start, int end);

    /** How much longer {@link #rewrite} can make the properties of a message. */
    default int maxAddedBytes() {
        return 0;
    }

    /**
     * Changes the checked properties {@code text[start .. end)} in place, except tag and keys.
     *
     * @return their new end
     */
    default int rewrite(byte[] text, int start, int end) {
        return end;
    }
}
