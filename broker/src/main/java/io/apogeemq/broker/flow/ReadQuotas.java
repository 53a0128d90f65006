package io.apogeemq.broker.flow;

import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.Quota;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;

/**
 * The paces of the groups that have a quota. Follows the group table.
 *
 * <p>Threads: any thread looks up; quotas change under the lock of the journal.
 */
public final class ReadQuotas {
    private final GroupConfigs groups;
    private final Clock clock;
    private final ConcurrentMap<String, GroupPace> paces = new ConcurrentHashMap<>();
    private volatile Consumer<String> listener = group -> {};

    ReadQuotas(GroupConfigs groups, Clock clock) {
        this.groups = groups;
        this.clock = clock;
    }

    /** Null if the group has no quota. Hot: one lookup, no lock. */
    public GroupPace paceOrNull(String group) {
        return paces.get(group);
    }

    /** Sets who is told when the quota or the pauses of a group may have changed; it must not wait. */
    public void onChange(Consumer<String> ofGroup) {
        listener = ofGroup;
    }

    void changed(String group) {
        SubscriptionGroupConfig config = groups.findOrNull(group);
        Quota quota = config == null ? Quota.NONE : Quota.of(config.attributes());
        GroupPace before = paces.get(group);
        if (quota.isUnlimited()) {
            paces.remove(group);
        } else if (before == null || !before.quota().equals(quota)) {
            paces.put(group, new GroupPace(quota, clock));
        }
        if (before != null && paces.get(group) != before) {
            before.close();
        }
        listener.accept(group);
    }

    void close() {
        paces.values().forEach(GroupPace::close);
    }

    void expire() {
        paces.values().forEach(GroupPace::expire);
    }
}
