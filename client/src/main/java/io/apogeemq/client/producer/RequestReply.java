package io.apogeemq.client.producer;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.Durations;
import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Both ends of calls over messages: requests that wait for a reply, and replies to them.
 *
 * <pre>
 * requester ──request──▶ topic ──▶ consumer
 *     ▲                               │ reply
 *     └──────── any broker ◀──────────┘
 * </pre>
 *
 * <p>A request names this client and a correlation id. The reply goes to any broker of the cluster,
 * which finds the requester by its heartbeat. Therefore the first request to a topic waits until all
 * brokers of its clusters know this client. Source: wire spec, client behaviour, "Request-reply".
 *
 * <p>Threads: safe for any thread.
 */
final class RequestReply {
    /** Value of {@link PropertyKeys#MESSAGE_TYPE}. */
    static final String REPLY = "reply";

    private static final List<String> COPIED =
            List.of(PropertyKeys.CORRELATION_ID, PropertyKeys.REPLY_TO_CLIENT, PropertyKeys.TTL);

    private final ClientConnections connections;
    private final Sending sending;
    private final SendInterceptors interceptors;
    private final InFlightBudget waiting;
    private final ConcurrentMap<String, CompletableFuture<Void>> announced =
            new ConcurrentHashMap<>(); // by topic

    /** Sends a message within a time. */
    @FunctionalInterface
    interface Sending {
        CompletableFuture<SendReceipt> send(Message message, SendOptions options);
    }

    /**
     * @param sending calls no interceptors: a request may leave on another thread than the caller's
     * @param waiting limits the requests without reply
     */
    RequestReply(
            ClientConnections connections,
            Sending sending,
            SendInterceptors interceptors,
            InFlightBudget waiting) {
        this.interceptors = interceptors;
        this.connections = connections;
        this.sending = sending;
        this.waiting = waiting;
    }

    /** Sends a request. The future completes with the reply, or fails after the timeout. */
    CompletableFuture<Message> request(Message message, Duration wanted) {
        Duration timeout = Durations.bounded(wanted);
        int bytes = message.body().length;
        if (!waiting.tryTake(bytes)) {
            return CompletableFuture.failedFuture(waiting.busy());
        }
        long deadlineNanos = connections.clock().nanoTime() + timeout.toNanos();
        String correlationId = UUID.randomUUID().toString();
        CompletableFuture<Message> reply = new CompletableFuture<>();
        reply.whenComplete((received, failure) -> waiting.release(bytes));
        connections.replies().expect(correlationId, reply);
        AtomicBoolean sent = new AtomicBoolean();
        Registration timer =
                connections
                        .timer()
                        .after(
                                timeout,
                                () ->
                                        reply.completeExceptionally(
                                                late(message, timeout, sent.get())),
                                () -> reply.completeExceptionally(closed()));
        reply.whenComplete((received, failure) -> timer.close());
        Message request =
                message.withProperties(
                        message.properties().toBuilder()
                                .put(PropertyKeys.CORRELATION_ID, correlationId)
                                .put(PropertyKeys.REPLY_TO_CLIENT, connections.clientId())
                                .put(PropertyKeys.TTL, Long.toString(timeout.toMillis()))
                                .build());
        interceptors
                .sendAsync(request, it -> announceAndSend(it, timeout, deadlineNanos, reply))
                .whenComplete(
                        (receipt, failure) -> {
                            if (failure == null) {
                                sent.set(true);
                            } else {
                                reply.completeExceptionally(failure);
                            }
                        });
        return reply;
    }

    /** Completes with the announcement, or without it if a broker hangs. */
    private CompletableFuture<Void> inTime(CompletableFuture<Void> announcement, Duration most) {
        if (announcement.isDone()) {
            return announcement;
        }
        CompletableFuture<Void> waited = new CompletableFuture<>();
        connections.timer().after(most, () -> waited.complete(null));
        announcement.thenRun(() -> waited.complete(null));
        return waited;
    }

