package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.AccessFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.guard.AccessState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Configured certificates that peers refuse, or will within a month. */
final class ExpiringCertificates implements Check {
    private static final Duration MONTH = Duration.ofDays(30);

    /** Tools renew a certificate of 90 days a month before its end, so they have failed by then. */
    private static final Duration SOON = Duration.ofDays(14);

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        Map<About, Long> served = new LinkedHashMap<>();
        for (AccessFacts server : cluster.access()) {
            server.neededFor(Kind.CERTIFICATE_EXPIRING, findings)
                    .map(AccessState::certificateExpiresMillis)
                    .filter(it -> it > 0)
                    .ifPresent(it -> served.put(server.about(), it));
        }
        served.forEach(
                (server, end) ->
                        finding(server, end - cluster.nowMillis(), "", "expired")
                                .ifPresent(findings::add));
        for (var server : cluster.vitals().ofProcesses().entrySet()) {
            for (var file : server.getValue().nextStart().expiryMillis().entrySet()) {
                if (!file.getValue().equals(served.get(server.getKey()))) {
                    finding(
                                    cluster.vitals().processOf(server.getValue()),
                                    file.getValue() - cluster.nowMillis(),
                                    "file",
                                    "file-expired")
                            .ifPresent(it -> findings.add(it.text("file", file.getKey())));
                }
            }
        }
        if (!served.isEmpty()) {
            noteClosed(cluster, findings);
        }
    }

    /** NameServers and controllers don't know the users of brokers, so no rule would let these ask. */
    private static void noteClosed(ClusterSnapshot cluster, Findings findings) {
        List<String> closed =
                cluster.access().stream()
                        .filter(
                                it ->
                                        !it.isBroker()
                                                && (it.state().isDenied()
                                                        || it.state().isUnsupported()))
                        .map(it -> it.about().address())
                        .toList();
        if (!closed.isEmpty()) {
            findings.add(
                    Finding.of(Kind.PARTLY_CHECKED, Severity.NOTE, About.CLUSTER)
                            .names("servers", closed));
        }
    }

    private static Optional<Finding.Builder> finding(
            About server, long leftMillis, String variant, String ifExpired) {
        if (leftMillis >= MONTH.toMillis()) {
            return Optional.empty();
        }
        Severity ahead = leftMillis < SOON.toMillis() ? Severity.WARNING : Severity.NOTE;
        return Optional.of(
                Finding.of(
                                Kind.CERTIFICATE_EXPIRING,
                                leftMillis > 0 ? ahead : Severity.CRITICAL,
                                server)
                        .variant(leftMillis > 0 ? variant : ifExpired)
                        .millis("distanceMillis", Math.abs(leftMillis)));
    }
}
