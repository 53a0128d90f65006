package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientTimer;
import io.apogeemq.client.connection.Durations;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.MessageExt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Delivers the messages of each queue in order, one batch at a time. In clustering groups, this
 * requires the broker's lock on the queue.
 *
 * <p>A failed batch is delivered again after a delay, before later messages. After too many failures
 * it becomes dead letters; if no broker takes them, the queue waits. Only the thread with the turn of
 * a queue takes its messages; the turn lasts through the delay until no messages are left.
 *
 * <p>Threads: safe for any thread; listeners run on the delivery threads, for one queue on one at a
 * time.
 */
final class OrderlyDelivery implements Delivery {
    /** How long a queue may occupy a thread. */
    private static final long STRETCH_NANOS = Duration.ofMillis(100).toNanos();

    private final ListenerCall listener;
    private final int batchSize;
    private final RetrySettings retries;
    private final RetryPolicyLookup policy;
    private final Optional<SendBack> sendBack; // empty: there are no dead letters
    private final boolean needsLocks;
    private final DeliveryThreads threads;
    private final ClientTimer timer;
    private final ConsumerTimings timings;
    private final Clock clock;

    OrderlyDelivery(
            ListenerCall listener,
            int batchSize,
            RetrySettings retries,
            RetryPolicyLookup policy,
            Optional<SendBack> sendBack,
            boolean needsLocks,
            DeliveryThreads threads,
            ClientTimer timer,
            ConsumerTimings timings,
            Clock clock) {
        this.listener = requireNonNull(listener, "listener");
        this.batchSize = batchSize;
        this.retries = requireNonNull(retries, "retries");
        this.policy = requireNonNull(policy, "policy");
        this.sendBack = requireNonNull(sendBack, "sendBack");
        this.needsLocks = needsLocks;
        this.threads = requireNonNull(threads, "threads");
        this.timer = requireNonNull(timer, "timer");
        this.timings = requireNonNull(timings, "timings");
        this.clock = requireNonNull(clock, "clock");
    }

    @Override
    public void deliver(HeldQueue queue) {
        if (queue.takeTurn()) {
            threads.execute(() -> goOn(queue));
        }
    }

    @Override
    public boolean mayPull(HeldQueue queue) {
        return !needsLocks || queue.isLocked(clock.nanoTime());
    }

    /** Completes when the listener has finished its messages. */
    @Override
    public CompletableFuture<Void> settle(HeldQueue queue) {
        if (queue.takeTurn()) {
            queue.atRest().complete(null); // no listener is running, and none will start
        }
        return queue.atRest();
    }

    @Override
    public void close(Duration timeout) {
        threads.close(timeout);
        sendBack.ifPresent(SendBack::close);
    }

    /** Delivers batches for a limited time, then lets other queues run. */
    private void goOn(HeldQueue queue) {
        try (TopicRates.Calls counted = queue.rates().calls()) {
            goOn(queue, counted);
        }
    }

    private void goOn(HeldQueue queue, TopicRates.Calls counted) {
        long stretchEnd = clock.nanoTime() + STRETCH_NANOS;
        while (clock.nanoTime() - stretchEnd < 0) {
            if (queue.isRetired()) {
                queue.atRest().complete(null);
                return;
            }
            if (!mayPull(queue)) {
                later(queue, timings.pullRetryDelay());
                return;
            }
            int size = queue.failedMessages() == 0 ? batchSize : queue.failedMessages();
            List<MessageExt> batch = queue.messages().take(size);
            if (batch.isEmpty()) {
                endTurn(queue);
                return;
            }
            ConsumeResult result = listener.call(batch, queue.failures());
            queue.noteConsume(clock.millis());
            int consumed = result.consumedOf(batch.size());
            counted.count(batch.size(), consumed);
            queue.messages().finish(batch.subList(0, consumed));
            if (consumed < batch.size()) {
                onFailure(queue, batch.subList(consumed, batch.size()), result);
                return;
            }
            queue.forgetFailures();
        }
        threads.execute(() -> goOn(queue));
    }

    private void onFailure(HeldQueue queue, List<MessageExt> batch, ConsumeResult result) {
        if (!retries.isLast(result, queue.failures())) {
            policy.applyTo(result, queue.queue(), queue.failures())
                    .thenAccept(timed -> repeat(queue, batch.size(), retries.suspendTime(timed)));
        } else if (sendBack.isEmpty()) {
            queue.messages().finish(batch);
            goOnBehindFailure(queue);
        } else {
            makeDeadLetters(
                    sendBack.get(),
                    queue,
                    batch,
                    ConsumeResult.DEAD_LETTER.because(result.reason()));
        }
    }

    /** Delivers the first messages of the queue again, after a delay. */
    private void repeat(HeldQueue queue, int messages, Duration delay) {
        queue.noteFailure(messages);
        queue.messages().takeBack();
        later(queue, delay);
    }

    /** Keeps the turn until brokers have answered. */
    private void makeDeadLetters(
            SendBack brokers, HeldQueue queue, List<MessageExt> batch, ConsumeResult last) {
        List<CompletableFuture<Boolean>> sent = new ArrayList<>();
        for (MessageExt message : batch) {
            sent.add(brokers.send(queue, message, last));
        }
        CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new))
                .thenRun(
                        () -> {
                            int left = (int) sent.stream().filter(isSent -> !isSent.join()).count();
                            if (left == 0) {
                                goOnBehindFailure(queue);
                            } else {
                                repeat(queue, left, retries.suspendTime());
                            }
                        });
    }

    private void goOnBehindFailure(HeldQueue queue) {
        queue.forgetFailures();
        threads.execute(() -> goOn(queue));
    }

    private void endTurn(HeldQueue queue) {
        queue.endTurn();
        // Checks again for messages or a retirement that arrived just before the turn ended.
        boolean isLeftOver = queue.isRetired() || queue.messages().hasUntaken();
        if (isLeftOver && queue.takeTurn()) {
            threads.execute(() -> goOn(queue));
        }
    }

    /** Waits in steps, so that a long delay does not hold up a rebalance or a reset. */
    private void later(HeldQueue queue, Duration delay) {
        if (delay.isZero() || queue.isRetired()) {
            threads.execute(() -> goOn(queue));
        } else {
            Duration step = Durations.min(delay, timings.pullRetryDelay());
            timer.after(step, () -> later(queue, delay.minus(step)));
        }
    }
}
