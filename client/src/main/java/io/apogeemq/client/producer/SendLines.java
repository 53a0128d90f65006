package io.apogeemq.client.producer;

import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.common.topic.MessageQueue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds the {@link SendLine} of each message to one topic: that of the queue which its selector
 * chooses, or that for messages without a selector.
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
    private final ConcurrentMap<MessageQueue, SendLine> selectedQueues = new ConcurrentHashMap<>();
    private final Queue<Unrouted> unrouted = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unroutedCount = new AtomicInteger();

    private volatile boolean wasRouted; // whether a route was known once
    private volatile boolean hadOneQueue; // in the route that was looked at last

    private record Unrouted(
            PendingSend send, Optional<QueueSelector> selector, Registration timeout) {}

    SendLines(Sender sender, String topic, BatchLimit limit) {
        this.sender = sender;
        this.topic = topic;
        this.limit = limit;
        this.anyQueue = new SendLine(sender, topic, Optional.empty(), limit);
    }

    /** Sends to the queue that the selector chooses, or to the next one. */
    void add(PendingSend send, Optional<QueueSelector> selector) {
        if (wasRouted && unroutedCount.get() == 0) {
            if (selector.isEmpty() && !hadOneQueue) {
                anyQueue.add(send);
                return;
            }
            TopicRoute route = sender.routes().cachedForSending(topic).orElse(null);
            if (route != null && !route.publishQueues().isEmpty()) {
                addTo(route, send, selector);
                return;
            }
        }
        Registration timeout =
                sender.timer()
                        .after(
                                Duration.ofNanos(send.timeoutNanos()),
                                () -> sender.fail(send, timedOut(send)));
        unrouted.add(new Unrouted(send, selector, timeout));
        if (unroutedCount.getAndIncrement() == 0) {
            writableRoute().whenComplete(this::addUnrouted);
        }
    }

    /** Lets messages leave that linger. */
    void proceed() {
        anyQueue.proceed();
        selectedQueues.values().forEach(SendLine::proceed);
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
            Unrouted next = unrouted.remove();
            next.timeout.close();
            if (next.send.isSettled()) {
                continue; // its time is over
            }
            if (failure != null) {
                sender.fail(
                        next.send,
                        failure instanceof CompletionException ? failure.getCause() : failure);
            } else if (route.publishQueues().isEmpty()) {
                sender.fail(
                        next.send, NoRouteException.noUsableBroker(topic, route.whyNotWritable()));
            } else {
                wasRouted = true;
                addTo(route, next.send, next.selector);
            }
        } while (unroutedCount.decrementAndGet() > 0);
    }

    private void addTo(TopicRoute route, PendingSend send, Optional<QueueSelector> selector) {
        List<MessageQueue> queues = route.publishQueues();
        boolean hasOneQueue = queues.size() == 1;
        if (hadOneQueue != hasOneQueue) {
            hadOneQueue = hasOneQueue;
        }
        if (selector.isEmpty()) {
            // With a single queue, messages with and without a selector stay in order, too.
            (hasOneQueue ? lineOf(queues.get(0)) : anyQueue).add(send);
            return;
        }
        MessageQueue queue;
        try {
            queue = SendAttempt.selected(selector.get(), queues, send.message());
        } catch (Throwable t) { // the boundary to the application's selector
            sender.fail(send, t);
            return;
        }
        lineOf(queue).add(send);
    }

    private SendLine lineOf(MessageQueue queue) {
        SendLine known = selectedQueues.get(queue);
        return known != null
                ? known
                : selectedQueues.computeIfAbsent(
                        queue, key -> new SendLine(sender, topic, Optional.of(key), limit));
    }

    private TimedOutException timedOut(PendingSend send) {
        return new TimedOutException("send to topic '" + topic + "'", send.timeoutMillis());
    }
}
