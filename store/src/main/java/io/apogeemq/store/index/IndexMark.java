package io.apogeemq.store.index;

import io.apogeemq.common.io.Crc;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Our progress mark in entry 0 of an index file, which no chain uses.
 *
 * <pre>
 *   0  int32  "ApIx": entries are on disk; "ApIX": slots too
 *   4  int32  number of the next entry when this was written
 *   8  int64  every record of the log below this physical offset is in this file or one before it
 *  16  int32  CRC-32 of bytes 0..15
 * </pre>
 *
 * The entries below {@code nextEntry} were flushed before the mark was written, so it stays valid
 * after a power failure. Files written by RocketMQ have no mark.
 *
 * <p>Immutable.
 *
 * @param chainsForced whether slots and links were flushed too
 */
record IndexMark(boolean chainsForced, int nextEntry, long completeBelow) {

    private static final int ENTRIES_FORCED = 0x41704978;
    private static final int ALL_FORCED = 0x41704958;

    static Optional<IndexMark> read(ByteBuffer entry) {
        int kind = entry.getInt(0);
        boolean isMark = kind == ENTRIES_FORCED || kind == ALL_FORCED;
        if (!isMark || entry.getInt(16) != Crc.of(entry.slice(0, 16))) {
            return Optional.empty();
        }
        return Optional.of(new IndexMark(kind == ALL_FORCED, entry.getInt(4), entry.getLong(8)));
    }

    ByteBuffer toBytes() {
        ByteBuffer bytes =
                ByteBuffer.allocate(IndexSize.ENTRY_BYTES)
                        .putInt(chainsForced ? ALL_FORCED : ENTRIES_FORCED)
                        .putInt(nextEntry)
                        .putLong(completeBelow);
        return bytes.putInt(Crc.of(bytes.slice(0, 16))).flip();
    }
}
