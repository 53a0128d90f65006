package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.Durations;
import io.apogeemq.common.message.MessageExt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Keeps messages until the application polls. A polled message counts as consumed.
 *
 * <p>A queue with messages has a turn: it waits in the line, or one thread takes messages from it.
 *
 * <p>Threads: safe for any thread; {@link #poll} waits.
 */
final class PolledDelivery implements Delivery {
    /** Marks the end of a closed line, and stays there. */
    private static final Optional<HeldQueue> END = Optional.empty();

    private final BlockingQueue<Optional<HeldQueue>> line = new LinkedBlockingQueue<>();
    private final ReceivedMessages received;

    PolledDelivery(ReceivedMessages received) {
        this.received = requireNonNull(received, "received");
    }

    @Override
    public void deliver(HeldQueue queue) {
        if (queue.takeTurn()) {
            line.add(Optional.of(queue));
        }
    }

    @Override
    public boolean mayPull(HeldQueue queue) {
        return true;
    }

    @Override
    public CompletableFuture<Void> settle(HeldQueue queue) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close(Duration timeout) {
        line.add(END);
    }

    /** Returns up to this many messages, queue by queue; none after the timeout or if closed. */
    List<MessageExt> poll(int most, Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + Durations.bounded(timeout).toNanos();
        List<MessageExt> polled = new ArrayList<>();
        while (polled.isEmpty()) {
            Optional<HeldQueue> next =
                    line.poll(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
            if (next == null) {
                return List.of();
            }
            if (next.isEmpty()) {
                line.add(END);
                return List.of();
            }
            takeFrom(next.get(), most, polled);
        }
        return polled;
    }

    private void takeFrom(HeldQueue queue, int most, List<MessageExt> polled) {
        List<MessageExt> batch = queue.messages().take(most);
        try {
            for (int i = 0; i < batch.size(); i++) {
                polled.add(received.plain(batch.get(i)));
            }
        } finally { // after an error, such as lack of memory, the next poll gets the rest
            queue.messages().finish(batch.subList(0, polled.size()));
            queue.messages().takeBack();
            queue.endTurn();
            if (queue.messages().hasUntaken()) {
                deliver(queue);
            }
        }
    }
}
