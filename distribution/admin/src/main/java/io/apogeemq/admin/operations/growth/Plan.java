package io.apogeemq.admin.operations.growth;

import io.apogeemq.remoting.json.BoundBody;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a command is going to do, in words for the operator.
 *
 * @param goal for example "move topic 'orders' from broker-a to broker-b"
 * @param effects what producers and consumers will notice
 */
public record Plan(String goal, List<String> steps, List<String> effects) implements BoundBody {

    public Plan {
        steps = List.copyOf(steps);
        effects = List.copyOf(effects);
    }

    /** With more effects, which come first. */
    public Plan warningOf(List<String> warnings) {
        return new Plan(goal, steps, Stream.concat(warnings.stream(), effects.stream()).toList());
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("Plan: " + goal);
        for (int i = 0; i < steps.size(); i++) {
            lines.add("  " + (i + 1) + ". " + steps.get(i));
        }
        lines.add("Clients will notice:");
        effects.forEach(effect -> lines.add("  - " + effect));
        return lines;
    }
}
