package io.apogeemq.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.topic.TopicAttributes;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DurationTextTest {
    private static final List<String> UNITS = List.of("ms", "s", "m", "min", "h", "d");
    private static final long[] MILLIS = {1, 1000, 60_000, 60_000, 3_600_000, 86_400_000};

    @Test
    void aSumIsExactOrRefusedAsTooLong() {
        var random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            String sign = List.of("", "+", "-").get(random.nextInt(3));
            var typed = new StringBuilder(sign);
            BigInteger sum = BigInteger.ZERO;
            for (int parts = 1 + random.nextInt(4); parts > 0; parts--) {
                var amount = new BigInteger(random.nextInt(66), random);
                int unit = random.nextInt(UNITS.size());
                typed.append(amount)
                        .append(random.nextBoolean() ? " " : "")
                        .append(UNITS.get(unit));
                sum = sum.add(amount.multiply(BigInteger.valueOf(MILLIS[unit])));
            }
            String text = typed.toString();
            boolean fits = sum.bitLength() < Long.SIZE;
            Duration time =
                    Duration.ofMillis(sign.equals("-") ? -sum.longValue() : sum.longValue());

            assertEquals(
                    fits ? Optional.of(time) : Optional.empty(), DurationText.parse(text), text);
            assertEquals(!fits, DurationText.isTooLong(text), text);
            if (fits) {
                assertEquals(Optional.of(time), DurationText.parse(DurationText.exact(time)), text);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", "5", "h", "6M", "1.5h", "1h 30m", "1h30", "1h-5m", "1w", "5mins", "PT5S"
            })
    void refusesWhatItWouldHaveToGuess(String text) {
        assertEquals(Optional.empty(), DurationText.parse(text));
        assertFalse(DurationText.isTooLong(text));
    }

    @Test
    void anAttributeInATableKeepsItsMeaning() {
        var random = new Random(2);
        for (int i = 0; i < 2000; i++) {
            char unit = "smhd".charAt(random.nextInt(4));
            String text = "0".repeat(random.nextInt(2)) + (1 + random.nextInt(36_500)) + unit;

            assertEquals(text, TopicAttributes.RETENTION.stored(text));
            assertEquals(
                    Optional.of(Duration.parse((unit == 'd' ? "P" : "PT") + text)),
                    TopicAttributes.RETENTION.in(Map.of("retention", text)));
        }
        assertEquals(Optional.empty(), TopicAttributes.RETENTION.in(Map.of("retention", "1h30m")));
    }

    @Test
    void whatIsSavedHasTheFormThatTheLastReleaseReads() {
        ConfigKey key =
                ConfigKey.duration("wait", TimeUnit.SECONDS).defaultsTo(1).means("any").build();

        assertEquals("90m", key.evaluated("1h30m"));
        assertEquals("120 min", key.evaluated("120 min"));
        assertEquals("90m", TopicAttributes.RETENTION.stored("1h30m"));
        assertEquals("2s", TopicAttributes.RETENTION.stored("2000ms"));
        for (String text : List.of("1500ms", "36499d1s", "0s", "-1h", "36501d")) {
            assertTrue(TopicAttributes.RETENTION.problem(text).isPresent(), text);
        }
        assertTrue(key.problemWith("999999999999d").orElseThrow().contains("too long"));
    }

    @ParameterizedTest
    @CsvSource({
        "PT0S, 0s, 0 s",
        "PT0.5S, 500ms, 500 ms",
        "PT1M, 1m, 1 min",
        "PT119S, 119s, 119 s",
        "PT12M5S, 725s, 12 min",
        "PT3H20M, 200m, 3 h 20 min",
        "PT52H, 52h, 2 d 4 h",
        "PT72H, 3d, 3 d"
    })
    void prints(Duration time, String exact, String rounded) {
        assertEquals(exact, DurationText.exact(time));
        assertEquals(rounded, DurationText.rounded(time, unit -> unit));
    }
}
