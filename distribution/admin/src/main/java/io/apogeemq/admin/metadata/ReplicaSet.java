package io.apogeemq.admin.metadata;

import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Targets;
import io.apogeemq.admin.UsageProblem;
import io.apogeemq.admin.census.TopicRetentions;
import io.apogeemq.admin.operation.Placement;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.admin.SettingRows;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What the master of a replica set has and allows. Immutable.
 *
 * @param plans the command that is under way, by topic
 * @param isOpen whether it takes new topics
 * @param config the master's settings
 * @param stored the settings in its journal; empty unless it runs on nodes
 */
record ReplicaSet(
        String name,
        String address,
        Metadata contents,
        Set<String> reservedTopics,
        Map<String, String> plans,
        boolean isOpen,
        Duration fileReservedTime,
        boolean hasArchive,
        List<String> slaves,
        Map<String, String> config,
        Optional<Map<String, String>> stored) {
    /** An election may end this. */
    static final class NoMaster extends MqException {
        private static final long serialVersionUID = 1L;

        NoMaster(Set<String> sets) {
            super(
                    ErrorCategory.BUSY,
                    sets
                            + " has no master; try again when it has one. If it is gone for good, name the other replica sets with --brokers");
        }
    }

    /**
     * Asks every master of a cluster. Fails if a set has none, because it may hold a topic that seems to be new.
     *
     * @param expected if there are any, other sets without a member count as retired
     */
    static List<ReplicaSet> allOf(
            Invocation call,
            Optional<String> clusterName,
            Set<String> expected,
            Duration patience) {
        AdminClient admin = call.admin();
        String cluster = clusterName.orElseGet(() -> onlyCluster(admin));
        Set<String> missing = new TreeSet<>(expected);
        if (expected.isEmpty()) {
            Targets.await(call, patience, all -> all.inCluster(cluster))
                    .missing()
                    .forEach(it -> missing.add(it.name()));
        }
        List<BrokerNode> brokers = admin.cluster().brokers(cluster);
        brokers.forEach(it -> missing.add(it.brokerName()));
        List<BrokerNode> masters = brokers.stream().filter(BrokerNode::isMaster).toList();
        masters.forEach(it -> missing.remove(it.brokerName()));
        if (!missing.isEmpty()) {
            throw new NoMaster(missing);
        }
        admin.followMasters(brokers);
        return masters.stream()
                .map(it -> of(admin, it.brokerName(), it.address(), slavesOf(it, brokers)))
                .toList();
    }

    private static List<String> slavesOf(BrokerNode master, List<BrokerNode> brokers) {
        return brokers.stream()
                .filter(it -> !it.isMaster() && it.brokerName().equals(master.brokerName()))
                .map(BrokerNode::address)
                .toList();
    }

    private static String onlyCluster(AdminClient admin) {
        List<String> clusters =
                admin.cluster().brokers().stream().map(BrokerNode::cluster).distinct().toList();
        if (clusters.isEmpty()) {
            throw new MqException(
                    ErrorCategory.BUSY,
                    "no broker has registered yet; --wait SECONDS waits for them");
        }
        if (clusters.size() > 1) {
            throw new UsageProblem("there are the clusters " + clusters + "; choose one with -c");
        }
        return clusters.get(0);
    }

    static ReplicaSet of(AdminClient admin, String name, String address, List<String> slaves) {
        Map<String, String> config = admin.cluster().visibleConfig(address);
        Map<String, String> status = admin.cluster().visibleStatus(address);
        BrokerContents broker = admin.cluster().contents(address).visible();
        Map<String, String> plans = new HashMap<>();
        Metadata.plans(admin, address).forEach(it -> plans.put(it.topic(), it.command()));
        return new ReplicaSet(
                name,
                address,
                Metadata.asItIs(admin, address, broker),
                broker.systemTopics(),
                Map.copyOf(plans),
                Placement.takesTopics(admin, address),
                TopicRetentions.parse(config.get("fileReservedTime")),
                !config.getOrDefault("archiveLocation", "").isEmpty(),
                slaves,
                config,
                SettingRows.stored(status));
    }

    /** Whether the user sees only its own topics and groups, and few settings. */
    boolean isPart() {
        return OnlyVisible.isPart(config);
    }

    Optional<TopicConfig> topic(String topic) {
        return Optional.ofNullable(contents.topics().get(topic));
    }
}
