package io.apogeemq.broker;

import static io.apogeemq.broker.flow.FlowCalls.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.metrics.Samples;
import io.apogeemq.common.Live;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What probes and scrapes see when the disk or the name server is in trouble. */
@Live
class BrokerHealthTest {
    @TempDir Path directory;
    private final TroubledDisk disk = new TroubledDisk();

    @Test
    void staysReadyForConsumersWhileItsDiskIsFull() {
        try (var broker = new BrokerFixture(disk, directory, "cleanResourceInterval=100")) {
            assertEquals("master", broker.broker().health().reason());

            disk.fillAboveLimit();
            Samples.await(broker.broker(), 0, "apogee_store_writable");

            var health = broker.broker().health();
            assertTrue(
                    health.isReady() && health.reason().contains("takes no messages"),
                    health.toString());
        }
    }

    @Test
    void isNotAliveOnceItsStoreHasFailed() {
        try (var broker = new BrokerFixture(disk, directory, "flushDiskType=SYNC_FLUSH")) {
            broker.createTopic("T", 1, 6);

            disk.failFlushes();
            broker.send("T", 0);

            until(() -> !broker.broker().health().isAlive());
            assertFalse(broker.broker().health().isReady());
            assertEquals(0, new Samples(broker.broker()).value("apogee_store_writable"));
        }
    }

    @Test
    void isNotReadyUntilANameServerKnowsIt() {
        try (var noNameServer = new BrokerFixture(directory.resolve("other"));
                var broker =
                        new BrokerFixture(
                                directory.resolve("own"),
                                "namesrvAddr=" + noNameServer.address())) {
            var health = broker.broker().health();

            assertTrue(health.isAlive() && !health.isReady(), health.toString());
            assertTrue(health.reason().startsWith("not registered"), health.reason());
        }
    }
}
