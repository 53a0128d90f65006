package io.apogeemq.common.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations as people write and read them. */
public final class DurationText {
    private static final List<String> UNITS = List.of("d", "h", "m", "s", "ms");
    private static final long[] MILLIS = {86_400_000, 3_600_000, 60_000, 1000, 1};

    /** Only in lower case, since {@code 6M} may be meant as six months. */
    private static final Pattern PART = Pattern.compile("(\\p{Nd}++)\\s*+(ms|min|[smhd])");

    private static final Pattern FORM = Pattern.compile("[+-]?(?:" + PART + ")++");

    private DurationText() {}

    /**
     * Reads {@code 500ms}, {@code 30s}, {@code 5m}, {@code 5 min}, {@code 2h}, {@code 3d} and sums such
     * as {@code 1h30m}, with or without a sign. Empty for other text, and if a long can't hold the milliseconds.
     */
    public static Optional<Duration> parse(String text) {
        if (!FORM.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            long sum = 0;
            for (Matcher part = PART.matcher(text); part.find(); ) {
                long unit = MILLIS[UNITS.indexOf(part.group(2).replace("min", "m"))];
                sum = Math.addExact(sum, Math.multiplyExact(Long.parseLong(part.group(1)), unit));
            }
            return Optional.of(Duration.ofMillis(text.startsWith("-") ? -sum : sum));
        } catch (ArithmeticException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Empty if one of the words is no delay: negative, or so long that its due time would overflow. */
    public static Optional<List<Duration>> delays(List<String> words) {
        List<Duration> delays =
                words.stream()
                        .flatMap(it -> parse(it).stream())
                        .filter(it -> !it.isNegative() && it.toDays() <= 999_999_999)
                        .toList();
        return Optional.of(delays).filter(it -> it.size() == words.size());
    }

    /** Whether {@link #parse} refuses the text only for its size. */
    static boolean isTooLong(String text) {
        return FORM.matcher(text).matches() && parse(text).isEmpty();
    }

    /** In the largest unit that loses nothing: {@code 90m}, {@code 2h}. */
    public static String exact(Duration time) {
        long millis = time.toMillis();
        int unit = 0;
        while (millis % MILLIS[unit] != 0) {
            unit++;
        }
        return millis == 0 ? "0s" : millis / MILLIS[unit] + UNITS.get(unit);
    }

    /**
     * Rounded down, for reading: {@code 90 s}, {@code 12 min}, {@code 3 h 20 min}, {@code 2 d}.
     *
     * @param word translates {@code d}, {@code h}, {@code min}, {@code s} and {@code ms}
     */
    public static String rounded(Duration time, UnaryOperator<String> word) {
        if (time.toDays() > 0) {
            return time.toDays()
                    + " "
                    + word.apply("d")
                    + rest(time.toHoursPart(), word.apply("h"));
        }
        if (time.toHours() > 0) {
            return time.toHours()
                    + " "
                    + word.apply("h")
                    + rest(time.toMinutesPart(), word.apply("min"));
        }
        if (time.toMinutes() > 1 || time.toSeconds() == 60) {
            return time.toMinutes() + " " + word.apply("min");
        }
        return time.toSeconds() == 0 && time.toMillis() > 0
                ? time.toMillis() + " " + word.apply("ms")
                : time.toSeconds() + " " + word.apply("s");
    }

    private static String rest(int amount, String unit) {
        return amount == 0 ? "" : " " + amount + " " + unit;
    }
}
