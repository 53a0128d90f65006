package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.GroupHeader;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Applies the group's retry policy where the consumer times a retry itself. It asks for the policy only while
 * messages fail.
 *
 * <p>Threads: safe for any thread. Futures may complete on io threads.
 *
 * <p>Errors: none. If no broker tells the policy, the last known one applies.
 */
final class RetryPolicyLookup {
    private static final long KEPT_NANOS = Duration.ofSeconds(5).toNanos();

    private record Lookup(CompletableFuture<GroupRetryPolicy> policy, long sinceNanos) {
        boolean isCurrent(long nowNanos) {
            return !policy.isDone() || nowNanos - sinceNanos < KEPT_NANOS;
        }
    }

    private final PushConsumerConfig config;
    private final ClientConnections connections;
    private final QueueCalls calls;
    private final Map<String, Lookup> byBroker = new ConcurrentHashMap<>();
    private volatile GroupRetryPolicy lastKnown = GroupRetryPolicy.DEFAULT;
    private volatile int lastLimit = Integer.MAX_VALUE;

    RetryPolicyLookup(PushConsumerConfig config, ClientConnections connections) {
        this.config = config;
        this.connections = connections;
        this.calls = new QueueCalls(connections);
    }

    /** Asks the broker of a queue for the settings of a group. */
    static CompletableFuture<SubscriptionGroupConfig> settingsOf(
            String group, MessageQueue queue, QueueCalls calls) {
        return calls.ask(
                queue,
                "lookup of the group's settings",
                RemotingCommand.request(
                        RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, new GroupHeader(group)),
                answer -> SubscriptionGroupConfigJson.fromJson(answer.orRefused().bodyBytes()));
    }

    /**
     * Gives a failure the group's delay, unless the application has chosen one or the group has none.
     *
     * @param earlier deliveries of the message before the one that has failed
     */
    CompletableFuture<ConsumeResult> applyTo(
            ConsumeResult result, MessageQueue queue, int earlier) {
        if (config.retries().isLast(result, earlier) || hasChosenDelay(result)) {
            return CompletableFuture.completedFuture(result);
        }
        return policyAt(queue).thenApply(policy -> delayed(result, policy.ownDelayMillis(earlier)));
    }

    /**
     * Whether a popped message has had its last attempt. The broker would give it up too when its lease ends, but without
     * knowing why it has failed. A kept limit may be outdated, so only a new answer ends the retries.
     */
    CompletableFuture<Boolean> isLast(ConsumeResult result, MessageQueue queue, int earlier) {
        if (config.retries().isLast(result, earlier)) {
            return CompletableFuture.completedFuture(true);
        }
        return policyAt(queue)
                .thenCompose(
                        any ->
                                earlier < lastLimit
                                        ? CompletableFuture.completedFuture(false)
                                        : settingsOf(config.group(), queue, calls)
                                                .thenApply(it -> earlier >= it.retryMaxTimes()))
                .exceptionally(unknown -> false);
    }

    private boolean hasChosenDelay(ConsumeResult result) {
        if (result.delay().isPresent()) {
            return true;
        }
        return config.isOrderly()
                ? config.retries().chosenSuspendTime().isPresent()
                : config.model() == MessageModel.CLUSTERING
                        && config.retries().levelFor(result) != RetrySettings.GROWING;
    }

    private static ConsumeResult delayed(ConsumeResult result, OptionalLong millis) {
        if (millis.isEmpty()) {
            return result;
        }
        // Without any wait, a listener that always fails would take a whole core.
        return ConsumeResult.retryAfter(
                        Duration.ofMillis(
                                Math.max(RetrySettings.MIN_SUSPEND_MILLIS, millis.getAsLong())))
                .because(result.reason());
    }

    private CompletableFuture<GroupRetryPolicy> policyAt(MessageQueue queue) {
        long now = connections.clock().nanoTime();
        Lookup last = byBroker.get(queue.brokerName());
        if (last != null && last.isCurrent(now)) {
            return last.policy();
        }
        // Threads that get here together each ask, which does no harm.
        CompletableFuture<GroupRetryPolicy> policy =
                CompletableFuture.completedFuture(queue)
                        .thenCompose(this::ask)
                        .exceptionallyCompose(failure -> askAnotherBroker(queue))
                        .exceptionally(failure -> lastKnown);
        byBroker.put(queue.brokerName(), new Lookup(policy, now));
        return policy;
    }

    private CompletableFuture<GroupRetryPolicy> ask(MessageQueue queue) {
        return settingsOf(config.group(), queue, calls)
                .thenApply(
                        group -> {
                            lastKnown = group.groupRetryPolicy();
                            lastLimit = group.retryMaxTimes();
                            return group.groupRetryPolicy();
                        });
    }

    private CompletableFuture<GroupRetryPolicy> askAnotherBroker(MessageQueue queue) {
        return connections.routes().cachedForSending(queue.topic()).stream()
                .flatMap(route -> route.brokers().values().stream())
                .filter(broker -> !broker.brokerName().equals(queue.brokerName()))
                .findFirst()
                .map(broker -> ask(new MessageQueue(queue.topic(), broker.brokerName(), 0)))
                .orElseGet(() -> CompletableFuture.completedFuture(lastKnown));
    }
}
