package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.Durations;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.tls.ClientTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A member of a consumer group that receives messages and acknowledges each of them.
 *
 * <pre>{@code
 * try (SimpleConsumer consumer =
 *         SimpleConsumer.builder()
 *                 .nameServers("192.0.2.1:9876")
 *                 .group("thumbnails")
 *                 .subscribe("uploads")
 *                 .build()) {
 *     while (isWanted()) {
 *         for (LeasedMessage leased : consumer.receive(16, Duration.ofSeconds(5))) {
 *             render(leased.message());
 *             consumer.ack(leased);
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>Members own no queues: any number of them pop from all queues. A received message is invisible
 * to the others for a time. Unless it is acknowledged by then, it comes again, and after the group's
 * retries it goes to {@code %DLQ%group}. Nothing is prefetched.
 *
 * <p>Threads: safe for any thread; each message goes to one receiving thread. Owns the connections
 * unless they are shared.
 */
public final class SimpleConsumer implements AutoCloseable {
    private final ReceivedMessages received;
    private final GroupMember member;
    private final PopSources sources;
    private final OpenRequests requests;
    private final Optional<LiteSubscriptions> lite;
    private volatile boolean isClosing;

    private SimpleConsumer(
            Builder from,
            PopStyle style,
            ReceivedMessages received,
            ClientConnections connections) {
        this.received = received;
        this.requests = new OpenRequests(connections.requestTimeout());
        this.member =
                GroupMember.thatOnlyPops(
                        from.group,
                        from.consumeFrom,
                        from.subscriptions,
                        connections,
                        from.connections.isEmpty());
        this.lite = from.evictions.map(it -> new LiteSubscriptions(member, it));
        lite.ifPresent(it -> member.closeBeforeConnections(it::close));
        member.start(new OperatorRequests(member, Map.of(), Optional.empty(), lite));
        lite.ifPresent(LiteSubscriptions::start);
        this.sources = new PopSources(member, style, lite);
    }

    /** Creates a builder with default settings. */
    public static Builder builder() {
        return new Builder();
    }

    /** The consumer group. */
    public String group() {
        return member.settings().group();
    }

    /**
     * Its subscriptions to lite topics, which can change at any time.
     *
     * @throws ClientConfigException unless it was built with {@link Builder#lite()}
     */
    public LiteSubscriptions liteTopics() {
        return LiteSubscriptions.required(lite);
    }

    /** The client id of this consumer. */
    public String clientId() {
        return member.connections().clientId();
    }

    /**
     * Returns messages of one topic and broker, waiting up to the timeout; empty if none arrived. Also
     * waits for missing topics and servers. A broker that is asked has its request timeout to answer.
     *
     * @param maxMessages 1 to 32
     * @throws BrokerRefusedException if a broker keeps refusing the user, the group or its filter
     * @throws ClientClosedException if the consumer is closed
     */
    public List<LeasedMessage> receive(int maxMessages, Duration timeout)
            throws InterruptedException {
        PushConsumerConfig.require("maxMessages", maxMessages, 1, PopStyle.MAX_MESSAGES);
        requireOpen();
        long began = System.nanoTime();
        long timeoutNanos = Durations.bounded(timeout).toNanos();
        List<Lease> leases = List.of();
        long left = timeoutNanos;
        do {
            Optional<PopSource> source = sources.next(left);
            if (source.isEmpty()) {
                break;
            }
            leases =
                    await(
                            requests.add(
                                    source.get().pop(maxMessages).thenApply(this::unlessClosing)));
            left = timeoutNanos - (System.nanoTime() - began);
        } while (leases.isEmpty() && left > 0);

        List<LeasedMessage> messages = new ArrayList<>(leases.size());
        for (Lease lease : leases) {
            messages.add(new LeasedMessage(received.plain(lease.message()), lease));
        }
        return messages;
    }

    /**
     * Marks a message as consumed, and waits for the broker.
     *
     * @throws BrokerRefusedException with the code {@code RECEIPT_EXPIRED} if its invisible time was
     *     over, so that it comes again; Apache's broker does not tell
     * @throws ClientException if the broker does not respond; the message may come again
     */
    public void ack(LeasedMessage message) {
        member.await(ackAsync(message), "acknowledgement of a message");
    }

    /** As {@link #ack}, without waiting. The future completes on an io thread: don't block there. */
    public CompletableFuture<Void> ackAsync(LeasedMessage message) {
        requireOpen();
        return requests.add(message.lease().ack());
    }

    /**
     * Keeps a message invisible for this time from now, up to 12 hours: for work that takes longer,
     * or to have a message that failed delivered again after a delay. Fails as {@link #ack} does.
     */
    public void extend(LeasedMessage message, Duration invisibleTime) {
        member.await(extendAsync(message, invisibleTime), "change of a message's invisible time");
    }

    /** As {@link #extend}, without waiting. The future completes on an io thread. */
    public CompletableFuture<Void> extendAsync(LeasedMessage message, Duration invisibleTime) {
        PushConsumerConfig.require(
                "invisibleTime in ms",
                TimeUnit.MILLISECONDS.convert(invisibleTime),
                0,
                PopStyle.MAX_INVISIBLE_TIME.toMillis());
        requireOpen();
        return requests.add(message.lease().extend(invisibleTime));
    }

    /**
     * Waits for acknowledgements and extensions under way, and leaves the group. A waiting receive
     * returns no messages. What is not acknowledged comes again when its invisible time is over.
     */
    @Override
    public void close() {
        isClosing = true;
        sources.close();
        requests.await();
        member.close(Duration.ZERO);
    }

    /** Nobody could acknowledge what arrives during the close. */
    private List<Lease> unlessClosing(List<Lease> leases) {
        if (!isClosing) {
            return leases;
        }
        giveBack(leases);
        return List.of();
    }

    private void giveBack(List<Lease> unseen) {
        unseen.forEach(lease -> requests.add(lease.giveBack()));
    }

    /** The pop has a timeout of its own. */
    private List<Lease> await(CompletableFuture<List<Lease>> pop) throws InterruptedException {
        try {
            return pop.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException known
                    ? known
                    : new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            requests.add(pop.thenAccept(this::giveBack));
            throw e;
        }
    }

    private void requireOpen() {
        if (member.isClosed()) {
            throw new ClientClosedException("consumer of group '" + group() + "'");
        }
    }

    /** Settings of a simple consumer. Threads: confined to its creator. */
    public static final class Builder {
        private Optional<ClientConnections> connections = Optional.empty();
        private final ClientConnections.Builder own = ClientConnections.builder();
        private String group = "";
        private final Map<String, FilterExpression> subscriptions = new LinkedHashMap<>();
        private ConsumeFrom consumeFrom = ConsumeFrom.CONSUME_FROM_LAST_OFFSET;
        private Duration invisibleTime = PopStyle.DEFAULT_INVISIBLE_TIME;
        private boolean isOrderly;
        private Optional<Consumer<String>> evictions = Optional.empty(); // empty: not lite
        private int maxBodyBytes = BodyCodec.DEFAULT_MAX_BYTES;

        private Builder() {}

        /** Addresses of the NameServers, {@code host:port;host:port}; see {@link ClientConnections}. */
        public Builder nameServers(String addresses) {
            own.nameServers(addresses);
            return this;
        }

        /** See {@link ClientConnections.Builder#credentials(Credentials)}. */
        public Builder credentials(Credentials credentials) {
            own.credentials(credentials);
            return this;
        }

        /** See {@link ClientConnections.Builder#tls}. */
        public Builder tls(ClientTls settings) {
            own.tls(settings);
            return this;
        }

        /** Connections shared with other consumers and producers; their owner closes them. */
        public Builder connections(ClientConnections shared) {
            connections = Optional.of(shared);
            return this;
        }

        /** The consumer group. */
        public Builder group(String name) {
            group = requireNonNull(name, "name");
            return this;
        }

        /** All messages of the topic. */
        public Builder subscribe(String topic) {
            return subscribe(topic, FilterExpression.ALL);
        }

        /** Some messages of the topic. All members of a group must subscribe to the same. */
        public Builder subscribe(String topic, FilterExpression filter) {
            requireNonNull(topic, "topic");
            subscriptions.put(topic, requireNonNull(filter, "filter"));
            return this;
        }

        /**
         * Where a group starts in a queue that it has no progress in: at the first message, or (default)
         * at the end as it is at the group's first receive.
         */
        public Builder consumeFrom(ConsumeFrom rule) {
            consumeFrom = requireNonNull(rule, "rule");
            return this;
        }

        /** How long a received message is kept from the other members; 30 seconds, 100 ms to 12 hours. */
        public Builder invisibleTime(Duration time) {
            invisibleTime = requireNonNull(time, "time");
            return this;
        }

        /**
         * Keeps the order of each queue: it gives nothing more, to any member, until its received
         * messages are acknowledged. If their time ends before, they come again first.
         */
        public Builder orderly() {
            isOrderly = true;
            return this;
        }

        /**
         * Reads only the lite topics that it {@linkplain SimpleConsumer#liteTopics subscribes to}, each in order. The one
         * topic of {@link #subscribe} is their parent, and the group needs the attribute {@code lite.bind.topic}. A lite topic
         * gives nothing more until its received messages are acknowledged.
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
            return orderly();
        }

        /**
         * Maximum size of decompressed bodies; 32 MiB. Larger or damaged bodies are delivered as
         * stored, with {@link MessageExt#isCompressed} true.
         */
        public Builder maxBodyBytes(int bytes) {
            maxBodyBytes = bytes;
            return this;
        }

        /**
         * Creates and starts the consumer. Waits briefly for routes and brokers, but does not fail
         * without them.
         *
         * @throws ClientConfigException if a setting is missing or invalid, or a broker can't apply
         *     a filter
         */
        public SimpleConsumer build() {
            PushConsumerConfig.requireGroup(group);
            PushConsumerConfig.requireSubscriptions(group, subscriptions);
            if (evictions.isPresent()) {
                LiteSubscriptions.requireOneParent(group, subscriptions);
            }
            return new SimpleConsumer(
                    this,
                    new PopStyle(invisibleTime, isOrderly, consumeFrom),
                    new ReceivedMessages(maxBodyBytes),
                    own.name("consumer-" + group).buildUnless(connections));
        }
    }
}
