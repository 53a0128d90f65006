package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.Durations;
import io.apogeemq.client.connection.Registration;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pops messages for a listener, keeps them invisible while it works, and reports its results.
 *
 * <p>The unit of work is a {@link Run}: one call of the listener, or, if the queue is ordered, all that one pop took
 * from a queue. It pops only while the runs don't outnumber the threads, and gives back what has not
 * begun in half the invisible time. So a slow member leaves the messages to the others.
 *
 * <p>Threads: owns the thread {@code pop-<group>}, which waits for room and for a source. Listeners run
 * on the delivery threads, renewals on the client's timer.
 */
final class PopDelivery {
    private static final Logger log = LoggerFactory.getLogger(PopDelivery.class);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    /** Checks per invisible time, and per consume timeout. */
    private static final int CHECKS = 4;

    /** What has an order of its own. */
    private record Lane(MessageQueue queue, String liteTopic) {}

    private final PushConsumerConfig config;
    private final RetryPolicyLookup policy;
    private final PopStyle style;
    private final ListenerCall listener;
    private final DeliveryThreads threads;
    private final ClientConnections connections;
    private final GroupMember member;
    private final PopSources sources;
    private final Thread popper;
    private final Registration renewals;
    private final LogThrottle failures;
    private final Set<Run> runs = ConcurrentHashMap.newKeySet();
    private final OpenRequests requests;

    private final Object roomLock = new Object();
    private int busy; // runs that need a thread, also those of pops under way; guarded by roomLock
    private volatile boolean isStopped;

    PopDelivery(
            PushConsumerConfig config,
            RetryPolicyLookup policy,
            PopStyle style,
            ListenerCall listener,
            DeliveryThreads threads,
            GroupMember member,
            Optional<LiteSubscriptions> lite) {
        this.config = config;
        this.policy = policy;
        this.style = style;
        this.listener = listener;
        this.threads = threads;
        this.connections = member.connections();
        this.member = member;
        this.failures = new LogThrottle(LOG_INTERVAL, connections.clock());
        this.requests = new OpenRequests(connections.requestTimeout());
        this.sources = member.popFrom(style, lite);
        long shorter =
                Math.min(
                        style.invisibleTime().toNanos(),
                        config.retries().consumeTimeout().toNanos());
        Duration period = Duration.ofNanos(shorter / CHECKS);
        this.renewals = connections.timer().every(period, period, () -> runs.forEach(Run::check));
        this.popper = new Thread(this::popAll, "pop-" + config.group());
        popper.setDaemon(true);
    }

    void start() {
        popper.start();
    }

