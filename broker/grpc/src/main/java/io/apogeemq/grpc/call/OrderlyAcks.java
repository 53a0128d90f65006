package io.apogeemq.grpc.call;

import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.protocol.pop.FurtherAcks;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * What a client has acknowledged of the last orderly pop of each queue. Its later acknowledgements name these messages
 * again, for a new master: see {@link FurtherAcks#REMEMBERED}.
 *
 * <p>Threads: confined to the io thread of the client.
 */
public final class OrderlyAcks {
    private static final int MAX_QUEUES = 4096;
    private static final int BYTES_OF_A_QUEUE = 512;

    private record Queue(String group, String topic, String brokerName, TopicMark mark, int id) {}

    /** The acknowledged messages of one pop. */
    public static final class OfPop {
        private final long popTime;
        private final long startOffset;
        private long bits;

        private OfPop(Receipt receipt) {
            popTime = receipt.popTime();
            startOffset = receipt.startOffset();
        }

        public long bits() {
            return bits;
        }

        /** Call when a master has accepted them. */
        public void add(long more) {
            bits |= more;
        }
    }

    private final LongConsumer charge;
    private final Map<Queue, OfPop> last =
            new LinkedHashMap<>(16, 0.75f, true); // least recently used first

    /** @param charge throws a {@link Refusal} if there is no memory for so many more bytes */
    OrderlyAcks(LongConsumer charge) {
        this.charge = charge;
    }

    /** Null if this receipt can't be remembered. The master then waits for its replicas. */
    public OfPop ofOrNull(String group, String topic, Receipt receipt) {
        if (!receipt.isOrderly() || FurtherAcks.bitOf(receipt) == 0) {
            return null;
        }
        var queue =
                new Queue(group, topic, receipt.brokerName(), receipt.mark(), receipt.queueId());
        OfPop known = last.get(queue);
        if (known != null
                && known.popTime == receipt.popTime()
                && known.startOffset == receipt.startOffset()) {
            return known;
        }
        if (known == null ? !makeRoom() : receipt.popTime() < known.popTime) {
            return null;
        }
        var next = new OfPop(receipt);
        last.put(queue, next);
        return next;
    }

    private boolean makeRoom() {
        if (last.size() == MAX_QUEUES) {
            last.remove(last.keySet().iterator().next()); // the master has long recorded its leases
            return true;
        }
        try {
            charge.accept(BYTES_OF_A_QUEUE);
            return true;
        } catch (Refusal noMemory) {
            return false;
        }
    }
}
