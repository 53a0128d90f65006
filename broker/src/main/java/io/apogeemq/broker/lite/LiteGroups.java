package io.apogeemq.broker.lite;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.pull.LongPollTable;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.server.Reply;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The lite groups of a master. A group is listed from its first subscription or pop, which need the right to consume
 * its parent; the attribute that binds it does not.
 *
 * <p>Threads: safe for any thread; lookups take no lock.
 */
public final class LiteGroups {
    private final FeatureHost host;
    private final LiteGroup.Parts parts;
    private final TopicConfigs topics;
    private final GroupConfigs settings;
    private final ConsumerOffsets plainOffsets;
    private final AtomicInteger subscriptions = new AtomicInteger();
    private final Map<CursorTable.Key, LiteGroup> byKey = new ConcurrentHashMap<>();
    private final Map<String, List<LiteGroup>> byTopic =
            new ConcurrentHashMap<>(); // immutable lists

    LiteGroups(Core core, CursorTable table, LongPollTable longPolls) {
        this.host = core.host();
        this.parts = new LiteGroup.Parts(table, host.store(), longPolls, host.clock());
        this.topics = core.topics().configs();
        this.settings = core.groups().configs();
        this.plainOffsets = core.offsets().committed();
    }

    /** Takes over what is recorded. */
    void load() {
        adoptOffsetsOfApache();
        Account server = host.machine().budget().own();
        for (CursorTable.Key key : parts.table().keys()) {
            LiteGroup group = add(key, server);
            group.load();
            SubscriptionGroupConfig config = settings.findOrNull(key.group());
            if (config != null && LiteAttributes.boundTopic(config).equals(key.topic())) {
                configure(group, config, server);
            }
        }
        parts.table().onRemoval(this::remove);
    }

    /** Apache's broker keeps the offsets of lite groups among all others. They are taken once, by a group without cursors. */
    private void adoptOffsetsOfApache() {
        if (plainOffsets.topics().noneMatch(LightQueueName::isLight)) {
            return;
        }
        Set<CursorTable.Key> known = Set.copyOf(parts.table().keys());
        for (String group : plainOffsets.groups()) {
            var key = new CursorTable.Key(settings.liteParentOf(group), group);
            if (!key.topic().isEmpty() && !known.contains(key)) {
                plainOffsets.topicsOf(group).stream()
                        .filter(it -> LightQueueName.parentIn(it).equals(key.topic()))
                        .forEach(
                                queue -> {
                                    var cursor = new Cursor(LightQueueName.channelIn(queue));
                                    cursor.committed =
                                            Math.max(0, plainOffsets.committed(group, queue, 0));
                                    cursor.asOf = host.store().offsets().max();
                                    parts.table().of(key).put(cursor.channel, cursor);
                                    parts.table().changed(key, cursor);
                                });
            }
        }
    }

    /**
     * The group of a subscription or a pop.
     *
     * @throws RequestRefused unless it is bound to this topic, and that has channels
     */
    public LiteGroup admit(String groupName, String topic, Reply reply) {
        SubscriptionGroupConfig config = requireBound(groupName, topic);
        var key = new CursorTable.Key(topic, groupName);
        LiteGroup found = byKey.get(key);
        LiteGroup group = found != null ? found : add(key, reply.account().user());
        configure(group, config, reply.account().user());
        return group;
    }

    /** Moves a group in a channel for an operator, and records that. */
    void move(String groupName, String topic, String channel, long offset) {
        LiteGroup group = findOrNull(groupName, topic);
        if (group == null) {
            SubscriptionGroupConfig config = requireBound(groupName, topic);
            Account server = host.machine().budget().own();
            group = add(new CursorTable.Key(topic, groupName), server);
            configure(group, config, server);
        }
        group.moveTo(channel, offset);
        record();
    }

    SubscriptionGroupConfig requireBound(String group, String topic) {
        if (!LiteAttributes.isLite(
                topics.require(topic, "topic[%s] not exist, apply first please! "))) {
            throw RequestRefused.invalid(
                    "topic '"
                            + topic
                            + "' has no lite topics: give it the attribute message.type=LITE");
        }
        SubscriptionGroupConfig config = settings.findOrNull(group);
        if (config == null) {
            throw GroupConfigs.missing(group);
        }
        if (!LiteAttributes.boundTopic(config).equals(topic)) {
            throw RequestRefused.invalid(
                    "group '"
                            + group
                            + "' is not bound to topic '"
                            + topic
                            + "': give it the attribute "
                            + LiteAttributes.BIND_TOPIC
                            + "="
                            + topic);
        }
        return config;
    }

    private void configure(LiteGroup group, SubscriptionGroupConfig config, Account payer) {
        if (group.configure(LiteAttributes.isWildcard(config), payer)) {
            try {
                host.admin().execute(group::addMissing);
            } catch (RejectedExecutionException e) {
                // The periodic task does it.
            }
        }
    }

    private synchronized LiteGroup add(CursorTable.Key key, Account payer) {
        LiteGroup group = byKey.get(key);
        if (group == null) {
            group = new LiteGroup(key, parts, subscriptions, payer);
            byTopic.put(
                    key.topic(),
                    Stream.concat(of(key.topic()).stream(), Stream.of(group)).toList());
            byKey.put(key, group);
        }
        return group;
    }

    private void remove(CursorTable.Key key) {
        LiteGroup group;
        synchronized (this) {
            group = byKey.remove(key);
            byTopic.put(
                    key.topic(),
                    of(key.topic()).stream().filter(it -> !it.key.equals(key)).toList());
            byTopic.remove(key.topic(), List.of());
        }
        if (group != null) {
            group.close();
        }
    }

    /** Null unless the group has subscribed to channels of the topic, or has offsets in them. Hot. */
    public LiteGroup findOrNull(String group, String topic) {
        return byKey.get(new CursorTable.Key(topic, group));
    }

    List<LiteGroup> of(String topic) {
        return byTopic.getOrDefault(topic, List.of());
    }

    public Collection<LiteGroup> all() {
        return byKey.values();
    }

    int subscriptions() {
        return subscriptions.get();
    }

    /** Appends the cursors that have changed; false if the log takes nothing now. Not for io threads. */
    public boolean record() {
        return parts.table().record();
    }

    /** Hot. */
    void arrived(String queue, long end) {
        if (!byTopic.isEmpty()) {
            List<LiteGroup> groups = of(LightQueueName.parentIn(queue));
            String channel = groups.isEmpty() ? "" : LightQueueName.channelIn(queue);
            for (int i = 0; i < groups.size(); i++) {
                groups.get(i).arrived(channel, end);
            }
        }
    }

    void deleted(String queue) {
        of(LightQueueName.parentIn(queue))
                .forEach(it -> it.deleted(LightQueueName.channelIn(queue)));
    }

    void close() {
        parts.table().onRemoval(key -> {});
        all().forEach(LiteGroup::close);
        parts.table().keep();
    }
}
