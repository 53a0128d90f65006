package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientTimer;
import io.apogeemq.client.connection.Registration;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.MessageExt;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Delivers messages to the listener on several threads, in any order.
 *
 * <p>A thread takes messages of a queue until none are left. Before each call of the listener, which
 * may take long, it calls another thread for the messages that remain, so a slow listener is served
 * by all threads. For a very fast one, waking threads and reading the clock would cost more than the
 * calls. After a series of quick calls their queue joins a <em>sprint</em>: its threads do neither for a
 * few milliseconds. The timer ends the sprint, and calls threads for whatever waits then.
 *
 * <p>Failed messages go back to the broker, as do those of a call that takes longer than the consume
 * timeout. Without {@link SendBack}, and those that no broker takes, are delivered again from here
 * after one second, then two, at most five, until they succeed or the queue is released. The group's
 * offset doesn't pass them, and pulling pauses when the flow limits are reached.
 *
 * <p>Threads: safe for any thread; listeners run on the delivery threads.
 */
final class ConcurrentDelivery implements Delivery {
    /** How long a thread stays with a queue while others may wait. */
    private static final long STRETCH_NANOS = Duration.ofMillis(1).toNanos();

    /** So many calls within {@link #QUICK_SERIES_NANOS} start a sprint. */
    private static final int QUICK_SERIES = 128;

    private static final long QUICK_SERIES_NANOS = QUICK_SERIES * 1_000L;

    /** If a fast listener suddenly blocks, the messages behind it wait until the sprint ends. */
    private static final Duration SPRINT = Duration.ofMillis(10);

    /** Checks for late calls per consume timeout: they end at most a quarter of it too late. */
    private static final int CHECKS_PER_TIMEOUT = 4;

    private final ListenerCall listener;
    private final int batchSize;
    private final RetrySettings retries;
    private final RetryPolicyLookup policy;
    private final Optional<SendBack> sendBack;
    private final DeliveryThreads threads;
    private final ClientTimer timer;
    private final ConsumerTimings timings;
    private final Clock clock;
    private final Set<Worker> workers = ConcurrentHashMap.newKeySet();

    /** Number of the present sprint, or of the next one if there is none. */
    private final AtomicLong sprint = new AtomicLong(1);

    private final AtomicLong lastStarted = new AtomicLong();
    private final Registration lateCalls;

    ConcurrentDelivery(
            ListenerCall listener,
            int batchSize,
            RetrySettings retries,
            RetryPolicyLookup policy,
            Optional<SendBack> sendBack,
            DeliveryThreads threads,
            ClientTimer timer,
            ConsumerTimings timings,
            Clock clock) {
        this.listener = requireNonNull(listener, "listener");
        this.batchSize = batchSize;
        this.retries = requireNonNull(retries, "retries");
        this.policy = requireNonNull(policy, "policy");
        this.sendBack = requireNonNull(sendBack, "sendBack");
        this.threads = requireNonNull(threads, "threads");
        this.timer = requireNonNull(timer, "timer");
        this.timings = requireNonNull(timings, "timings");
        this.clock = requireNonNull(clock, "clock");
        Duration period = retries.consumeTimeout().dividedBy(CHECKS_PER_TIMEOUT);
        this.lateCalls =
                sendBack.isPresent() ? timer.every(period, period, this::endLateCalls) : () -> {};
    }

    /** Calls a thread for the queue, unless one is already coming. */
    @Override
    public void deliver(HeldQueue queue) {
        if (queue.takeTurn()) {
            work(queue, Worker::consumeAll);
        }
    }

    @Override
    public boolean mayPull(HeldQueue queue) {
        return true;
    }

    /**
     * Doesn't wait: results of running listeners are ignored, and another member gets these
     * messages.
     */
    @Override
    public CompletableFuture<Void> settle(HeldQueue queue) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close(Duration timeout) {
        threads.close(timeout);
        lateCalls.close();
        sendBack.ifPresent(SendBack::close);
    }

    private void work(HeldQueue queue, Consumer<Worker> task) {
        threads.execute(
                () -> {
                    if (queue.isRetired()) {
                        return;
                    }
                    queue.noteConsume(clock.millis());
                    Worker worker = new Worker(queue);
                    workers.add(worker);
                    try {
                        task.accept(worker);
                    } finally {
                        workers.remove(worker);
                        worker.counted.close();
                    }
                });
    }

    /** Starts a sprint unless there is one; returns its number. */
    private long startSprint() {
        long number = sprint.get();
        if (lastStarted.compareAndSet(number - 1, number)) {
            timer.after(SPRINT, this::endSprint);
        }
        return number;
    }

    private void endSprint() {
        sprint.incrementAndGet();
        workers.forEach(Worker::callHelp);
    }

