package io.apogeemq.broker.lag;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.store.retention.RetentionConfig;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Forecasts with the default retention: 72 hours, at 4 in the morning, 75 and 85 per cent. */
class RetentionForecastTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long NOON = Instant.parse("2026-01-15T12:00:00Z").toEpochMilli();

    @Test
    void anExpiredMessageWaitsForTheDeleteHour() {
        assertEquals(16 * HOUR, at(NOON, 0.5).ofMessage(NOON - 70 * HOUR));
        assertEquals(16 * HOUR, at(NOON, 0.5).ofMessage(NOON - 500 * HOUR));
        assertEquals(88 * HOUR, at(NOON, 0.5).ofMessage(NOON));
    }

    @Test
    void withinTheDeleteHourItGoesAsItExpires() {
        long fourThirty = NOON - 15 * HOUR / 2;

        assertEquals(0, at(fourThirty, 0.5).ofMessage(fourThirty - 100 * HOUR));
        assertEquals(HOUR / 4, at(fourThirty, 0.5).ofMessage(fourThirty - 72 * HOUR + HOUR / 4));
    }

    @Test
    void aFillingDiskDoesNotWaitForTheHourAndAFullOneNotForTheAge() {
        assertEquals(2 * HOUR, at(NOON, 0.8).ofMessage(NOON - 70 * HOUR));
        assertEquals(0, at(NOON, 0.86).ofMessage(NOON));
    }

    @Test
    void byDefaultAFullDiskTakesNoUnreadMessageEarly() {
        var usual = new RetentionForecast(RetentionConfig.defaults(), 0.86, NOON, ZoneId.of("UTC"));
        assertEquals(72 * HOUR, usual.ofMessage(NOON));
    }

    @Test
    void aFullDiskTakesTheNewestFileAsSoonAsItIsFilled() {
        assertEquals(72 * HOUR, at(NOON, 0.8).ofNewestFile());
        assertEquals(0, at(NOON, 0.86).ofNewestFile());
    }

    @Test
    void deadLettersExpireAtAnyHour() {
        assertEquals(2 * HOUR, at(NOON, 0.5).ofDeadLetter(NOON - 70 * HOUR));
    }

    private static RetentionForecast at(long nowMillis, double diskRatio) {
        var forced =
                BrokerConfigKeys.SCHEMA
                        .resolver()
                        .words(List.of("cleanFileForciblyEnable=true"))
                        .resolve();
        return new RetentionForecast(
                RetentionKeys.read(forced), diskRatio, nowMillis, ZoneId.of("UTC"));
    }
}
