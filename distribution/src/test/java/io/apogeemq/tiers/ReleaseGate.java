package io.apogeemq.tiers;

import io.apogeemq.tiers.ClassResult.Outcome;
import io.apogeemq.tiers.GatePlan.Part;
import io.apogeemq.tiers.GatePlan.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs what has not passed yet of a part of the gate. The outcome of each class and command is a file,
 * named by the hash of its inputs.
 */
final class ReleaseGate {
    private static final String NOT_RUN = "NOT_RUN";

    private final InputHashes hashes;
    private final Path records;
    private final List<String> options;

    /** @param options the user's options for Maven; what passes with them counts only for them */
    ReleaseGate(InputHashes hashes, Path records, List<String> options) {
        this.hashes = hashes;
        this.records = records;
        this.options = options;
    }

    /** @param arguments what Maven gets for every step */
    void run(Part part, List<String> arguments, TestRun tests, RunReport report)
            throws IOException, InterruptedException {
        for (Step step : part.steps()) {
            List<Check> due = new ArrayList<>();
            for (Check check : checks(step).filter(it -> !it.hasPassed()).toList()) {
                if (check.outcome().equals(Outcome.FAILED.name())) {
                    // Resuming must not be a second try for a lost message.
                    report.fail(
                            "FAILED earlier, with the same files: "
                                    + check.what()
                                    + "\n  Mend it. If the machine was at fault, delete "
                                    + check.file());
                } else {
                    due.add(check);
                }
            }
            if (due.isEmpty()) {
                continue;
            }
            hashes.requireUnchanged();
            if (step.isCommand()) {
                runCommand(step, due.get(0), report);
            } else {
                report.say("running %s of %s classes".formatted(due.size(), step.tests().size()));
                runTests(
                        due,
                        Stream.of(arguments, step.words(), options).flatMap(List::stream).toList(),
                        tests,
                        report);
            }
        }
    }

    private static void runTests(
            List<Check> due, List<String> arguments, TestRun tests, RunReport report)
            throws IOException, InterruptedException {
        Map<String, String> chosen = new LinkedHashMap<>();
        for (Check check : due) {
            chosen.put(check.name(), check.what());
            if (check.outcome().equals(Outcome.LATE.name())) {
                report.say("SECOND TRY: " + check.what() + " ran out of time in an earlier run");
            }
        }
        int failuresBefore = report.failures();
        tests.run(arguments, chosen, result -> record(result, due));
        if (report.failures() > failuresBefore && due.stream().allMatch(Check::hasPassed)) {
            due.forEach(
                    it -> it.record(Outcome.UNFINISHED)); // no class is to blame, so none counts
        }
    }

    private static void record(ClassResult result, List<Check> due) {
        due.stream()
                .filter(it -> it.name().equals(result.name()))
                .forEach(it -> it.record(result.outcome()));
    }

    private static void runCommand(Step step, Check check, RunReport report)
            throws IOException, InterruptedException {
        report.say("running " + check.what());
        int exitCode = new ProcessBuilder(step.words()).inheritIO().start().waitFor();
        check.record(
                switch (exitCode) {
                    case 0 -> Outcome.PASSED;
                    case 1 -> Outcome.FAILED;
                    default -> Outcome.UNFINISHED; // a missing tool, or a signal
                });
        if (exitCode != 0) {
            report.fail("FAILED: " + check.what());
        }
    }

    boolean hasPassed(Part part) {
        return checks(part).stream().allMatch(Check::hasPassed);
    }

    /** The counts of a part, and below them what has run without passing. */
    String status(Part part, boolean listsAllThatIsLeft) {
        List<Check> checks = checks(part);
        long passed = checks.stream().filter(Check::hasPassed).count();
        StringBuilder text =
                new StringBuilder(
                        String.format(
                                Locale.ROOT,
                                "%-18s %3d of %3d passed\n",
                                part.name(),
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

    private List<Check> checks(Part part) {
        return part.steps().stream().flatMap(this::checks).toList();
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
