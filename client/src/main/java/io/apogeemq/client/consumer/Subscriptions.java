package io.apogeemq.client.consumer;

import io.apogeemq.common.message.TagExpression;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The topics and filters of a consumer, with the versions that brokers have confirmed.
 *
 * <p>A broker refuses pulls with a newer version than in the last heartbeat. So pulls use the
 * version of the last completed heartbeats.
 *
 * <p>Threads: safe for any thread. Its monitor keeps a filter and its version together in heartbeats.
 */
final class Subscriptions {
    private final Map<String, FilterExpression> expressions;
    private final Predicate<String> isPopped;
    private final ConcurrentMap<String, FilterExpression> assigned = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Long> versions = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Long> confirmedVersions = new ConcurrentHashMap<>();

    /** All are pulled. */
    Subscriptions(Map<String, FilterExpression> expressions, long version) {
        this(expressions, topic -> false, version);
    }

    /**
     * @param isPopped false for the topics that are pulled
     * @param version the first of all topics, milliseconds since 1970
     */
    Subscriptions(
            Map<String, FilterExpression> expressions, Predicate<String> isPopped, long version) {
        this.isPopped = isPopped;
        this.expressions = new ConcurrentHashMap<>(expressions);
        for (String topic : expressions.keySet()) {
            versions.put(topic, version);
            confirmedVersions.put(topic, version);
        }
    }

    Set<String> topics() {
        return asMap().keySet();
    }

    Map<String, FilterExpression> asMap() {
        return Map.copyOf(new HashMap<>(expressions));
    }

    /** Adds a topic or replaces its filter; false if nothing changes. A broker refuses pulls until it has heard of it. */
    synchronized boolean put(String topic, FilterExpression filter, long nowMillis) {
        if (filter.equals(expressions.get(topic))) {
            return false;
        }
        renew(Set.of(topic), nowMillis).forEach(this::confirm);
        expressions.put(topic, filter);
        assigned.remove(topic);
        return true;
    }

    synchronized boolean remove(String topic) {
        return expressions.remove(topic) != null;
    }

    boolean reads(String topic) {
        return expressions.containsKey(topic) || assigned.containsKey(topic);
    }

    /** Whether what was fetched with this filter still counts. An assigned queue keeps the filter that it began with. */
    boolean isCurrent(String topic, FilterExpression filter) {
        return filter.equals(expressions.get(topic)) || assigned.containsKey(topic);
    }

    Set<String> popped() {
        return topics().stream().filter(isPopped).collect(Collectors.toSet());
    }

    /** The topics whose queues the members share out. */
    Set<String> pulled() {
        return topics().stream().filter(isPopped.negate()).collect(Collectors.toSet());
    }

    /** Sets the filter of a topic whose queues the application assigns; not part of heartbeats. */
    void assign(String topic, FilterExpression filter) {
        assigned.put(topic, filter);
    }

    FilterExpression filter(String topic) {
        FilterExpression subscribed = expressions.get(topic);
        return subscribed != null ? subscribed : assigned.getOrDefault(topic, FilterExpression.ALL);
    }

    /** For heartbeats. */
    synchronized List<SubscriptionData> all() {
        return expressions.keySet().stream()
                .sorted()
                .map(topic -> data(topic, filter(topic), versions.get(topic)))
                .toList();
    }

    /** The version for pulls. */
    long confirmedVersion(String topic) {
        return confirmedVersions.get(topic);
    }

    /** Updates the versions of the topics; pulls use them after {@link #confirm}. */
    Map<String, Long> renew(Set<String> topics, long nowMillis) {
        Map<String, Long> renewed = new HashMap<>();
        for (String topic : topics) {
            renewed.put(
                    topic,
                    versions.merge(topic, nowMillis, (before, now) -> Math.max(now, before + 1)));
        }
        return renewed;
    }

    /** Confirms that brokers have received this version of the topic. */
    void confirm(String topic, long version) {
        confirmedVersions.merge(topic, version, Math::max);
    }

    /** The form in which brokers get a subscription. */
    static SubscriptionData data(String topic, FilterExpression filter, long version) {
        TagExpression tags = filter.tagExpression();
        Set<Integer> codes = new LinkedHashSet<>();
        for (int code : tags.codes()) {
            codes.add(code);
        }
        return new SubscriptionData(
                topic,
                filter.toString(),
                filter.type(),
                version,
                new LinkedHashSet<>(tags.tags()),
                codes,
                false);
    }
}
