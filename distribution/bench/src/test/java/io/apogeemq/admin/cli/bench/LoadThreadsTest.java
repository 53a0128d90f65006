package io.apogeemq.admin.cli.bench;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.io.IOException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

@Live
class LoadThreadsTest {

    @Test
    void aThreadThatGivesUpExplainsTheLowerRate() {
        var meter = new Meter();
        try (var threads = new LoadThreads(meter)) {
            meter.failed("the broker is busy");
            threads.start(
                    "sender",
                    () -> {
                        throw new IOException("the connection was closed");
                    });
            Awaitility.await().until(() -> meter.failures() == 2);
        }

        String said = meter.firstFailure();
        assertTrue(
                said.matches(
                        "the broker is busy.*lowered the rate.*the connection was closed.*--via client.*"),
                said);
    }
}
