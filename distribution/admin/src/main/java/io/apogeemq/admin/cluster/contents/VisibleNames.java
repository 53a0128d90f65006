package io.apogeemq.admin.cluster.contents;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.Registry;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.group.GroupName;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/** The NameServers list all topics to everybody. A tool that asks about each of them leaves out those of other teams. */
public final class VisibleNames {
    private VisibleNames() {}

    /** Whether the user lacks Get on the cluster, as the first broker that answers tells. */
    public static boolean areLimited(AdminClient admin) {
        return areLimited(admin, admin.cluster().brokers());
    }

    public static boolean areLimited(AdminClient admin, List<BrokerNode> brokers) {
        var inspections = Asked.inspections(admin);
        for (BrokerNode broker : brokers) {
            var identity = Asked.of(broker.address(), () -> inspections.identity(broker.address()));
            if (!identity.isSilent()) {
                return identity.answer().filter(it -> it.isLimited()).isPresent();
            }
        }
        return false;
    }

    /** The topics in the routes; for a limited user, those on which it has a right. */
    public static SortedSet<String> topics(AdminClient admin, Fanout fanout, boolean isLimited) {
        SortedSet<String> names = new TreeSet<>(admin.topics().names());
        if (isLimited) {
            names.retainAll(ofAllSets(admin, fanout, it -> it.topics().keySet()));
        }
        return names;
    }

    /** All groups; for a limited user, those on which it has a right. */
    public static Set<String> groups(AdminClient admin, Fanout fanout) {
        if (!areLimited(admin)) {
            return admin.groups().names();
        }
        SortedSet<String> names = ofAllSets(admin, fanout, it -> it.groups().keySet());
        names.removeIf(GroupName::isSystem);
        return names;
    }

    private static SortedSet<String> ofAllSets(
            AdminClient admin, Fanout fanout, Function<BrokerContents, Set<String>> read) {
        List<BrokerNode> sets = Registry.onePerSet(admin.cluster().brokers());
        SortedSet<String> names = new TreeSet<>();
        fanout.each(sets, it -> read.apply(admin.cluster().contents(it.address()).visible()))
                .forEach(names::addAll);
        return names;
    }
}
