package io.apogeemq.node;

import io.apogeemq.namesrv.route.PeerWatch;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.FoundClusterRequestHeader;
import io.apogeemq.remoting.protocol.controller.PlanChange;
import io.apogeemq.remoting.server.Reply;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Answers the requests that a node gets at the port of its NameServer. Threads: any; may wait for the disk.
 *
 * @param roomBytes see {@code NodeState}
 * @param logBytes see {@code NodeState}
 */
public record NodeRequests(
        Founding founding,
        PlanWatch watch,
        Mover mover,
        LongSupplier roomBytes,
        Supplier<Map<String, Long>> logBytes) {

    /** Whom the node's NameServer compares itself with. Never blocks. */
    public PeerWatch.Surroundings surroundings() {
        NodeSettings node = watch.settings();
        ClusterPlan plan = node.plan();
        boolean isMember = founding.health().isEmpty() && !watch.isRemoved();
        return new PeerWatch.Surroundings(
                node.name(),
                plan.nodes().stream()
                        .filter(it -> isMember && !it.equals(node.name()))
                        .map(ClusterPlan::nameServerOf)
                        .toList(),
                plan.controllerNodes().stream().map(ClusterPlan::controllerOf).toList(),
                plan.brokerNames(),
                plan.sets().stream().map(ClusterPlan.ReplicaSet::nodes).toList());
    }

    /** GET_NODE_STATE (30430), FOUND_CLUSTER (30431) and PUT_PLAN (30435). */
    public void serve(RemotingCommand request, Reply reply) {
        if (request.code() == RequestCode.PUT_PLAN) {
            watch.learn(
                    Plan.parse(WireJson.read(request.bodyBytes(), PlanChange.class).plan().text()));
            reply.succeed();
            return;
        }
        if (request.code() == RequestCode.FOUND_CLUSTER) {
            String without = request.fields().as(FoundClusterRequestHeader.class).without();
            if (without.isEmpty()) {
                founding.force();
            } else {
                founding.goOnWithout(without);
            }
        }
        reply.succeedWith(
                founding.state()
                        .inZone(watch.settings().zone())
                        .withPlan(
                                watch.settings().recorded().text(),
                                roomBytes.getAsLong(),
                                logBytes.get(),
                                mover.progress()));
    }
}
