package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.node.Zones;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Machines as an operator names them: {@code NAME} or {@code NAME@ZONE}. Immutable. Errors: {@link UsageProblem}. */
record NamedNodes(List<String> names, Zones zones) {

    static NamedNodes parse(List<String> typed) {
        List<String> names = new ArrayList<>();
        Map<String, String> zones = new HashMap<>();
        for (String word : typed) {
            String[] parts = word.split("@", 2);
            if (parts[0].isEmpty()) {
                throw new UsageProblem("'" + word + "' names no machine; write NAME@ZONE");
            }
            String name = NodeName.checked(parts[0]);
            names.add(name);
            if (parts.length == 2) {
                Optional<String> expected = Zones.expectedOf(parts[1]);
                if (expected.isPresent()) {
                    throw new UsageProblem(
                            "the zone in '" + word + "' must have " + expected.get());
                }
                zones.put(name, parts[1]);
            }
        }
        return new NamedNodes(names, new Zones(zones));
    }

    /** Returns the zones of all nodes. Once any has a zone, each new one needs it. */
    Zones beside(Zones present) {
        Zones all = present.and(zones);
        List<String> lacking = zones.lackedBy(names);
        if (!all.isEmpty() && !lacking.isEmpty()) {
            throw new UsageProblem(
                    "'%1$s' needs a zone, since other nodes have one (%2$s); name the new machine as %1$s@ZONE"
                            .formatted(
                                    lacking.get(0),
                                    String.join(", ", new TreeSet<>(all.byNode().values()))));
        }
        ZoneRules.requireOneSpelling(all);
        return all;
    }

    /** The first node of each zone, then the second of each, and so on. Neighbours in that list share their sets. */
    List<String> zonesInTurn() {
        Map<String, List<String>> groups = zones.group(names);
        Comparator<String> byTurn =
                Comparator.comparing(
                        node -> zones.of(node).map(it -> groups.get(it).indexOf(node)).orElse(0));
        return names.stream().sorted(byTurn).toList();
    }
}
