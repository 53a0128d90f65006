package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.client.connection.ClientBuilder;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The settings that all consumers have.
 *
 * <p>Threads: confined to its creator.
 *
 * @param <B> the builder itself
 * @param <C> what it builds
 */
public abstract class ConsumerBuilder<B extends ConsumerBuilder<B, C>, C extends GroupConsumer>
        extends ClientBuilder<B> {
    final Map<String, FilterExpression> subscriptions = new LinkedHashMap<>();
    final List<ConsumerTelemetry> telemetry = new ArrayList<>();
    private final List<Consumer<ClientException>> ofErrors = new ArrayList<>();
    private final List<BiConsumer<C, Set<MessageQueue>>> ofAssigned = new ArrayList<>();
    private final List<BiConsumer<C, Set<MessageQueue>>> ofRevoked = new ArrayList<>();
    ConsumeFrom consumeFrom = ConsumeFrom.CONSUME_FROM_LAST_OFFSET;
    ConsumerTimings timings = ConsumerTimings.DEFAULT;
    int maxBodyBytes = BodyCodec.DEFAULT_MAX_BYTES;

    ConsumerBuilder() {}

    /** All messages of the topic, shared with the other members of the group. */
    public B subscribe(String topic) {
        return subscribe(topic, FilterExpression.ALL);
    }

    /** Some messages of the topic. All members of a group should subscribe to the same. */
    public B subscribe(String topic, FilterExpression filter) {
        subscriptions.put(requireNonNull(topic, "topic"), requireNonNull(filter, "filter"));
        return self();
    }

    /** Where a group starts in a queue that it has no progress in; unless set, at the end as it is when the group first reads. */
    public B consumeFrom(ConsumeFrom rule) {
        consumeFrom = requireNonNull(rule, "rule");
        return self();
    }

    /**
     * Maximum size of decompressed bodies; 32 MiB. Larger or damaged bodies are delivered as
     * stored, with {@link MessageExt#isCompressed} true.
     */
    public B maxBodyBytes(int bytes) {
        maxBodyBytes = bytes;
        return self();
    }

    /**
     * Adds a listener for what goes wrong in the background, such as a wrong password, a missing topic or a broker that is down.
     * It is called when a failure begins, and not for each further attempt. It has its own thread, and may close the consumer.
     */
    public B onError(Consumer<ClientException> listener) {
        ofErrors.add(requireNonNull(listener, "listener"));
        return self();
    }

    /**
     * Adds a listener for the queues that the group gives this consumer. It runs before their first message is delivered, so it
     * can load state, seek or pause. The rebalance waits for it. A consumer that pops has no queues, and refuses it.
     */
    public B onAssigned(BiConsumer<C, Set<MessageQueue>> listener) {
        ofAssigned.add(requireNonNull(listener, "listener"));
        return self();
    }

    /**
     * Adds a listener for the queues that this consumer is about to release, also when it closes. They deliver nothing more, and
     * it can still commit. A rebalance gives running calls of the message listener five seconds to end before.
     */
    public B onRevoked(BiConsumer<C, Set<MessageQueue>> listener) {
        ofRevoked.add(requireNonNull(listener, "listener"));
        return self();
    }

    /** Adds metrics or spans; see {@link io.apogeemq.client.telemetry}. They include the time of interceptors. */
    public B telemetry(ConsumerTelemetry added) {
        telemetry.add(new GuardedConsumerTelemetry(requireNonNull(added, "added")));
        return self();
    }

    /**
     * Creates and starts the consumer. Waits briefly for routes and brokers, but does not fail without them; see {@link
     * GroupConsumer#awaitReady}.
     *
     * @throws ClientConfigException if a setting is missing or invalid, or a broker can't apply a filter
     */
    public abstract C build();

    B timings(ConsumerTimings wanted) {
        timings = wanted;
        return self();
    }

    final ClientConnections connect() {
        return connect("consumer-" + groupName());
    }

    final void requireNoQueueListener() {
        if (!ofAssigned.isEmpty() || !ofRevoked.isEmpty()) {
            throw new ClientConfigException(
                    "consumer of group '"
                            + groupName()
                            + "' pops, so no queue is ever assigned to it; leave out onAssigned and onRevoked");
        }
    }

    final Observers observersOf(C consumer) {
        String group = groupName();
        List<Consumer<ClientException>> errors = new ArrayList<>();
        telemetry.forEach(it -> errors.add(error -> it.onError(group, error)));
        errors.addAll(ofErrors);
        return new Observers(
                group,
                List.copyOf(telemetry),
                errors,
                boundTo(consumer, ofAssigned),
                boundTo(consumer, ofRevoked));
    }

    private List<Consumer<Set<MessageQueue>>> boundTo(
            C consumer, List<BiConsumer<C, Set<MessageQueue>>> listeners) {
        return listeners.stream()
                .<Consumer<Set<MessageQueue>>>map(it -> queues -> it.accept(consumer, queues))
                .toList();
    }
}
