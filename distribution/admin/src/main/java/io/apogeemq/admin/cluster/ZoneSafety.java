package io.apogeemq.admin.cluster;

import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * Whether a layout survives the loss of any one zone, as far as the nodes that answer tell. Immutable.
 *
 * @param sets those that the loss of one zone would stop
 * @param controllers the nodes of all controllers, if that loss would stop them too
 * @param withoutZone the nodes that answer, but name no zone
 */
public record ZoneSafety(
        Verdict verdict,
        Zones zones,
        List<String> sets,
        List<String> controllers,
        List<String> withoutZone)
        implements JsonBody {
    public static final ZoneSafety NONE =
            new ZoneSafety(Verdict.NO_ZONES, Zones.NONE, List.of(), List.of(), List.of());

    /** The first that applies. */
    public enum Verdict {
        NO_ZONES,
        /** Some nodes name no zone. */
        INCOMPLETE,
        ONE_ZONE,
        TWO_ZONES,
        UNSAFE,
        /** Some nodes don't answer. */
        UNKNOWN,
        SAFE;

        public String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static ZoneSafety of(Plan plan, List<ReplicaSet> sets, List<NodeState> states) {
        ClusterPlan now = plan.now();
        List<NodeState> members =
                states.stream().filter(it -> now.nodes().contains(it.name())).toList();
        Zones zones = Zones.toldBy(members);
        if (zones.isEmpty()) {
            return NONE;
        }
        List<String> answering = members.stream().map(NodeState::name).distinct().sorted().toList();
        boolean allAnswer = answering.size() == now.nodes().size();
        int count = zones.group(answering).size();
        List<String> withoutZone = zones.lackedBy(answering);
        List<String> setsAtRisk = zones.setsAtRisk(sets);
        List<String> controllers =
                zones.areInThree(now.controllerNodes()) ? List.of() : now.controllerNodes();
        Verdict verdict;
        if (!withoutZone.isEmpty()) {
            verdict = Verdict.INCOMPLETE;
        } else if (allAnswer && count < ClusterPlan.COPIES) {
            verdict = count == 1 ? Verdict.ONE_ZONE : Verdict.TWO_ZONES;
        } else if (count > 1 && !(setsAtRisk.isEmpty() && controllers.isEmpty())) {
            verdict = Verdict.UNSAFE;
        } else {
            verdict = allAnswer ? Verdict.SAFE : Verdict.UNKNOWN;
        }
        return new ZoneSafety(verdict, zones, setsAtRisk, controllers, withoutZone);
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("verdict", verdict.id())
                .member("anyZoneMayFail", verdict == Verdict.SAFE)
                .texts("byNode", new TreeMap<>(zones.byNode()))
                .strings("setsAtRisk", sets)
                .member("controllersAtRisk", !controllers.isEmpty())
                .strings("withoutZone", withoutZone)
                .endObject();
    }
}
