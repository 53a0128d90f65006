package io.apogeemq.admin.cli.metadata;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.metadata.ReplicaSet;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds the replica sets for {@code apply} and for an export in its format. */
final class AppliedSets {
    private AppliedSets() {}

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
                .map(
                        it ->
                                ReplicaSet.of(
                                        admin,
                                        it.brokerName(),
                                        it.address(),
                                        slavesOf(it, brokers)))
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
}
