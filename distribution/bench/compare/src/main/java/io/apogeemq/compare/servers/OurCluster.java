package io.apogeemq.compare.servers;

import io.apogeemq.compare.load.Contents;
import io.apogeemq.node.ClusterPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
        var administrator =
                new Administrator(
                        site,
                        plan.nameServers(),
                        Optional.of(folder),
                        plan.replicaSets(),
                        plan.nodes().size());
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
}
