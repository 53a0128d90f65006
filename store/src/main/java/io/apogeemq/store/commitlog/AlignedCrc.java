package io.apogeemq.store.commitlog;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/**
 * The CRC-32 of a few hundred bytes, faster than {@link CRC32} alone.
 *
 * <p>The JVM sums aligned blocks of 16 bytes with vector instructions, and what lies before and behind
 * them byte by byte, which takes longer than all blocks of a small record. So the bytes are copied to
 * aligned memory, behind as many zeros as complete the first block. These zeros change the checksum by a
 * value that depends on the length only.
 *
 * <p>Threads: confined to one thread.
 */
final class AlignedCrc {
    private static final int BLOCK_BYTES = 16;
    private static final int MAX_COPIED_BYTES = 1024;
    private static final int PIECE_BYTES = 8192;

    /** What the zeros change, by length. */
    private static final int[] CORRECTIONS = corrections();

    private final CRC32 crc = new CRC32();
    private final ByteBuffer blocks =
            ByteBuffer.allocateDirect(PIECE_BYTES + BLOCK_BYTES).alignedSlice(BLOCK_BYTES);

    int of(byte[] bytes, int offset, int length) {
        crc.reset();
        if (length > MAX_COPIED_BYTES) {
            crc.update(bytes, offset, length);
            return (int) crc.getValue();
        }
        int padded = padded(length);
        blocks.clear()
                .putLong(0, 0)
                .putLong(Long.BYTES, 0)
                .put(padded - length, bytes, offset, length);
        crc.update(blocks.limit(padded));
        return (int) crc.getValue() ^ CORRECTIONS[length];
    }

    /** The same for a buffer that threads share. Long ranges are copied too, which spares a slice. */
    int of(ByteBuffer bytes, int offset, int length) {
        if (bytes.hasArray()) {
            int from = bytes.arrayOffset() + offset;
            return of(bytes.array(), from, length);
        }
        crc.reset();
        if (length > MAX_COPIED_BYTES) {
            for (int done = 0; done < length; done += PIECE_BYTES) {
                int piece = Math.min(PIECE_BYTES, length - done);
                crc.update(blocks.clear().put(0, bytes, offset + done, piece).limit(piece));
            }
            return (int) crc.getValue();
        }
        int padded = padded(length);
        blocks.clear()
                .putLong(0, 0)
                .putLong(Long.BYTES, 0)
                .put(padded - length, bytes, offset, length);
        crc.update(blocks.limit(padded));
        return (int) crc.getValue() ^ CORRECTIONS[length];
    }

    private static int padded(int length) {
        return (length + BLOCK_BYTES - 1) & -BLOCK_BYTES;
    }

    private static int[] corrections() {
        int[] ofZeros = new int[MAX_COPIED_BYTES + 1];
        CRC32 zeros = new CRC32();
        for (int length = 1; length < ofZeros.length; length++) {
            zeros.update(0);
            ofZeros[length] = (int) zeros.getValue();
        }
        int[] corrections = new int[ofZeros.length];
        for (int length = 0; length < corrections.length; length++) {
            corrections[length] = ofZeros[length] ^ ofZeros[padded(length)];
        }
        return corrections;
    }
}
