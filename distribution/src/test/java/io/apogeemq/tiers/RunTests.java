package io.apogeemq.tiers;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** The command line of {@code run-tests}, whose script describes it. It runs in the root of the checkout. */
final class RunTests {
    private static final Path ROOT = Path.of("").toAbsolutePath();
    private static final Duration FIRST_TIER_BUDGET = Duration.ofMinutes(5);
    private static final Duration SECOND_TIER_BUDGET = Duration.ofMinutes(20);
    private static final Duration PART_BUDGET = Duration.ofMinutes(30);
    private static final String UPGRADE_FROM = "-Dupgrade.from=";

    private final PrintStream out = System.out;
    private final List<String> options; // what is left of the command line goes to Maven

    private RunTests(String[] arguments) {
        options = new ArrayList<>(List.of(arguments));
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        // An interrupted run must leave no servers behind.
        Runtime.getRuntime().addShutdownHook(new Thread(RunTests::endChildren));
        try {
            System.exit(new RunTests(arguments).run() ? 0 : 1);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
        }
    }

    private static void endChildren() {
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
    }

    private boolean run() throws IOException, InterruptedException {
        boolean onlyAsks = options.remove("--status");
        if (options.remove("--gate") || options.remove("--all") || onlyAsks) {
            return gate(onlyAsks);
        } else if (options.remove("--explore")) {
            return explore();
        }
        boolean isRest = options.remove("--rest");
        if (hasOption("-Dit.test=")) {
            return tier("named", PART_BUDGET, "verify", "-Dtest=none");
        } else if (hasOption("-Dtest=")) {
            return tier("named", PART_BUDGET, "test", "-T2", "-Denforcer.skip");
        } else if (isRest) {
            return tier("rest", SECOND_TIER_BUDGET, "verify", "-Prest");
        }
        return tier("quick", FIRST_TIER_BUDGET, "test", "-Pquick", "-T2", "-Denforcer.skip");
    }

    private boolean tier(String name, Duration budget, String... goal)
            throws IOException, InterruptedException {
        RunReport report = new RunReport(out, ROOT);
        List<String> arguments = withTimeLimits(8, goal);
        arguments.addAll(options);
        newRun(name, report).run(arguments);
        report.print(budget);
        return report.isGreen();
    }

    private boolean gate(boolean onlyAsks) throws IOException, InterruptedException {
        TestSources sources = new TestSources(ROOT);
        GatePlan plan = readPlan(sources);
        List<String> named = takeWords();
        List<String> parts = named.isEmpty() ? plan.partNames() : named;
        List<String> files =
                List.of(
                        outputOf("git", "ls-files", "-z", "-co", "--exclude-standard")
                                .split("\0", -1));
        ReleaseGate gate =
                new ReleaseGate(
                        plan,
                        new InputHashes(ROOT, files, sources),
                        Path.of("target/gate"),
                        options);
        List<String> left = parts.stream().filter(part -> !gate.hasPassed(part)).toList();
        boolean isGreen = onlyAsks ? left.isEmpty() : runParts(plan, gate, left);
        parts.forEach(part -> out.print(gate.status(part, !named.isEmpty())));
        return isGreen;
    }

    private boolean runParts(GatePlan plan, ReleaseGate gate, List<String> parts)
            throws IOException, InterruptedException {
        boolean isGreen = true;
        for (String part : parts) {
            out.println("== " + part);
            RunReport report = new RunReport(out, ROOT);
            List<String> arguments = withTimeLimits(20, "verify", "-Pnightly", "-Dinvoker.skip");
            arguments.addAll(prepare(plan.needs(part)));
            gate.run(part, arguments, newRun(part, report), report);
            report.print(PART_BUDGET);
            isGreen &= report.isGreen();
        }
        return isGreen;
    }

