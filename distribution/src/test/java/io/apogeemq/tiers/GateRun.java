package io.apogeemq.tiers;

import io.apogeemq.tiers.GatePlan.Mark;
import io.apogeemq.tiers.GatePlan.Part;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/**
 * Runs parts of the gate on one build, and prints their times. A part that is marked {@code +idle} has
 * a thread of its own, and gets the CPU time that the parts after it leave.
 */
final class GateRun {
    private static final String UPGRADE_FROM = "-Dupgrade.from=";
    private static final List<String> BUILD =
            List.of("verify", "-Pnightly", "-DskipTests", "-Dinvoker.skip");

    /**
     * Changes no class and no jar, so two of these can run at once. Maven finds the classes of the other
     * modules only if it has been through their phases.
     */
    private static final List<String> ONLY_TEST =
            List.of(
                    "test-compile",
                    "surefire:test",
                    "failsafe:integration-test",
                    "-Pnightly",
                    "-Denforcer.skip",
                    "-Dmdep.skip",
                    "-Dprotobuf.skip",
                    "-Dmaven.resources.skip",
                    "-Dmaven.main.skip",
                    "-Dmaven.compiler.useIncrementalCompilation=false");

    private static final int MINUTES_OF_A_TEST = 20;
    private static final int MINUTES_OF_AN_IDLE_TEST = 120;

    private final ReleaseGate gate;
    private final Path root;
    private final List<String> options;
    private final List<FutureTask<Boolean>> idleParts = new ArrayList<>();
    private final Queue<String> times = new ConcurrentLinkedQueue<>();
    private boolean isBuilt;
    private boolean isGreen = true;

    /** @param options the user's options for Maven */
    GateRun(ReleaseGate gate, Path root, List<String> options) {
        this.gate = gate;
        this.root = root;
        this.options = options;
    }

    /** Returns whether all have passed. A part that fails does not stop the others. */
    boolean run(List<Part> parts) throws IOException, InterruptedException {
        RunReport whole = new RunReport(System.out, root);
        List<String> provided = provideFor(parts);
        for (Part part : parts) {
            if (part.hasCommands()) { // they build by themselves
                awaitIdleParts();
                isBuilt = false;
            } else if (!isBuilt && !build()) {
                return false;
            }
            if (part.marks().contains(Mark.IDLE)) {
                var task = new FutureTask<>(() -> runIdly(part, provided));
                idleParts.add(task);
                new Thread(task, part.name()).start();
            } else {
                isGreen &= run(part, provided, System.out);
            }
        }
        awaitIdleParts();
        times.forEach(System.out::println);
        System.out.println("All parts took " + RunReport.minutes(whole.elapsed()) + ".");
        return isGreen;
    }

    /** A missing tool should not show only after an hour. Returns the options that tell Maven of it all. */
    private List<String> provideFor(List<Part> parts) throws IOException, InterruptedException {
        List<Mark> marks = parts.stream().flatMap(it -> it.marks().stream()).toList();
        if (marks.contains(Mark.TOOLS)) {
            outputOf("sh", "distribution/checks/check-tools", "--nightly");
        }
        if (marks.contains(Mark.RELEASE)
                && options.stream().noneMatch(it -> it.startsWith(UPGRADE_FROM))) {
            String archive = outputOf("sh", "distribution/checks/build-last-release");
            return List.of(UPGRADE_FROM + archive.strip());
        }
        return List.of();
    }

    private boolean build() throws IOException, InterruptedException {
        System.out.println("== build");
        RunReport report = new RunReport(System.out, root);
        List<String> arguments = Stream.concat(BUILD.stream(), options.stream()).toList();
        TestRun.ofMaven("build", List.of(), root, report).run(arguments, Map.of(), none -> {});
        report.print();
        noteTime("build", report);
        isBuilt = report.isGreen();
        return isBuilt;
    }

    /** Its report comes in one piece at its end, so that it does not mix with the others. */
    private boolean runIdly(Part part, List<String> provided)
            throws IOException, InterruptedException {
        System.out.println("== " + part.name() + " begins, and reports when it has ended");
        var report = new ByteArrayOutputStream();
        try {
            return run(part, provided, new PrintStream(report, true, StandardCharsets.UTF_8));
        } finally {
            System.out.print(report.toString(StandardCharsets.UTF_8));
        }
    }

    private boolean run(Part part, List<String> provided, PrintStream out)
            throws IOException, InterruptedException {
        out.println("== " + part.name());
        boolean isIdle = part.marks().contains(Mark.IDLE);
        RunReport report = new RunReport(out, root);
        List<String> arguments = new ArrayList<>(ONLY_TEST);
        arguments.addAll(
                MavenBuild.timeLimits(isIdle ? MINUTES_OF_AN_IDLE_TEST : MINUTES_OF_A_TEST));
        arguments.addAll(part.marks().contains(Mark.RELEASE) ? provided : List.of());
        List<String> launcher = isIdle ? lowestPriority() : List.of();
        gate.run(part, arguments, TestRun.ofMaven(part.name(), launcher, root, report), report);
        report.print();
        noteTime(part.name(), report);
        return report.isGreen();
    }

    /** Only Linux has {@code chrt}. */
    private static List<String> lowestPriority() {
        boolean hasChrt =
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(it -> Files.isExecutable(Path.of(it, "chrt")));
        return hasChrt ? List.of("chrt", "--idle", "0") : List.of("nice", "-n", "19");
    }

    private void noteTime(String name, RunReport report) {
        String cpu = report.isEmpty() ? "" : ", " + report.cpuSeconds() + " CPU seconds of tests";
        times.add("%-18s %6s%s".formatted(name, RunReport.minutes(report.elapsed()), cpu));
    }

    private void awaitIdleParts() throws IOException, InterruptedException {
        for (FutureTask<Boolean> part : idleParts) {
            try {
                isGreen &= part.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof IllegalArgumentException refusal) {
                    throw refusal;
                }
                throw new IOException(e.getCause());
            }
        }
        idleParts.clear();
    }

    /** Of a command that must succeed. */
    static String outputOf(String... command) throws IOException, InterruptedException {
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
