package io.apogeemq.compare.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LedgerTest {
    private final Ledger ledger = new Ledger(2);

    @Test
    void takesADeliveryBeforeOrAfterTheAcknowledgement() throws Exception {
        ledger.received(0, 7);
        ledger.acknowledged(7);
        ledger.received(1, 7);

        assertEquals(List.of(), ledger.settle(Duration.ZERO));
    }

    @Test
    void letsNeitherARepeatNorAnotherMessageHideALoss() throws Exception {
        ledger.acknowledged(7);
        ledger.received(0, 7);
        ledger.received(0, 7);
        ledger.received(1, 8);

        assertEquals(
                List.of("1 deliveries of acknowledged messages are missing"),
                ledger.settle(Duration.ZERO));
    }

    @Test
    void reportsAFailedSendInItsRoundOnly() throws Exception {
        ledger.failed(new IOException("busy"));

        assertEquals(
                List.of("1 sends failed, the last with java.io.IOException: busy"),
                ledger.settle(Duration.ZERO));
        assertEquals(List.of(), ledger.settle(Duration.ZERO));
    }
}
