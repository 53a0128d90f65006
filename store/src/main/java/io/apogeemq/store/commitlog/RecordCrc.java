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
public final class RecordCrc {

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
    private static final ThreadLocal<AlignedCrc> SUMS = ThreadLocal.withInitial(AlignedCrc::new);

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
    static Found check(ByteBuffer map, int start, int end) {
        if (isRight(map, start, end)) {
            return Found.RIGHT;
        }
        int at = end - BYTES;
        // No properties contain zeros: this is a sector that was never written.
        return matchingBytes(map, at) >= MIN_MATCHING_BYTES || hasZero(map, at, end)
                ? Found.WRONG
                : Found.NONE;
    }

    /** Whether a record ends with its checksum. Hot: allocates nothing. */
    public static boolean isRight(ByteBuffer map, int start, int end) {
        int at = end - BYTES;
        if (map.getLong(at) != RecordLayout.RECORD_CRC_NAME
                || map.get(at + NAME.length) != NAME_END
                || map.get(at + VALUE_END_AT) != VALUE_END) {
            return false;
        }
        int rest = of(map, start, at - start);
        int differences = 0;
        for (int i = DIGITS_AT; i < VALUE_END_AT; i += 2) {
            int quotient = rest / 100;
            differences |= map.getShort(at + i) ^ TWO_DIGITS[rest - quotient * 100];
            rest = quotient;
        }
        return differences == 0;
    }

    /** The lower 31 bits of the CRC-32 of a range; 0 if it is empty. */
    static int of(ByteBuffer map, int from, int length) {
        return SUMS.get().of(map, from, length) & 0x7FFFFFFF;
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
