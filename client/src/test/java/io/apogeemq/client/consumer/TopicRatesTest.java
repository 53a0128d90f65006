package io.apogeemq.client.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.protocol.admin.ConsumeStatus;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TopicRatesTest {
    private final ManualClock clock = new ManualClock();
    private final TopicRates rates = new TopicRates(clock);

    @Test
    void ratesLastAMinuteAndFailuresAnHour() {
        rates.pulled(30, 4);
        rates.pulled(10, 8);
        try (TopicRates.Calls calls = rates.calls()) {
            calls.count(20, 20);
            calls.count(20, 10);
            clock.advance(Duration.ofSeconds(10));
        }
        assertEquals(new ConsumeStatus(6, 4, 5_000, 3, 1, 10), rates.status());

        clock.advance(Duration.ofSeconds(70));
        assertEquals(new ConsumeStatus(0, 0, 0, 0, 0, 10), rates.status());

        clock.advance(Duration.ofMinutes(70));
        assertEquals(new ConsumeStatus(0, 0, 0, 0, 0, 0), rates.status());
    }
}
