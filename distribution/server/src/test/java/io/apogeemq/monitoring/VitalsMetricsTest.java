package io.apogeemq.monitoring;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.Pem;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.vitals.ProcessWatch;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VitalsMetricsTest {
    private static final String EXPIRY = "apogee_certificate_expiry_timestamp_seconds";

    @TempDir Path folder;

    @Test
    void anExpiredCertificateShowsUntilItIsRenewed() throws IOException {
        var authority = new TestAuthority(folder, "ca");
        Instant past = Instant.now().minusSeconds(60);
        KeyFiles own = authority.issue("own", past, "127.0.0.1");
        Map<String, String> settings = authority.settings(own);
        settings.put("tls.enable", "true");
        VitalsMetrics metrics = metricsOf(TlsSettings.of(settings));
        assertEquals(
                Map.of(
                        own.certificate(),
                        past.getEpochSecond(),
                        authority.certificate(),
                        endOf(authority.certificate(), 0)),
                expiries(metrics));

        Instant later = past.plus(Duration.ofDays(90));
        KeyFiles next = authority.issue("next", later, "127.0.0.1");
        Files.copy(next.certificate(), own.certificate(), REPLACE_EXISTING);
        Files.copy(next.key(), own.key(), REPLACE_EXISTING);

        assertEquals(later.getEpochSecond(), expiries(metrics).get(own.certificate()));
    }

    @Test
    void aChainEndsWhenItsIssuerDoes() {
        var root = new TestAuthority(folder, "ca");
        Instant late = Instant.now().plus(Duration.ofDays(5000));
        KeyFiles own = root.intermediate("issuer").issue("own", late, "127.0.0.1");

        Map<Path, Long> expiries = expiries(metricsOf(TlsSettings.of(root.settings(own))));

        assertEquals(endOf(own.certificate(), 1), expiries.get(own.certificate()));
    }

    @Test
    void aServerWithoutCertificatesHasNoDate() {
        assertEquals(Map.of(), expiries(metricsOf(TlsSettings.DEFAULT)));
    }

    private static long endOf(Path file, int index) {
        return Pem.certificates(file).get(index).getNotAfter().toInstant().getEpochSecond();
    }

    private static VitalsMetrics metricsOf(TlsSettings tls) {
        return new VitalsMetrics(
                new ProcessWatch(new ManualClock(), new MemoryBudget(1 << 20, 1 << 20), tls));
    }

    private static Map<Path, Long> expiries(VitalsMetrics metrics) {
        List<MetricSnapshot> families = new ArrayList<>();
        metrics.collect(families::add);
        return families.stream()
                .filter(it -> it.getMetadata().getName().equals(EXPIRY))
                .flatMap(it -> ((GaugeSnapshot) it).getDataPoints().stream())
                .collect(
                        Collectors.toMap(
                                it -> Path.of(it.getLabels().get("file")),
                                it -> (long) it.getValue()));
    }
}
