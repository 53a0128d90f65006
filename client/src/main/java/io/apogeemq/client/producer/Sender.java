package io.apogeemq.client.producer;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.ClientTimer;
import io.apogeemq.client.connection.RouteCache;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.client.trace.TraceRecord;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.UniqueKeys;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.command.RemotingCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts the sends of a producer, and holds what they share: connections, settings, and the latency of
 * its brokers.
 *
 * <p>Threads: safe for any thread.
 */
final class Sender {
    private final ClientConnections connections;
    private final ProducerConfig config;
    private final BrokerLatency latency;
    private final QueueRotation rotation;
    private final UniqueKeys uniqueKeys;
    private final ConcurrentMap<String, SendLines> lines = new ConcurrentHashMap<>(); // by topic
    private final TopicBrokers dedupBrokers = new TopicBrokers();
    private final TopicBrokers packingBrokers = new TopicBrokers();
    private final InFlightBudget budget;
    private final Optional<TraceWriter> trace;
    private final AtomicInteger hurrying = new AtomicInteger(); // flushes, and the close
    private final AtomicBoolean hasRestartedTimeouts = new AtomicBoolean();
    private final Set<String> onewayAddresses = ConcurrentHashMap.newKeySet();
    private volatile boolean closed; // written by close

    Sender(ClientConnections connections, ProducerConfig config, UniqueKeys uniqueKeys) {
        this.connections = connections;
        this.config = config;
        this.uniqueKeys = uniqueKeys;
        this.latency = new BrokerLatency(connections.clock());
        this.rotation = new QueueRotation(latency, config.avoidSlowBrokers());
        this.budget = new InFlightBudget(config.maxInFlightMessages(), config.maxInFlightBytes());
        this.trace = config.traceTopic().map(topic -> new TraceWriter(connections, topic));
    }

    String group() {
        return config.group();
    }

    int maxRetries() {
        return config.maxRetries();
    }

    Clock clock() {
        return connections.clock();
    }

    ClientTimer timer() {
        return connections.timer();
    }

    RouteCache routes() {
        return connections.routes();
    }

    BrokerLatency latency() {
        return latency;
    }

    QueueRotation rotation() {
        return rotation;
    }

    TopicBrokers dedupBrokers() {
        return dedupBrokers;
    }

    TopicBrokers packingBrokers() {
        return packingBrokers;
    }

    Optional<CompressionType> batchCompression() {
        return config.compression().ofBatches();
    }

    InFlightBudget budget() {
        return budget;
    }

    CompletableFuture<RemotingCommand> call(
            String address, RemotingCommand request, Duration timeout) {
        return connections.call(address, request, timeout);
    }

    /** How long a message waits for others on an idle line. */
    Duration linger() {
        return config.linger();
    }

    /** Starts the send of a message that has room. */
    CompletableFuture<SendReceipt> start(Message message, SendOptions options, long beganNanos) {
        return start(prepare(message, options, beganNanos), QueueChoice.of(message, options));
    }

    /** Starts a send that has room. Every kind of message and of call comes here. */
    CompletableFuture<SendReceipt> start(PendingSend send, Optional<QueueChoice> choice) {
        linesOf(send.message().topic()).add(send, choice);
        return send;
    }

    /** Releases the message's room if it is invalid. */
    PendingSend prepare(Message message, SendOptions options, long beganNanos) {
        try {
            return OutgoingMessage.prepare(
                    message,
                    uniqueKeys,
                    config.compression(),
                    beganNanos,
                    options.timeoutOr(config.sendTimeout()).toNanos());
        } catch (ClientException e) {
            budget.release(message.body().length);
            throw e;
        }
    }

    private SendLines linesOf(String topic) {
        SendLines known = lines.get(topic);
        return known != null ? known : lines.computeIfAbsent(topic, this::newLines);
    }

    private SendLines newLines(String topic) {
        BatchLimit limit =
                new BatchLimit(
                        config.maxBatchMessages(),
                        Math.min(config.maxBatchBytes(), config.maxMessageBytes()),
                        connections.clock());
        return new SendLines(this, topic, limit);
    }