    /** Provides what a part needs, and returns the options that tell Maven of it. */
    private List<String> prepare(Set<GatePlan.Need> needs)
            throws IOException, InterruptedException {
        if (needs.contains(GatePlan.Need.TOOLS)) {
            outputOf("sh", "distribution/checks/check-tools", "--nightly");
        }
        if (needs.contains(GatePlan.Need.RELEASE) && !hasOption(UPGRADE_FROM)) {
            return List.of(
                    UPGRADE_FROM
                            + outputOf("sh", "distribution/checks/build-last-release").strip());
        }
        return List.of();
    }

    /** Plays rounds of fresh seeds until the time is up, or one finds something. */
    private boolean explore() throws IOException, InterruptedException {
        String minutes = String.join(" ", takeWords());
        if (!minutes.matches("[1-9]\\d{0,5}")) {
            throw new IllegalArgumentException(
                    "--explore needs a number of minutes, as in: run-tests --explore 30");
        }
        Duration time = Duration.ofMinutes(Long.parseLong(minutes));
        List<GatePlan.Step> rounds = readPlan(new TestSources(ROOT)).explorations();
        RunReport report = new RunReport(out, ROOT);
        TestRun tests = newRun("explore", report);
        for (int i = 0; report.isGreen() && report.elapsed().compareTo(time) < 0; i++) {
            GatePlan.Step round = rounds.get(i % rounds.size());
            int seed = ThreadLocalRandom.current().nextInt(1_000_000, 1_000_000_000);
            List<String> seeds = List.of("-Dcrash.firstSeed=" + seed, "-Dseed=" + seed);
            report.say(
                    "playing " + String.join(" ", seeds) + " " + String.join(" ", round.words()));
            List<String> arguments =
                    withTimeLimits(20, "test", "-Denforcer.skip", "-Dtest.forks=2");
            Stream.of(round.words(), seeds, options).forEach(arguments::addAll);
            Map<String, String> chosen = new LinkedHashMap<>();
            round.tests().forEach((test, what) -> chosen.put(test.name(), what));
            tests.runWithoutSkips(arguments, chosen);
        }
        report.print(time.plus(PART_BUDGET));
        return report.isGreen();
    }

    /** Surefire's limit for a module is a second line only, since it does not always end a JVM. */
    private static List<String> withTimeLimits(int minutesOfATest, String... goal) {
        long secondsOfAModule = Duration.ofMinutes(4L * minutesOfATest).toSeconds();
        List<String> arguments = new ArrayList<>(List.of(goal));
        arguments.add("-Djunit.jupiter.execution.timeout.default=" + minutesOfATest + "m");
        arguments.add("-Dsurefire.timeout=" + secondsOfAModule);
        arguments.add("-Dfailsafe.timeout=" + secondsOfAModule);
        return arguments;
    }

    private boolean hasOption(String start) {
        return options.stream().anyMatch(it -> it.startsWith(start));
    }

    /** Takes what stands before the first option. */
    private List<String> takeWords() {
        List<String> words = options.stream().takeWhile(it -> !it.startsWith("-")).toList();
        options.subList(0, words.size()).clear();
        return words;
    }

    private TestRun newRun(String name, RunReport report) throws IOException {
        Path runs = Files.createDirectories(Path.of("target/test-runs"));
        int number = 1;
        while (Files.exists(runs.resolve(name + "-" + number))) {
            number++;
        }
        Path logs = Files.createDirectory(runs.resolve(name + "-" + number));
        report.say("building; Maven's output and the results of all classes go to " + logs);
        return new TestRun(new MavenBuild(logs, out), ROOT, logs, report);
    }

    private static GatePlan readPlan(TestSources sources) throws IOException {
        return new GatePlan(Files.readString(Path.of(GatePlan.FILE)), sources.testClasses());
    }

    private static String outputOf(String... command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .inheritIO()
                        .redirectOutput(ProcessBuilder.Redirect.PIPE)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IllegalArgumentException(
                    "The gate needs '" + String.join(" ", command) + "', which has failed.");
        }
        return output;
    }
}
