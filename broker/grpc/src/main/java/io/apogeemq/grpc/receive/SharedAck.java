package io.apogeemq.grpc.receive;

import io.apogeemq.grpc.call.Client;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.pop.FurtherAcks;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * An acknowledgement that others of the same pop and queue join until it is sent, with {@link FurtherAcks}. Nothing
 * waits for that, so they are those of one turn of the io thread. One that the master does not confirm is sent alone.
 *
 * <p>Threads: confined to the io thread of the client.
 */
final class SharedAck {
    /** The master judges one signature for all of them. */
    private record Key(
            Client client,
            Forwarded identity,
            String group,
            String topic,
            String liteTopic,
            String brokerName,
            TopicMark mark,
            int queueId,
            long popTime,
            long startOffset) {}

    private static final FastThreadLocal<Map<Key, SharedAck>> UNSENT =
            new FastThreadLocal<>() {
                @Override
                protected Map<Key, SharedAck> initialValue() {
                    return new HashMap<>();
                }
            };

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** They all wait for as long as the first one does, so their deadlines must be this close. */
    private static final long SAME_DEADLINE_MILLIS = 50;

    private final Key key;
    private final Leases leases;
    private CompletableFuture<Long> confirmed;
    private long further;
    private boolean isSent;

    private SharedAck(Key key, Leases leases) {
        this.key = key;
        this.leases = leases;
    }

    static CompletableFuture<?> send(Leases leases, ReceiptHandle handle) {
        Receipt receipt = handle.receipt();
        long bit = FurtherAcks.bitOf(receipt);
        if (bit == 0) {
            return leases.ack(handle);
        }
        var key =
                new Key(
                        leases.call().client(),
                        leases.call().identity(),
                        leases.group(),
                        leases.topic(),
                        handle.liteTopic(),
                        receipt.brokerName(),
                        receipt.mark(),
                        receipt.queueId(),
                        receipt.popTime(),
                        receipt.startOffset());
        SharedAck unsent = UNSENT.get().get(key);
        if (unsent == null) {
            return new SharedAck(key, leases).start(handle);
        }
        if (Math.abs(unsent.leases.call().millisLeft() - leases.call().millisLeft())
                > SAME_DEADLINE_MILLIS) {
            return leases.ack(handle);
        }
        unsent.further |= bit;
        return unsent.confirmed.thenCompose(bits -> (bits & bit) != 0 ? DONE : leases.ack(handle));
    }

    private CompletableFuture<Long> start(ReceiptHandle first) {
        UNSENT.get().put(key, this);
        CompletableFuture<Long> answered = leases.ack(first, this::furtherToWrite);
        confirmed =
                answered.handle(
                        (bits, failure) -> {
                            takeNoMore();
                            return failure == null ? bits : 0;
                        });
        return answered;
    }

    /** A header is written again after it was signed, so it must not change from now on. */
    private long furtherToWrite() {
        takeNoMore();
        return further;
    }

    private void takeNoMore() {
        if (!isSent) {
            isSent = true;
            UNSENT.get().remove(key);
        }
    }
}
