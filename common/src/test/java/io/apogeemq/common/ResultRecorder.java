package io.apogeemq.common;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Tells {@code run-tests} how each test class has ended, and what it has cost. It appends lines to the
 * file {@code -Dtest.results}, which {@code io.apogeemq.tiers.ClassResult} describes and reads.
 * Registered as a JUnit service.
 *
 * <p>Threads: a JVM runs one test at a time.
 */
public final class ResultRecorder implements TestExecutionListener {
    private static final int LONGEST_REASON = 600;
    private static final int MILLIS_PER_TICK = 10;

    private final String file; // empty: nobody asks
    private final Map<String, Tally> tallies = new HashMap<>();
    private TestPlan plan;

    public ResultRecorder() {
        this(System.getProperty("test.results", ""));
    }

    ResultRecorder(String file) {
        this.file = file;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan started) {
        plan = started;
        tallies.clear();
        for (TestIdentifier engine : plan.getRoots()) {
            plan.getChildren(engine).forEach(type -> tallyOf(type).enginesLeft++);
        }
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isClass(test)) {
            Tally tally = tallyOf(test);
            write(tally, "UNFINISHED"); // the last word if the JVM dies
            tally.cpuMillis -= cpuMillis();
            tally.nanos -= System.nanoTime();
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        Tally tally = tallyOf(test);
        tally.skip(reason);
        if (isClass(test)) {
            finish(tally);
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Tally tally = tallyOf(test);
        Throwable thrown = result.getThrowable().orElse(null);
        switch (result.getStatus()) {
            case SUCCESSFUL -> tally.passed += test.isTest() ? 1 : 0;
            case ABORTED -> tally.skip(thrown == null ? "" : String.valueOf(thrown.getMessage()));
            case FAILED -> tally.fail(test, thrown);
        }
        if (isClass(test)) {
            tally.cpuMillis += cpuMillis();
            tally.nanos += System.nanoTime();
            finish(tally);
        } else if (isEngine(test) && !tally.failures.isEmpty()) {
            write(tally, "FAILED");
        }
    }

    private void finish(Tally tally) {
        if (--tally.enginesLeft == 0) {
            write(tally, tally.outcome());
        }
    }

    private Tally tallyOf(TestIdentifier test) {
        if (!isEngine(test) && !isClass(test)) {
            return tallyOf(plan.getParent(test).orElseThrow());
        }
        String name =
                test.getSource().orElse(null) instanceof ClassSource type
                        ? type.getClassName()
                        : test.getDisplayName();
        return tallies.computeIfAbsent(name, Tally::new);
    }

    private static boolean isEngine(TestIdentifier test) {
        return test.getParentId().isEmpty();
    }

    private boolean isClass(TestIdentifier test) {
        return plan.getParent(test).filter(ResultRecorder::isEngine).isPresent();
    }

    private void write(Tally tally, String outcome) {
        if (file.isEmpty()) {
            return;
        }
        String reason = tally.failures.isEmpty() ? tally.skipReason : tally.failures.get(0);
        String line =
                Stream.<Object>of(
                                tally.name,
                                outcome,
                                tally.passed,
                                tally.failures.size(),
                                tally.skipped,
                                tally.cpuMillis,
                                tally.nanos / 1_000_000,
                                Path.of("").toAbsolutePath(),
                                reason.substring(0, Math.min(reason.length(), LONGEST_REASON)))
                        .map(field -> field.toString().replaceAll("\\p{Cc}+", " "))
                        .collect(Collectors.joining("\t", "", "\n"));
        try {
            // One short write, so the lines of several JVMs don't mix.
            Files.write(Path.of(file), line.getBytes(StandardCharsets.UTF_8), CREATE, APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** On Linux this includes the child processes that have ended. */
    private static long cpuMillis() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            List<String> ticks = List.of(fields).subList(11, 15); // utime to cstime in proc(5)
            return MILLIS_PER_TICK * ticks.stream().mapToLong(Long::parseLong).sum();
        } catch (IOException notLinux) {
            return ProcessHandle.current()
                    .info()
                    .totalCpuDuration()
                    .orElse(Duration.ZERO)
                    .toMillis();
        }
    }

    private static final class Tally {
        final String name;
        final List<String> failures = new ArrayList<>(); // a final one comes first
        int enginesLeft; // Jupiter and jqwik each run their share of a class
        int passed;
        int skipped;
        long cpuMillis;
        long nanos;
        boolean isFinal;
        String skipReason = "";

        Tally(String name) {
            this.name = name;
        }

        void skip(String reason) {
            skipped++;
            if (!skipReason.contains(NOT_SHOWN)) {
                skipReason = reason;
            }
        }

        void fail(TestIdentifier test, Throwable failure) {
            boolean hasRealTime =
                    name.endsWith("IT") || test.getTags().contains(TestTag.create("live"));
            boolean mayRepeat = hasRealTime && failure != null && SecondTryRule.allows(failure);
            failures.add(
                    mayRepeat || isFinal ? failures.size() : 0,
                    test.getLegacyReportingName() + ": " + failure);
            isFinal |= !mayRepeat;
        }

        String outcome() {
            if (!failures.isEmpty()) {
                return isFinal ? "FAILED" : "LATE";
            }
            return passed == 0 || skipReason.contains(NOT_SHOWN) ? "NOT_SHOWN" : "PASSED";
        }
    }
}
