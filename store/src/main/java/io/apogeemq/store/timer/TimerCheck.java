package io.apogeemq.store.timer;

import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.Crc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * How far the timers were when wheel and timer log were last flushed: the file {@code timercheck}.
 *
 * <pre>
 * 4096 bytes, big-endian
 *   0  int64  delivered before this time, in milliseconds           (RocketMQ's fields, 0..55)
 *   8  int64  the timer log is flushed up to this position
 *  16  int64  next queue offset in the timer topic
 *  24  int64  the same on the master
 *  32  int64  data version: 0
 *  40  int64  data version: when this was written
 *  48  int64  data version: number of changes
 * 256  int64  mark: "ApogeeT2"                                      (ours, from here)
 * 264  int64  delivered before this second
 * 272  3 × int64  what is delivered, see {@link Delivered}
 * 296  int64  end of the last record that was taken in
 * 304  int64  all of this refers to records below this physical offset
 * 312  int64  up to this second, slots don't tell which timers are delivered
 * 320  int64  position of the oldest unit in the wheel
 * 328  int32  checksum of the wheel
 * 332  int32  CRC-32 of bytes 0..55
 * 336  int32  CRC-32 of bytes 256..335
 * </pre>
 *
 * RocketMQ leaves our fields alone: if its own don't match their checksum, it has used the store
 * since.
 *
 * <p>Immutable.
 *
 * @param isOurs whether RocketMQ has not used the timers since; if it has, wheel and timer log may
 *     be ahead of this
 */
record TimerCheck(
        boolean isOurs,
        long second,
        long logEnd,
        long queueOffset,
        long changes,
        Delivered delivered,
        long takenInBelow,
        long recordsBelow,
        long unsettledUntil,
        long oldestUnit,
        int wheelChecksum) {

    /** Nothing is known. */
    static final TimerCheck NONE =
            new TimerCheck(true, 0, 0, 0, 0, Delivered.NOTHING, 0, 0, 0, 0, 0);

    private static final int FILE_BYTES = 4096;
    private static final int PEER_BYTES = 56;
    private static final long MOST_PLAUSIBLE = 1L << 50; // bytes, messages or milliseconds
    private static final int MARK_AT = 256;
    private static final long MARK = 0x41706F6765655432L;
    private static final int PEER_CRC_AT = 332;
    private static final int CRC_AT = 336;

    /**
     * Reads the newest version that is whole and does not refer to lost records.
     *
     * @param recordsBelow end of the log
     * @return empty if there is no such version
     */
    static Optional<TimerCheck> read(AtomicFile file, long recordsBelow) throws IOException {
        Optional<byte[]> content = file.read(bytes -> isWhole(bytes, recordsBelow));
        return content.map(bytes -> of(ByteBuffer.wrap(bytes)));
    }

    static boolean isWhole(byte[] bytes, long recordsBelow) {
        if (bytes.length != FILE_BYTES) {
            return false;
        }
        ByteBuffer page = ByteBuffer.wrap(bytes);
        if (!isPlausible(page)) {
            return false;
        }
        if (page.getLong(MARK_AT) == 0) {
            return page.getLong(0) > 0; // RocketMQ's alone
        }
        return page.getLong(MARK_AT) == MARK
                && page.getInt(CRC_AT) == Crc.of(page.slice(MARK_AT, CRC_AT - MARK_AT))
                && of(page).recordsBelow() <= recordsBelow;
    }

    /**
     * Whether RocketMQ could have written its part, which has no checksum. Damage must not be taken for
     * that: then nobody would look for our copies.
     */
    private static boolean isPlausible(ByteBuffer page) {
        for (int at = 0; at < MARK_AT; at += Long.BYTES) {
            long most = at < PEER_BYTES ? MOST_PLAUSIBLE : 0;
            if (page.getLong(at) < -1 || page.getLong(at) > most) {
                return false;
            }
        }
        return true;
    }

    private static TimerCheck of(ByteBuffer page) {
        boolean isOurs =
                page.getLong(MARK_AT) == MARK
                        && page.getInt(PEER_CRC_AT) == Crc.of(page.slice(0, PEER_BYTES));
        return new TimerCheck(
                isOurs,
                isOurs ? page.getLong(264) : page.getLong(0) / 1000,
                page.getLong(8),
                page.getLong(16),
                page.getLong(48),
                new Delivered(page.getLong(272), page.getLong(280), page.getLong(288)),
                page.getLong(296),
                page.getLong(304),
                page.getLong(312),
                page.getLong(320),
                page.getInt(328));
    }

    /** Whether we flushed a wheel with this. Otherwise it only says what is delivered. */
    boolean hasWheel() {
        return isOurs && (changes > 0 || logEnd > 0 || queueOffset > 0);
    }

    /**
     * The content of the file.
     *
     * @param now RocketMQ loses timers if it finds a later time than the current one
     */
    byte[] toBytes(long now) {
        ByteBuffer page = ByteBuffer.allocate(FILE_BYTES);
        page.putLong(0, Math.min(second * 1000, now)).putLong(8, logEnd);
        page.putLong(16, queueOffset).putLong(24, queueOffset);
        page.putLong(40, now).putLong(48, changes);
        page.putLong(MARK_AT, MARK).putLong(264, second);
        page.putLong(272, delivered.recordsBelow()).putLong(280, delivered.second());
        page.putLong(288, delivered.copiesFrom()).putLong(296, takenInBelow);
        page.putLong(304, recordsBelow).putLong(312, unsettledUntil);
        page.putLong(320, oldestUnit).putInt(328, wheelChecksum);
        page.putInt(PEER_CRC_AT, Crc.of(page.slice(0, PEER_BYTES)));
        page.putInt(CRC_AT, Crc.of(page.slice(MARK_AT, CRC_AT - MARK_AT)));
        return page.array();
    }

    /** RocketMQ's fields only, as its slaves copy them. */
    byte[] toPeerBytes(long now) {
        return Arrays.copyOf(toBytes(now), PEER_BYTES);
    }
}
