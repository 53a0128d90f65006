package io.apogeemq.tiers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs builds, and gives each class that was only late one more try, alone. */
final class TestRun {
    /** With more, the machine or the change is at fault. */
    static final int MOST_SECOND_TRIES = 5;

    private final Build build;
    private final Path root;
    private final Path logs;
    private final RunReport report;

    TestRun(Build build, Path root, Path logs, RunReport report) {
        this.build = build;
        this.root = root;
        this.logs = logs;
        this.report = report;
    }

    /** One that runs Maven, with a new folder for its logs in {@code target/test-runs}. */
    static TestRun ofMaven(String name, List<String> launcher, Path root, RunReport report)
            throws IOException {
        Path runs = Files.createDirectories(root.resolve("target/test-runs"));
        int number = 1;
        while (Files.exists(runs.resolve(name + "-" + number))) {
            number++;
        }
        Path logs = Files.createDirectory(runs.resolve(name + "-" + number));
        report.say("Maven's output and the results of all classes go to " + root.relativize(logs));
        return new TestRun(new MavenBuild(launcher, logs, System.out), root, logs, report);
    }

    /** Runs the tests that the arguments choose. */
    void run(List<String> arguments) throws IOException, InterruptedException {
        run(arguments, Map.of(), result -> {});
        if (report.isGreen() && report.isEmpty()) {
            report.fail("No test has run. Check the options that choose tests.");
        }
    }

    /** The same for simulations, which every machine can run. So a class that is skipped fails. */
    void runWithoutSkips(List<String> arguments, Map<String, String> chosen)
            throws IOException, InterruptedException {
        run(
                arguments,
                chosen,
                result -> {
                    if (result.outcome() == ClassResult.Outcome.NOT_SHOWN) {
                        report.fail(
                                result.name()
                                        + " was skipped. Check its options in "
                                        + GatePlan.FILE
                                        + ".");
                    }
                });
    }

    /**
     * @param chosen what to run of each class, as {@link Build#only} takes it; empty leaves it to the arguments
     * @param listener gets each result at once, so that an interrupted run loses none
     */
    void run(List<String> arguments, Map<String, String> chosen, Consumer<ClassResult> listener)
            throws IOException, InterruptedException {
        Map<String, ClassResult> results = attempt(arguments, chosen, listener);
        List<ClassResult> late =
                results.values().stream()
                        .filter(it -> it.outcome() == ClassResult.Outcome.LATE)
                        .toList();
        if (report.secondTries() + late.size() > MOST_SECOND_TRIES) {
            report.fail(
                    "More than "
                            + MOST_SECOND_TRIES
                            + " classes have run out of time, which is too many for a second try. Is the machine overloaded?");
        } else if (!late.isEmpty()) {
            Map<String, String> again = new LinkedHashMap<>();
            for (ClassResult first : late) {
                report.secondTry(first, keepLogs(first));
                again.put(first.name(), chosen.getOrDefault(first.name(), first.name()));
            }
            List<String> alone = new ArrayList<>(arguments);
            alone.removeIf(it -> it.matches("-T.+"));
            alone.addAll(List.of("-Dtest.forks=1", "-Dit.forks=1"));
            results.putAll(attempt(alone, again, listener));
        }
        report.add(results.values());
    }

    private Map<String, ClassResult> attempt(
            List<String> arguments, Map<String, String> chosen, Consumer<ClassResult> listener)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(arguments);
        if (!chosen.isEmpty()) {
            all.addAll(Build.only(chosen.values()));
        }
        Map<String, ClassResult> results = new LinkedHashMap<>();
        if (build.run(
                all,
                listener.andThen(report::progress).andThen(it -> results.put(it.name(), it)))) {
            chosen.keySet().stream()
                    .filter(name -> !results.containsKey(name))
                    .forEach(name -> report.fail(chosen.get(name) + " has not run."));
        } else {
            report.fail("Maven has failed. The reason stands above.");
        }
        return results;
    }

    /** The second try would overwrite the reports, and the folder of a test's servers. */
    private Path keepLogs(ClassResult first) throws IOException {
        Path kept =
                logs.resolve("first-try-" + (report.secondTries() + 1) + "-" + first.simpleName());
        Files.createDirectories(kept);
        try (var reports =
                Files.newDirectoryStream(first.reports(), "*" + first.name() + "[.-]*")) {
            for (Path file : reports) {
                Files.move(file, kept.resolve(file.getFileName()));
            }
        }
        Path servers = root.resolve("distribution/target/e2e").resolve(first.simpleName());
        if (Files.exists(servers)) {
            Files.move(servers, kept.resolve("servers"));
        }
        return kept;
    }
}
