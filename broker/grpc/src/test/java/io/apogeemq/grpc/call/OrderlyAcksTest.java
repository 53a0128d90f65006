package io.apogeemq.grpc.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OrderlyAcksTest {
    @Test
    void forgetsOldQueuesForNewOnesButNotOneThatIsInUse() {
        var bytes = new AtomicLong();
        var acks = new OrderlyAcks(bytes::addAndGet);
        acks.ofOrNull("G", "Busy", receipt(0)).add(1);
        long bytesAtHalf = 0;

        for (int queue = 0; queue < 20_000; queue++) {
            assertNotNull(acks.ofOrNull("G", "T", receipt(queue)), "queue " + queue);
            assertEquals(1, acks.ofOrNull("G", "Busy", receipt(0)).bits());
            bytesAtHalf = queue == 10_000 ? bytes.get() : bytesAtHalf;
        }

        assertEquals(bytesAtHalf, bytes.get());
    }

    private static Receipt receipt(int queue) {
        return new Receipt(0, 1, 1000, Receipt.ORDERLY, TopicMark.of(0), "a", queue, 0);
    }
}
