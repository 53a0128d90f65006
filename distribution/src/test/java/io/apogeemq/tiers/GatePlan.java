package io.apogeemq.tiers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The parts of the release gate, as {@value #FILE} lists them. That file explains its format. */
final class GatePlan {
    static final String FILE = "distribution/checks/gate.txt";
    private static final String ROOT = "io.apogeemq.";

    /**
     * One command, or one run of Maven.
     *
     * @param words the command, or the options for Maven
     * @param tests what to run of each class, as {@link Build#only} takes it; empty for a command
     */
    record Step(List<String> words, Map<TestSource, String> tests) {
        boolean isCommand() {
            return tests.isEmpty();
        }
    }

    /** What must be there before a part runs. */
    enum Need {
        TOOLS,
        RELEASE
    }

    private final List<TestSource> classes;
    private final List<TestSource> unassigned;
    private final Map<String, List<Step>> parts = new LinkedHashMap<>();
    private final Map<String, Set<Need>> needs = new HashMap<>();
    private final List<Step> explorations = new ArrayList<>();

    /** @throws IllegalArgumentException if a line is malformed, or names no test */
    GatePlan(String text, List<TestSource> classes) {
        this.classes = classes;
        unassigned = new ArrayList<>(classes);
        List<List<String>> lines = lines(text);
        lines.stream()
                .filter(line -> line.get(0).equals("tests"))
                .flatMap(line -> line.stream().skip(1))
                .filter(word -> !word.startsWith("-") && !word.contains("*"))
                .forEach(word -> unassigned.remove(named(word)));
        List<Step> part = null;
        for (List<String> line : lines) {
            List<String> words = line.subList(1, line.size());
            if (words.isEmpty() || (part == null && !line.get(0).equals("part"))) {
                throw malformed(String.join(" ", line), "is incomplete, or belongs to no part");
            }
            switch (line.get(0)) {
                case "part" -> part = beginPart(words);
                case "command" -> part.add(new Step(words, Map.of()));
                case "tests" -> part.add(tests(words));
                case "explore" -> explorations.add(tests(words));
                default ->
                        throw malformed(line.get(0), "is none of part, command, tests and explore");
            }
        }
    }

    List<String> partNames() {
        return List.copyOf(parts.keySet());
    }

    List<Step> steps(String part) {
        if (!parts.containsKey(part)) {
            throw new IllegalArgumentException(
                    "The gate has no part '"
                            + part
                            + "'. It has: "
                            + String.join(" ", partNames()));
        }
        return parts.get(part);
    }

    Set<Need> needs(String part) {
        return needs.get(part);
    }

    List<Step> explorations() {
        return explorations;
    }

    /** The classes and methods that no part runs. */
    List<String> forgotten() {
        Set<String> run = new HashSet<>();
        for (List<Step> part : parts.values()) {
            part.forEach(step -> step.tests().values().forEach(test -> run.addAll(oneByOne(test))));
        }
        List<String> forgotten = new ArrayList<>();
        for (TestSource test : classes) {
            if (unassigned.contains(test)) {
                forgotten.add(test.name());
            } else if (!run.contains(test.name())) {
                test.testMethods().forEach(method -> forgotten.add(test.name() + "#" + method));
            }
        }
        forgotten.removeAll(run);
        return forgotten;
    }

    private static List<String> oneByOne(String test) {
        String[] names = test.split("[#+]", -1);
        return names.length == 1
                ? List.of(test)
                : Stream.of(names).skip(1).map(method -> names[0] + "#" + method).toList();
    }

    private static List<List<String>> lines(String text) {
        return text.replaceAll("(?m)^\\h*#.*\\R?", "")
                .replaceAll("\\R\\h+", " ")
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> List.of(line.strip().split("\\s+", -1)))
                .toList();
    }

    private List<Step> beginPart(List<String> words) {
        Set<Need> needed = needs.computeIfAbsent(words.get(0), name -> new HashSet<>());
        for (String word : words.subList(1, words.size())) {
            switch (word) {
                case "+tools" -> needed.add(Need.TOOLS);
                case "+release" -> needed.add(Need.RELEASE);
                default -> throw malformed(word, "is neither +tools nor +release");
            }
        }
        return parts.computeIfAbsent(words.get(0), name -> new ArrayList<>());
    }

    private Step tests(List<String> words) {
        List<String> options = new ArrayList<>();
        Map<TestSource, String> tests = new LinkedHashMap<>();
        for (String word : words) {
            if (word.startsWith("-")) {
                options.add(word);
            } else if (word.contains("*")) {
                take(word).forEach(test -> tests.put(test, test.name()));
            } else {
                TestSource test = named(word);
                if (tests.put(test, test.name() + word.replaceFirst("[^#]*", "")) != null) {
                    throw malformed(word, "repeats a class; join its methods with +");
                }
            }
        }
        if (tests.isEmpty()) {
            throw malformed(String.join(" ", words), "names no test");
        }
        return new Step(options, tests);
    }

    private List<TestSource> take(String pattern) {
        Pattern names = Pattern.compile(Pattern.quote(ROOT + pattern).replace("*", "\\E.*\\Q"));
        List<TestSource> taken =
                unassigned.stream().filter(it -> names.matcher(it.name()).matches()).toList();
        if (taken.isEmpty()) {
            throw malformed(pattern, "matches no class that is left");
        }
        unassigned.removeAll(taken);
        return taken;
    }

    private TestSource named(String word) {
        List<String> names = List.of(word.split("[#+]", -1));
        List<TestSource> found =
                classes.stream().filter(it -> it.name().endsWith("." + names.get(0))).toList();
        if (found.size() != 1) {
            throw malformed(word, "must name one test class, but names " + found.size());
        }
        if (!found.get(0).testMethods().containsAll(names.subList(1, names.size()))) {
            throw malformed(word, "names a method that is no test of that class");
        }
        return found.get(0);
    }

    private static IllegalArgumentException malformed(String text, String why) {
        return new IllegalArgumentException(FILE + ": '" + text + "' " + why + ".");
    }
}
