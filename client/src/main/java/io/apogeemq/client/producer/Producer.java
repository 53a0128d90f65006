package io.apogeemq.client.producer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientBuilder;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.Durations;
import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.connection.TelemetryAdapter;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.client.trace.TraceRecord;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.UniqueKeys;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.transport.RemotingException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages to brokers. Create one per application and share it.
 *
 * <pre>{@code
 * try (Producer producer =
 *         Producer.builder().nameServers("192.0.2.1:9876").group("orders").build()) {
 *     SendReceipt receipt = producer.send(Message.of("orders", bytes));
 *
 *     producer.sendAsync(Message.builder("orders").keys("4711").body("paid").build())
 *             .whenComplete((done, failure) -> { ... });
 * }
 * }</pre>
 *
 * <p><b>What a receipt means.</b> The broker has stored the message as safely as its settings ask.
 * An exception means that it was not acknowledged; {@code SendFailedException.mayBeStored()} tells
 * whether a broker may still have stored it. Any status but {@code SEND_OK} is a {@link
 * SendNotConfirmedException}.
 *
 * <p><b>Attempts.</b> A send has one timeout (default 3 seconds) for all attempts (default 3).
 * Retries go to another broker if possible. With a {@link QueueSelector}, all attempts go to the
 * selected queue. One-way sends have a single attempt.
 *
 * <p><b>Batches and order.</b> Messages that are sent while earlier ones are under way leave together
 * when these are stored; on an idle connection a message leaves at once. What one thread sends to a
 * selected queue, a lite topic or a message group is stored in that order, also if attempts fail. A
 * message whose send fails is left out: for strict order, wait for each receipt. Requests may overtake,
 * and a delayed or transactional message enters its queue when it is due or committed.
 *
 * <p>Ordered messages that can't be batched take a round trip each. Whenever one is stored, the timeout
 * starts again for the asynchronous and one-way sends behind it, and for {@link #close}.
 *
 * <p><b>Slow brokers</b>, and those that could not confirm a send, are avoided for some seconds if
 * there are others; disable {@link
 * Builder#avoidSlowBrokers} if an even load matters more than latency.
 *
 * <p><b>Bounds.</b> At most 4,096 messages and 64 MiB are in flight by default. Beyond that, {@link
 * #sendAsync} fails immediately with {@code ProducerBusyException}, while {@link #send} and {@link
 * #sendAsyncWhenRoom} wait for room up to the send timeout.
 *
 * <p>Threads: safe for any thread. Futures complete on a client thread: run slow callbacks on an
 * executor ({@code thenAcceptAsync}). Blocking methods throw if called there. Errors: see {@link
 * io.apogeemq.client.error}; asynchronous sends report all errors through the future.
 */
public final class Producer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Producer.class);
    private static final long WAIT_MARGIN_MILLIS = 1000; // sends normally time out before this

    private final ProducerConfig config;
    private final ClientConnections connections;
    private final boolean ownsConnections;
    private final Sender sender;
    private final UniqueKeys uniqueKeys;
    private final SendInterceptors interceptors;
    private final RequestReply requests;
    private final Registration registration;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Producer(
            ProducerConfig config,
            SendInterceptors interceptors,
            ClientConnections connections,
            boolean owned) {
        this.config = config;
        this.interceptors = interceptors;
        this.connections = connections;
        this.ownsConnections = owned;
        this.uniqueKeys =
                new UniqueKeys(
                        connections.localAddress(),
                        ProcessHandle.current().pid(),
                        connections.clock(),
                        ZoneId.systemDefault(),
                        new SecureRandom()::nextInt);
        this.sender = new Sender(connections, config, uniqueKeys);
        this.requests =
                new RequestReply(
                        connections,
                        this::start,
                        interceptors,
                        new InFlightBudget(
                                config.maxInFlightMessages(), config.maxInFlightBytes()));
        this.registration = connections.registerProducer(config.group());
        try {
            WarmUp.run(connections, config, uniqueKeys);
        } catch (RuntimeException | LinkageError e) { // such as a missing compression library
            registration.close();
            sender.close();
            if (owned) {
                connections.close();
            }
            throw e;
        }
    }

    /** Creates a builder with default settings; NameServers and group are required. */
    public static Builder builder() {
        return new Builder();
    }

    /** The producer group. */
    public String group() {
        return config.group();
    }

    ClientConnections connections() {
        return connections;
    }

    /** Sends and waits for the acknowledgement. */
    public SendReceipt send(Message message) {
        return send(message, SendOptions.DEFAULT);
    }

    /** Sends with these options and waits for the acknowledgement. */
    public SendReceipt send(Message message, SendOptions options) {
        requireNonNull(message, "message");
        requireNonNull(options, "options");
        return interceptors.isEmpty()
                ? sendAndWait(message, options)
                : interceptors.send(List.of(message), it -> sendAndWait(it.get(0), options));
    }

    private SendReceipt sendAndWait(Message message, SendOptions options) {
        requireOpen();
        requireMayWait("send");
        check(message);
        Duration timeout = timeout(options);
        long began = connections.clock().nanoTime();
        awaitRoom(message.topic(), message.body().length, timeout);
        return startAndWait(
                sender.prepare(message, options, began), QueueChoice.of(message, options), timeout);
    }

    /**
     * Sends a batch of messages of one topic to one queue, and waits. The batch is stored
     * atomically; {@link MessageBatches#split} splits long lists.
     */
    public SendReceipt send(List<Message> batch) {
        return send(batch, SendOptions.DEFAULT);
    }

    /** As {@link #send(List)}, with these options. */
    public SendReceipt send(List<Message> batch, SendOptions options) {
        requireNonNull(batch, "batch");
        requireNonNull(options, "options");
        return interceptors.send(batch, it -> sendAndWait(it, options));
    }

    private SendReceipt sendAndWait(List<Message> batch, SendOptions options) {
        requireOpen();
        requireMayWait("send");
        OutgoingMessage message = prepare(batch);
        Duration timeout = timeout(options);
        long began = connections.clock().nanoTime();
        awaitRoom(message.topic(), message.bodyBytes(), timeout);
        return startAndWait(
                new PendingSend(message, began, timeout.toNanos()),
                QueueChoice.of(batch, options),
                timeout);
    }

    private SendReceipt startAndWait(
            PendingSend send, Optional<QueueChoice> choice, Duration timeout) {
        send.markAwaited();
        return await(
                sender.start(send, choice),
                "send to topic '" + send.message().topic() + "'",
                timeout);
    }

    /** Sends without waiting. */
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        return sendAsync(message, SendOptions.DEFAULT);
    }

    /** Sends with these options, without waiting. */
    public CompletableFuture<SendReceipt> sendAsync(Message message, SendOptions options) {
        requireNonNull(message, "message");
        requireNonNull(options, "options");
        return interceptors.isEmpty()
                ? start(message, options)
                : interceptors.sendAsync(message, it -> start(it, options));
    }

    private CompletableFuture<SendReceipt> start(Message message, SendOptions options) {
        try {
            requireOpen();
            check(message);
            takeRoom(message.body().length);
            return sender.start(message, options, connections.clock().nanoTime());
        } catch (ClientException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Sends a batch without waiting. */
    public CompletableFuture<SendReceipt> sendAsync(List<Message> batch) {
        return sendAsync(batch, SendOptions.DEFAULT);
    }

    /** Sends a batch with these options, without waiting. */
    public CompletableFuture<SendReceipt> sendAsync(List<Message> batch, SendOptions options) {
        requireNonNull(batch, "batch");
        requireNonNull(options, "options");
        return interceptors.sendAsync(batch, it -> start(it, options));
    }

    private CompletableFuture<SendReceipt> start(List<Message> batch, SendOptions options) {
        try {
            requireOpen();
            OutgoingMessage message = prepare(batch);
            takeRoom(message.bodyBytes());
            long began = connections.clock().nanoTime();
            return sender.start(
                    new PendingSend(message, began, timeout(options).toNanos()),
                    QueueChoice.of(batch, options));
        } catch (ClientException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Like {@link #sendAsync(Message)}, but waits for room if too much is in flight, to send at the
     * speed of the brokers. The send timeout starts when there is room.
     */
    public CompletableFuture<SendReceipt> sendAsyncWhenRoom(Message message) {
        return sendAsyncWhenRoom(message, SendOptions.DEFAULT);
    }

    /** As {@link #sendAsyncWhenRoom(Message)}, with these options. */
    public CompletableFuture<SendReceipt> sendAsyncWhenRoom(Message message, SendOptions options) {
        requireNonNull(message, "message");
        requireNonNull(options, "options");
        requireMayWait("sendAsyncWhenRoom");
        return interceptors.isEmpty()
                ? startWhenRoom(message, options)
                : interceptors.sendAsync(message, it -> startWhenRoom(it, options));
    }

    private CompletableFuture<SendReceipt> startWhenRoom(Message message, SendOptions options) {
        try {
            requireOpen();
            check(message);
            awaitRoom(message.topic(), message.body().length, timeout(options));
            return sender.start(message, options, connections.clock().nanoTime());
        } catch (ClientException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Sends without an acknowledgement: fast, but messages may be lost silently. Waits for the
     * route on first use of a topic. A message with an order leaves behind the earlier ones, and so needs room.
     */
    public void sendOneway(Message message) {
        sendOneway(message, SendOptions.DEFAULT);
    }

    /**
     * As {@link #sendOneway(Message)}, with options; the timeout applies until it is written.
     */
    public void sendOneway(Message message, SendOptions options) {
        requireNonNull(message, "message");
        requireNonNull(options, "options");
        if (interceptors.isEmpty()) {
            writeOneway(message, options);
        } else {
            interceptors.sendOneway(message, it -> writeOneway(it, options));
        }
    }

    private void writeOneway(Message message, SendOptions options) {
        requireOpen();
        check(message);
        TopicRoute route =
                connections
                        .routes()
                        .cachedForSending(message.topic())
                        .orElseGet(() -> awaitRoute(message.topic(), timeout(options)));
        if (route.publishQueues().isEmpty()) {
            connections.routes().refreshForSending(message.topic());
            throw NoRouteException.noUsableBroker(message.topic(), route.whyNotWritable());
        }
        Optional<QueueChoice> choice = QueueChoice.of(message, options);
        if (choice.isEmpty()) {
            sender.budget().takeAnyway(message.body().length); // it waits for nothing
        } else if (connections.isOwnThread()) {
            takeRoom(message.body().length);
        } else {
            awaitRoom(message.topic(), message.body().length, timeout(options));
        }
        PendingSend send = sender.prepare(message, options, connections.clock().nanoTime());
        send.markOneway();
        try {
            sender.start(send, choice).getNow(null);
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /**
     * Sends what lingers, and waits until every earlier send has succeeded or failed. Its future tells which.
     * Brokers that respond have then read the one-way messages too. Sends that begin meanwhile are not awaited.
     */
    public void flush() {
        requireMayWait("flush");
        try {
            sender.flush().get(); // each send has a timeout
        } catch (ExecutionException e) {
            throw toThrow(e.getCause(), "flush");
        } catch (InterruptedException e) {
            throw interrupted("flush", e);
        }
    }

    /**
     * Sends a request and waits for the reply of a consumer, see {@link #reply}.
     *
     * @param timeout for the request and its reply together
     * @throws io.apogeemq.client.error.TimedOutException if no consumer replies in time
     */
    public Message request(Message message, Duration timeout) {
        requireMayWait("request");
        return await(
                requestAsync(message, timeout),
                "request to topic '" + message.topic() + "'",
                timeout(SendOptions.DEFAULT.withTimeout(timeout)));
    }

    /** Sends a request without waiting; the future completes with the reply. */
    public CompletableFuture<Message> requestAsync(Message message, Duration timeout) {
        return requests.request(message, timeout(SendOptions.DEFAULT.withTimeout(timeout)));
    }

    /**
     * Replies to a request that a consumer has received, and waits until the requester has the
     * reply.
     *
     * @return false if the requester is gone, so that nobody needs the reply any more
     */
    public boolean reply(MessageExt request, byte[] body) {
        requireMayWait("reply");
        return await(
                requests.reply(request, body),
                "reply to request '" + request.msgId() + "'",
                config.sendTimeout());
    }

    /**
     * Cancels a message that waits for its time of delivery, and waits for the confirmation.
     *
     * @param handle from the message's receipt
     * @throws BrokerRefusedException with code ILLEGAL_OPERATION if it is too late, NO_PERMISSION if
     *     the broker does not allow it ({@code recallMessageEnable})
     */
    public void recall(String topic, String handle) {
        requireNonNull(topic, "topic");
        requireNonNull(handle, "handle");
        requireOpen();
        requireMayWait("recall");
        await(
                Recall.send(connections, config.group(), topic, handle),
                "recall of a message to topic '" + topic + "'",
                connections.requestTimeout().multipliedBy(2)); // for the route, then the broker
    }

    /**
     * The current queues of a topic for sending, for applications that select queues. Waits for the
     * route on first use of a topic.
     */
    public List<MessageQueue> publishQueues(String topic) {
        requireOpen();
        return connections
                .routes()
                .cachedForSending(topic)
                .orElseGet(() -> awaitRoute(topic, config.sendTimeout()))
                .publishQueues();
    }

    /** Traces something else than a send, if wanted. */
    void trace(TraceRecord record) {
        sender.trace(record);
    }

    /**
     * Rejects new messages, waits for those in flight up to the send timeout, unregisters from
     * brokers, and closes the connections unless shared.
     */
    @Override
    public void close() {
        requireMayWait("close");
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        if (!sender.drain()) {
            log.warn("producer closed while sends were unanswered group={}", config.group());
        }
        sender.close(); // with its trace, which needs the connections
        registration.close();
        if (ownsConnections) {
            connections.close();
        }
    }

    private OutgoingMessage prepare(List<Message> batch) {
        List<Message> messages = List.copyOf(batch);
        MessageChecks.checkBatch(messages, config.maxMessageBytes());
        return OutgoingMessage.batch(messages, uniqueKeys, config.maxMessageBytes());
    }

    private void check(Message message) {
        if (!sender.knows(message.topic())) { // else it was checked before
            MessageChecks.checkTopic(message.topic());
        }
        MessageChecks.checkBody(message, config.maxMessageBytes());
    }

    private void takeRoom(int bytes) {
        if (!sender.budget().tryTake(bytes)) {
            throw sender.budget().busy();
        }
    }

    private void awaitRoom(String topic, int bytes, Duration timeout) {
        try {
            if (!sender.budget().take(bytes, timeout.toNanos())) {
                throw sender.budget().busy();
            }
        } catch (InterruptedException e) {
            throw interrupted("room for a message to topic '" + topic + "'", e);
        }
    }

    private TopicRoute awaitRoute(String topic, Duration timeout) {
        requireMayWait("finding the route of a topic");
        return await(
                connections.routes().routeForSending(topic),
                "route of topic '" + topic + "'",
                timeout);
    }

    static <T> T await(Future<T> future, String what, Duration timeout) {
        try {
            return future.get(
                    Durations.bounded(timeout).toMillis() + WAIT_MARGIN_MILLIS,
                    TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw toThrow(e.getCause(), what);
        } catch (TimeoutException e) {
            throw new TimedOutException(what, timeout.toMillis(), e);
        } catch (InterruptedException e) {
            throw interrupted(what, e);
        }
    }

    /**
     * Rethrows the failure with the stack trace of the waiting thread, which is more useful than
     * that of an io thread.
     */
    private static ClientException toThrow(Throwable failure, String what) {
        if (failure instanceof ClientException known) {
            known.fillInStackTrace();
            return known;
        }
        if (failure instanceof RemotingException) {
            return new ClientException(
                    ErrorCategory.BUSY, what + " failed: " + failure.getMessage(), failure);
        }
        return new ClientException(
                ErrorCategory.FAULT, what + " ended with a fault: " + failure, failure);
    }

    private static ClientException interrupted(String what, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new ClientException(
                ErrorCategory.BUSY,
                "the thread was interrupted while it waited for: "
                        + what
                        + "; whether it was done is not known",
                cause);
    }

    private Duration timeout(SendOptions options) {
        return options.timeoutOr(config.sendTimeout());
    }

    private void requireOpen() {
        if (closed.get()) {
            throw sender.closedError();
        }
    }

    private void requireMayWait(String what) {
        if (connections.isOwnThread()) {
            throw new ClientException(
                    ErrorCategory.CALLER,
                    what
                            + " was called on thread '"
                            + Thread.currentThread().getName()
                            + "', which must not wait; use sendAsync there, or continue a future with"
                            + " thenAcceptAsync");
        }
    }

    /** Settings of a producer. Threads: confined to its creator. */
    public static final class Builder extends ClientBuilder<Builder> {

        private Duration sendTimeout = Duration.ofSeconds(3);
        private int retries = 2;
        private int maxMessageSize = 4 * 1024 * 1024;
        private Optional<CompressionType> compression = Optional.of(CompressionType.ZLIB);
        private int compressAboveBytes = 4096;
        private Optional<CompressionType> batchCompression = Optional.empty();
        private boolean avoidSlowBrokers = true;
        private int maxInFlightMessages = 4096;
        private long maxInFlightBytes = 64L * 1024 * 1024;
        private Duration linger = Duration.ZERO;
        private int maxBatchMessages = 1024;
        private int maxBatchBytes = 256 * 1024;
        private Optional<String> traceTopic = Optional.empty();
        private final List<SendInterceptor> interceptors = new ArrayList<>();
        private final List<SendInterceptor> telemetry = new ArrayList<>();

        private Builder() {}

        @Override
        public Builder nameServers(String addresses) {
            return super.nameServers(addresses);
        }

        @Override
        public Builder credentials(Credentials credentials) {
            return super.credentials(credentials);
        }

        @Override
        public Builder tls(ClientTls settings) {
            return super.tls(settings);
        }

        @Override
        public Builder connections(ClientConnections connections) {
            return super.connections(connections);
        }

        @Override
        public Builder group(String name) {
            return super.group(name);
        }

        /** Timeout of a send with all attempts; 3 seconds. */
        public Builder sendTimeout(Duration timeout) {
            sendTimeout = requireNonNull(timeout, "timeout");
            return this;
        }

        /**
         * Maximum retries; 2. If a topic de-duplicates and the outcome of a send is unknown, retries at
         * the same broker name are not counted, unless this is 0.
         */
        public Builder retries(int count) {
            retries = count;
            return this;
        }

        /** Maximum size of a body or batch before compression; 4 MiB, as in brokers. */
        public Builder maxMessageSize(int bytes) {
            maxMessageSize = bytes;
            return this;
        }

        /** Compression type; zlib, which all consumers support. */
        public Builder compression(CompressionType type) {
            compression = Optional.of(type);
            return this;
        }

        /** Disables the compression of single bodies. */
        public Builder noCompression() {
            compression = Optional.empty();
            return this;
        }

        /**
         * Compresses each batch to a packed topic ({@code queue.type=BatchCQ}) as a whole; off by
         * default. Small messages that resemble each other shrink several times. Other topics are
         * not affected.
         */
        public Builder batchCompression(CompressionType type) {
            batchCompression = Optional.of(type);
            return this;
        }

        /** Only longer bodies are compressed; 4096 bytes. */
        public Builder compressAboveBytes(int bytes) {
            compressAboveBytes = bytes;
            return this;
        }

        /**
         * Whether to avoid slow and failed brokers for some seconds; on. Off by default in Apache's
         * clients, which then keep sending to unresponsive brokers.
         */
        public Builder avoidSlowBrokers(boolean avoid) {
            avoidSlowBrokers = avoid;
            return this;
        }

        /**
         * Maximum messages and bytes in flight; 4,096 and 64 MiB. Sends time out if brokers can't
         * process this much within the send timeout.
         */
        public Builder maxInFlight(int messages, long bytes) {
            maxInFlightMessages = messages;
            maxInFlightBytes = bytes;
            return this;
        }

        /**
         * How long a message waits for others, to leave in one batch with them; 0. Messages that are
         * sent while earlier ones are under way leave together in any case. A few milliseconds save
         * CPU time of brokers if many producers send a little each.
         */
        public Builder linger(Duration time) {
            linger = requireNonNull(time, "time");
            return this;
        }

        /**
         * Maximum messages and bytes that the producer sends in one batch; 1,024 and 256 KiB. With 1
         * message it makes no batches.
         */
        public Builder maxBatch(int messages, int bytes) {
            maxBatchMessages = messages;
            maxBatchBytes = bytes;
            return this;
        }

        /**
         * Traces sends in the cluster's trace topic, for {@code mqadmin queryMsgTraceById}; off by
         * default.
         */
        public Builder trace() {
            return trace(TopicName.TRACE);
        }

        /** Traces sends in this topic. */
        public Builder trace(String topic) {
            traceTopic = Optional.of(TraceWriter.requireTopic(topic));
            return this;
        }

        /** Adds an interceptor; they see each message in the order in which they were added. */
        public Builder interceptor(SendInterceptor interceptor) {
            if (interceptor instanceof TelemetryAdapter) {
                return telemetry(interceptor);
            }
            interceptors.add(requireNonNull(interceptor, "interceptor"));
            return this;
        }

        /**
         * Adds metrics or spans; see {@link io.apogeemq.client.telemetry}. They see each message after all interceptors. If they
         * throw, the message is still sent, and the first failure is logged.
         */
        public Builder telemetry(SendInterceptor added) {
            telemetry.add(new GuardedSendTelemetry(requireNonNull(added, "added")));
            return this;
        }

        /**
         * Starts the producer and loads the code that sends, which takes a moment in a fresh process.
         * It connects on the first send.
         *
         * @throws ClientConfigException if a setting is invalid
         */
        public Producer build() {
            String group = groupName();
            if (group.isEmpty()) {
                throw new ClientConfigException(
                        "no producer group; call group(\"name-of-the-application\")");
            }
            ProducerConfig config =
                    new ProducerConfig(
                            group,
                            sendTimeout,
                            retries,
                            maxMessageSize,
                            new OutgoingMessage.Compressing(
                                    compression, compressAboveBytes, batchCompression),
                            avoidSlowBrokers,
                            maxInFlightMessages,
                            maxInFlightBytes,
                            linger,
                            maxBatchMessages,
                            maxBatchBytes,
                            traceTopic);
            return new Producer(
                    config,
                    new SendInterceptors(
                            Stream.concat(interceptors.stream(), telemetry.stream()).toList()),
                    connect("apogeemq-producer"),
                    ownsConnections());
        }
    }
}
