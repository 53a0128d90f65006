package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.offset.QueueOffsets;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.MessageQueue;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What all consumers can do: tell whether they work, pause, and change their subscriptions.
 *
 * <p>Threads: safe for any thread, also a listener's.
 */
public abstract class GroupConsumer implements AutoCloseable {
    GroupConsumer() {}

    abstract GroupMember member();

    /** Empty unless it reads lite topics. */
    Optional<LiteSubscriptions> lite() {
        return Optional.empty();
    }

    /** The consumer group. */
    public String group() {
        return member().settings().group();
    }

    /** The client id of this consumer. */
    public String clientId() {
        return member().connections().clientId();
    }

    /** For a health check; it asks no server. */
    public ConsumerState state() {
        return member().health().state();
    }

    /** Why it is {@link ConsumerState#FAILING}. */
    public Optional<ClientException> problem() {
        return member().health().problem();
    }

    /**
     * Waits until every topic has a route, and the brokers that this consumer reads from have accepted it. If this throws, the
     * consumer stays open and keeps trying.
     *
     * @throws BrokerRefusedException at once, if a server refuses the user or the group
     * @throws ClientException after the timeout: the {@link #problem}, or one that says what it still waits for
     */
    public void awaitReady(Duration timeout) throws InterruptedException {
        member().health().awaitReady(timeout);
    }

    /**
     * Gives the application no further messages until {@link #resume()}. Deliveries that have begun go on. A consumer that pulls
     * keeps its queues. One that pops leaves the messages to the other members.
     */
    public void pause() {
        member().changePauses(QueueGate::pauseAll);
    }

    /**
     * Pauses some queues, also if it gets them only later. Retries come from the queues of the retry topic, and go on.
     *
     * @throws ClientConfigException if the consumer pops, and so has no queues
     */
    public void pause(Collection<MessageQueue> queues) {
        if (member().pops()) {
            throw new ClientConfigException(
                    "consumer of group '"
                            + group()
                            + "' pops, so it has no queues to pause; call pause() without queues");
        }
        member().changePauses(gate -> gate.pause(queues));
    }

    /** Ends all pauses. */
    public void resume() {
        member().changePauses(QueueGate::resumeAll);
    }

    /** Ends the pauses of these queues, but not that of the whole consumer. */
    public void resume(Collection<MessageQueue> queues) {
        member().changePauses(gate -> gate.resume(queues));
    }

    /** Whether the whole consumer is paused. */
    public boolean isPaused() {
        return member().isPaused();
    }

    /** As {@link #subscribe(String, FilterExpression)}, with all messages. */
    public void subscribe(String topic) {
        subscribe(topic, FilterExpression.ALL);
    }

    /**
     * Adds a topic, or replaces its filter. A new filter applies from the first unfinished message of each queue, so messages
     * can come twice, as in a rebalance. Make the same change in all members of the group.
     *
     * @throws ClientConfigException if a broker can't apply the filter; then nothing changes
     */
    public void subscribe(String topic, FilterExpression filter) {
        requireChangeable(topic);
        member().subscribe(topic, requireNonNull(filter, "filter"));
    }

    /** Stops reading a topic. Deliveries that have begun go on, and retries that wait in {@code %RETRY%group} still come. */
    public void unsubscribe(String topic) {
        requireChangeable(topic);
        member().unsubscribe(topic);
    }

    /** Its topics with their filters, now. */
    public Map<String, FilterExpression> subscriptions() {
        Map<String, FilterExpression> topics = new HashMap<>(member().subscriptions().asMap());
        topics.remove(GroupName.retryTopic(group()));
        return Map.copyOf(topics);
    }

    /**
     * All queues of a topic that can be consumed from.
     *
     * @throws ClientException if the lookup of the route fails
     */
    public List<MessageQueue> queuesOf(String topic) {
        GroupMember member = member();
        member.requireOpen();
        return member.await(
                        member.connections().routes().refresh(topic),
                        "route of topic '" + topic + "'")
                .subscribeQueues();
    }

    /**
     * Asks for the offset that the next message of each queue will get. The queues need not be this consumer's.
     *
     * @throws ClientException if a broker refuses or does not respond
     */
    public Map<MessageQueue, Long> endOffsets(Collection<MessageQueue> queues) {
        GroupMember member = member();
        member.requireOpen();
        var offsets = new QueueOffsets(new QueueCalls(member.connections()));
        Map<MessageQueue, CompletableFuture<Long>> answers = new HashMap<>();
        for (MessageQueue queue : queues) {
            member.awaitRoute(queue);
            answers.put(queue, offsets.max(queue));
        }
        Map<MessageQueue, Long> ends = new HashMap<>();
        answers.forEach(
                (queue, answer) -> ends.put(queue, member.await(answer, "max offset of " + queue)));
        return Map.copyOf(ends);
    }

    @Override
    public abstract void close();

    /** Joins the group. Callbacks may use the consumer from here on, so all its fields must be set. */
    final void start(Map<String, String> runningInfo, Optional<DirectConsumption> listener) {
        GroupMember member = member();
        lite().ifPresent(it -> member.closeBeforeConnections(it::close));
        member.observers()
                .telemetry()
                .forEach(it -> member.closeBeforeConnections(it.onStart(this)));
        member.start(new OperatorRequests(member, runningInfo, listener, lite()));
        lite().ifPresent(LiteSubscriptions::start);
    }

    private void requireChangeable(String topic) {
        member().requireOpen();
        PushConsumerConfig.requireTopic(topic);
        if (lite().isPresent()) {
            throw new ClientConfigException(
                    "lite consumer of group '"
                            + group()
                            + "' keeps its parent topic; change its subscriptions with liteTopics()");
        }
        if (topic.equals(GroupName.retryTopic(group()))) {
            throw new ClientConfigException(
                    "the consumer itself reads topic '"
                            + topic
                            + "' if it needs it; name a topic of the application");
        }
    }
}
