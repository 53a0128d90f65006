package io.apogeemq.client.idempotent;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Forms of an id that have a bounded size, whatever the application's key looks like.
 *
 * <p>Threads: stateless.
 */
final class IdText {
    static final int HASH_CHARS = 64;
    static final int READABLE_CHARS = 128;

    private IdText() {}

    /** Rejects a missing id: all messages without one would be duplicates of each other. */
    static String require(String id) {
        if (id == null || id.isBlank()) {
            throw new IllegalArgumentException(
                    "the id of a message is "
                            + (id == null ? "null" : "blank")
                            + "; give each message an id that no other has");
        }
        return id;
    }

    /**
     * SHA-256 of the UTF-16BE code units, in lower-case hex. No collation takes two of these for
     * equal, as many do with "a", "A" and "a ". Tables hold it, so it must never change.
     */
    static String hash(String text) {
        ByteBuffer units = ByteBuffer.allocate(Character.BYTES * text.length());
        units.asCharBuffer().put(text); // a charset would replace unpaired surrogates
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(units.array()));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JVM has SHA-256", e);
        }
    }

    /** The start of the id in printable ASCII, which suits any database and any log. */
    static String readable(String id) {
        char[] start = id.substring(0, Math.min(id.length(), READABLE_CHARS)).toCharArray();
        for (int i = 0; i < start.length; i++) {
            if (start[i] < ' ' || start[i] > '~') {
                start[i] = '?';
            }
        }
        return new String(start);
    }
}
