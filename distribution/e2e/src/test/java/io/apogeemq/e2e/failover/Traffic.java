package io.apogeemq.e2e.failover;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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

    /** More than an application sends in one way between two restarts. */
    private static final int NUMBERS_OF_A_START = 600_000;

    private static final int MOST_BREACHES_SHOWN = 3;

    private final Path folder;
    private final List<Application> applications;
    private final List<Run> runs = new ArrayList<>();
    private final List<Application.Running> guests = new ArrayList<>();
    private final NavigableMap<Long, String> steps = new TreeMap<>();
    private final List<Excuse> excuses = new CopyOnWriteArrayList<>();
    private Application.Site site;
    private Duration routeInterval;

    /** One way of one application, with its cell for each step. */
    public record Row(Application application, Way way, Map<String, Cell> cells) {
        String name() {
            return application + " " + way;
        }
    }

    private static final class Run {
        final Application application;
        final Path diary;
        final Tally tally;
        Application.Running running;
        int restarts;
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

    /**
     * Writes {@code topics.yaml}, which the test must apply before {@link #start}. A site with all kinds
     * also needs {@code kinds.yaml}.
     */
    public Traffic(Path folder, List<Application> applications) throws IOException {
        this.folder = folder;
        this.applications = applications;
        Files.createDirectories(folder);
        describe("topics.yaml", Way.TOPICS, Way.GROUPS);
        describe("kinds.yaml", Way.OTHER_TOPICS, Way.OTHER_GROUPS);
    }

    private void describe(String file, String topics, String groups) throws IOException {
        Files.writeString(
                folder.resolve(file),
                "topics:\n" + forEach(topics) + "groups:\n" + forEach(groups));
    }

    private String forEach(String lines) {
        return applications.stream()
                .map(it -> lines.formatted(it.prefix()))
                .collect(Collectors.joining());
    }

    /** Returns when every way works. What happens until then is not counted. */
    public void start(Application.Site site, Duration routeInterval) {
        this.site = site;
        this.routeInterval = routeInterval;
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

    public List<Application> applications() {
        return applications;
    }

    /** As {@code kill -9} does. */
    public void kill(Application application) {
        runOf(application).running.kill().run();
    }

    /** Starts one that was killed, and returns when it sends. */
    public void restart(Application application) {
        Run run = runOf(application);
        String numbers = "-Dtraffic.firstNumber=" + ++run.restarts * NUMBERS_OF_A_START;
        long now = System.currentTimeMillis();
        run.running = application.start(site.with(numbers), run.diary, routeInterval);
        if (!await(() -> run.tally().hasSentAfter(now))) {
            throw new AssertionError(application + " has not started: " + run.running.process());
        }
    }

    /** Restarts one application after the other with these addresses. */
    void redeployInTurn(Application.Site changed) {
        site = changed;
        for (Application application : applications) {
            Excuse killed = excuse(Excuse.Harm.VANISHED);
            kill(application);
            restart(application);
            killed.end();
        }
        awaitSteady();
    }

    /** Lets the applications finish their work, and starts them again with these addresses. */
    public void redeploy(Application.Site changed, Runnable whileDown) {
        site = changed;
        runs.forEach(it -> it.running.stopSending().run());
        await(() -> hasArrived(Long.MAX_VALUE, group -> true));
        applications.forEach(this::kill);
        whileDown.run();
        applications.forEach(this::restart);
    }

    /** Gives each group of two a third member, and returns when all of these have got a message. */
    public void addGuests() {
        long now = System.currentTimeMillis();
        runs.forEach(
                it -> guests.add(it.application.start(site.asGuest(), it.diary, routeInterval)));
        if (!await(() -> runs.stream().allMatch(it -> it.tally().hasServedGuestAfter(now)))) {
            throw new AssertionError("a third member gets nothing: " + guests);
        }
    }

    /** Their processes go on, with their connections. */
    public void closeGuests() {
        guests.forEach(it -> it.stopSending().run());
    }

    public void killGuests() {
        guests.forEach(it -> it.kill().run());
        guests.clear();
    }

    private Run runOf(Application application) {
        return runs.get(applications.indexOf(application));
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
        return runOf(application).tally();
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

    /** Waits until each way has had a send acknowledged after this time, but not for ever. */
    public void awaitSendsAfter(long millis) {
        await(() -> runs.stream().allMatch(it -> it.tally().isEachAcknowledgedAfter(millis)));
    }

    /** From now until its end, a fault of the test explains these harms. Safe for any thread. */
    public Excuse excuse(Excuse.Harm... harms) {
        var excuse = new Excuse(System.currentTimeMillis(), harms);
        excuses.add(excuse);
        return excuse;
    }

    /** Returns when every group has each message that was due so long ago. Fails if one stays away. */
    public void awaitLagBelow(Duration lag) {
        if (!await(() -> hasArrived(System.currentTimeMillis() - lag.toMillis(), group -> true))) {
            long dueBy = System.currentTimeMillis() - lag.toMillis();
            assertKept(report(dueBy, dueBy, group -> true));
        }
    }

    private boolean hasArrived(long dueBy, Predicate<Way> groups) {
        return runs.stream()
                .map(it -> it.tally().oldestAwaited(steps.firstKey(), groups))
                .allMatch(it -> it.isEmpty() || it.getAsLong() > dueBy);
    }

    /**
     * Waits until all ways work and have caught up, while the sends go on. Fails if a promise is broken,
     * or if an application has noticed something that has no {@link #excuse}.
     */
    public void check() {
        checkNow(false);
    }

    /** The same. It also prints the table, and forgets its messages. The next table begins with this step. */
    public void checkAndForget(String next) {
        long dueBy = checkNow(true);
        runs.forEach(it -> it.tally.forget(dueBy));
        steps.clear();
        steps.put(dueBy, next);
    }

    private long checkNow(boolean prints) {
        boolean isSteady = await(() -> unsteady().isEmpty());
        long dueBy = System.currentTimeMillis() - STEADY_MILLIS;
        await(() -> hasArrived(dueBy, group -> true));
        List<Row> rows = count(dueBy, dueBy, group -> true);
        if (prints || !isSteady || !breaches(rows, Traffic::allBreaches).isEmpty()) {
            print(rows);
        }
        assertUnnoticed(rows);
        assertTrue(isSteady, () -> "the applications have not settled: " + unsteady());
        return dueBy;
    }

    /** Stops the sends, lets these groups catch up, and prints the table. Fails if a promise is broken. */
    public List<Row> finish(Predicate<Way> groups) {
        long end = System.currentTimeMillis();
        runs.forEach(it -> it.running.stopSending().run());
        await(() -> hasArrived(Long.MAX_VALUE, groups));
        List<Row> rows = report(end, Long.MAX_VALUE, groups);
        assertKept(rows);
        return rows;
    }

    private List<Row> report(long end, long dueBy, Predicate<Way> groups) {
        List<Row> rows = count(end, dueBy, groups);
        print(rows);
        return rows;
    }

    /** It reads no new lines, since those could show a message that only some groups have yet. */
    private List<Row> count(long end, long dueBy, Predicate<Way> groups) {
        List<Row> rows = new ArrayList<>();
        for (Run run : runs) {
            run.tally.count(steps, end, dueBy, excuses).entrySet().stream()
                    .filter(it -> it.getKey().sends() || groups.test(it.getKey()))
                    .forEach(it -> rows.add(new Row(run.application, it.getKey(), it.getValue())));
        }
        return rows;
    }

    private static void assertKept(List<Row> rows) {
        assertEquals("", breaches(rows, cell -> cell.missing), "lost");
        assertEquals("", breaches(rows, cell -> cell.broken), "broken promises");
    }

    /** Fails as {@link #check} does. */
    public static void assertUnnoticed(List<Row> rows) {
        assertKept(rows);
        assertEquals("", breaches(rows, cell -> cell.unexplained), "no fault explains these");
    }

    private static List<String> allBreaches(Cell cell) {
        return Stream.of(cell.missing, cell.broken, cell.unexplained)
                .flatMap(List::stream)
                .toList();
    }

    private static String breaches(List<Row> rows, Function<Cell, List<String>> kind) {
        var text = new StringBuilder();
        for (Row row : rows) {
            row.cells.forEach(
                    (step, cell) -> {
                        List<String> all = kind.apply(cell);
                        if (!all.isEmpty()) {
                            List<String> first =
                                    all.subList(0, Math.min(all.size(), MOST_BREACHES_SHOWN));
                            text.append(
                                    "%n%s at %s, %d times: %.700s"
                                            .formatted(row.name(), step, all.size(), first));
                        }
                    });
        }
        return text.toString();
    }

    /**
     * Prints the table up to now, and fails for what no further delivery could mend. So a step that has
     * run out of time gets no second try after a wrong order.
     */
    public void printAndJudge() {
        long dueBy = System.currentTimeMillis() - STEADY_MILLIS;
        runs.forEach(Run::tally);
        List<Row> rows = report(dueBy, dueBy, group -> true);
        assertEquals("", breaches(rows, cell -> cell.broken), "broken promises");
    }

    private void print(List<Row> rows) {
        System.out.println(
                "Longest pause in seconds; Failed, Lost, Repeats, out of Order, Early, Unwanted");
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
        System.out.println(
                runs.stream().mapToLong(it -> it.tally.acknowledged()).sum()
                        + " messages were acknowledged");
    }

    private static void printLine(String name, Stream<?> cells) {
        String line = cells.map("%-14s"::formatted).collect(Collectors.joining(" "));
        System.out.println("%-24s %s".formatted(name, line).stripTrailing());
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
        killGuests();
        runs.forEach(it -> it.running.kill().run());
    }
}
