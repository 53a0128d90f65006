package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.offset.ConsumeOffsets;
import io.apogeemq.client.offset.QueueOffsets;
import io.apogeemq.client.offset.RemoteOffsets;
import io.apogeemq.client.rebalance.AllocationStrategy;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.tls.ClientTls;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A member of a consumer group that polls for messages and commits its offsets itself.
 *
 * <pre>{@code
 * try (PullConsumer consumer =
 *         PullConsumer.builder().nameServers("192.0.2.1:9876").group("export").build()) {
 *     consumer.assign(consumer.queuesOf("orders"));
 *     while (isWanted()) {
 *         for (MessageExt message : consumer.poll(Duration.ofSeconds(5))) {
 *             export(message);
 *         }
 *         consumer.commit();
 *     }
 * }
 * }</pre>
 *
 * <p>The application either assigns queues or subscribes to topics, whose queues are shared among
 * all members. Messages of a queue arrive in order, and are prefetched, so that a poll rarely
 * waits. Uncommitted messages are delivered again after a restart, or to the next owner of the
 * queue.
 *
 * <p>Threads: safe for any thread; each message goes to one polling thread. Owns the connections
 * unless they are shared, and a rebalancing thread when it subscribes.
 */
public final class PullConsumer extends GroupConsumer {
    private static final int POLL_BATCH = 32;

    private final int batchSize;
    private final ClientConnections connections;
    private final Subscriptions subscriptions;
    private final PolledDelivery delivery;
    private final RemoteOffsets offsets;
    private final QueueOffsets queueOffsets;
    private final GroupMember member;
    private final Object assignLock = new Object();

