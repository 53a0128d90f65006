package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection.Arrivals;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Groups that have open dead letters: a warning while they arrive, then a note. A broker without states can't close any, so
 * only those of its last hour count.
 */
final class GrowingDeadLetters implements Check {
    /** After so long without another one, the cause may be over. */
    private static final long QUIET_MILLIS = Duration.ofMinutes(10).toMillis();

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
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
        openLetters(cluster)
                .forEach(
                        (group, open) -> {
                            if (!byTopic.containsKey(GroupName.deadLetterTopic(group))) {
                                findings.add(
                                        Finding.of(
                                                        Kind.OPEN_DEAD_LETTERS,
                                                        Severity.NOTE,
                                                        About.group(group))
                                                .count("open", open)
                                                .command(
                                                        "dlqList", "-g", group, "--state", "open"));
                            }
                        });
    }

    private static Map<String, Long> openLetters(ClusterSnapshot cluster) {
        return cluster.byName().stream()
                .flatMap(
                        members ->
                                members
                                        .get(0)
                                        .groups()
                                        .flatMap(Asked::answer)
                                        .flatMap(it -> it)
                                        .stream())
                .flatMap(List::stream)
                .filter(it -> it.deadLetters().hasStates() && it.deadLetters().open() > 0)
                .collect(
                        Collectors.groupingBy(
                                GroupSummary::group,
                                TreeMap::new,
                                Collectors.summingLong(it -> it.deadLetters().open())));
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
