package io.apogeemq.tiers;

import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToLongFunction;

/** What a tier or a part of the gate prints: little while it runs, and then its costs, failures and counts. */
final class RunReport {
    private static final int COSTLIEST = 5;

    private final PrintStream out;
    private final Path root;
    private final long startNanos = System.nanoTime();
    private final Set<Path> modules = new HashSet<>();
    private final List<ClassResult> results = new ArrayList<>();
    private final List<String> secondTries = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    RunReport(PrintStream out, Path root) {
        this.out = out;
        this.root = root;
    }

    void progress(ClassResult result) {
        if (modules.add(result.module())) {
            say("testing " + root.relativize(result.module()));
        }
        if (result.failed() > 0) {
            say(result.simpleName() + " has failed");
        }
    }

    void say(String event) {
        out.printf("%6s  %s%n", minutes(elapsed()), event);
    }

    void secondTry(ClassResult first, Path logs) {
        say("trying " + first.simpleName() + " once more, alone");
        secondTries.add(describe("SECOND TRY", first, logs));
    }

    int secondTries() {
        return secondTries.size();
    }

    void add(Collection<ClassResult> ended) {
        results.addAll(ended);
        for (ClassResult result : ended) {
            if (result.isFailure()) {
                fail(describe("FAILED", result, result.reports()));
            }
        }
    }

    void fail(String why) {
        failures.add(why);
    }

    boolean isEmpty() {
        return results.isEmpty();
    }

    int failures() {
        return failures.size();
    }

    boolean isGreen() {
        return failures.isEmpty();
    }

    /** An exceeded budget only warns, because machines differ. */
    void print(Duration budget) {
        if (elapsed().compareTo(budget) > 0) {
            out.println("Warning: this run took more than the budget of " + minutes(budget) + ".");
        }
        print();
    }

    void print() {
        printCosts();
        for (ClassResult result : results) {
            if (result.outcome() == ClassResult.Outcome.NOT_SHOWN) {
                out.println("NOT SHOWN: " + result.name() + ": " + result.reason());
            }
        }
        secondTries.forEach(out::println);
        failures.forEach(out::println);
        if (!isGreen()) {
            out.println("The build has FAILED.");
        }
        if (!results.isEmpty()) {
            out.println(
                    sum(ClassResult::passed)
                            + " passed, "
                            + sum(it -> it.isFailure() ? Math.max(1, it.failed()) : 0)
                            + " failed, "
                            + sum(ClassResult::skipped)
                            + " skipped");
        }
    }

    private void printCosts() {
        if (!results.isEmpty()) {
            out.println(
                    "The tests took "
                            + cpuSeconds()
                            + " CPU seconds. These classes took the most:");
        }
        results.stream()
                .sorted(Comparator.comparingLong(ClassResult::cpuMillis).reversed())
                .limit(COSTLIEST)
                .forEach(
                        it ->
                                out.printf(
                                        Locale.ROOT,
                                        "%6.1f  %s%n",
                                        it.cpuMillis() / 1000.0,
                                        it.name()));
        out.println("The run took " + minutes(elapsed()) + ".");
    }

    private String describe(String label, ClassResult result, Path logs) {
        String reason =
                result.outcome() == ClassResult.Outcome.UNFINISHED
                        ? "Its JVM has died, or was ended at its time limit."
                        : result.reason();
        return "%s: %s%n  %s%n  Its logs are in %s"
                .formatted(label, result.name(), reason, root.relativize(root.resolve(logs)));
    }

    private long sum(ToLongFunction<ClassResult> count) {
        return results.stream().mapToLong(count).sum();
    }

    long cpuSeconds() {
        return sum(ClassResult::cpuMillis) / 1000;
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    static String minutes(Duration time) {
        return String.format(Locale.ROOT, "%d:%02d", time.toMinutes(), time.toSecondsPart());
    }
}