    /** Begins no more pops and no more calls of the listener. */
    void stop() {
        isStopped = true;
        sources.close();
        popper.interrupt();
        try {
            popper.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** After the listeners have ended: gives back what is left, and waits for the brokers. */
    void close() {

        renewals.close();
        runs.forEach(Run::giveBack);
        requests.await();
    }

    private void popAll() {
        int messages =
                style.isOrderly()
                        ? PopStyle.MAX_MESSAGES
                        : Math.min(PopStyle.MAX_MESSAGES, config.threads() * config.batchSize());
        int expectedRuns = style.isOrderly() ? 1 : (messages - 1) / config.batchSize() + 1;
        try {
            while (!isStopped) {
                awaitRoom();
                sources.next(Long.MAX_VALUE).ifPresent(it -> pop(it, messages, expectedRuns));
            }
        } catch (InterruptedException e) {
            log.debug("popping ends group={}", config.group());
        }
    }

    private void awaitRoom() throws InterruptedException {
        synchronized (roomLock) {
            while (busy > config.threads()) {
                roomLock.wait();
            }
        }
    }

    private void addBusy(int change) {
        synchronized (roomLock) {
            busy += change;
            if (busy <= config.threads()) {
                roomLock.notifyAll();
            }
        }
    }

    private void pop(PopSource source, int messages, int expectedRuns) {
        long began = connections.clock().millis();
        addBusy(expectedRuns);
        track(
                source.pop(messages)
                        .exceptionally(refusal -> List.of()) // the source has logged it
                        .thenAccept(leases -> deliver(source, leases, began))
                        .whenComplete((done, failure) -> addBusy(-expectedRuns)));
    }

    private void deliver(PopSource source, List<Lease> leases, long beganMillis) {
        if (leases.isEmpty()) {
            return;
        }
        member.queues()
                .rates(source.topic())
                .pulled(leases.size(), connections.clock().millis() - beganMillis);
        for (List<Lease> part : split(leases)) {
            Run run = new Run(source, part);
            runs.add(run);
            if (isStopped) {
                run.giveBack();
            } else {
                run.schedule();
            }
        }
    }

    private Collection<List<Lease>> split(List<Lease> leases) {
        Map<Lane, List<Lease>> byQueue = new LinkedHashMap<>();
        leases.forEach(
                it ->
                        byQueue.computeIfAbsent(
                                        new Lane(it.queue(), it.liteTopic()),
                                        any -> new ArrayList<>())
                                .add(it));
        if (style.isOrderly() && leases.get(0).holdsQueue()) {
            return byQueue.values();
        }
        List<List<Lease>> calls = new ArrayList<>();
        for (List<Lease> ofQueue : byQueue.values()) {
            for (int from = 0; from < ofQueue.size(); from += config.batchSize()) {
                calls.add(
                        ofQueue.subList(from, Math.min(ofQueue.size(), from + config.batchSize())));
            }
        }
        return calls;
    }

    /** Has {@link #close} wait for a request, and logs its failure. */
    private void track(CompletableFuture<Void> request) {
        requests.add(request);
        request.whenComplete(
                (done, failure) -> {
                    long left = failure == null ? LogThrottle.SUPPRESSED : failures.pass();
                    if (left != LogThrottle.SUPPRESSED) {
                        member.health().report(failure);
                        log.warn(
                                "popped message was not acknowledged or extended, it may come again"
                                        + " group={} reason={} suppressed={}",
                                config.group(),
                                failure.getMessage(),
                                left);
                    }
                });
    }

    /** Has a failed message delivered again by the broker, or made a dead letter. */
    private void retry(Lease lease, ConsumeResult result) {
        int earlier = lease.message().reconsumeTimes();
        track(
                policy.applyTo(result, lease.queue(), earlier)
                        .thenCompose(timed -> retry(lease, timed, earlier)));
    }

    private CompletableFuture<Void> retry(Lease lease, ConsumeResult result, int earlier) {
        Duration delay = config.retries().popDelay(result, earlier);
        return policy.isLast(result, lease.queue(), earlier)
                .thenCompose(
                        isLast ->
                                isLast
                                        ? lease.makeDeadLetter(result.reason())
                                                .exceptionallyCompose(
                                                        failure -> lease.extend(delay))
                                        : lease.extend(delay));
    }

    /** Messages that one thread at a time passes to the listener, in order. */
    private final class Run {
        private final PopSource source;
        private final boolean holdsQueue;

        /** Whoever removes a lease reports what became of it. Guarded by this. */
        private final List<Lease> open;

        private boolean isBegun; // guarded by this
        private long begunNanos; // guarded by this
        private int failures; // of the first messages; confined to the run's thread
        private int failed; // their number; confined to the run's thread

        Run(PopSource source, List<Lease> leases) {
            this.source = source;
            this.open = new ArrayList<>(leases);
            this.holdsQueue = leases.get(0).holdsQueue();
        }

        void schedule() {
            addBusy(1);
            threads.execute(
                    () -> {
                        try (TopicRates.Calls counted =
                                member.queues().rates(source.topic()).calls()) {
                            consume(counted);
                        } finally {
                            addBusy(-1);
                        }
                    });
        }

        private void consume(TopicRates.Calls counted) {
            for (List<Lease> batch = next(); !batch.isEmpty(); batch = next()) {
                List<MessageExt> messages = batch.stream().map(Lease::message).toList();
                ConsumeResult result = listener.call(messages, failures);
                int consumed = result.consumedOf(batch.size());
                counted.count(batch.size(), consumed);
                remove(consumed).forEach(lease -> track(lease.ack()));
                if (consumed < batch.size()) {
                    onFailure(batch.subList(consumed, batch.size()), result);
                    return;
                }
                failures = 0;
                failed = 0;
            }
            if (holdsQueue) {
                source.onQueueFree();
            }
        }

        /** Empty if the listener must get no more. */
        private synchronized List<Lease> next() {
            if (isStopped || open.isEmpty()) {
                return List.of();
            }
            if (style.isOrderly() && open.get(0).nanosLeft() <= 0) {
                remove(open.size()); // another member may have the queue
                return List.of();
            }
            if (member.isPaused() || !source.stillWants(open.get(0))) {
                giveBack();
                return List.of();
            }
            isBegun = true;
            begunNanos = connections.clock().nanoTime();
            int size = failed > 0 ? failed : config.batchSize();
            return List.copyOf(open.subList(0, Math.min(size, open.size())));
        }

        private void onFailure(List<Lease> batch, ConsumeResult result) {
            if (!style.isOrderly()) {
                remove(batch.size()).forEach(lease -> retry(lease, result));
                return;
            }
            Lease first = batch.get(0);
            track(
                    policy.applyTo(
                                    result,
                                    first.queue(),
                                    first.message().reconsumeTimes() + failures)
                            .thenAccept(timed -> retryInOrder(batch, timed)));
        }

        private void retryInOrder(List<Lease> batch, ConsumeResult result) {
            // A key waits at the broker for the listener's or the group's time: it may be long.
            if (!holdsQueue && result.delay().isPresent()) {
                remove(batch.size()).forEach(lease -> retry(lease, result));
                return;
            }
            track(
                    isLast(batch.get(0), result)
                            .handle(
                                    (isLast, unknown) -> {
                                        if (unknown == null && isLast) {
                                            makeDeadLetters(batch, result.reason());
                                        } else {
                                            repeat(
                                                    batch.size(),
                                                    config.retries().suspendTime(result));
                                        }
                                        return null;
                                    }));
        }

        /** The broker does not see the attempts that are made here, so the group's limit for lite topics and keys is applied here too. */
        private CompletableFuture<Boolean> isLast(Lease first, ConsumeResult result) {
            int earlier = first.message().reconsumeTimes() + failures;
            boolean isLast = config.retries().isLast(result, earlier);
            boolean isWholeQueue = holdsQueue && first.liteTopic().isEmpty();
            return isLast || isWholeQueue
                    ? CompletableFuture.completedFuture(isLast)
                    : first.retryLimit().thenApply(limit -> earlier >= limit);
        }

        /** One after the other; if no broker takes one, the queue waits. */
        private void makeDeadLetters(List<Lease> batch, String reason) {
            if (batch.isEmpty()) {
                failures = 0;
                failed = 0;
                schedule();
                return;
            }
            track(
                    batch.get(0)
                            .makeDeadLetter(reason)
                            .whenComplete(
                                    (done, failure) -> {
                                        if (failure != null) {
                                            repeat(batch.size(), config.retries().suspendTime());
                                        } else {
                                            remove(1);
                                            makeDeadLetters(batch.subList(1, batch.size()), reason);
                                        }
                                    }));
        }

        private void repeat(int messages, Duration delay) {
            failures++;
            failed = messages;
            scheduleAfter(delay);
        }

        /** Waits in steps, so that a long delay keeps nothing that this member no longer subscribes to. */
        private synchronized void scheduleAfter(Duration delay) {
            if (delay.isZero() || open.isEmpty() || !source.stillWants(open.get(0))) {
                schedule();
            } else {
                Duration step = Durations.min(delay, member.settings().timings().pullRetryDelay());
                connections.timer().after(step, () -> scheduleAfter(delay.minus(step)));
            }
        }

        /** Renews the leases, or ends a run that takes too long. */
        void check() {
            Duration timeout = config.retries().consumeTimeout();
            List<Lease> late = removeIfLate(timeout);
            if (!late.isEmpty()) {
                listener.reportLate(late.stream().map(Lease::message).toList(), timeout);
                late.forEach(lease -> retry(lease, ConsumeResult.TOO_LATE));
            }
            renew();
        }

        private synchronized List<Lease> removeIfLate(Duration timeout) {
            boolean isLate =
                    isBegun
                            && !style.isOrderly()
                            && connections.clock().nanoTime() - begunNanos > timeout.toNanos();
            return isLate ? remove(open.size()) : List.of();
        }

        /** Holds the lock, so that no renewal follows what ends a lease. It only queues requests. */
        private synchronized void renew() {
            Duration invisible = style.invisibleTime();
            if (open.isEmpty() || open.get(0).nanosLeft() > invisible.toNanos() / 2) {
                return;
            }
            if (isBegun) {
                for (Lease lease : open) {
                    if (!lease.isBeingExtended()) { // they would pile up before its acknowledgement
                        track(lease.extend(invisible));
                    }
                }
            } else {
                giveBack();
            }
        }

        void giveBack() {
            remove(Integer.MAX_VALUE).forEach(lease -> track(lease.giveBack()));
        }

        /** Takes up to so many leases from the front. */
        private synchronized List<Lease> remove(int count) {
            List<Lease> front = open.subList(0, Math.min(count, open.size()));
            List<Lease> removed = List.copyOf(front);
            front.clear();
            if (open.isEmpty()) {
                runs.remove(this);
            }
            return removed;
        }
    }
}
