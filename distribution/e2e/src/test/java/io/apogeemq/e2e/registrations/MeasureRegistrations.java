package io.apogeemq.e2e.registrations;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.broker.registration.SimulatedBroker;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;

/**
 * Measures one NameServer with clusters of several sizes, and prints a Markdown table. Arguments:
 * folder for files, seconds of steady load, options for the NameServer's JVM, numbers of brokers.
 */
public final class MeasureRegistrations {
    private static final int CLIENTS = 5_000;
    private static final Duration WARM_UP = Duration.ofSeconds(6); // every client connects
    private static final int NEW_TOPICS = 21;
    private static final Pattern TOTAL_BYTES = Pattern.compile("Total +\\d+ +(\\d+)");

    private final Map<String, List<String>> rows = new LinkedHashMap<>();

    private MeasureRegistrations() {}

    public static void main(String[] arguments) throws Exception {
        Path folder = Path.of(arguments[0]);
        Duration steady = Duration.ofSeconds(Long.parseLong(arguments[1]));
        Install install = Install.in(folder.resolve("install"));
        MeasureRegistrations table = new MeasureRegistrations();
        List<String> sizes = List.of(arguments).subList(3, arguments.length);
        for (String size : sizes) {
            try (ServerProcess namesrv =
                    ServerProcess.namesrv(install, folder.resolve(size), arguments[2])) {
                table.measure(namesrv, new TopicLayout(Integer.parseInt(size)), steady);
            }
        }
        System.out.println("| brokers | " + String.join(" | ", sizes) + " |");
        System.out.println("|---".repeat(1 + sizes.size()) + "|");
        table.rows.forEach(
                (name, cells) ->
                        System.out.println("| " + name + " | " + String.join(" | ", cells) + " |"));
    }

    private void measure(ServerProcess namesrv, TopicLayout layout, Duration steady)
            throws IOException, InterruptedException {
        add("topics", "%,d", layout.narrowTopics() + TopicLayout.WIDE_TOPICS);
        try (EventLoops loops = new EventLoops("load", 1, EventLoops.Transport.AUTO);
                SimulatedCluster cluster = new SimulatedCluster(layout, namesrv.address(), loops)) {
            cluster.awaitRegistered();
            add("heap in use without clients, MiB", "%.0f", liveMebibytes(namesrv));
            try (RouteClients clients =
                    new RouteClients(CLIENTS, namesrv.address(), layout, loops)) {
                steadyLoad(namesrv, cluster, clients, steady);
                restart(namesrv, cluster);
                changeTopics(cluster);
                long startNanos = System.nanoTime();
                cluster.brokers().forEach(SimulatedBroker::close);
                cluster.awaitRoute(TopicLayout.wide(0), 0, 8);
                add(
                        "all brokers die: out of the routes after, s",
                        "%.1f",
                        secondsSince(startNanos));
            }
        }
    }

    private void steadyLoad(
            ServerProcess namesrv, SimulatedCluster cluster, RouteClients clients, Duration time)
            throws IOException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(WARM_UP.toNanos());
        clients.reset();
        int lostBefore = cluster.lostConnections();
        double cpuBefore = cpuSeconds(namesrv);
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
        double cpu = cpuSeconds(namesrv) - cpuBefore;
        Histogram narrow = clients.narrowNanos.getIntervalHistogram();
        Histogram wide = clients.wideNanos.getIntervalHistogram();
        long failures = clients.failures.get() + cluster.lostConnections() - lostBefore;

        add("heap in use with clients, MiB", "%.0f", liveMebibytes(namesrv));
        add("resident memory, MiB", "%d", namesrv.residentBytes() >> 20);
        add("CPU, % of a core", "%.0f", 100 * cpu / time.toSeconds());
        addRoute("4 brokers", cluster.route(TopicLayout.narrow(0)), narrow);
        addRoute("all brokers", cluster.route(TopicLayout.wide(0)), wide);
        add("failed requests and dropped brokers", "%d", failures);
    }

    private void addRoute(String brokers, byte[] route, Histogram nanos) {
        add("route of a topic on " + brokers + ", bytes", "%,d", route.length);
        add(
                "request for a route on " + brokers + ", p50 / p99, ms",
                "%.1f / %.1f",
                nanos.getValueAtPercentile(50) / 1e6,
                nanos.getValueAtPercentile(99) / 1e6);
    }

    private void restart(ServerProcess namesrv, SimulatedCluster cluster) {
        long startNanos = System.nanoTime();
        namesrv.kill();
        namesrv.start();
        cluster.awaitRegistered();
        add("kill -9 and restart: all registered after, s", "%.1f", secondsSince(startNanos));
        add("CPU of that restart, s", "%.1f", cpuSeconds(namesrv));
    }

    private void changeTopics(SimulatedCluster cluster) {
        List<SimulatedBroker> brokers = cluster.brokers();
        double[] seconds = new double[NEW_TOPICS];
        for (int i = 0; i < seconds.length; i++) {
            long startNanos = System.nanoTime();
            brokers.get(i % brokers.size()).put(TopicLayout.topic("new-" + i, 4));
            while (cluster.route("new-" + i).length == 0) { // no pause: it takes about one request
                if (secondsSince(startNanos) > Deadline.LONG.toSeconds()) {
                    throw new IllegalStateException("a new topic gets no route");
                }
            }
            seconds[i] = secondsSince(startNanos);
        }
        Arrays.sort(seconds);
        add(
                "new topic on one broker: in the route after (median), ms",
                "%.1f",
                1e3 * seconds[NEW_TOPICS / 2]);

        long startNanos = System.nanoTime();
        brokers.forEach(broker -> broker.put(TopicLayout.topic(TopicLayout.wide(1), 16)));
        cluster.awaitRoute(TopicLayout.wide(1), brokers.size(), 16);
        add(
                "topic changed on all brokers: in the route after, s",
                "%.2f",
                secondsSince(startNanos));
    }

    private void add(String row, String format, Object... values) {
        String cell = String.format(Locale.ROOT, format, values);
        rows.computeIfAbsent(row, name -> new ArrayList<>()).add(cell);
        System.err.println(row + ": " + cell);
    }

    /** After a full collection. */
    private static double liveMebibytes(ServerProcess server) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String pid = Long.toString(server.process().pid());
        Process histogram = new ProcessBuilder(jcmd, pid, "GC.class_histogram").start();
        String text = new String(histogram.getInputStream().readAllBytes(), UTF_8);
        Matcher total = TOTAL_BYTES.matcher(text);
        if (!total.find()) {
            throw new IOException("jcmd printed no total: " + text);
        }
        return Long.parseLong(total.group(1)) / (double) (1 << 20);
    }

    private static double cpuSeconds(ServerProcess server) {
        ProcessHandle process = ProcessHandle.of(server.process().pid()).orElseThrow();
        return process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
