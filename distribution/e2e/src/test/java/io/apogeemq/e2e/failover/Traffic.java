package io.apogeemq.e2e.failover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.failover.Tally.Cell;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * {@link Application}s that run while a test plays steps on their cluster, and the table of what they
 * have noticed. Confined to the test's thread.
 */
public final class Traffic implements AutoCloseable {
    /** Longer than a transaction's check or a pop's invisible time. */
    private static final Duration PATIENCE = Deadline.LONG.multipliedBy(2);

    private static final long STEADY_MILLIS = 3000;

    private final Path folder;
    private final List<Application> applications;
    private final List<Run> runs = new ArrayList<>();
    private final NavigableMap<Long, String> steps = new TreeMap<>();

    /** One way of one application, with its cell for each step. */
    public record Row(Application application, Way way, Map<String, Cell> cells) {
        String name() {
            return application + " " + way;
        }
    }

    private static final class Run {
        final Application application;
        final Path diary;
        final Application.Running running;
        private final Tally tally;
        private long bytesRead;

        Run(Application application, Set<Way> ways, Path diary, Application.Running running) {
            this.application = application;
            this.diary = diary;
            this.running = running;
            this.tally = new Tally(ways);
        }

        Tally tally() {
            if (Files.exists(diary)) {
                try (InputStream file = Files.newInputStream(diary)) {
                    file.skipNBytes(bytesRead);
                    String text = new String(file.readAllBytes(), ISO_8859_1);
                    int whole = text.lastIndexOf('\n') + 1;
                    text.substring(0, whole).lines().forEach(tally::add);
                    bytesRead += whole;
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return tally;
        }
    }

    /** Writes {@code topics.yaml}, which the test must apply before {@link #start}. */
    public Traffic(Path folder, List<Application> applications) throws IOException {
        this.folder = folder;
        this.applications = applications;
        Files.createDirectories(folder);
        Files.writeString(
                folder.resolve("topics.yaml"),
                "topics:\n" + forEach(Way.TOPICS) + "groups:\n" + forEach(Way.GROUPS));
    }

    /** In one document, since the last release reads no more. */
    private String forEach(String lines) {
        return applications.stream()
                .map(it -> lines.formatted(it.prefix()))
                .collect(Collectors.joining());
    }

    /** Returns when every way works. What happens until then is not counted. */
    public void start(Application.Site site, Duration routeInterval) {
        for (Application application : applications) {
            Path diary = folder.resolve(application + "/diary.txt").toAbsolutePath();
            runs.add(
                    new Run(
                            application,
                            application.ways(site),
                            diary,
                            application.start(site, diary, routeInterval)));
            // Several cold JVMs at once would miss their own timeouts on a small machine.
            if (!await(() -> runs.get(runs.size() - 1).tally().hasSentAfter(1))) {
                throw new AssertionError("an application has not started: " + unsteady());
            }
        }
        awaitSteady();
    }

    public void awaitSteady() {
        if (!await(() -> unsteady().isEmpty())) {
            throw new AssertionError("the applications have not settled: " + unsteady());
        }
    }

    private List<String> unsteady() {
        long to = System.currentTimeMillis() - STEADY_MILLIS;
        List<String> found = new ArrayList<>();
        for (Run run : runs) {
            Collection<Way> ways = run.tally().unsteady(to - STEADY_MILLIS, to);
            if (!ways.isEmpty()) {
                found.add(run.application + " " + ways + " in " + run.running.process());
            }
        }
        return found;
    }

    /** With all that its diary has by now. */
    Tally tallyOf(Application application) {
        return runs.get(applications.indexOf(application)).tally();
    }

    /** What follows counts in a column of this name. */
    public void step(String name) {
        long now = System.currentTimeMillis();
        steps.put(steps.isEmpty() ? now : Math.max(now, steps.lastKey() + 1), name);
        System.out.printf("%tT.%<tL %<tQ %s%n", now, name);
    }

    /** Returns when the applications have sent for this long. */
    public void playFor(Duration time) {
        long end = System.currentTimeMillis() + time.toMillis();
        if (!await(() -> runs.stream().allMatch(it -> it.tally().hasSentAfter(end)))) {
            throw new AssertionError("an application has stopped sending: " + unsteady());
        }
    }

    /**
     * Stops the sends, lets these groups catch up, and prints the table. Fails if they have missed a
     * message, if an acknowledged one has reached nobody, or if a timer has fired early or twice.
     */
    public List<Row> finish(Predicate<Way> groups) {
        long end = System.currentTimeMillis();
        runs.forEach(it -> it.running.stopSending().run());
        await(
                () ->
                        runs.stream()
                                .noneMatch(
                                        it -> it.tally().awaitsMessages(steps.firstKey(), groups)));
        List<Row> rows = new ArrayList<>();
        for (Run run : runs) {
            run.tally().count(steps, end).entrySet().stream()
                    .filter(it -> it.getKey().sends() || groups.test(it.getKey()))
                    .forEach(it -> rows.add(new Row(run.application, it.getKey(), it.getValue())));
        }
        print(rows);
        assertNone("lost", rows, row -> row.way != Way.ONE_WAY, cell -> cell.lost > 0);
        assertNone(
                "fired early or twice",
                rows,
                row -> row.way.isTimer(),
                cell -> cell.early + cell.repeats > 0);
        return rows;
    }

    static void assertNone(String what, List<Row> rows, Predicate<Row> among, Predicate<Cell> bad) {
        Map<String, Cell> found = new LinkedHashMap<>();
        for (Row row : rows.stream().filter(among).toList()) {
            row.cells.forEach((step, cell) -> found.put(row.name() + " at " + step, cell));
        }
        found.values().removeIf(bad.negate());
        assertEquals(Map.of(), found, what);
    }

    private void print(List<Row> rows) {
        System.out.println("Longest pause in seconds; Failed, Lost, Repeats, out of Order, Early");
        printLine("", steps.values().stream());
        rows.forEach(row -> printLine(row.name(), row.cells.values().stream()));
        for (Row row : rows) {
            row.cells.forEach(
                    (step, cell) -> {
                        if (cell.failed > 0) {
                            System.out.printf(
                                    "%s at %s: %.400s%n", row.name(), step, cell.firstFailure);
                        }
                    });
        }
    }

    private static void printLine(String name, Stream<?> cells) {
        String line = cells.map("%-14s"::formatted).collect(Collectors.joining(" "));
        System.out.println("%-22s %s".formatted(name, line).stripTrailing());
    }

    private static boolean await(BooleanSupplier condition) {
        try {
            Awaitility.await()
                    .atMost(PATIENCE)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(500))
                    .until(condition::getAsBoolean);
            return true;
        } catch (ConditionTimeoutException e) {
            return false;
        }
    }

    @Override
    public void close() {
        runs.forEach(it -> it.running.kill().run());
    }
}
