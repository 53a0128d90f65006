package io.apogeemq.monitoring;

import static io.apogeemq.common.Deadlines.assertFasterThan;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@Live
class MonitoringPortTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final String ANY_PORT = "metricsPromExporterPort=0";

    private final EventLoops loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
    private final MonitoringPort port = new MonitoringPort(loops, "recovering");
    private final HttpClient client = HttpClient.newHttpClient();

    @AfterEach
    void stop() {
        port.close();
        loops.close();
    }

    @Test
    void hasOnlyRoutesThatAnybodyMayUse() {
        assertEquals(
                List.of("GET /metrics", "GET /healthz", "GET /readyz"),
                port.routes().stream().map(it -> it.method() + " " + it.pattern()).toList());
    }

    @Test
    void isAliveAndNotReadyBeforeTheServersHaveStarted() throws Exception {
        open(TestPorts.next(), ANY_PORT);

        assertTrue(port.url().orElseThrow().startsWith("http://127.0.0.1:"));
        assertEquals("200 ok: recovering\n", get("/healthz"));
        assertEquals("503 recovering\n", get("/readyz"));
        String metrics = get("/metrics");
        for (String series :
                List.of(
                        "apogee_server_ready 0",
                        "apogee_build_info{",
                        "jvm_memory_used_bytes{",
                        "process_cpu_seconds_total ")) {
            assertTrue(metrics.contains('\n' + series), metrics);
        }
    }

    @Test
    void aStopFailsReadinessAndWaitsForABalancerUntilItIsHurried() throws Exception {
        open(TestPorts.next(), ANY_PORT);
        port.watch(() -> Health.ready("master"), out -> {});
        get("/readyz");
        get("/readyz");

        port.beginStop();

        assertEquals("503 stopping\n", get("/readyz"));
        assertEquals("200 ok: master\n", get("/healthz"));
        var hurry = new CompletableFuture<Void>();
        var stop = new Thread(() -> port.awaitBalancers(hurry));
        stop.start();
        await().atMost(LONG).until(() -> hurry.getNumberOfDependents() > 0);
        hurry.complete(null);
        stop.join();
    }

    @Test
    void aStopWaitsForNoScriptThatHasAwaitedTheStart() throws Exception {
        open(TestPorts.next(), ANY_PORT);
        get("/readyz");
        port.watch(() -> Health.ready("master"), out -> {});
        get("/readyz");
        port.beginStop();

        long begin = System.nanoTime();
        port.awaitBalancers(new CompletableFuture<>());
        assertFasterThan(Duration.ofSeconds(8), Duration.ofNanos(System.nanoTime() - begin));
    }

    @Test
    void aFailureIsOneLineOfText() throws Exception {
        open(TestPorts.next(), ANY_PORT);

        port.watch(() -> Health.failed("store\nok\033"), out -> {});

        assertEquals("503 store\\nok\\u001B\n", get("/healthz"));
    }

    @Test
    void compressesAScrapeAndKeepsLabelsText() throws Exception {
        open(TestPorts.next(), ANY_PORT);
        var point = new GaugeDataPointSnapshot(1, Labels.of("topic", "订\"} 2\nup 0"), null);
        port.watch(
                () -> Health.ready("master"),
                out -> out.accept(new GaugeSnapshot(new MetricMetadata("own"), List.of(point))));

        HttpRequest request = request("/metrics").header("Accept-Encoding", "gzip").build();
        try (var body =
                new GZIPInputStream(client.send(request, BodyHandlers.ofInputStream()).body())) {
            String text = new String(body.readAllBytes(), UTF_8);
            assertTrue(text.endsWith("\nown{topic=\"订\\\"} 2\\nup 0\"} 1.0\n"), text);
        }
    }

    @Test
    void scrapesTakeTurnsAndProbesDoNotWaitForThem() throws Exception {
        open(TestPorts.next(), ANY_PORT);
        var entered = new CompletableFuture<Void>();
        var release = new CompletableFuture<Void>().orTimeout(LONG.toSeconds(), SECONDS);
        var running = new AtomicInteger();
        var most = new AtomicInteger();
        port.watch(
                () -> Health.ready("master"),
                out -> {
                    most.accumulateAndGet(running.incrementAndGet(), Math::max);
                    entered.complete(null);
                    release.join();
                    running.decrementAndGet();
                });

        // One more than there are streams: its refusal shows that all the others have arrived.
        List<CompletableFuture<HttpResponse<String>>> scrapes =
                Stream.generate(request("/metrics")::build)
                        .limit(5)
                        .map(request -> client.sendAsync(request, BodyHandlers.ofString()))
                        .toList();
        entered.get(LONG.toSeconds(), SECONDS);
        CompletableFuture.anyOf(scrapes.toArray(CompletableFuture<?>[]::new))
                .get(LONG.toSeconds(), SECONDS);
        assertEquals("200 ok: master\n", get("/readyz"));
        release.complete(null);

        int answered = 0;
        for (var scrape : scrapes) {
            answered += scrape.get(LONG.toSeconds(), SECONDS).statusCode() == 200 ? 1 : 0;
        }
        assertTrue(answered > 0);
        assertEquals(1, most.get());
    }

    @Test
    void aTakenPortIsAnErrorOnlyIfTheOperatorChoseIt() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            open(taken.getLocalPort());
            open(taken.getLocalPort(), "metricsPromExporterPort=" + taken.getLocalPort());
            assertEquals(Optional.empty(), port.url());

            var refusal =
                    assertThrows(
                            MonitoringPort.Unavailable.class,
                            () -> open(0, "metricsPromExporterPort=" + taken.getLocalPort()));
            assertTrue(refusal.getMessage().contains("set metricsPromExporterPort"));
        }
    }

    @Test
    void staysClosedIfDisabled() {
        open(TestPorts.next(), "metricsExporterType=DISABLE");

        assertFalse(port.url().isPresent());
    }

    private void open(int defaultPort, String... settings) {
        port.open(
                NamesrvConfig.SCHEMA.resolver().words(List.of(settings)).resolve(),
                NamesrvConfig.METRICS_PORT,
                defaultPort);
    }

    private String get(String path) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request(path).build(), BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(port.url().orElseThrow() + path)).timeout(LONG);
    }
}
