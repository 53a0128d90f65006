package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.group.GroupName;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Topics on which an administrator has paused the group. */
final class Paused implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        SortedMap<String, List<String>> brokersByTopic = new TreeMap<>();
        for (BrokerView broker : group.brokers()) {
            broker.rules().neededFor(Kind.PAUSED, findings).stream()
                    .flatMap(it -> it.pausedTopics().stream())
                    .filter(group.routes()::containsKey)
                    .forEach(
                            topic ->
                                    brokersByTopic
                                            .computeIfAbsent(topic, it -> new ArrayList<>())
                                            .add(broker.node().brokerName()));
        }
        if (brokersByTopic.size() > 1) { // retries are paused and resumed with the topics
            brokersByTopic.remove(GroupName.retryTopic(group.name()));
        }
        brokersByTopic.forEach(
                (topic, brokers) ->
                        findings.add(
                                Finding.of(
                                                Kind.PAUSED,
                                                Severity.WARNING,
                                                group.about().inTopic(topic))
                                        .names("brokers", brokers)
                                        .count("behind", group.behind(topic))
                                        .command("resumeGroup", "-g", group.name(), "-t", topic)));
    }
}
