package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Zones;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.cli.Option;

/** What the commands for nodes refuse because of zones. Threads: pure functions. Errors: {@link CommandFailed}. */
final class ZoneRules {
    private static final String IGNORE = "ignoreZones";

    private ZoneRules() {}

    static Option ignoreOption() {
        return OptionTexts.flag(
                null, IGNORE, "go on although the cluster will not survive the loss of a zone");
    }

    /** A misspelled zone would count as one more, and make an unsafe layout look safe. */
    static void requireOneSpelling(Zones zones) {
        Map<String, String> firstNodes = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        new TreeMap<>(zones.byNode())
                .forEach(
                        (node, zone) -> {
                            String first = firstNodes.computeIfAbsent(zone, any -> node);
                            if (!zones.byNode().get(first).equals(zone)) {
                                throw PlanEditor.refusal(
                                        "the zones of %s@%s and %s@%s differ only in case; spell them alike"
                                                .formatted(
                                                        first,
                                                        zones.byNode().get(first),
                                                        node,
                                                        zone));
                            }
                        });
    }

    static void requireOnAll(List<String> nodes, Zones zones) {
        if (!zones.lackedBy(nodes).isEmpty()) {
            throw PlanEditor.refusal(
                    "no zone is known of %s; set nodeZone in node.conf there, and restart each"
                            .formatted(String.join(", ", zones.lackedBy(nodes))));
        }
        requireOneSpelling(zones);
    }

    /** What the loss of one zone would stop. */
    static List<String> atRisk(ClusterPlan layout, Zones zones) {
        List<String> all = new ArrayList<>(zones.setsAtRisk(layout.sets()));
        if (!zones.areInThree(layout.controllerNodes())) {
            all.add("the controllers");
        }
        return all;
    }

    /** Takes what is {@link #atRisk} before and after a change. */
    static void requireNoNewRisk(
            Invocation call, List<String> before, List<String> after, String advice) {
        List<String> added = after.stream().filter(it -> !before.contains(it)).toList();
        if (!added.isEmpty() && !call.arguments().has(IGNORE)) {
            throw PlanEditor.refusal(
                    "the loss of one zone would then stop %s; %s, or accept that with --%s"
                            .formatted(String.join(", ", added), advice, IGNORE));
        }
    }
}
