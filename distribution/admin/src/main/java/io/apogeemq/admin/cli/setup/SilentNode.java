package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.node.ClusterPlan;
import java.util.ArrayList;
import java.util.List;

/** Tells a dead node from one that is cut off, whose NameServer closes the connections of tools. */
public final class SilentNode {
    private SilentNode() {}

    /** @throws CommandFailed if its controller or one of its brokers answers, if only with a refusal */
    public static void requireDead(Invocation call, ClusterPlan plan, String node) {
        var inspections = Asked.inspections(call.admin());
        List<String> servers = new ArrayList<>();
        plan.controllerId(node).ifPresent(any -> servers.add(ClusterPlan.controllerOf(node)));
        plan.setsOn(node).forEach(it -> servers.add(node + ':' + it.port()));
        for (Asked<?> asked : Asked.each(call.fanout(), servers, inspections::nodeAt)) {
            if (!asked.isSilent()) {
                throw new CommandFailed(
                        "'%s' is alive at %s, and may be cut off from the other nodes; repair its network, or stop it first"
                                .formatted(node, asked.server()));
            }
        }
    }
}
