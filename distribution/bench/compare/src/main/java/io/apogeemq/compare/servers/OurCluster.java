package io.apogeemq.compare.servers;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.compare.client.Topic;
import io.apogeemq.compare.load.Contents;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The cluster that {@code mqadmin initCluster} writes, without a changed setting. */
public record OurCluster() implements Servers {
    @Override
    public Running start(Site site, Contents contents) throws Exception {
        String mqnode = site.build().script("mqnode");
        ClusterPlan plan = new ClusterPlan(site.threeHosts());
        ClusterFolder folder = ClusterFolder.create(site, plan.nodes());
        List<Long> pids = new ArrayList<>();
        for (String node : plan.nodes()) {
            pids.add(site.start(node, List.of(mqnode, folder.path().resolve(node).toString())));
        }
        Administrator administrator = administrator(site);
        administrator.provide(contents);
        return new Running(
                Product.APOGEEMQ.version(site)
                        + ": three nodes of initCluster with three replica sets of three brokers,"
                        + " access control, and TLS also for replication",
                administrator.admitApplication(
                        admin -> admin.cluster().masters(), plan.grpcEndpoints()),
                pids,
                administrator::isWhole);
    }

    /** Numbers that every election and every change of an in-sync set raises. */
    public static String terms(Site site) throws Exception {
        ClusterPlan plan = new ClusterPlan(site.threeHosts());
        return administrator(site)
                .ask(
                        admin -> {
                            Map<String, String> terms = new TreeMap<>();
                            terms.put(
                                    "controllers",
                                    Long.toString(
                                            admin.controllers()
                                                    .metadata(plan.controllers())
                                                    .term()));
                            admin.controllers()
                                    .groups(plan.controllers(), List.copyOf(plan.brokerNames()))
                                    .replicasInfoTable()
                                    .forEach(
                                            (name, set) ->
                                                    terms.put(
                                                            name,
                                                            set.masterEpoch()
                                                                    + "/"
                                                                    + set.syncStateSetEpoch()));
                            return terms.toString();
                        });
    }

    /** A new group of the SDK would begin after an old backlog. */
    public static void rewind(Site site, String group, List<Topic> topics) throws Exception {
        administrator(site)
                .ask(
                        admin -> {
                            for (BrokerNode master : admin.cluster().masters()) {
                                for (Topic topic : topics) {
                                    admin.groups()
                                            .resetOffsets(
                                                    master.address(),
                                                    new ResetOffsetRequestHeader(
                                                            topic.name(), group, -1, -1, 0, true));
                                }
                            }
                            return null;
                        });
    }

    private static Administrator administrator(Site site) throws IOException {
        ClusterPlan plan = new ClusterPlan(site.threeHosts());
        return new Administrator(
                site,
                plan.nameServers(),
                Optional.of(ClusterFolder.read(site)),
                plan.replicaSets(),
                plan.nodes().size());
    }
}
