package io.apogeemq.console.frame;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a time as people type it: {@code now}, {@code -15m}, {@code +2h}, {@code 2026-11-22 08:00},
 * ISO 8601, or milliseconds since 1970.
 */
final class TypedTime {
    private static final Pattern RELATIVE = Pattern.compile("([+-]\\d{1,6}) ?([smhd])");
    private static final Map<String, Duration> UNITS =
            Map.of(
                    "s", Duration.ofSeconds(1),
                    "m", Duration.ofMinutes(1),
                    "h", Duration.ofHours(1),
                    "d", Duration.ofDays(1));

    private TypedTime() {}

    /** Milliseconds since 1970; empty if the text is no time. */
    static OptionalLong parse(String typed, long nowMillis, ZoneId zone) {
        String text = typed.strip();
        if (text.equalsIgnoreCase("now")) {
            return OptionalLong.of(nowMillis);
        }
        if (text.matches("\\d{1,15}")) {
            return OptionalLong.of(Long.parseLong(text));
        }
        Matcher relative = RELATIVE.matcher(text);
        if (relative.matches()) {
            long unitMillis = UNITS.get(relative.group(2)).toMillis();
            return OptionalLong.of(nowMillis + Long.parseLong(relative.group(1)) * unitMillis);
        }
        try {
            return OptionalLong.of(date(text.replace(' ', 'T'), zone).toInstant().toEpochMilli());
        } catch (DateTimeException | ArithmeticException e) {
            return OptionalLong.empty();
        }
    }

    private static OffsetDateTime date(String iso, ZoneId zone) {
        if (!iso.contains("T")) {
            return LocalDate.parse(iso).atStartOfDay(zone).toOffsetDateTime();
        }
        return iso.matches(".*T.*[Z+-].*")
                ? OffsetDateTime.parse(iso)
                : LocalDateTime.parse(iso).atZone(zone).toOffsetDateTime();
    }
}
