package io.apogeemq.admin.setup;

import io.apogeemq.admin.CommandFailed;
import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.node.PlanClient;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the nodes and their controllers tell at one moment. A context may be outdated, or name only some nodes.
 *
 * <p>Threads: confined to one.
 */
public final class RunningNodes {

    private static final int ROUNDS = 2;
    private static final int FIRST_ROUNDS = 4; // while no node has answered

    private final Map<String, Asked<NodeState>> asked = new LinkedHashMap<>(); // by address
    private Optional<Plan> plan = Optional.empty();

    /** Asks the client's NameServers, and the nodes and controllers that those name. */
    public RunningNodes(AdminClient admin, Fanout fanout) {
        var inspections = new Inspections(admin.connections(), Asked.TIMEOUT);
        PlanClient client = clientOf(admin);
        List<String> addresses = admin.nameServers().addresses();
        while (!addresses.isEmpty()) {
            // The first handshake of TLS may take too long on a busy machine.
            for (int round = 0; round < (states().isEmpty() ? FIRST_ROUNDS : ROUNDS); round++) {
                fanout.each(
                                addresses.stream()
                                        .filter(
                                                it ->
                                                        !asked.containsKey(it)
                                                                || asked.get(it).isSilent())
                                        .toList(),
                                it -> Asked.of(it, () -> inspections.nodeAt(it)))
                        .forEach(it -> asked.put(it.server(), it));
            }
            Optional<Plan> before = plan;
            Plan.newestOf(states()).ifPresent(this::take);
            if (!plan.equals(before)) {
                List<String> controllers = plan.orElseThrow().now().controllerNodes();
                fanout.each(controllers, it -> planAt(client, ClusterPlan.controllerOf(it)))
                        .forEach(it -> it.ifPresent(this::take));
            }
            addresses =
                    plan.stream()
                            .flatMap(it -> it.now().nodes().stream())
                            .filter(it -> state(it).isEmpty())
                            .map(ClusterPlan::nameServerOf)
                            .filter(it -> !asked.containsKey(it))
                            .toList();
        }
    }

    static PlanClient clientOf(AdminClient admin) {
        return new PlanClient(admin.connections()::call, admin.connections().clock());
    }

    /** Empty also if the controller is silent. */
    private static Optional<Plan> planAt(PlanClient client, String controller) {
        return client.await(client.planAt(controller).handle((it, any) -> Optional.ofNullable(it)))
                .filter(it -> it.version() > 0)
                .map(it -> Plan.parse(it.text()));
    }

    private void take(Plan told) {
        if (plan.map(told::isNewerThan).orElse(true)) {
            plan = Optional.of(told);
        }
    }

    /** The newest. It is empty if no node answers. */
    public Optional<Plan> plan() {
        return plan;
    }

    List<NodeState> states() {
        return asked.values().stream().flatMap(it -> it.answer().stream()).toList();
    }

    /** Of the nodes that answer. */
    Zones zones() {
        return Zones.toldBy(states());
    }

    Optional<NodeState> state(String node) {
        return states().stream().filter(it -> it.name().equals(node)).findFirst();
    }

    /** @throws CommandFailed if no node answers */
    Plan requirePlan() {
        return plan.orElseThrow(
                () ->
                        new CommandFailed(
                                "no node answers at %s: %s"
                                        .formatted(
                                                String.join(";", asked.keySet()),
                                                asked.values().iterator().next().problem())));
    }

    /** Why a node of the plan has no state. */
    String problemOf(String node) {
        return asked.get(ClusterPlan.nameServerOf(node)).problem();
    }

    /** What a copy of the set takes. */
    long bytesOf(String set) {
        return states().stream()
                .mapToLong(it -> it.logBytes().getOrDefault(set, 0L))
                .max()
                .orElse(0);
    }

    /** What the copies that the node is still to get take. */
    long bytesFor(String node, Plan next) {
        return next.copies().stream()
                .filter(it -> it.node().equals(node))
                .mapToLong(it -> bytesOf(it.set()))
                .sum();
    }
}
