package io.apogeemq.admin.output;

import io.apogeemq.common.config.DurationText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads a time as people type it, for all options of the tools and all fields of the console.
 *
 * <p>Threads: pure functions.
 */
public final class TypedTime {
    public static final String FORMS =
            "earliest, latest, now, -1h, 2026-01-31 08:00, ISO 8601, 2026-01-31#08:00:00:000, or milliseconds since 1970";

    /** What scripts write for the start or the end of a queue. */
    private static final Set<Long> BOUNDS = Set.of(0L, 1L, 9_999_999_999_999L, Long.MAX_VALUE);

    private static final long YEAR_2000 = 946_684_800_000L;
    private static final Duration MOST_AHEAD = Duration.ofDays(366);

    /** Why a text is not read as a time. As milliseconds, these numbers would be decades off. */
    public enum Mistake {
        SECONDS(
                "[1-9]\\d{8,9}(\\.\\d+)?",
                "looks like seconds since 1970, but a number means milliseconds; multiply it by 1000"),
        TOO_FINE(
                "[1-4]\\d{15}(\\d{3})?",
                "looks like microseconds or nanoseconds, but a number means milliseconds; keep its first 13 digits"),
        COMPACT_DATE(
                "20\\d\\d[01]\\d[0-3]\\d(\\d{4}|\\d{6})?",
                "looks like a date, but a number means milliseconds; write it like 2026-01-31T08:00"),
        UNKNOWN_FORM("(?s).*", "is not a time; write " + FORMS);

        private final Pattern pattern;
        private final String text;

        Mistake(String pattern, String text) {
            this.pattern = Pattern.compile(pattern);
            this.text = text;
        }

        /** For a text that {@link TypedTime#parse} refuses. */
        public static Mistake in(String typed) {
            return Stream.of(values())
                    .filter(it -> it.pattern.matcher(typed.strip()).matches())
                    .findFirst()
                    .orElseThrow();
        }

        /** These words follow the typed text. */
        public String text() {
            return text;
        }
    }

    private TypedTime() {}

    /**
     * Milliseconds since 1970; empty if the text has a {@link Mistake}. Only RocketMQ's {@code -1} is
     * negative, which a reset takes for the end of the queue.
     *
     * @param zone of a date that names none
     */
    public static OptionalLong parse(String typed, long nowMillis, ZoneId zone) {
        String text = typed.strip();
        if (text.equalsIgnoreCase("earliest")) {
            return OptionalLong.of(0);
        }
        if (isPresentTime(text)) {
            return OptionalLong.of(nowMillis);
        }
        try {
            if (text.matches("-1|\\d+")) {
                return Mistake.in(text) == Mistake.UNKNOWN_FORM
                        ? OptionalLong.of(Long.parseLong(text))
                        : OptionalLong.empty();
            }
            Optional<Duration> distance =
                    text.matches("[+-].*") ? DurationText.parse(text) : Optional.empty();
            long millis =
                    distance.isPresent()
                            ? Math.addExact(nowMillis, distance.get().toMillis())
                            : date(asIso(text), zone).toEpochMilli();
            return OptionalLong.of(Math.max(0, millis));
        } catch (DateTimeException | ArithmeticException | NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** A reset takes these words for the end of the queue, whatever the broker's clock says. */
    public static boolean isPresentTime(String typed) {
        return typed.strip().matches("(?i)now|latest|currentTimeMillis");
    }

    /**
     * Whether a time may decide what is skipped or dropped. A number far from the present is more
     * likely a year, a duration or a date.
     *
     * @param millis what {@link #parse} has made of the text
     */
    public static boolean isPlausible(String typed, long millis, long nowMillis) {
        return !typed.strip().matches("\\d+")
                || BOUNDS.contains(millis)
                || (millis >= YEAR_2000 && millis <= nowMillis + MOST_AHEAD.toMillis());
    }

    /** Also takes RocketMQ's form, and what our tools and date(1) print. */
    private static String asIso(String text) {
        return text.toUpperCase(Locale.ROOT)
                .replaceFirst("[ #]", "T")
                .replaceFirst("(T\\d\\d:\\d\\d:\\d\\d)(,|:(?=\\d{3}$))", "$1.")
                .replaceFirst(" ?([+-]\\d\\d):?(\\d\\d)$", "$1:$2");
    }

    private static Instant date(String iso, ZoneId zone) {
        int time = iso.indexOf('T');
        if (time < 0) {
            return LocalDate.parse(iso).atStartOfDay(zone).toInstant();
        }
        return iso.substring(time).matches("[^Z+-]*")
                ? LocalDateTime.parse(iso).atZone(zone).toInstant()
                : OffsetDateTime.parse(iso).toInstant();
    }
}
