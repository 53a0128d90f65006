package io.apogeemq.e2e.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What a client saw of one broker during one play. Confined to the thread of the play. */
final class Transcript {
    private static final int STEPS_OF_CONTEXT = Integer.getInteger("differential.context", 12);

    /** @param parts are compared one by one */
    private record Line(String step, Map<String, String> parts) {}

    private final List<Line> lines = new ArrayList<>();

    /** Notes what both brokers must agree on, unless the difference is {@link Known}. */
    void see(String step, Object value) {
        lines.add(new Line(step, Map.of("", String.valueOf(value))));
    }

    /** The same for properties. Each one is compared alone, as {@code name=value} or as an empty text. */
    void seeEach(String step, Map<String, String> properties) {
        Map<String, String> parts = new TreeMap<>(properties);
        parts.replaceAll((name, value) -> name + '=' + value);
        lines.add(new Line(step, parts));
    }

    int size() {
        return lines.size();
    }

    /**
     * The differences that are not known; the first comes with the steps before it.
     *
     * @param met gets the known ones
     */
    static List<String> compare(Transcript apache, Transcript ours, Set<Known> met) {
        List<String> differences = new ArrayList<>();
        int common = Math.min(apache.size(), ours.size());
        for (int i = 0; i < common; i++) {
            Line theirs = apache.lines.get(i);
            Line mine = ours.lines.get(i);
            if (!theirs.step().equals(mine.step())) {
                differences.add("Apache went on with " + theirs + ", and we with " + mine);
                return differences;
            }
            Set<String> names = new TreeSet<>(theirs.parts().keySet());
            names.addAll(mine.parts().keySet());
            for (String name : names) {
                String there = theirs.parts().getOrDefault(name, "");
                String here = mine.parts().getOrDefault(name, "");
                if (there.equals(here)) {
                    continue;
                }
                Optional<Known> known = Known.find(mine.step(), there, here);
                known.ifPresent(met::add);
                if (known.isEmpty()) {
                    differences.add(
                            (differences.isEmpty() ? ours.before(i) : "")
                                    + "%s\n    Apache: %s\n    here:   %s"
                                            .formatted(mine.step(), there, here));
                }
            }
        }
        if (apache.size() != ours.size()) {
            differences.add(apache.size() + " steps on Apache's broker, " + ours.size() + " here");
        }
        return differences;
    }

    private String before(int index) {
        StringBuilder text = new StringBuilder();
        for (Line line : lines.subList(Math.max(0, index - STEPS_OF_CONTEXT), index)) {
            text.append("  after ").append(line.step()).append(": ").append(line.parts().values());
            text.append('\n');
        }
        return text.toString();
    }
}
