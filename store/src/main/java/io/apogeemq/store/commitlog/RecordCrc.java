package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * The checksum of a whole record, stored as its last property. Format: {@link RecordLayout}.
 *
 * <p>Threads: pure functions.
 */
final class RecordCrc {

    static final int BYTES = RecordLayout.RECORD_CRC_BYTES;

    private static final int DIGITS_AT = 9;
    private static final int DIGITS = 10;
    private static final int VALUE_END_AT = BYTES - 1;
    private static final byte NAME_END = 1;
    private static final byte VALUE_END = 2;
    private static final byte[] NAME = PropertyKeys.RECORD_CRC.getBytes(StandardCharsets.US_ASCII);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle SHORT =
            MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final short[] TWO_DIGITS = twoDigits();

    /** Minimum number of matching bytes by which a damaged checksum is still recognised. */
    private static final int MIN_MATCHING_BYTES = 16;

    /** Result of a check. */
    enum Found {
        /** The checksum matches. */
        RIGHT,
        /** The record or its checksum is damaged. */
        WRONG,
        /** The record has no checksum. */
        NONE
    }

    private RecordCrc() {}

    /** The digits of 0 to 99, the lower one first. */
    private static short[] twoDigits() {
        short[] digits = new short[100];
        for (int i = 0; i < digits.length; i++) {
            digits[i] = (short) ('0' + i % 10 << Byte.SIZE | '0' + i / 10);
        }
        return digits;
    }

    /** Writes the property. Hot. */
    static void put(byte[] to, int at, int crc) {
        LONG.set(to, at, RecordLayout.RECORD_CRC_NAME);
        to[at + NAME.length] = NAME_END;
        int rest = crc & 0x7FFFFFFF;
        for (int i = at + DIGITS_AT; i < at + VALUE_END_AT; i += 2) {
            int quotient = rest / 100;
            SHORT.set(to, i, TWO_DIGITS[rest - quotient * 100]);
            rest = quotient;
        }
        to[at + VALUE_END_AT] = VALUE_END;
    }

    /** Whether the properties end with a checksum. Hot: one comparison. */
    static boolean isAtEndOf(byte[] properties, int length) {
        return length >= BYTES
                && (long) LONG.get(properties, length - BYTES) == RecordLayout.RECORD_CRC_NAME;
    }

    /**
     * Compares the property with the checksum of the bytes before it.
     *
     * @param end behind the record, at least {@link #BYTES} behind its start
     */
    static Found check(ByteBuffer map, int start, int end, java.util.zip.CRC32 crc) {
        int at = end - BYTES;
        int matching = matchingBytes(map, at);
        if (matching < MIN_MATCHING_BYTES) {
            // No properties contain zeros: this is a sector that was never written.
            return hasZero(map, at, end) ? Found.WRONG : Found.NONE;
        }
        if (matching < BYTES) {
            return Found.WRONG;
        }
        long stored = 0;
        for (int i = DIGITS_AT + DIGITS - 1; i >= DIGITS_AT; i--) {
            stored = stored * 10 + (map.get(at + i) - '0');
        }
        crc.reset();
        crc.update(map.slice(start, at - start));
        return stored == (crc.getValue() & 0x7FFFFFFF) ? Found.RIGHT : Found.WRONG;
    }

    private static boolean hasZero(ByteBuffer map, int from, int end) {
        for (int at = from; at < end; at++) {
            if (map.get(at) == 0) {
                return true;
            }
        }
        return false;
    }

    private static int matchingBytes(ByteBuffer map, int at) {
        int matching = map.get(at + NAME.length) == NAME_END ? 1 : 0;
        matching += map.get(at + VALUE_END_AT) == VALUE_END ? 1 : 0;
        for (int i = 0; i < NAME.length; i++) {
            matching += map.get(at + i) == NAME[i] ? 1 : 0;
        }
        for (int i = DIGITS_AT; i < DIGITS_AT + DIGITS; i++) {
            byte digit = map.get(at + i);
            matching += digit >= '0' && digit <= '9' ? 1 : 0;
        }
        return matching;
    }
}
