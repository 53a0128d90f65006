package io.apogeemq.broker.pop;

import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.budget.Holding;
import java.net.InetAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class LeaseChargesTest {
    @TempDir Path directory;

    @Test
    void aUserWithoutMemoryLeftCanStillAcknowledge() {
        try (var broker = new BrokerFixture(directory)) {
            Popper popper = Popper.of(broker, "T", 1);
            popper.send(0, "m");
            var popped = popper.next();
            popper.popWaiting();
            Popper.awaitThat(() -> broker.parkedPulls() == 1);
            var all =
                    broker.budget()
                            .ofAddress(InetAddress.getLoopbackAddress())
                            .chargeAnyway(Holding.LEASES, broker.budget().poolBytes());

            int code = popper.ack(popped.get(0).receipt());

            all.release();
            assertEquals(SUCCESS, code);
        }
    }

    @Test
    void theServerPaysForLeasesFromBeforeItsStart() {
        try (var broker = new BrokerFixture(directory)) {
            Popper popper = Popper.of(broker, "T", 1);
            popper.send(0, "m");
            popper.next();
        }

        try (var broker = new BrokerFixture(directory)) {
            assertTrue(broker.budget().own().bytes(Holding.LEASES) > 0);
        }
    }
}
