package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.common.group.TopicSets;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The members of a group by what they subscribe to, and where that does harm. Brokers, the doctor and the console all judge by this.
 *
 * <p>Threads: confined to its creator.
 */
public final class SubscriptionCamps {
    /** An expression in its normal form. */
    public record Filter(String type, String expression) {}

    private final Map<SortedMap<String, Filter>, SortedSet<String>> camps = new LinkedHashMap<>();
    private final SortedSet<String> broadcasting = new TreeSet<>();
    private final SortedSet<String> clustering = new TreeSet<>();

    public void add(GroupInspection.Member member) {
        add(member.clientId(), member.subscriptions(), member.isBroadcasting());
    }

    public void add(
            String clientId, Collection<SubscriptionData> subscriptions, boolean isBroadcasting) {
        (isBroadcasting ? broadcasting : clustering).add(clientId);
        add(clientId, subscriptions);
    }

    /** A member without any subscription has been given its queues by hand, or is still starting. */
    public void add(String clientId, Collection<SubscriptionData> subscriptions) {
        SortedMap<String, Filter> filters = new TreeMap<>();
        subscriptions.stream()
                .filter(it -> !TopicName.isRetry(it.topic()))
                .forEach(
                        it ->
                                filters.put(
                                        it.topic(),
                                        new Filter(
                                                it.isTagType() ? "TAG" : it.expressionType(),
                                                it.normalExpression())));
        if (!filters.isEmpty()) {
            camps.computeIfAbsent(filters, it -> new TreeSet<>()).add(clientId);
        }
    }

    /** The client ids for each table of filters by topic. */
    public Map<SortedMap<String, Filter>, SortedSet<String>> camps() {
        return Collections.unmodifiableMap(camps);
    }

    /** @param sharesQueues whether the members divide the queues of a topic among all of them */
    public boolean disagree(Predicate<String> sharesQueues) {
        return hasBothModels()
                || topics().stream()
                        .anyMatch(
                                it ->
                                        byExpression(it).size() > 1
                                                || (sharesQueues.test(it)
                                                        && !without(it).isEmpty()));
    }

    public SortedSet<String> topics() {
        SortedSet<String> topics = new TreeSet<>();
        camps.keySet().forEach(it -> topics.addAll(it.keySet()));
        return topics;
    }

    /** The subscribers of a topic. */
    public SortedMap<String, SortedSet<String>> byExpression(String topic) {
        SortedMap<String, SortedSet<String>> all = new TreeMap<>();
        camps.forEach(
                (filters, ids) -> {
                    if (filters.containsKey(topic)) {
                        all.computeIfAbsent(filters.get(topic).expression, it -> new TreeSet<>())
                                .addAll(ids);
                    }
                });
        return all;
    }

    /** The members that would leave their share of a topic's queues unread. */
    public SortedSet<String> without(String topic) {
        SortedSet<String> all = new TreeSet<>();
        camps.forEach(
                (filters, ids) -> {
                    if (!filters.containsKey(topic)) {
                        all.addAll(ids);
                    }
                });
        return all;
    }

    public boolean isSplitByTopic() {
        return TopicSets.areSplit(camps.keySet().stream().map(Map::keySet).toList());
    }

    public boolean hasBothModels() {
        return !broadcasting.isEmpty() && !clustering.isEmpty();
    }

    public List<String> broadcasting() {
        return List.copyOf(broadcasting);
    }

    public List<String> clustering() {
        return List.copyOf(clustering);
    }
}
