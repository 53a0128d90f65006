package io.apogeemq.tiers;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The parts of the release gate, the long run and the benchmarks, as {@value #FILE} lists them. That file explains its format. */
final class GatePlan {
    static final String FILE = "distribution/checks/gate.txt";
    static final String GATE = "gate";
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

    /** What a part needs, or how it runs. */
    enum Mark {
        TOOLS,
        RELEASE,
        IDLE
    }

    record Part(String name, String suite, Set<Mark> marks, List<Step> steps) {
        boolean hasCommands() {
            return steps.stream().anyMatch(Step::isCommand);
        }
    }

    private final List<TestSource> classes;
    private final List<TestSource> unassigned;
    private final List<Part> parts = new ArrayList<>();
    private final List<Step> explorations = new ArrayList<>();
    private String suite = GATE;

    /** @throws IllegalArgumentException if a line is malformed, or names no test */
    GatePlan(String text, List<TestSource> classes) {
        this.classes = classes;
        unassigned = new ArrayList<>(classes.stream().filter(TestSource::hasMoreAtNight).toList());
        List<List<String>> lines = lines(text);
        lines.stream()
                .filter(line -> line.get(0).equals("tests"))
                .flatMap(line -> line.stream().skip(1))
                .filter(word -> !word.startsWith("-") && !word.contains("*"))
                .forEach(word -> unassigned.remove(named(word)));
        lines.forEach(this::read);
    }

    private void read(List<String> line) {
        List<String> words = line.subList(1, line.size());
        if (words.isEmpty()) {
            throw malformed(line.get(0), "is incomplete");
        }
        switch (line.get(0)) {
            case "suite" -> suite = words.get(0);
            case "part" -> parts.add(newPart(words));
            case "command" -> add(new Step(words, Map.of()), line);
            case "tests" -> add(tests(words), line);
            case "explore" -> explorations.add(tests(words));
            default ->
                    throw malformed(
                            line.get(0), "is none of suite, part, command, tests and explore");
        }
    }

    /** A command may build the checkout again, under the tests that follow it. */
    private void add(Step step, List<String> line) {
        if (parts.isEmpty()) {
            throw malformed(String.join(" ", line), "belongs to no part");
        }
        List<Step> steps = parts.get(parts.size() - 1).steps();
        if (steps.stream().anyMatch(it -> it.isCommand() != step.isCommand())) {
            throw malformed(String.join(" ", line), "mixes commands and tests in one part");
        }
        steps.add(step);
    }

    /** @param names of suites and parts; the result has the order of the file */
    List<Part> parts(List<String> names) {
        List<String> known =
                parts.stream().flatMap(it -> Stream.of(it.suite, it.name)).distinct().toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(
                        "There is no suite or part '%s'. There are: %s"
                                .formatted(name, String.join(" ", known)));
            }
        }
        return parts.stream()
                .filter(it -> names.contains(it.name) || names.contains(it.suite))
                .toList();
    }

    List<Step> explorations() {
        return explorations;
    }

    /** The classes and methods that neither {@code .ci/run} nor a part runs in full. */
    List<String> forgotten() {
        Set<String> run = new HashSet<>();
        parts.stream()
                .flatMap(part -> part.steps.stream())
                .flatMap(step -> step.tests.values().stream())
                .forEach(test -> run.addAll(oneByOne(test)));
        List<String> forgotten = new ArrayList<>();
        for (TestSource test : classes) {
            if (unassigned.contains(test)) {
                forgotten.add(test.name());
            } else if (!run.contains(test.name())) {
                test.methodsOfTheNight().forEach(it -> forgotten.add(test.name() + "#" + it));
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

    private Part newPart(List<String> words) {
        Set<Mark> marks = new HashSet<>();
        for (String word : words.subList(1, words.size())) {
            switch (word) {
                case "+tools" -> marks.add(Mark.TOOLS);
                case "+release" -> marks.add(Mark.RELEASE);
                case "+idle" -> marks.add(Mark.IDLE);
                default -> throw malformed(word, "is none of +tools, +release and +idle");
            }
        }
        return new Part(words.get(0), suite, marks, new ArrayList<>());
    }

    private Step tests(List<String> words) {
        List<String> options = new ArrayList<>();
        Map<TestSource, String> tests = new LinkedHashMap<>();
        for (String word : words) {
            if (word.startsWith("-")) {
                options.add(word);
            } else if (word.contains("*")) {
                take(word).forEach(test -> tests.put(test, test.testsOfTheNight()));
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
