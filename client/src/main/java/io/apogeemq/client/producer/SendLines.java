package io.apogeemq.client.producer;

import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds the {@link SendLine} of each message to one topic: that of its {@link QueueChoice},
 * or that for messages to any queue.
 *
 * <p>Until the route is known, the messages wait here, in order.
 *
 * <p>Threads: safe for any thread.
 */
final class SendLines {
    private final Sender sender;
    private final String topic;
    private final BatchLimit limit;
    private final SendLine anyQueue;
    private final ConcurrentMap<Lane, SendLine> selectedQueues = new ConcurrentHashMap<>();
    private final Queue<Unrouted> unrouted = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unroutedCount = new AtomicInteger();

    private volatile boolean wasRouted; // whether a route was known once
    private volatile boolean hadOneQueue; // in the route that was looked at last

    private record Lane(MessageQueue queue, int number) {}

    private record Unrouted(PendingSend send, Optional<QueueChoice> choice, Registration timeout) {}

    SendLines(Sender sender, String topic, BatchLimit limit) {
        this.sender = sender;
        this.topic = topic;
        this.limit = limit;
        this.anyQueue = new SendLine(sender, topic, Optional.empty(), limit);
    }

    /** Sends to the chosen queue, or to the next one. */
    void add(PendingSend send, Optional<QueueChoice> choice) {
        if (wasRouted && unroutedCount.get() == 0) {
            if (choice.isEmpty() && !hadOneQueue) {
                addUnordered(send, anyQueue);
                return;
            }
            TopicRoute route = sender.routes().cachedForSending(topic).orElse(null);
            if (route != null && !route.publishQueues().isEmpty()) {
                addTo(route, send, choice);
                return;
            }
        }
        Registration timeout =
                sender.timer()
                        .after(
                                Duration.ofNanos(send.timeoutNanos()),
                                () -> sender.fail(send, timedOut(send)));
        unrouted.add(new Unrouted(send, choice, timeout));
        if (unroutedCount.getAndIncrement() == 0) {
            writableRoute().whenComplete(this::addUnrouted);
        }
    }

    /** Lets messages leave that linger. */
    void proceed() {
        anyQueue.proceed();
        selectedQueues.values().forEach(SendLine::proceed);
    }

    /** Adds the messages whose futures may not be complete. It looks in the order in which they move. */
    void collect(List<PendingSend> open) {
        unrouted.forEach(it -> open.add(it.send));
        anyQueue.collect(open);
        selectedQueues.values().forEach(line -> line.collect(open));
    }

    private CompletableFuture<TopicRoute> writableRoute() {
        return sender.routes()
                .routeForSending(topic)
                .thenCompose(
                        route ->
                                route.publishQueues().isEmpty()
                                        ? sender.routes().refreshForSending(topic)
                                        : CompletableFuture.completedFuture(route));
    }

    private void addUnrouted(TopicRoute route, Throwable failure) {
        do {
            Unrouted next = unrouted.element();
            next.timeout.close();
            if (failure != null) {
                sender.fail(next.send, RemotingException.causeOf(failure));
            } else if (route.publishQueues().isEmpty()) {
                sender.fail(
                        next.send, NoRouteException.noUsableBroker(topic, route.whyNotWritable()));
            } else if (!next.send.isSettled()) { // or its time is over
                wasRouted = true;
                addTo(route, next.send, next.choice);
            }
            unrouted.remove();
        } while (unroutedCount.decrementAndGet() > 0);
    }

    private void addTo(TopicRoute route, PendingSend send, Optional<QueueChoice> choice) {
        List<MessageQueue> queues = route.publishQueues();
        boolean hasOneQueue = queues.size() == 1;
        if (hadOneQueue != hasOneQueue) {
            hadOneQueue = hasOneQueue;
        }
        if (choice.isEmpty()) {
            // With a single queue, messages with and without a selector stay in order, too.
            addUnordered(send, hasOneQueue ? lineOf(queues.get(0), 0) : anyQueue);
            return;
        }
        MessageQueue queue;
        try {
            queue = choice.get().in(route, send.message());
        } catch (Throwable t) { // the boundary to the application's selector
            sender.fail(send, t);
            return;
        }
        SendLine line = lineOf(queue, choice.get().lane());
        if (send.mayOvertake()) {
            line.pass(send);
        } else {
            line.add(send);
        }
    }

    private void addUnordered(PendingSend send, SendLine line) {
        if (send.fitsIntoBatch() && limit.allowsBatches()) {
            line.add(send);
        } else {
            anyQueue.pass(send);
        }
    }

    private SendLine lineOf(MessageQueue queue, int number) {
        var lane = new Lane(queue, number);
        SendLine known = selectedQueues.get(lane);
        return known != null
                ? known
                : selectedQueues.computeIfAbsent(
                        lane, any -> new SendLine(sender, topic, Optional.of(queue), limit));
    }

    private TimedOutException timedOut(PendingSend send) {
        return new TimedOutException("send to topic '" + topic + "'", send.timeoutMillis());
    }
}
