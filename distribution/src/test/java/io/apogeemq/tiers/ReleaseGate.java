package io.apogeemq.tiers;

import io.apogeemq.tiers.ClassResult.Outcome;
import io.apogeemq.tiers.GatePlan.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs what has not passed yet of a part of the gate. The outcome of each class and command is a file,
 * named by the hash of its inputs.
 */
final class ReleaseGate {
    private static final String NOT_RUN = "NOT_RUN";

    private final GatePlan plan;
    private final InputHashes hashes;
    private final Path records;
    private final List<String> options;

    /** @param options the user's options for Maven; what passes with them counts only for them */
    ReleaseGate(GatePlan plan, InputHashes hashes, Path records, List<String> options) {
        this.plan = plan;
        this.hashes = hashes;
        this.records = records;
        this.options = options;
    }

    /** @param arguments what Maven gets for every step */
    void run(String part, List<String> arguments, TestRun tests, RunReport report)
            throws IOException, InterruptedException {
        for (Step step : plan.steps(part)) {
            Map<String, Check> left = new LinkedHashMap<>();
            checks(step).filter(it -> !it.hasPassed()).forEach(it -> left.put(it.name(), it));
            if (left.isEmpty()) {
                continue;
            }
            if (step.isCommand()) {
                runCommand(step, left.values().iterator().next(), report);
            } else {
                Map<String, String> chosen = new LinkedHashMap<>();
                left.forEach((name, check) -> chosen.put(name, check.what()));
                report.say(
                        "running "
                                + left.size()
                                + " of "
                                + step.tests().size()
                                + " classes "
                                + String.join(" ", step.words()));
                tests.run(
                        Stream.of(arguments, step.words(), options).flatMap(List::stream).toList(),
                        chosen,
                        result ->
                                Optional.ofNullable(left.get(result.name()))
                                        .ifPresent(it -> it.record(result.outcome())));
            }
        }
    }

    private static void runCommand(Step step, Check check, RunReport report)
            throws IOException, InterruptedException {
        report.say("running " + check.what());
        boolean hasPassed = new ProcessBuilder(step.words()).inheritIO().start().waitFor() == 0;
        check.record(hasPassed ? Outcome.PASSED : Outcome.FAILED);
        if (!hasPassed) {
            report.fail("FAILED: " + check.what());
        }
    }

    boolean hasPassed(String part) {
        return checks(part).stream().allMatch(Check::hasPassed);
    }

    /** The counts of a part, and below them what has run without passing. */
    String status(String part, boolean listsAllThatIsLeft) {
        List<Check> checks = checks(part);
        long passed = checks.stream().filter(Check::hasPassed).count();
        StringBuilder text =
                new StringBuilder(
                        String.format(
                                Locale.ROOT,
                                "%-18s %3d of %3d passed\n",
                                part,
                                passed,
                                checks.size()));
        for (Check check : checks) {
            if (!check.hasPassed() && (listsAllThatIsLeft || !check.outcome().equals(NOT_RUN))) {
                String outcome = check.outcome().toLowerCase(Locale.ROOT).replace('_', ' ');
                text.append("  ").append(outcome).append(": ").append(check.what()).append('\n');
            }
        }
        return text.toString();
    }

    private List<Check> checks(String part) {
        return plan.steps(part).stream().flatMap(this::checks).toList();
    }

    private Stream<Check> checks(Step step) {
        if (step.isCommand()) {
            String command = String.join(" ", step.words());
            return Stream.of(
                    new Check(command, command, records.resolve(hashes.ofCommand(command))));
        }
        return step.tests().keySet().stream().map(test -> check(step, test));
    }

    private Check check(Step step, TestSource test) {
        String what = step.tests().get(test);
        return new Check(
                test.name(),
                what,
                records.resolve(hashes.ofTest(test, what + step.words() + options)));
    }

    /** A command, or a class in one step. */
    private record Check(String name, String what, Path file) {
        boolean hasPassed() {
            return outcome().equals(Outcome.PASSED.name());
        }

        String outcome() {
            try {
                return Files.exists(file) ? Files.readString(file) : NOT_RUN;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void record(Outcome outcome) {
            try {
                Files.createDirectories(file.getParent());
                Files.writeString(file, outcome.name());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
