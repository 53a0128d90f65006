package io.apogeemq.admin.operations.growth;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimeLeftTest {
    private final TimeLeft timeLeft = new TimeLeft();

    @Test
    void extrapolatesHowFastTheWorkShrinks() {
        assertEquals(Optional.empty(), at(0, 1000));
        assertEquals(Optional.of(ofSeconds(90)), at(10, 900));
    }

    @Test
    void promisesNothingWhileTheWorkGrows() {
        at(0, 1000);

        assertEquals(Optional.empty(), at(10, 1000));
        assertEquals(Optional.empty(), at(20, 1200));
    }

    @Test
    void forgetsThePaceOfLongAgo() {
        at(0, 1_000_000);
        at(100, 1000);

        assertEquals(Optional.of(ofSeconds(90)), at(110, 900));
    }

    @Test
    void roundsUpToUnitsThatFit() {
        assertEquals("1 s", TimeLeft.words(ofMillis(1)));
        assertEquals("119 s", TimeLeft.words(ofSeconds(119)));
        assertEquals("2 min", TimeLeft.words(ofSeconds(121)));
        assertEquals("3 h 20 min", TimeLeft.words(ofMinutes(200)));
    }

    private Optional<Duration> at(int second, long left) {
        return timeLeft.estimate(ofSeconds(second).toNanos(), left);
    }
}
