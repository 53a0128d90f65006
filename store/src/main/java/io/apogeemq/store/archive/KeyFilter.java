package io.apogeemq.store.archive;

import io.apogeemq.store.commitlog.KeyHash;

/**
 * A Bloom filter of the keys and unique ids in an object. With 16 bits and 8 probes for each key, about
 * one in 1,700 searches reads an object in vain.
 *
 * <p>Threads: immutable.
 */
public final class KeyFilter {

    private static final int BYTES_PER_KEY = 2;
    private static final int PROBES = 8;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final byte[] bits;

    KeyFilter(byte[] bits) {
        this.bits = bits;
    }

    static byte[] bitsOf(int[] hashes, int count) {
        byte[] bits = new byte[Math.max(Long.BYTES, count * BYTES_PER_KEY)];
        for (int i = 0; i < count; i++) {
            long mixed = mix(hashes[i]);
            for (int probe = 0; probe < PROBES; probe++) {
                long bit = bit(mixed, probe, bits.length);
                bits[(int) (bit >>> 3)] |= (byte) (1 << (bit & 7));
            }
        }
        return bits;
    }

    /** False if no message has a key with this {@link KeyHash}. */
    public boolean mightHave(int keyHash) {
        long mixed = mix(keyHash);
        for (int probe = 0; probe < PROBES; probe++) {
            long bit = bit(mixed, probe, bits.length);
            if ((bits[(int) (bit >>> 3)] & (1 << (bit & 7))) == 0) {
                return false;
            }
        }
        return true;
    }

    /** Hashes of similar keys differ in few bits. */
    private static long mix(int hash) {
        long mixed = (hash + 1L) * GOLDEN_RATIO;
        mixed = (mixed ^ (mixed >>> 32)) * GOLDEN_RATIO;
        return mixed ^ (mixed >>> 32);
    }

    /** Double hashing with the two halves, scaled to the filter without a division. */
    private static long bit(long mixed, int probe, int bytes) {
        long fraction = Integer.toUnsignedLong((int) mixed + probe * (int) (mixed >>> 32));
        return (fraction * bytes) >>> 29;
    }
}
