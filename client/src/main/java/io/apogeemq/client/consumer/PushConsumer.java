package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.connection.TelemetryAdapter;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.offset.LocalOffsets;
import io.apogeemq.client.offset.RemoteOffsets;
import io.apogeemq.client.producer.TraceWriter;
import io.apogeemq.client.rebalance.AllocationStrategy;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.tls.ClientTls;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A member of a consumer group that calls a listener for every message of its topics.
 *
 * <pre>{@code
 * PushConsumer consumer =
 *         PushConsumer.builder()
 *                 .nameServers("192.0.2.1:9876")
 *                 .group("billing")
 *                 .subscribe("orders", FilterExpression.tags("created || paid"))
 *                 .listener(
 *                         message -> {
 *                             bill(message.body());
 *                             return ConsumeResult.SUCCESS;
 *                         })
 *                 .build();
 * ...
 * consumer.close();
 * }</pre>
 *
 * <p>Delivery is at least once: a message is consumed when the listener returns success, and a
 * queue's committed offset is its first unconsumed message. After a crash or a rebalance, delivery
 * restarts there. A failed message is delivered again after a growing delay, and after 16 retries
 * ends up in the group's dead-letter topic, {@code %DLQ%group}; see {@link ConsumeResult}.
 *
 * <p>Members share out the queues, unless they {@linkplain Builder#pop() pop}.
 *
 * <p>An open consumer keeps the process running, even after {@code main} returns.
 *
 * <p>The consumer waits for missing topics and servers.
 *
 * <p>Threads: safe for any thread. Owns the listeners' threads, a rebalancing thread, and, unless
 * they are shared, the connections; {@link #close} ends and joins them.
 */
public final class PushConsumer extends GroupConsumer {
    private final PushConsumerConfig config;
    private final Optional<LocalOffsets> localOffsets;
    private final RetryPolicyLookup policy;
    private final GroupMember member;
    private final Optional<PopDelivery> pops;
    private final Optional<LiteSubscriptions> lite;

    private PushConsumer(
            PushConsumerConfig config,
            Builder from,
            BatchListener listener,
            ReceivedMessages received,
            Optional<LocalOffsets> localOffsets,
            ClientConnections connections,
            boolean ownsConnections) {
        this.config = config;
        this.localOffsets = localOffsets;
        this.policy = new RetryPolicyLookup(config, connections);
        Optional<TraceWriter> trace =
                from.traceTopic.map(topic -> new TraceWriter(connections, topic));
        BatchListener called =
                trace.isEmpty()
                        ? listener
                        : new TracedListener(
                                listener, config.group(), trace.get(), connections.clock());
        ListenerCall call = new ListenerCall(config.group(), called, received);
        DeliveryThreads threads = new DeliveryThreads(config.group(), config.threads());
        GroupMember.Settings settings = settings(config, from.timings);
        this.member =
                new GroupMember(
                        settings,
                        new Subscriptions(
                                withRetryTopic(config),
                                topic ->
                                        config.pops().isPresent()
                                                && !topic.equals(
                                                        GroupName.retryTopic(config.group())),
                                connections.clock().millis()),
                        localOffsets.isPresent()
                                ? localOffsets.get()
                                : new RemoteOffsets(new QueueCalls(connections), config.group()),
                        delivery(
                                settings,
                                call,
                                threads,
                                sendBack(connections, received),
                                connections),
                        from.observersOf(this),
                        connections,
                        ownsConnections);
        this.lite = from.evictions.map(it -> new LiteSubscriptions(member, it));
        this.pops =
                config.pops()
                        .map(
                                style ->
                                        new PopDelivery(
                                                config, policy, style, call, threads, member,
                                                lite));
        pops.ifPresent(delivery -> member.closeBeforeConnections(delivery::close));
        trace.ifPresent(writer -> member.closeBeforeConnections(writer::close));
        start(
                properties(config),
                Optional.of(
                        new DirectConsumption(
                                call, config.isOrderly(), threads, connections.clock())));
        pops.ifPresent(PopDelivery::start);
    }

    /** Creates a builder with default settings. */
    public static Builder builder() {
        return new Builder();
    }

    @Override
    GroupMember member() {
        return member;
    }

    @Override
    Optional<LiteSubscriptions> lite() {
        return lite;
    }

    /**
     * Its subscriptions to lite topics, which can change at any time.
     *
     * @throws ClientConfigException unless it was built with {@link Builder#lite()}
     */
    public LiteSubscriptions liteTopics() {
        return LiteSubscriptions.required(lite);
    }

    /** The current queues with their next offset to consume. Popped topics have none. */
    public Map<MessageQueue, Long> progress() {
        return member.queues().progress();
    }

    /**
     * Stops pulling, waits for running listeners up to {@link Builder#closeTimeout}, stores offsets
     * and leaves the group. Other members get the undelivered messages.
     *
     * <p>Must not be called by a listener, which would wait for itself until the timeout.
     */
    @Override
    public void close() {
        pops.ifPresent(PopDelivery::stop);
        member.close(config.closeTimeout());
        localOffsets.ifPresent(LocalOffsets::close);
    }

    private static GroupMember.Settings settings(
            PushConsumerConfig config, ConsumerTimings timings) {
        boolean isClustering = config.model() == MessageModel.CLUSTERING;
        return new GroupMember.Settings(
                config.group(),
                config.model(),
                config.consumeFrom(),
                config.sinceMillis(),
                config.strategy(),
                true,
                config.isOrderly() && isClustering, // broadcasting needs no locks
                config.isOrderly() ? config.limits().withoutSpan() : config.limits(),
                new PullStyle(
                        Math.min(config.pullBatchSize(), config.limits().messages()),
                        PullStyle.DEFAULT_BATCH_BYTES,
                        config.pullsGrow(),
                        false,
                        isClustering),
                timings);
    }

    private Delivery delivery(
            GroupMember.Settings settings,
            ListenerCall listener,
            DeliveryThreads threads,
            Optional<SendBack> sendBack,
            ClientConnections connections) {
        return config.isOrderly()
                ? new OrderlyDelivery(
                        listener,
                        config.batchSize(),
                        config.retries(),
                        policy,
                        sendBack,
                        settings.isLocking(),
                        threads,
                        connections.timer(),
                        settings.timings(),
                        connections.clock())
                : new ConcurrentDelivery(
                        listener,
                        config.batchSize(),
                        config.retries(),
                        policy,
                        sendBack,
                        threads,
                        connections.timer(),
                        settings.timings(),
                        connections.clock());
    }

    /** Brokers keep no retries and dead letters for broadcasting consumers. */
    private Optional<SendBack> sendBack(ClientConnections connections, ReceivedMessages received) {
        return config.model() == MessageModel.CLUSTERING
                ? Optional.of(
                        new SendBack(
                                connections, config.group(), config.retries(), policy, received))
                : Optional.empty();
    }

    /** For running info. */
    private static Map<String, String> properties(PushConsumerConfig config) {
        return Map.of(
                "PROP_CONSUMEORDERLY",
                Boolean.toString(config.isOrderly()),
                "PROP_THREADPOOL_CORE_SIZE",
                Integer.toString(config.threads()),
                "maxRetries",
                Integer.toString(config.retries().maxRetries()),
                "messageModel",
                config.model().name(),
                "consumeFromWhere",
                config.consumeFrom().name(),
                "consumeMessageBatchMaxSize",
                Integer.toString(config.batchSize()),
                "pullBatchSize",
                Integer.toString(config.pullBatchSize()));
    }

    /**
     * Clustering members also consume the group's retry topic: Apache's clients do, and all members
     * must have the same subscriptions.
     */
    private static Map<String, FilterExpression> withRetryTopic(PushConsumerConfig config) {
        Map<String, FilterExpression> all = new HashMap<>(config.subscriptions());
        if (config.model() == MessageModel.CLUSTERING) {
            all.put(GroupName.retryTopic(config.group()), FilterExpression.ALL);
        }
        return all;
    }

    /** Settings of a push consumer. Threads: confined to its creator. */
    public static final class Builder extends ConsumerBuilder<Builder, PushConsumer> {
        private static final Duration DEFAULT_TIMESTAMP_AGE = Duration.ofMinutes(30);

        private BatchListener listener; // null: none yet
        private final List<ConsumeInterceptor> interceptors = new ArrayList<>();
        private boolean isOrderly;
        private Optional<Duration> invisibleTime = Optional.empty(); // empty: it pulls
        private Optional<Consumer<String>> evictions = Optional.empty(); // empty: not lite
        private int batchSize = 1;
        private MessageModel model = MessageModel.CLUSTERING;
        private Optional<Path> offsetDirectory = Optional.empty();
        private Optional<Instant> since = Optional.empty();
        private AllocationStrategy strategy = AllocationStrategy.averagely();
        private int threads = 20;
        private int pullBatchSize = PullStyle.DEFAULT_BATCH_MESSAGES;
        private boolean pullsGrow = true;
        private int pullThresholdMessages = 1000;
        private long pullThresholdBytes = 100L << 20;
        private long pullThresholdSpan = 2000;
        private int maxRetries = RetrySettings.NO_LIMIT;
        private int retryLevel = RetrySettings.GROWING;
        private Optional<Duration> suspendTime = Optional.empty();
        private Duration consumeTimeout = Duration.ofMinutes(15);
        private Duration closeTimeout = Duration.ofSeconds(30);
        private Optional<String> traceTopic = Optional.empty();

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

        @Override
        public Builder subscribe(String topic) {
            return super.subscribe(topic);
        }

        @Override
        public Builder subscribe(String topic, FilterExpression filter) {
            return super.subscribe(topic, filter);
        }

        /** Called for one message at a time, on many threads at once. */
        public Builder listener(MessageListener consumer) {
            return listener(consumer, false);
        }

        /** Called for up to this many messages of one queue at a time, on many threads at once. */
        public Builder listener(int maxMessages, BatchListener consumer) {
            return listener(maxMessages, consumer, false);
        }

        /** Called for the messages of each queue one after the other, in their order. */
        public Builder orderly(MessageListener consumer) {
            return listener(consumer, true);
        }

        /** Called for up to this many messages at a time, for each queue in order. */
        public Builder orderly(int maxMessages, BatchListener consumer) {
            return listener(maxMessages, consumer, true);
        }

        /**
         * Pops instead of pulling: members own no queues, so any number of them get work, and one that
         * hangs holds up only the messages in its hands. Those of a member that dies come again after
         * 30 seconds. All members of a group must do the same.
         */
        public Builder pop() {
            return pop(PopStyle.DEFAULT_INVISIBLE_TIME);
        }

        /**
         * As {@link #pop()}, with another time after which the messages of a dead member come again; 100
         * ms to 12 hours. The listener may take longer: the consumer extends the time meanwhile.
         */
        public Builder pop(Duration time) {
            invisibleTime = Optional.of(time);
            return this;
        }

        /**
         * Reads only the lite topics that it {@linkplain PushConsumer#liteTopics subscribes to}, each in order. The one
         * topic of {@link #subscribe} is their parent, and the group needs the attribute {@code lite.bind.topic}. It pops, and
         * its listener is orderly, for each lite topic. A lite topic without an offset begins at its first message.
         */
        public Builder lite() {
            return lite(liteTopic -> {});
        }

        /**
         * The same in a group with {@code lite.sub.model=Exclusive}.
         *
         * @param onEvicted gets a lite topic that another member has taken over, on the client's timer thread: don't block there
         */
        public Builder lite(Consumer<String> onEvicted) {
            evictions = Optional.of(onEvicted);
            return invisibleTime.isPresent() ? this : pop();
        }

        /** Whether members share the queues (default), or each consume all. */
        public Builder messageModel(MessageModel wanted) {
            model = requireNonNull(wanted, "wanted");
            return this;
        }

        /**
         * Directory for the offsets of a broadcasting consumer, which requires it. Must be
         * persistent and exclusive to this application instance.
         */
        public Builder offsetDirectory(Path directory) {
            offsetDirectory = Optional.of(directory);
            return this;
        }

        @Override
        public Builder consumeFrom(ConsumeFrom rule) {
            return super.consumeFrom(rule);
        }

        /** Starts with messages stored since then, in queues the group has no progress in. */
        public Builder consumeFrom(Instant moment) {
            since = Optional.of(moment);
            return consumeFrom(ConsumeFrom.CONSUME_FROM_TIMESTAMP);
        }

        /** How members share queues; all must use the same. */
        public Builder strategy(AllocationStrategy wanted) {
            strategy = requireNonNull(wanted, "wanted");
            return this;
        }

        /** Threads that call the listener; 20. */
        public Builder threads(int count) {
            threads = count;
            return this;
        }

        /**
         * Messages asked for at a time, never more than the prefetch limit. Unless this or {@link
         * #pullThreshold} is set: 1,000 within 256 KiB, and four times as much while the listener
         * consumes more than 40,000 messages of the queue a second. That MiB may hold 16,000 messages in
         * compressed batches, which are unpacked as room is freed. Apache's brokers send at most 32
         * unless {@code maxTransferCountOnMessageInMemory} allows more.
         */
        public Builder pullBatchSize(int messages) {
            pullBatchSize = messages;
            pullsGrow = false;
            return this;
        }

        /**
         * Prefetch limits per queue: messages (1000), bytes (100 MiB), and, unless orderly, the
         * span of offsets between the first unfinished and the last (2000). The pull that reaches a
         * limit may exceed it by its size.
         */
        public Builder pullThreshold(int messages, long bytes, long span) {
            pullThresholdMessages = messages;
            pullThresholdBytes = bytes;
            pullThresholdSpan = span;
            pullsGrow = false;
            return this;
        }

        /**
         * Maximum redeliveries of a message before it goes to the dead-letter topic {@code
         * %DLQ%group}. Unless set, the group's {@code retryMaxTimes} at the broker, 16 by default;
         * for listeners that keep the order of whole queues, no limit.
         */
        public Builder maxRetries(int count) {
            PushConsumerConfig.require("maxRetries", count, 0, Integer.MAX_VALUE - 1);
            maxRetries = count;
            return this;
        }

        /**
         * Fixed delay level of all redeliveries. Unless set, the group's retry policy applies. Without one,
         * the delay grows from level 3 (10 seconds) to 18 (2 hours). A listener can choose another by
         * {@link ConsumeResult#retryAtLevel}.
         */
        public Builder retryLevel(int delayLevel) {
            retryLevel = ConsumeResult.retryAtLevel(delayLevel).delayLevel();
            return this;
        }

        /** Redelivery delay of an orderly listener, 10 ms to 30 s. Unless set, the group's retry policy applies, or else 1 second. */
        public Builder suspendTime(Duration wait) {
            suspendTime = Optional.of(requireNonNull(wait, "wait"));
            return this;
        }

        /**
         * Maximum time for a call of the listener; 15 minutes. After it, the broker delivers the
         * messages again, as if the call had failed, so that a hung listener doesn't stop its queue.
         * Orderly and broadcasting consumers have no limit.
         */
        public Builder consumeTimeout(Duration timeout) {
            consumeTimeout = requireNonNull(timeout, "timeout");
            return this;
        }

        /** Maximum wait for running listeners on close; 30 seconds. */
        public Builder closeTimeout(Duration timeout) {
            closeTimeout = requireNonNull(timeout, "timeout");
            return this;
        }

        @Override
        public Builder maxBodyBytes(int bytes) {
            return super.maxBodyBytes(bytes);
        }

        /**
         * Traces deliveries in the cluster's trace topic, for {@code mqadmin queryMsgTraceById}; off
         * by default.
         */
        public Builder trace() {
            return trace(TopicName.TRACE);
        }

        /** Traces deliveries in this topic. */
        public Builder trace(String topic) {
            traceTopic = Optional.of(TraceWriter.requireTopic(topic));
            return this;
        }

        /** Adds an interceptor around the listener; the first one added is the outermost. */
        public Builder interceptor(ConsumeInterceptor interceptor) {
            if (interceptor instanceof TelemetryAdapter
                    && interceptor instanceof ConsumerTelemetry added) {
                return telemetry(added);
            }
            interceptors.add(requireNonNull(interceptor, "interceptor"));
            return this;
        }

        @Override
        public PushConsumer build() {
            PushConsumerConfig config = config();
            Optional<LocalOffsets> localOffsets = localOffsets();
            try {
                return new PushConsumer(
                        config,
                        this,
                        InterceptedListener.of(
                                config.group(),
                                Stream.concat(telemetry.stream(), interceptors.stream()).toList(),
                                listener),
                        new ReceivedMessages(maxBodyBytes),
                        localOffsets,
                        connect(),
                        ownsConnections());
            } catch (RuntimeException e) {
                localOffsets.ifPresent(LocalOffsets::close);
                throw e;
            }
        }

        private Builder listener(MessageListener consumer, boolean orderly) {
            requireNonNull(consumer, "consumer");
            return listener(1, new ListenerCall.OneByOne(consumer), orderly);
        }

        private Builder listener(int maxMessages, BatchListener consumer, boolean orderly) {
            listener = requireNonNull(consumer, "consumer");
            batchSize = maxMessages;
            isOrderly = orderly;
            return this;
        }

        private PushConsumerConfig config() {
            String group = groupName();
            if (listener == null) {
                throw new ClientConfigException(
                        "consumer of group '"
                                + group
                                + "' has no listener; call listener(...) or orderly(...)");
            }
            if (evictions.isPresent()) {
                LiteSubscriptions.requireOneParent(group, subscriptions);
            }
            if (invisibleTime.isPresent()) {
                requireNoQueueListener();
            }
            boolean isInOrder = isOrderly || evictions.isPresent();
            return new PushConsumerConfig(
                    group,
                    subscriptions,
                    model,
                    isInOrder,
                    consumeFrom,
                    since.orElseGet(() -> Instant.now().minus(DEFAULT_TIMESTAMP_AGE))
                            .toEpochMilli(),
                    strategy,
                    threads,
                    batchSize,
                    pullBatchSize,
                    pullsGrow,
                    new FlowLimits(pullThresholdMessages, pullThresholdBytes, pullThresholdSpan),
                    new RetrySettings(maxRetries, retryLevel, suspendTime, consumeTimeout),
                    closeTimeout,
                    invisibleTime.map(
                            time -> new PopStyle(time, isInOrder, consumeFrom, maxRetries)));
        }

        private Optional<LocalOffsets> localOffsets() {
            if (model != MessageModel.BROADCASTING) {
                return Optional.empty();
            }
            String group = groupName();
            Path directory =
                    offsetDirectory.orElseThrow(
                            () ->
                                    new ClientConfigException(
                                            "broadcasting consumer of group '"
                                                    + group
                                                    + "' has no place for its progress; call"
                                                    + " offsetDirectory(...) with a directory that"
                                                    + " belongs to this instance"));
            return Optional.of(new LocalOffsets(directory, group));
        }
    }
}
