package io.apogeemq.broker.counters;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.protocol.admin.BrokerStatsData;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BrokerStatsTest {
    private final ManualClock clock = new ManualClock();
    private final BrokerStats stats = new BrokerStats("C", clock);

    @Test
    void returnsTheRateOfTheLastMinute() {
        for (int tenSeconds = 0; tenSeconds < 12; tenSeconds++) {
            send(100, 5_000);
            passTenSeconds();
        }

        BrokerStatsData view = view("TOPIC_PUT_NUMS", "T").orElseThrow();
        assertEquals(600, view.statsMinute().sum());
        assertEquals(10.0, view.statsMinute().tps(), 0.001);
        assertEquals(100.0, view.statsMinute().avgpt(), 0.001);
        assertEquals(1200, view.statsHour().sum());
        assertEquals(30_000, view("TOPIC_PUT_SIZE", "T").orElseThrow().statsMinute().sum());
    }

    @Test
    void steadyTrafficHasASteadyRateBetweenSamples() {
        for (int second = 1; second <= 90; second++) {
            send(100, 5_000);
            clock.advance(Duration.ofSeconds(1));
            if (second % 10 == 0) {
                stats.sample();
            }

            assertEquals(100, stats.sendRates().tenSeconds(), 0.001, "second " + second);
            assertEquals(100, stats.sendRates().minute(), 0.001, "second " + second);
        }
    }

    @Test
    void aGroupThatBeginsToFailIsFailingWithinHalfAMinute() {
        for (int step = 0; step < 15; step++) {
            assertFalse(step <= 12 && stats.failures("G").areNearlyAll());
            stats.delivered("G", "T", 10, 100);
            for (int i = 0; step >= 12 && i < 10; i++) {
                stats.sentBack("G", "T", 10);
            }
            passTenSeconds();
        }

        assertTrue(stats.failures("G").areNearlyAll());
    }

    @Test
    void aPoppingGroupIsFailingWhileItsLeasesOnlyExpire() {
        stats.delivered("G", "T", 100, 1000); // most still wait for their retry
        for (int i = 0; i < 20; i++) {
            stats.leaseExpired("G", "T", 10);
        }
        assertTrue(stats.failures("G").areNearlyAll());

        stats.acknowledged("G", "T", 5);
        assertFalse(stats.failures("G").areNearlyAll());
    }

    @Test
    void dropsToZeroWithoutTraffic() {
        send(100, 5_000);
        passTenSeconds();
        clock.advance(Duration.ofMinutes(2));

        BrokerStatsData view = view("TOPIC_PUT_NUMS", "T").orElseThrow();
        assertEquals(0, view.statsMinute().sum());
        assertEquals(100, view.statsDay().sum());
    }

    @Test
    void dropsToZeroWhenTheLastSampleWasTooEarly() {
        send(100, 5_000);
        passTenSeconds();
        send(100, 5_000);
        clock.advance(Duration.ofMillis(9_999));
        stats.sample();

        for (int i = 0; i < 8; i++) {
            passTenSeconds();
        }

        assertEquals(0, stats.sendRate("T"));
        assertEquals(0, stats.sendRates().tenSeconds());
        assertEquals(0, stats.sendRates().minute());
        assertEquals(200, view("TOPIC_PUT_NUMS", "T").orElseThrow().statsHour().sum());
    }

    @Test
    void countsDeliveriesToGroups() {
        stats.delivered("G", "T", 32, 3_200);
        clock.advance(Duration.ofSeconds(4));

        assertEquals(8.0, stats.consumeRate("G", "T"), 0.001);
        assertEquals(32, view("GROUP_GET_NUMS", "T@G").orElseThrow().statsMinute().sum());
        assertEquals(32, view("BROKER_GET_NUMS", "C").orElseThrow().statsMinute().sum());
    }

    @Test
    void returnsNothingForUnknownKeys() {
        assertTrue(view("TOPIC_PUT_NUMS", "T").isEmpty());
        assertTrue(view("GROUP_GET_NUMS", "T").isEmpty());
        assertTrue(view("NO_SUCH_NAME", "T").isEmpty());
    }

    @Test
    void forgetsADeletedTopic() {
        send(1, 1);
        stats.delivered("G", "T", 1, 1);

        stats.removeTopic("T");

        assertTrue(view("TOPIC_PUT_NUMS", "T").isEmpty());
        assertTrue(view("GROUP_GET_NUMS", "T@G").isEmpty());
        assertEquals(1, stats.sentTotal());
    }

    @Test
    void keepsTheTotalsOfMidnight() {
        send(5, 5);
        clock.advance(Duration.ofDays(1));
        stats.sample();
        send(7, 7);
        clock.advance(Duration.ofDays(1));
        stats.sample();

        assertEquals(12, stats.startOfDay().sent());
        assertEquals(5, stats.startOfYesterday().sent());
    }

    private void passTenSeconds() {
        clock.advance(Duration.ofSeconds(10));
        stats.sample();
    }

    private void send(int messages, long bytes) {
        long[] offsets = LongStream.range(0, messages).map(i -> i * bytes / messages).toArray();
        stats.sent("T", offsets, bytes);
    }

    private Optional<BrokerStatsData> view(String name, String key) {
        return stats.view(name, key, topic -> false);
    }
}
