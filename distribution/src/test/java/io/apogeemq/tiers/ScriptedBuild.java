package io.apogeemq.tiers;

import io.apogeemq.tiers.ClassResult.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Stands in for Maven. The classes that it is told to run pass, unless a test has planned other outcomes. */
final class ScriptedBuild implements Build {
    final List<String> ran = new ArrayList<>();
    List<String> lastArguments = List.of();
    String interruptedAt = "";
    String missing = "";
    boolean succeeds = true;

    private final Path module;
    private final Map<String, Deque<Outcome>> planned = new HashMap<>();

    ScriptedBuild(Path module) {
        this.module = module;
    }

    void plan(String simpleName, Outcome... outcomes) {
        planned.put(simpleName, new ArrayDeque<>(List.of(outcomes)));
    }

    @Override
    public boolean run(List<String> arguments, Consumer<ClassResult> listener)
            throws IOException, InterruptedException {
        lastArguments = MavenBuild.withoutOverridden(arguments);
        for (String argument : lastArguments) {
            if (argument.matches("-D(it\\.)?test=.*")) {
                for (String test : Stream.of(argument.split(",", -1)).skip(1).toList()) {
                    runClass(test.replace('/', '.').replaceFirst("#.*", ""), listener);
                }
            }
        }
        return succeeds;
    }

    private void runClass(String name, Consumer<ClassResult> listener)
            throws IOException, InterruptedException {
        String simpleName = name.substring(name.lastIndexOf('.') + 1);
        if (simpleName.equals(interruptedAt)) {
            throw new InterruptedException();
        } else if (simpleName.equals(missing)) {
            return;
        }
        Deque<Outcome> outcomes = planned.getOrDefault(simpleName, new ArrayDeque<>());
        Outcome outcome = outcomes.isEmpty() ? Outcome.PASSED : outcomes.pop();
        int passed = outcome == Outcome.PASSED ? 1 : 0;
        int failed = outcome == Outcome.LATE || outcome == Outcome.FAILED ? 1 : 0;
        var result = new ClassResult(name, outcome, passed, failed, 0, 0, 0, module, "as planned");
        Files.writeString(
                Files.createDirectories(result.reports()).resolve(name + ".txt"), outcome.name());
        ran.add(simpleName);
        listener.accept(result);
    }
}
