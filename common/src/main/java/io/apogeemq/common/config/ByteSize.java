package io.apogeemq.common.config;

import java.util.Locale;
import java.util.OptionalLong;

/**
 * Byte sizes as people write them: {@code 4194304}, {@code 4m}, {@code 4MiB}, {@code 1 GB}; all
 * units are powers of 1024.
 */
public final class ByteSize {
    private static final String UNITS = "kmgt";

    private ByteSize() {}

    /** Empty if the text is not a size, or too large for a long. */
    public static OptionalLong parse(String text) {
        String lower = text.trim().toLowerCase(Locale.ROOT);
        int digits = 0;
        while (digits < lower.length() && Character.isDigit(lower.charAt(digits))) {
            digits++;
        }
        if (digits == 0) {
            return OptionalLong.empty();
        }
        String unit = lower.substring(digits).trim();
        int shift = shiftOf(unit);
        if (shift < 0) {
            return OptionalLong.empty();
        }
        try {
            long number = Long.parseLong(lower.substring(0, digits));
            return OptionalLong.of(Math.multiplyExact(number, 1L << shift));
        } catch (NumberFormatException | ArithmeticException e) {
            return OptionalLong.empty();
        }
    }

    /** The shortest exact form: {@code 4MiB}, {@code 1GiB}, {@code 1000}. */
    public static String format(long bytes) {
        long number = bytes;
        int unit = 0;
        while (number != 0 && number % 1024 == 0 && unit < UNITS.length()) {
            number /= 1024;
            unit++;
        }
        return unit == 0
                ? Long.toString(bytes)
                : number + UNITS.substring(unit - 1, unit).toUpperCase(Locale.ROOT) + "iB";
    }

    /** For reading, and as RocketMQ's tools parse it: {@code 512 B}, {@code 1.5 MiB}. */
    public static String rounded(long bytes) {
        if (bytes < 1024) {
            return bytes + " B";
        }
        int power = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
        double scaled = (double) bytes / (1L << (10 * power));
        return String.format(Locale.ROOT, "%.1f %ciB", scaled, "KMGTPE".charAt(power - 1));
    }

    private static int shiftOf(String unit) {
        if (unit.isEmpty() || unit.equals("b")) {
            return 0;
        }
        String rest = unit.substring(1);
        int index = UNITS.indexOf(unit.charAt(0));
        boolean isUnit = rest.isEmpty() || rest.equals("b") || rest.equals("ib");
        return index >= 0 && isUnit ? 10 * (index + 1) : -1;
    }
}
