package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.remoting.protocol.guard.AccessState;
import java.time.Duration;
import java.util.Optional;

/** Configured certificates that clients refuse, or soon will. */
final class ExpiringCertificates implements Check {
    /** Tools renew a certificate of 90 days a month before its end, so they have failed by then. */
    private static final Duration SOON = Duration.ofDays(14);

    @Override
    public void run(ClusterFacts cluster, Findings findings) {
        boolean hasCertificates =
                cluster.access().stream()
                        .flatMap(it -> it.state().answer().stream())
                        .anyMatch(it -> it.certificateExpiresMillis() > 0);
        for (AccessFacts server : cluster.access()) {
            Optional<AccessState> state =
                    hasCertificates
                            ? server.state().neededFor(Kind.CERTIFICATE_EXPIRING, findings)
                            : server.neededFor(Kind.CERTIFICATE_EXPIRING, findings);
            long expiresMillis = state.map(AccessState::certificateExpiresMillis).orElse(0L);
            long leftMillis = expiresMillis - cluster.nowMillis();
            if (expiresMillis > 0 && leftMillis < SOON.toMillis()) {
                findings.add(
                        Finding.of(
                                        Kind.CERTIFICATE_EXPIRING,
                                        leftMillis > 0 ? Severity.WARNING : Severity.CRITICAL,
                                        server.about())
                                .variant(leftMillis > 0 ? "" : "expired")
                                .millis("distanceMillis", Math.abs(leftMillis)));
            }
        }
    }
}
