package io.apogeemq.console.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.time.ZoneId;
import java.util.OptionalLong;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.NumericChars;
import org.junit.jupiter.api.Test;

class TypedTimeTest {
    private static final ZoneId SHANGHAI = ZoneId.of("Asia/Shanghai");
    private static final long NOW = Instant.parse("2026-11-22T00:00:00Z").toEpochMilli();

    @Test
    void readsEveryFormInTheVisitorsZone() {
        assertEquals(OptionalLong.of(NOW), parse(" now "));
        assertEquals(OptionalLong.of(NOW - 900_000), parse("-15m"));
        assertEquals(OptionalLong.of(NOW), parse("2026-11-22 08:00"));
        assertEquals(OptionalLong.of(NOW - 8 * 3_600_000), parse("2026-11-22"));
        assertEquals(OptionalLong.of(NOW), parse("2026-11-21T19:00-05:00"));
        assertEquals(OptionalLong.empty(), parse("2026-02-30 08:00"));
    }

    @Property(tries = 200)
    void readsBackAnyInstant(@ForAll @LongRange(max = 1L << 47) long millis) {
        assertEquals(OptionalLong.of(millis), parse(Instant.ofEpochMilli(millis).toString()));
        assertEquals(OptionalLong.of(millis), parse(Long.toString(millis)));
    }

    @Property(tries = 300)
    void neverThrows(
            @ForAll @NumericChars @Chars({'-', '+', ':', ' ', 'T', 'Z', 'd'}) String text) {
        assertTrue(parse(text).isEmpty() || !text.isBlank());
    }

    private static OptionalLong parse(String text) {
        return TypedTime.parse(text, NOW, SHANGHAI);
    }
}
