package io.apogeemq.tiers;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** The command line of {@code run-tests}, whose script describes it. It runs in the root of the checkout. */
final class RunTests {
    private static final Path ROOT = Path.of("").toAbsolutePath();
    private static final Duration FIRST_TIER_BUDGET = Duration.ofMinutes(5);
    private static final Duration SECOND_TIER_BUDGET = Duration.ofMinutes(20);
    private static final Duration NAMED_BUDGET = Duration.ofMinutes(30);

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
            return tier("named", NAMED_BUDGET, "verify", "-Dtest=none");
        } else if (hasOption("-Dtest=")) {
            return tier("named", NAMED_BUDGET, "test", "-T2", "-Denforcer.skip");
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
        TestRun.ofMaven(name, List.of(), ROOT, report).run(arguments);
        report.print(budget);
        return report.isGreen();
    }

    private boolean gate(boolean onlyAsks) throws IOException, InterruptedException {
        TestSources sources = new TestSources(ROOT);
        List<String> named = takeWords();
        List<GatePlan.Part> parts =
                readPlan(sources).parts(named.isEmpty() ? List.of(GatePlan.GATE) : named);
        String files = GateRun.outputOf("git", "ls-files", "-z", "-co", "--exclude-standard");
        var hashes = new InputHashes(ROOT, List.of(files.split("\0", -1)), sources);
        var gate = new ReleaseGate(hashes, Path.of("target/gate"), options);
        List<GatePlan.Part> left = parts.stream().filter(it -> !gate.hasPassed(it)).toList();
        boolean isGreen = onlyAsks ? left.isEmpty() : new GateRun(gate, ROOT, options).run(left);
        parts.forEach(part -> out.print(gate.status(part, onlyAsks && !named.isEmpty())));
        return isGreen;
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
        TestRun tests = TestRun.ofMaven("explore", List.of(), ROOT, report);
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
        report.print(time.plus(NAMED_BUDGET));
        return report.isGreen();
    }

    private static List<String> withTimeLimits(int minutesOfATest, String... goal) {
        List<String> arguments = new ArrayList<>(List.of(goal));
        arguments.addAll(MavenBuild.timeLimits(minutesOfATest));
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

    private static GatePlan readPlan(TestSources sources) throws IOException {
        return new GatePlan(Files.readString(Path.of(GatePlan.FILE)), sources.testClasses());
    }
}
