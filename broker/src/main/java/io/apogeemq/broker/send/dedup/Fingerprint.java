package io.apogeemq.broker.send.dedup;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * A seeded 64-bit hash. Each step folds the 128-bit product of eight bytes and the state. Fingerprints
 * are never stored, so the function may change.
 *
 * <p>Threads: pure functions. Hot path: no allocation.
 */
final class Fingerprint {
    /** Of a message without an identity; no hash has this value. */
    static final long ABSENT = 0;

    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L; // 2^64 / golden ratio
    private static final int SAMPLE_BYTES = 64;
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Fingerprint() {}

    static long of(long seed, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return of(seed, bytes, 0, bytes.length);
    }

    static long of(long seed, byte[] bytes, int offset, int length) {
        long hash = mix(seed, length);
        int end = offset + length;
        int at = offset;
        for (; at + Long.BYTES <= end; at += Long.BYTES) {
            hash = mix(hash, (long) LONGS.get(bytes, at));
        }
        long rest = 0;
        for (; at < end; at++) {
            rest = rest << Byte.SIZE | (bytes[at] & 0xFF);
        }
        return mix(mix(hash, rest), seed) | 1;
    }

    /** Hashes the length and both ends of a body, so that the cost does not grow with its size. */
    static long ofSample(long seed, ByteBuffer buffer, int offset, int length) {
        int head = Math.min(length, SAMPLE_BYTES);
        int tail = Math.min(length - head, SAMPLE_BYTES);
        long hash = of(mix(seed, length), buffer, offset, head);
        return of(hash, buffer, offset + length - tail, tail);
    }

    private static long of(long seed, ByteBuffer buffer, int offset, int length) {
        long hash = seed;
        int end = offset + length;
        int at = offset;
        for (; at + Long.BYTES <= end; at += Long.BYTES) {
            hash = mix(hash, buffer.getLong(at));
        }
        long rest = 0;
        for (; at < end; at++) {
            rest = rest << Byte.SIZE | (buffer.get(at) & 0xFF);
        }
        return mix(hash, rest);
    }

    static long mix(long hash, long value) {
        long both = hash ^ value;
        return Math.multiplyHigh(both, MULTIPLIER) ^ (both * MULTIPLIER);
    }
}
