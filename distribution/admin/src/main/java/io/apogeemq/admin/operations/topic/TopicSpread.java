package io.apogeemq.admin.operations.topic;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.SettingScope;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Gives a master the groups of the topics that it is about to get, with their pauses and consume modes there. It changes
 * nothing that the master has. What the user may not read or create, or a broker does not tell, becomes a warning.
 *
 * <p>Threads: one plans; then one for each address.
 */
public final class TopicSpread {
    private static final int MOST_IN_A_REQUEST = 500;

    /** Up to so many, single lookups are cheaper than the names of all topics. */
    private static final int FEW_LOOKUPS = 30;

    private final AdminClient admin;
    private final Consumer<String> notes;
    private final Map<String, Map<String, SubscriptionGroupConfig>> groups =
            new HashMap<>(); // by target
    private final Map<String, Map<String, Setting>> settings = new HashMap<>(); // the same
    private final Set<String> silent = new HashSet<>();
    private final Map<String, List<BrokerData>> holders = new HashMap<>(); // by topic
    private Set<String> routed; // null until many topics are added

    /** @param hasNameServers without them no other broker is known */
    public TopicSpread(AdminClient admin, boolean hasNameServers, Consumer<String> notes) {
        this.admin = admin;
        this.notes = notes;
        this.routed = hasNameServers ? null : Set.of();
    }

    /** Plans for a topic that this master lacks. Call it before any master is changed. */
    public void add(String target, String topic) {
        if (TopicName.isRetry(topic)) {
            return;
        }
        for (BrokerData broker : holders.computeIfAbsent(topic, it -> lookUp(target, it))) {
            broker.brokerAddrs().values().stream()
                    .findFirst()
                    .ifPresent(source -> plan(source, target, topic));
        }
    }

    /** None while the NameServers are down, since a broker can still be changed by its address. */
    private List<BrokerData> lookUp(String target, String topic) {
        if (routed == null && holders.size() < FEW_LOOKUPS) {
            var found = Asked.of(target, () -> inRoute(topic)).answer();
            if (found.isPresent()) {
                return found.get();
            }
            routed = Set.of();
        } else if (routed == null) {
            routed = Asked.<Set<String>>of(target, admin.topics()::names).answer().orElse(Set.of());
        }
        return routed.contains(topic) ? inRoute(topic) : List.of();
    }

    private List<BrokerData> inRoute(String topic) {
        return admin.topics().findRoute(topic).map(TopicRouteData::brokerDatas).orElse(List.of());
    }

    private void plan(String source, String target, String topic) {
        Set<String> readers = new TreeSet<>();
        read(
                        source,
                        "the groups of topic '" + topic + "'",
                        () -> admin.topics().groupsOn(source, topic))
                .ifPresent(readers::addAll);
        readers.removeIf(GroupName::isSystem);
        var planned = groups.computeIfAbsent(target, it -> new TreeMap<>());
        for (String group : readers) {
            // One broker may have created it on its first use, while another has the operator's
            // settings.
            if (!planned.containsKey(group)
                    || planned.get(group).equals(SubscriptionGroupConfig.named(group))) {
                read(source, "group '" + group + "'", () -> GroupEdit.present(admin, source, group))
                        .flatMap(it -> it)
                        .filter(it -> GroupEdit.present(admin, target, group).isEmpty())
                        .ifPresent(it -> planned.put(group, it));
            }
        }
        if (!readers.isEmpty()) {
            var scope = new SettingScope(topic, readers);
            read(
                            source,
                            "the pauses and consume modes in topic '" + topic + "'",
                            () -> admin.growth().settings(source, scope))
                    .orElse(List.of())
                    .stream()
                    .filter(it -> !it.topic().isEmpty() && readers.contains(it.group()))
                    .filter(it -> !it.isOfWholeGroup() || planned.containsKey(it.group()))
                    .forEach(
                            it ->
                                    settings.computeIfAbsent(target, any -> new TreeMap<>())
                                            .putIfAbsent(it.name(), it));
        }
    }

    private <T> Optional<T> read(String source, String what, Supplier<T> question) {
        if (silent.contains(source)) {
            return Optional.empty();
        }
        Asked<T> asked = Asked.of(source, question);
        if (asked.isSilent()) {
            silent.add(source);
        }
        if (asked.answer().isEmpty() && !asked.isUnsupported()) {
            notes.accept(leftOut(what, asked.problem()));
        }
        return asked.answer();
    }

    /** The names of the groups that a master will get. */
    public Set<String> groupsFor(String target) {
        return groups.getOrDefault(target, Map.of()).keySet();
    }

    /** Call before the master gets the topics: a later run would not repeat it for a topic that exists. */
    public void bringTo(String target, Consumer<String> warnings) {
        for (SubscriptionGroupConfig group : groups.getOrDefault(target, Map.of()).values()) {

            write(
                    "group '" + group.groupName() + "'",
                    () -> admin.groups().update(target, GroupEdit.copyOf(group)),
                    warnings);
        }
        List<Setting> all = List.copyOf(settings.getOrDefault(target, Map.of()).values());
        for (int from = 0; from < all.size(); from += MOST_IN_A_REQUEST) {
            List<Setting> part = all.subList(from, Math.min(all.size(), from + MOST_IN_A_REQUEST));
            write(
                    "the pauses and consume modes",
                    () -> admin.growth().putSettings(target, part),
                    warnings);
        }
    }

    private static void write(String what, Runnable change, Consumer<String> warnings) {
        try {
            change.run();
        } catch (BrokerRefusedException e) {
            if (!Asked.isDenial(e) && !e.isUnsupported()) {
                throw e;
            }
            warnings.accept(leftOut(what, e.getMessage()));
        }
    }

    private static String leftOut(String what, String why) {
        return what
                + " can't follow to the new broker, so let an administrator run 'mqadmin doctor': "
                + why;
    }
}
