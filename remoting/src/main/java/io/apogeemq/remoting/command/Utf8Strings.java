package io.apogeemq.remoting.command;

import java.nio.charset.StandardCharsets;

/**
 * Decodes UTF-8 strings and caches the latest ones. Peers send the same topics and groups over and
 * over, so most lookups allocate nothing and return a string whose hash is already computed.
 *
 * <p>Direct mapped: a new string replaces the one in its slot, so memory stays bounded for hostile
 * input.
 *
 * <p>Threads: confined to one io thread, or to the owner of a copied header.
 */
final class Utf8Strings {
    private static final int MAX_CACHED_LENGTH = 128;

    private final String[] slots;
    private final int[]
            hashes; // spare a look at the wrong string, which is rarely in the CPU's cache

    /**
     * @param count size of the cache, a power of two
     */
    Utf8Strings(int count) {
        this.slots = new String[count];
        this.hashes = new int[count];
    }

    String get(byte[] data, int offset, int length) {
        if (length == 0) {
            return "";
        }
        if (length > MAX_CACHED_LENGTH) {
            return new String(data, offset, length, StandardCharsets.UTF_8);
        }
        int hash = length;
        for (int i = offset; i < offset + length; i++) {
            hash = 31 * hash + data[i];
        }
        int slot = (hash ^ (hash >>> 15)) & (slots.length - 1);
        String kept = slots[slot];
        if (hashes[slot] == hash && kept != null && isAscii(kept, data, offset, length)) {
            return kept;
        }
        String fresh = new String(data, offset, length, StandardCharsets.UTF_8);
        slots[slot] = fresh;
        hashes[slot] = hash;
        return fresh;
    }

    /** Whether {@code text} is ASCII and equal to the bytes; other text is not cached. */
    private static boolean isAscii(String text, byte[] data, int offset, int length) {
        if (text.length() != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            byte b = data[offset + i];
            if (b < 0 || text.charAt(i) != b) {
                return false;
            }
        }
        return true;
    }
}
