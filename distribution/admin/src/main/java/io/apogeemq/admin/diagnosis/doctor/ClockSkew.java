package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.StatusRows;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Clocks that are off against the median of all brokers and this machine. Only what the time of the
 * request and the rounding can't explain counts, so a slow answer is no skew.
 */
final class ClockSkew implements Check {
    private static final long TOLERANCE_MILLIS = 3_000;
    private static final long ROUNDING_MILLIS = 1_000;

    /** A clock is ahead of this machine's by something between the two. */
    private record Offset(long least, long most) {
        static final Offset HERE = new Offset(0, 0);

        long middle() {
            return least + (most - least) / 2;
        }

        boolean isFarFrom(Offset other) {
            return Math.max(least - other.most, other.least - most) > TOLERANCE_MILLIS;
        }
    }

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        Map<About, Offset> offsets = new LinkedHashMap<>();
        for (BrokerFacts broker : cluster.brokers()) {
            broker.status()
                    .neededFor(Kind.CLOCK_SKEW, findings, ClockSkew::offset)
                    .ifPresent(offset -> offsets.put(broker.about(), offset));
            broker.status().answer().ifPresent(it -> compareWithLog(broker, it, findings));
        }
        Offset median = median(offsets.values());
        offsets.forEach(
                (about, offset) -> {
                    if (offset.isFarFrom(median)) {
                        long skew = offset.middle() - median.middle();
                        findings.add(
                                Finding.of(Kind.CLOCK_SKEW, Severity.WARNING, about)
                                        .variant(skew > 0 ? "ahead" : "behind")
                                        .millis("skewMillis", Math.abs(skew)));
                    }
                });
        if (Offset.HERE.isFarFrom(median)) {
            findings.add(
                    Finding.of(Kind.CLOCK_SKEW, Severity.WARNING, About.CLUSTER)
                            .variant("here")
                            .millis("skewMillis", Math.abs(median.middle())));
        }
    }

    /** This also finds a clock that has no other to compare with, and that of a standby's active site. */
    private static void compareWithLog(BrokerFacts broker, StatusRows status, Findings findings) {
        long ahead = status.number(StatusKeys.STORE_AHEAD_MILLIS).orElse(0.0).longValue();
        if (ahead > TOLERANCE_MILLIS) {
            findings.add(
                    Finding.of(Kind.CLOCK_SKEW, Severity.NOTE, broker.about())
                            .variant("log")
                            .millis("skewMillis", ahead));
        }
    }

    private static Optional<Offset> offset(StatusRows status) {
        return status.clockMillis()
                .map(
                        time ->
                                new Offset(
                                        time - status.answeredMillis(),
                                        time - status.askedMillis() + ROUNDING_MILLIS));
    }

    /** Of two in the middle, the one that is nearer to this machine. */
    private static Offset median(Collection<Offset> brokers) {
        List<Offset> all = new ArrayList<>(brokers);
        all.add(Offset.HERE);
        all.sort(Comparator.comparingLong(Offset::middle));
        Offset lower = all.get((all.size() - 1) / 2);
        Offset upper = all.get(all.size() / 2);
        return Math.abs(lower.middle()) <= Math.abs(upper.middle()) ? lower : upper;
    }
}
