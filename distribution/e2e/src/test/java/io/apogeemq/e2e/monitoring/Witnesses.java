package io.apogeemq.e2e.monitoring;

import static io.apogeemq.console.ConsoleCluster.ROOT;
import static org.junit.jupiter.api.Assertions.fail;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.console.Console;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.lang.management.ManagementFactory;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Looks at the doctor, the overview and the alerts all the time, and holds them to their minute. While more threads want
 * to run than the machine has cores, its clock goes slower by that factor.
 *
 * <p>Threads: the test's judges; one of its own asks each witness, since a frozen server delays the answer.
 */
final class Witnesses implements AutoCloseable {
    private static final double MINUTE_SECONDS = 60;
    private static final double MAX_SLOWDOWN = 4;
    private static final Duration POLL = Duration.ofMillis(250);
    private static final String ALERTS = "alerts";

    /** A witness that has yet to report a fault. */
    private record Due(Fault fault, String witness, int stage, double since, long sinceNanos) {}

    private final MonitoredCluster cluster;
    private final Console console;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(3);
    private final Map<String, List<String>> reports =
            new ConcurrentSkipListMap<>(); // the latest, by witness
    private final List<Due> due = new ArrayList<>();
    private final List<String> late = new ArrayList<>();
    private long tickNanos = System.nanoTime();
    private double seconds;

    Witnesses(MonitoredCluster cluster) {
        this.cluster = cluster;
        this.console = Console.start(ConsoleConfig.onLoopback(0), cluster.nameServers());
        var browser = new io.apogeemq.console.Http(console.url()).signedIn(ROOT);
        ask("doctor", this::doctor);
        ask("overview", () -> overview(browser.get("/")));
        ask(ALERTS, cluster.prometheus()::firing);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failure becomes a report
    private void ask(String witness, Callable<List<String>> question) {
        reports.put(witness, List.of("not asked yet"));
        threads.scheduleWithFixedDelay(
                () -> reports.put(witness, answer(question)), 0, 2, TimeUnit.SECONDS);
    }

    private static List<String> answer(Callable<List<String>> question) {
        try {
            return question.call();
        } catch (Exception | AssertionError e) {
            return List.of("no answer: " + e);
        }
    }

    private List<String> doctor() {
        CommandLineRun run =
                CommandLineRun.in(
                        Map.of(
                                "NAMESRV_ADDR",
                                cluster.nameServers(),
                                Credentials.ACCESS_KEY_VARIABLE,
                                ROOT.accessKey(),
                                Credentials.SECRET_KEY_VARIABLE,
                                ROOT.secretKey()),
                        "doctor",
                        "--output",
                        "json");
        JsonObject diagnosis = WireJson.object(run.out());
        return Stream.concat(
                        diagnosis.arrayOrEmpty("findings").toObjects(it -> it).stream()
                                .filter(it -> !it.requireString("severity").equals("note"))
                                .map(
                                        it ->
                                                it.requireString("kind")
                                                        + ": "
                                                        + it.requireString("evidence")),
                        diagnosis
                                .arrayOrEmpty("unchecked")
                                .toObjects(it -> it.requireString("text"))
                                .stream())
                .toList();
    }

    /** Without any NameServer, the overview is a page that says only that. */
    private static List<String> overview(HttpResponse<String> answer) {
        String page = answer.body();
        int begin = page.indexOf("id=\"verdict\"");
        if (begin < 0) {
            String text = text(page.substring(Math.max(0, page.indexOf("<main"))));
            return List.of(answer.statusCode() > 500 ? "nameserver-unreachable: " + text : text);
        }
        String verdict = page.substring(begin, page.indexOf("</section>", begin));
        List<String> parts = List.of(verdict.split("data-kind=\"", -1));
        if (verdict.contains("verdict ok")) {
            return List.of();
        }
        return parts.subList(parts.size() > 1 ? 1 : 0, parts.size()).stream()
                .map(it -> text(it.split("</summary>", 2)[0]))
                .toList();
    }

    private static String text(String html) {
        return html.replaceAll("<[^>]*>", " ").replaceAll("\\s+", " ");
    }

    /** For a cluster that has just started, and so without a limit of one minute. */
    void awaitSilence() {
        awaitSilence(3 * MINUTE_SECONDS);
    }

    /** Causes the faults, waits for their reports, ends them, and waits for silence. */
    void watch(List<List<Fault>> stages) {
        for (int i = 0; i < stages.size(); i++) {
            int stage = i;
            // Most alerts need only Prometheus, so the next stage does not hide them.
            awaitReports(it -> it.stage < (it.witness.equals(ALERTS) ? stage - 1 : stage));
            tick();
            for (Fault fault : stages.get(stage)) {
                reports.keySet()
                        .forEach(it -> due.add(new Due(fault, it, stage, seconds, tickNanos)));
            }
            new Fanout().each(stages.get(stage), it -> run(it.cause().begin()));
        }
        awaitReports(it -> true);
        for (int stage = stages.size() - 1; stage >= 0; stage--) {
            new Fanout().each(stages.get(stage), it -> run(it.cause().end()));
        }
        awaitSilence(MINUTE_SECONDS);
    }

    private static boolean run(Runnable action) {
        action.run();
        return true;
    }

    private void awaitReports(Predicate<Due> isAwaited) {
        while (due.stream().anyMatch(isAwaited)) {
            tick();
            due.removeIf(this::isSettled);
        }
    }

    private boolean isSettled(Due it) {
        List<String> said = reports.get(it.witness);
        if (said.stream().anyMatch(it.fault::isIn)) {
            System.out.printf(
                    "%3.0f s: %s reports %s%n",
                    (tickNanos - it.sinceNanos) / 1e9, it.witness, it.fault.name());
            return true;
        }
        if (seconds - it.since > MINUTE_SECONDS) {
            miss(
                    it.witness
                            + " misses "
                            + it.fault.name()
                            + " "
                            + it.fault.cause().subjects()
                            + ", and says "
                            + said);
            return true;
        }
        return false;
    }

    private void miss(String what) {
        System.out.println(what);
        late.add(what);
    }

    private void awaitSilence(double limitSeconds) {
        tick();
        double since = seconds;
        long sinceNanos = tickNanos;
        Map<String, List<String>> noise;
        do {
            tick();
            noise = noise();
        } while (!noise.isEmpty() && seconds - since <= limitSeconds);
        System.out.printf(
                "%3.0f s: %s%n",
                (tickNanos - sinceNanos) / 1e9, noise.isEmpty() ? "silence" : "no silence");
        noise.forEach((witness, said) -> miss(witness + " still says " + said));
        if (!late.isEmpty()) {
            fail(String.join("\n", late));
        }
    }

    /** The real disk of the machine may be nearly full. */
    private Map<String, List<String>> noise() {
        Map<String, List<String>> noise = new LinkedHashMap<>();
        reports.forEach(
                (witness, said) ->
                        noise.put(
                                witness,
                                said.stream()
                                        .filter(
                                                it ->
                                                        !it.matches("(disk-|ApogeeDisk).*")
                                                                || it.contains(
                                                                        MonitoredCluster.FILLING))
                                        .toList()));
        noise.values().removeIf(List::isEmpty);
        return noise;
    }

    private void tick() {
        LockSupport.parkNanos(POLL.toNanos());
        var machine = ManagementFactory.getOperatingSystemMXBean();
        double load = machine.getSystemLoadAverage() / machine.getAvailableProcessors();
        long now = System.nanoTime();
        seconds += (now - tickNanos) / 1e9 / Math.min(MAX_SLOWDOWN, Math.max(1, load));
        tickNanos = now;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        console.close();
    }
}