    private CompletableFuture<SendReceipt> announceAndSend(
            Message request, Duration timeout, long deadlineNanos, CompletableFuture<?> reply) {
        CompletableFuture<SendReceipt> result = new CompletableFuture<>();
        inTime(announce(request.topic()), timeout.dividedBy(2))
                .whenComplete(
                        (done, failure) -> {
                            long leftNanos = deadlineNanos - connections.clock().nanoTime();
                            if (reply.isDone() || leftNanos <= 0) { // timed out or cancelled
                                result.completeExceptionally(late(request, timeout, false));
                                return;
                            }
                            Duration left = Duration.ofNanos(leftNanos);
                            sending.send(request, SendOptions.DEFAULT.withTimeout(left))
                                    .whenComplete((receipt, why) -> settle(result, receipt, why));
                        });
        return result;
    }

    /** Unlike thenCompose, this does not wrap the failure. */
    private static void settle(
            CompletableFuture<SendReceipt> result, SendReceipt receipt, Throwable failure) {
        if (failure == null) {
            result.complete(receipt);
        } else {
            result.completeExceptionally(failure);
        }
    }

    private static TimedOutException late(Message message, Duration timeout, boolean wasSent) {
        return wasSent
                ? TimedOutException.noReply(message.topic(), timeout.toMillis())
                : new TimedOutException(
                        "request to topic '" + message.topic() + "'", timeout.toMillis());
    }

    private ClientClosedException closed() {
        return new ClientClosedException("client '" + connections.clientId() + "'");
    }

    /**
     * Makes this client known to all brokers of the topic's clusters, once for each topic. Completes
     * also if that is not possible now: the request may get a reply nevertheless.
     */
    private CompletableFuture<Void> announce(String topic) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> before = announced.putIfAbsent(topic, done);
        if (before != null) {
            return before;
        }
        connections
                .routes()
                .routeForSending(topic)
                .thenCompose(this::findAllBrokers)
                .thenCompose(found -> connections.heartbeats().beatNow())
                .whenComplete(
                        (accepted, failure) -> {
                            if (failure != null) {
                                announced.remove(topic);
                            }
                            done.complete(null);
                        });
        return done;
    }

    /** Every broker has the reply topic. Its route stays cached, so heartbeats go to all of them. */
    private CompletableFuture<Void> findAllBrokers(TopicRoute route) {
        return Futures.allOf(
                route.data().brokerDatas().stream()
                        .map(BrokerData::cluster)
                        .distinct()
                        .map(cluster -> connections.routes().route(TopicName.replyTopic(cluster))));
    }

    /**
     * Sends the reply to a request.
     *
     * @return false if the requester is gone
     */
    CompletableFuture<Boolean> reply(MessageExt request, byte[] body) {
        return interceptors
                .sendAsync(replyTo(request, body), it -> sending.send(it, SendOptions.DEFAULT))
                .handle(
                        (receipt, failure) -> {
                            if (failure == null) {
                                return true;
                            }
                            if (isRequesterGone(failure)) {
                                return false;
                            }
                            throw new CompletionException(failure);
                        });
    }

    private static Message replyTo(MessageExt request, byte[] body) {
        MessageProperties asked = request.properties();
        if (!asked.has(PropertyKeys.REPLY_TO_CLIENT) || !asked.has(PropertyKeys.CLUSTER)) {
            throw new InvalidMessageException(
                    "message '"
                            + request.msgId()
                            + "' to topic '"
                            + request.topic()
                            + "' was not sent with request(...): nobody waits for a reply to it");
        }
        MessageProperties.Builder properties =
                MessageProperties.builder().put(PropertyKeys.MESSAGE_TYPE, REPLY);
        for (String copied : COPIED) {
            asked.get(copied).ifPresent(value -> properties.put(copied, value));
        }
        return Message.of(TopicName.replyTopic(asked.getOr(PropertyKeys.CLUSTER, "")), body)
                .withProperties(properties.build());
    }

    /** Brokers have no code of their own for this. */
    private static boolean isRequesterGone(Throwable failure) {
        return failure instanceof SendFailedException failed
                && failed.responseCode().orElse(ResponseCode.SUCCESS) == ResponseCode.SYSTEM_ERROR;
    }
}
