package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.Durations;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.remoting.tls.ClientTls;
import java.time.Duration;
import java.util.ArrayList;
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
public final class SimpleConsumer extends GroupConsumer {
    private final ReceivedMessages received;
    private final GroupMember member;
    private final PopSources sources;
    private final OpenRequests requests;
    private final Optional<LiteSubscriptions> lite;
    private volatile boolean isClosing;

    private SimpleConsumer(
            Builder from,
            String group,
            PopStyle style,
            ReceivedMessages received,
            ClientConnections connections,
            boolean ownsConnections) {
        this.received = received;
        this.requests = new OpenRequests(connections.requestTimeout());
        this.member =
                GroupMember.thatOnlyPops(
                        group,
                        from.consumeFrom,
                        from.subscriptions,
                        from.observersOf(this),
                        connections,
                        ownsConnections);
        this.lite = from.evictions.map(it -> new LiteSubscriptions(member, it));
        this.sources = member.popFrom(style, lite);
        start(Map.of(), Optional.empty());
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
        member.requireOpen();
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
        member.observers().received(messages.stream().map(LeasedMessage::message).toList(), began);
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
        member.requireOpen();
        CompletableFuture<Void> outcome = requests.add(message.lease().ack());
        member.observers().acknowledging(message.message(), outcome);
        return outcome;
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
        member.requireOpen();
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

    /** Settings of a simple consumer. Threads: confined to its creator. */
    public static final class Builder extends ConsumerBuilder<Builder, SimpleConsumer> {
        private Duration invisibleTime = PopStyle.DEFAULT_INVISIBLE_TIME;
        private boolean isOrderly;
        private Optional<Consumer<String>> evictions = Optional.empty(); // empty: not lite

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

        @Override
        public Builder consumeFrom(ConsumeFrom rule) {
            return super.consumeFrom(rule);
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

        @Override
        public Builder maxBodyBytes(int bytes) {
            return super.maxBodyBytes(bytes);
        }

        @Override
        public SimpleConsumer build() {
            String group = groupName();
            PushConsumerConfig.requireGroup(group);
            PushConsumerConfig.requireSubscriptions(group, subscriptions);
            requireNoQueueListener();
            if (evictions.isPresent()) {
                LiteSubscriptions.requireOneParent(group, subscriptions);
            }
            return new SimpleConsumer(
                    this,
                    group,
                    new PopStyle(invisibleTime, isOrderly, consumeFrom, RetrySettings.NO_LIMIT),
                    new ReceivedMessages(maxBodyBytes),
                    connect(),
                    ownsConnections());
        }
    }
}
