package io.apogeemq.tiers;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Runs Maven with its output in a log, and follows the results that the tests' JVMs record. */
final class MavenBuild implements Build {
    private static final int MOST_ERROR_LINES = 40;
    private static final Pattern FAILED_CLASS =
            Pattern.compile("<<< (?:FAILURE|ERROR)! -- in ([\\w.]+)");
    private static final Pattern LOST_JVM =
            Pattern.compile("There was (a timeout|an error) in the fork|The forked VM terminated");
    private static final List<String> COMMAND =
            List.of(
                    "mvn",
                    "-B",
                    "-ntp",
                    "-Dstyle.color=never",
                    "-Dmaven.test.failure.ignore", // the results decide, after all modules have run
                    "-Dsurefire.failIfNoSpecifiedTests=false",
                    "-Dfailsafe.failIfNoSpecifiedTests=false",
                    "-Djunit.jupiter.execution.timeout.threaddump.enabled=true");

    private final List<String> launcher;
    private final Path logs;
    private final PrintStream out;
    private int runs;
    private boolean isPackaged;

    /** @param launcher the words before the command, such as those that lower its priority */
    MavenBuild(List<String> launcher, Path logs, PrintStream out) {
        this.launcher = launcher;
        this.logs = logs;
        this.out = out;
    }

    @Override
    public boolean run(List<String> arguments, Consumer<ClassResult> listener)
            throws IOException, InterruptedException {
        runs++;
        Path log = logs.resolve("maven-" + runs + ".log");
        Path results = Files.createFile(logs.resolve("results-" + runs + ".tsv"));
        List<String> command = new ArrayList<>(launcher);
        command.addAll(COMMAND);
        command.add("-Dtest.results=" + results.toAbsolutePath());
        command.add("-DtempDir=surefire-" + logs.getFileName()); // a run deletes it at its end
        if (isPackaged) {
            // New jars would make Maven compile every module again.
            command.add("-Dmaven.compiler.useIncrementalCompilation=false");
            command.add("-Dassembly.skipAssembly");
            command.add("-Denforcer.skip");
        }
        command.addAll(withoutOverridden(arguments));
        Process maven =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        maven.getOutputStream().close();
        List<ClassResult> recorded = follow(maven, results, listener);
        String said = read(log);
        if (maven.exitValue() != 0 || hasUnrecordedFailure(said, recorded)) {
            printErrors(said);
            out.println("Maven's whole output is in " + log);
            return false;
        }
        isPackaged |= arguments.contains("verify");
        return true;
    }

    /** Surefire's limit for a module is a second line only, since it does not always end a JVM. */
    static List<String> timeLimits(int minutesOfATest) {
        long secondsOfAModule = Duration.ofMinutes(4L * minutesOfATest).toSeconds();
        return List.of(
                "-Djunit.jupiter.execution.timeout.default=" + minutesOfATest + "m",
                "-Dsurefire.timeout=" + secondsOfAModule,
                "-Dfailsafe.timeout=" + secondsOfAModule);
    }

    /** Keeps the last value of each property. Releases of Maven differ in which one they take. */
    static List<String> withoutOverridden(List<String> arguments) {
        List<String> kept = new ArrayList<>();
        for (String argument : arguments) {
            if (argument.startsWith("-D") && argument.contains("=")) {
                String property = argument.substring(0, argument.indexOf('=') + 1);
                kept.removeIf(earlier -> earlier.startsWith(property));
            }
            kept.add(argument);
        }
        return kept;
    }

    private static List<ClassResult> follow(
            Process maven, Path results, Consumer<ClassResult> listener)
            throws IOException, InterruptedException {
        List<ClassResult> recorded = new ArrayList<>();
        int position = 0;
        boolean hasEnded;
        do {
            hasEnded = maven.waitFor(1, TimeUnit.SECONDS);
            String text = read(results);
            int end = text.lastIndexOf('\n') + 1;
            text.substring(position, end)
                    .lines()
                    .map(ClassResult::parse)
                    .forEach(listener.andThen(recorded::add));
            position = end;
        } while (!hasEnded);
        return recorded;
    }

    /** Maven is told to ignore failures, so one that the results lack would leave the build green. */
    static boolean hasUnrecordedFailure(String log, List<ClassResult> recorded) {
        List<String> failed =
                recorded.stream().filter(it -> it.failed() > 0).map(ClassResult::name).toList();
        return LOST_JVM.matcher(log).find()
                || FAILED_CLASS
                        .matcher(log)
                        .results()
                        .anyMatch(it -> !failed.contains(it.group(1)));
    }

    private void printErrors(String log) {
        List<String> errors = log.lines().filter(line -> line.startsWith("[ERROR]")).toList();
        (errors.isEmpty() ? log.lines() : errors.stream())
                .limit(MOST_ERROR_LINES)
                .forEach(out::println);
    }

    /** Unlike {@link Files#readString}, it accepts a character that is only half written. */
    private static String read(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