    /** Handles messages that the listener holds for too long as if it had failed. */
    private void endLateCalls() {
        for (Worker worker : workers) {
            Call call = worker.call.get();
            if (call != null
                    && ++call.checks > CHECKS_PER_TIMEOUT
                    && worker.call.compareAndSet(call, null)) {
                listener.reportLate(call.messages, retries.consumeTimeout());
                onFailure(worker.queue, call.messages, ConsumeResult.TOO_LATE, call.failures);
            }
        }
    }

    private void onFailure(
            HeldQueue queue, List<MessageExt> messages, ConsumeResult result, int failures) {
        if (sendBack.isPresent()) {
            for (MessageExt message : messages) {
                sendBack(sendBack.get(), queue, message, result, failures);
            }
        } else if (result == ConsumeResult.DEAD_LETTER) {
            queue.messages().finish(messages);
        } else {
            retryHere(queue, messages, result, failures);
        }
    }

    private void sendBack(
            SendBack brokers,
            HeldQueue queue,
            MessageExt message,
            ConsumeResult result,
            int failures) {
        if (queue.messages().isDropped()) {
            return; // another member gets it
        }
        brokers.send(queue, message, result)
                .thenAccept(
                        isSent -> {
                            if (!isSent) {
                                retryHere(queue, List.of(message), result, failures);
                            }
                        });
    }

    private void retryHere(
            HeldQueue queue, List<MessageExt> failed, ConsumeResult result, int failures) {
        policy.applyTo(result, queue.queue(), failed.get(0).reconsumeTimes() + failures)
                .thenAccept(timed -> deliverAgain(queue, failed, timed, failures + 1));
    }

    private void deliverAgain(
            HeldQueue queue, List<MessageExt> failed, ConsumeResult result, int failures) {
        Consumer<Worker> task =
                worker -> {
                    if (queue.messages().isHeldBack()) {
                        deliverAgain(queue, failed, ConsumeResult.RETRY_LATER, failures);
                    } else {
                        queue.messages().finish(worker.consume(failed, failures));
                    }
                };
        timer.after(
                result.delay().orElse(timings.redeliveryDelay(failures)), () -> work(queue, task));
    }

    /** A call of the listener. */
    private static final class Call {
        private final List<MessageExt> messages;
        private final int failures; // of earlier deliveries of these messages from here
        private int checks; // that found it running; confined to the timer

        Call(List<MessageExt> messages, int failures) {
            this.messages = messages;
            this.failures = failures;
        }
    }

    /** A thread that works on a queue. */
    private final class Worker {
        private final HeldQueue queue;

        /** Whoever removes the call decides what becomes of its messages. */
        private final AtomicReference<Call> call = new AtomicReference<>();

        private final TopicRates.Calls counted;

        Worker(HeldQueue queue) {
            this.counted = queue.rates().calls();
            this.queue = queue;
        }

        /** Consumes what is there, for a limited time, then lets other queues run. */
        void consumeAll() {
            queue.endTurn(); // for messages that arrive from now on
            long start = clock.nanoTime();
            List<MessageExt> next = queue.messages().take(batchSize);
            for (int calls = 1; !next.isEmpty() && !queue.isRetired(); calls++) {
                if (!sprints()) {
                    callHelp();
                }
                List<MessageExt> consumed = consume(next, 0);
                if (!sprints()) {
                    long nanos = clock.nanoTime() - start;
                    if (nanos >= STRETCH_NANOS) {
                        queue.messages().finish(consumed);
                        callHelp();
                        return;
                    }
                    if (calls == QUICK_SERIES && nanos < QUICK_SERIES_NANOS) {
                        queue.joinSprint(startSprint());
                    }
                }
                next = queue.messages().finishAndTake(consumed, batchSize);
            }
        }

        private boolean sprints() {
            return queue.sprint() == sprint.get();
        }

        /** Calls another thread if messages remain. */
        void callHelp() {
            if (!queue.isTurnTaken() && queue.messages().hasUntaken()) {
                deliver(queue);
            }
        }

        /** Calls the listener and handles failures; returns the consumed messages. */
        List<MessageExt> consume(List<MessageExt> messages, int failures) {
            Call started = new Call(messages, failures);
            call.setRelease(started);
            ConsumeResult result = listener.call(messages, failures);
            if (!call.compareAndSet(started, null)) {
                counted.count(messages.size(), 0);
                return List.of(); // too late
            }
            int consumed = result.consumedOf(messages.size());
            counted.count(messages.size(), consumed);
            if (consumed == messages.size()) {
                return messages;
            }
            onFailure(queue, messages.subList(consumed, messages.size()), result, failures);
            return messages.subList(0, consumed);
        }
    }
}
