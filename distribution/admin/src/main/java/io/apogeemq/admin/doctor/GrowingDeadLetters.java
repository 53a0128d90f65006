package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection.Arrivals;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Groups that have given up messages in the last hour. Older dead letters are no finding. */
final class GrowingDeadLetters implements Check {
    /** After so long without another one, the cause may be over. */
    private static final long QUIET_MILLIS = Duration.ofMinutes(10).toMillis();

    @Override
    public void run(ClusterFacts cluster, Findings findings) {
        Map<String, Arrivals> byTopic = new HashMap<>();
        for (List<BrokerFacts> members : cluster.byName()) {
            members.get(0).inspection().neededFor(Kind.DEAD_LETTERS_GROWING, findings).stream()
                    .flatMap(it -> it.givenUp().stream())
                    .filter(it -> TopicName.isDeadLetter(it.topic()))
                    .forEach(it -> byTopic.merge(it.topic(), it, GrowingDeadLetters::sum));
        }
        byTopic.values().stream()
                .sorted(
                        Comparator.comparingLong(Arrivals::inHour)
                                .reversed()
                                .thenComparing(Arrivals::topic))
                .forEach(it -> findings.add(finding(it)));
    }

    static Severity severity(Arrivals arrivals) {
        return arrivals.quietMillis() < QUIET_MILLIS ? Severity.WARNING : Severity.NOTE;
    }

    private static Arrivals sum(Arrivals one, Arrivals other) {
        return new Arrivals(
                one.topic(),
                one.inHour() + other.inHour(),
                one.stored() + other.stored(),
                Math.min(one.quietMillis(), other.quietMillis()));
    }

    private static Finding.Builder finding(Arrivals letters) {
        String group = letters.topic().substring(TopicName.DEAD_LETTER_PREFIX.length());
        return Finding.of(Kind.DEAD_LETTERS_GROWING, severity(letters), About.group(group))
                .count("inHour", letters.inHour())
                .count("stored", letters.stored())
                .millis("quietMillis", letters.quietMillis())
                .command("dlqList", "-g", group);
    }
}