    /** Writes a request that gets no answer, to this queue or the next one. */
    void oneway(OutgoingMessage message, Optional<MessageQueue> chosen) {
        String topic = message.topic();
        TopicRoute route =
                routes().cachedForSending(topic)
                        .filter(it -> !it.publishQueues().isEmpty())
                        .orElseThrow(
                                () ->
                                        NoRouteException.noUsableBroker(
                                                topic, "no broker takes messages now"));
        MessageQueue queue = chosen.orElseGet(() -> rotation.take(route.publishQueues(), ""));
        String address = route.masterAddress(queue.brokerName()).orElseThrow(() -> noMaster(queue));
        onewayAddresses.add(address);
        connections.oneway(address, message.request(group(), queue, clock().millis()));
    }

    /** Also looks for the next master, since the messages of a chosen queue can go nowhere else. */
    NoRouteException noMaster(MessageQueue queue) {
        routes().refreshIfOlderThan(queue.topic(), SendAttempt.STALE_ROUTE);
        return NoRouteException.noUsableBroker(
                queue.topic(), "broker '" + queue.brokerName() + "' has no master address now");
    }

    /** Completes when all sends so far have succeeded or failed. None lingers meanwhile. */
    CompletableFuture<Void> flush() {
        hurry();
        List<PendingSend> open = new ArrayList<>();
        lines.values().forEach(it -> it.collect(open));
        return CompletableFuture.allOf(open.toArray(PendingSend[]::new))
                .exceptionally(toldBySends -> null)
                .thenRun(hurrying::decrementAndGet)
                .thenCompose(done -> onewaysRead());
    }

    /** Waits for all sends, for as long as their timeouts restart. Returns false if some are left. */
    boolean drain() {
        hurry();
        hasRestartedTimeouts.set(false);
        while (!budget.awaitEmpty(config.sendTimeout().toMillis())) {
            if (!hasRestartedTimeouts.getAndSet(false)) {
                return false;
            }
        }
        onewaysRead().join(); // heartbeats have a timeout, and never fail
        return true;
    }

    void noteRestart() {
        hasRestartedTimeouts.set(true);
    }

    /** A broker that answers a heartbeat has read what came before it. */
    private CompletableFuture<Void> onewaysRead() {
        return connections.heartbeats().beatNow(onewayAddresses).thenAccept(accepted -> {});
    }

    /** Whether a message was sent to this topic before. */
    boolean knows(String topic) {
        return lines.containsKey(topic);
    }

    /** Releases the room of messages whose outcome is known, except those that are settled. */
    void settle(List<PendingSend> sends) {
        int count = 0;
        long bytes = 0;
        for (PendingSend send : sends) {
            if (send.settle()) {
                count++;
                bytes += send.plainBytes();
            }
        }
        budget.release(count, bytes);
    }

    /** Fails a message, unless it is settled. */
    void fail(PendingSend send, Throwable failure) {
        if (send.settle()) {
            budget.release(send.plainBytes());
            send.completeExceptionally(failure);
        }
    }

    /**
     * Traces an attempt, if wanted.
     *
     * @param region the broker's; empty if the attempt failed
     * @param offsetMessageId empty if the attempt failed
     */
    void trace(
            OutgoingMessage message,
            String address,
            long tookMillis,
            String region,
            String offsetMessageId) {
        if (trace.isPresent()) {
            message.traceRecords(
                            config.group(),
                            clock().millis() - tookMillis,
                            address,
                            tookMillis,
                            region,
                            offsetMessageId)
                    .forEach(trace.get()::add);
        }
    }

    /** Traces something else than a send, if wanted. */
    void trace(TraceRecord record) {
        trace.ifPresent(writer -> writer.add(record));
    }

    ClientClosedException closedError() {
        return new ClientClosedException("producer of group '" + config.group() + "'");
    }

    /** Whether messages must not linger. */
    boolean isHurried() {
        return hurrying.get() > 0;
    }

    /** Lets messages leave that linger. */
    private void hurry() {
        hurrying.incrementAndGet();
        lines.values().forEach(SendLines::proceed);
    }

    boolean isClosed() {
        return closed || connections.isClosed();
    }

    void close() {
        closed = true;
        trace.ifPresent(TraceWriter::close);
    }
}