    private PullConsumer(
            Builder from, String group, ClientConnections connections, boolean ownsConnections) {
        this.batchSize = from.batchSize;
        this.connections = connections;
        this.delivery = new PolledDelivery(new ReceivedMessages(from.maxBodyBytes));
        this.subscriptions = new Subscriptions(from.subscriptions, connections.clock().millis());
        QueueCalls calls = new QueueCalls(connections);
        this.offsets = new RemoteOffsets(calls, group);
        this.queueOffsets = new QueueOffsets(calls);
        this.member =
                new GroupMember(
                        new GroupMember.Settings(
                                group,
                                MessageModel.CLUSTERING,
                                from.consumeFrom,
                                from.since.orElseGet(Instant::now).toEpochMilli(),
                                from.strategy,
                                false,
                                false,
                                from.limits.withoutSpan(),
                                new PullStyle(
                                        Math.min(
                                                PullStyle.DEFAULT_BATCH_MESSAGES,
                                                from.limits.messages()),
                                        (int) Math.min(from.limits.bytes(), Integer.MAX_VALUE),
                                        false,
                                        true,
                                        false),
                                from.timings),
                        subscriptions,
                        new OnlyWhenCommitted(),
                        delivery,
                        from.observersOf(this),
                        connections,
                        ownsConnections);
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

    /**
     * {@inheritDoc}
     *
     * @throws ClientConfigException also if the application has assigned queues
     */
    @Override
    public void subscribe(String topic, FilterExpression filter) {
        synchronized (assignLock) {
            if (!member.isBalanced() && !positions().isEmpty()) {
                throw new ClientConfigException(
                        "consumer of group '"
                                + group()
                                + "' has assigned queues; call assign(List.of()) before it subscribes");
            }
            super.subscribe(topic, filter);
        }
    }

    /** As {@link #assign(Collection, FilterExpression)}, with all messages. */
    public void assign(Collection<MessageQueue> wanted) {
        assign(wanted, FilterExpression.ALL);
    }

    /**
     * Replaces the assigned queues. Remaining queues keep their position; new ones start at the
     * group's committed offset, else by the consume-from setting.
     *
     * @throws ClientException if the lookup of a new queue's position fails; then no new queue is
     *     assigned
     * @throws ClientConfigException if this consumer subscribes to topics, or a broker can't apply
     *     the filter
     */
    public void assign(Collection<MessageQueue> wanted, FilterExpression filter) {
        member.requireOpen();
        if (member.isBalanced()) {
            throw new ClientConfigException(
                    "consumer of group '"
                            + group()
                            + "' subscribes to topics, so its queues are assigned by the group;"
                            + " make one without subscribe(...) to assign them");
        }
        Set<MessageQueue> share = new LinkedHashSet<>(wanted);
        synchronized (assignLock) {
            giveUpOthers(share);
            List<MessageQueue> missing = member.queues().missing(share);
            for (MessageQueue queue : missing) {
                member.awaitRoute(queue);
                member.requireAccepted(connections.routes().topicLeadingTo(queue), filter);
                subscriptions.assign(queue.topic(), filter);
            }
            List<HeldQueue> taken = member.queues().takeNow(missing);
            if (taken.size() < missing.size()) {
                throw new ClientException(
                        ErrorCategory.BUSY,
                        "the position of "
                                + (missing.size() - taken.size())
                                + " of the queues "
                                + missing
                                + " is unavailable; check the log and try again later");
            }
            taken.forEach(member.queues()::start);
        }
    }

    /** The current queues with the offset of their next message. */
    public Map<MessageQueue, Long> positions() {
        return member.queues().progress();
    }

    /**
     * Returns messages, waiting up to the timeout; empty if none arrived.
     *
     * @throws ClientClosedException if the consumer is closed
     */
    public List<MessageExt> poll(Duration timeout) throws InterruptedException {
        member.requireOpen();
        long began = System.nanoTime();
        List<MessageExt> messages = delivery.poll(batchSize, requireNonNull(timeout, "timeout"));
        member.observers().received(messages, began);
        return messages;
    }

    /**
     * Continues at another offset and discards prefetched messages of the queue. The broker moves
     * an offset outside the queue to the nearest end.
     *
     * @throws ClientConfigException if the consumer does not have the queue
     */
    public void seek(MessageQueue queue, long offset) {
        member.requireOpen();
        if (offset < 0) {
            throw new ClientConfigException(
                    "cannot seek to offset '" + offset + "' of " + queue + "; it is negative");
        }
        if (!member.queues().startOver(queue, offset)) {
            throw new ClientConfigException(
                    "cannot seek in "
                            + queue
                            + ": this consumer does not have it; assign it first");
        }
    }

    /** Continues at the first stored message. */
    public void seekToBegin(MessageQueue queue) {
        seek(queue, member.await(queueOffsets.min(queue), "min offset of " + queue));
    }

    /** Continues after the last message. */
    public void seekToEnd(MessageQueue queue) {
        seek(queue, member.await(queueOffsets.max(queue), "max offset of " + queue));
    }

    /** The offset of the first message stored at this moment or later; the queue need not be held. */
    public long offsetAt(MessageQueue queue, Instant moment) {
        member.requireOpen();
        member.awaitRoute(queue);
        return member.await(
                queueOffsets.atTime(queue, moment.toEpochMilli()),
                "offset at " + moment + " of " + queue);
    }

    /** The group's committed offset; empty if there is none. */
    public Optional<Long> committed(MessageQueue queue) {
        member.requireOpen();
        member.awaitRoute(queue);
        long offset = member.await(offsets.stored(queue), "committed offset of " + queue);
        return offset == ConsumeOffsets.NONE ? Optional.empty() : Optional.of(offset);
    }

    /** Commits the current positions: all polled messages count as consumed. */
    public void commit() {
        commit(positions());
    }

    /**
     * Commits these offsets, each of the next message to consume, and waits for confirmation.
     *
     * @throws ClientException if a broker refuses or does not respond; some offsets may be stored
     */
    public void commit(Map<MessageQueue, Long> next) {
        member.requireOpen();
        member.await(offsets.commit(next), "commit of group '" + group() + "'");
    }

    /** Stops pulling and leaves the group, without a commit. A waiting poll returns no messages. */
    @Override
    public void close() {
        member.close(Duration.ZERO);
    }

    private void giveUpOthers(Set<MessageQueue> share) {
        for (HeldQueue held : member.queues().all()) {
            if (!share.contains(held.queue())) {
                member.queues().giveUpOthers(held.queue().topic(), share);
            }
        }
    }

    /** Read-only access to stored offsets; only commits write them. */
    private final class OnlyWhenCommitted implements ConsumeOffsets {
        @Override
        public CompletableFuture<Long> stored(MessageQueue queue) {
            return offsets.stored(queue);
        }

        /** Not by itself. */
        @Override
        public void store(Map<MessageQueue, Long> positions) {}

        /** Nothing to forget. */
        @Override
        public void forget(MessageQueue queue) {}
    }

    /** Settings of a pull consumer. Threads: confined to its creator. */
    public static final class Builder extends ConsumerBuilder<Builder, PullConsumer> {
        private static final int MAX_BATCH = 1024;

        private Optional<Instant> since = Optional.empty();
        private AllocationStrategy strategy = AllocationStrategy.averagely();
        private int batchSize = POLL_BATCH;
        private FlowLimits limits = new FlowLimits(1000, 100L << 20, FlowLimits.NO_SPAN_LIMIT);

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
            PushConsumerConfig.requireTopic(topic);
            return super.subscribe(topic, filter);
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

        /** Most messages that one poll gives; 32. */
        public Builder batchSize(int messages) {
            PushConsumerConfig.require("batch size", messages, 1, MAX_BATCH);
            batchSize = messages;
            return this;
        }

        /** How much of each queue is pulled ahead of polling: messages (1000) and bytes (100 MiB). */
        public Builder pullThreshold(int messages, long bytes) {
            limits = new FlowLimits(messages, bytes, FlowLimits.NO_SPAN_LIMIT);
            return this;
        }

        @Override
        public Builder maxBodyBytes(int bytes) {
            return super.maxBodyBytes(bytes);
        }

        @Override
        public PullConsumer build() {
            String group = groupName();
            PushConsumerConfig.requireGroup(group);
            return new PullConsumer(this, group, connect(), ownsConnections());
        }
    }
}
