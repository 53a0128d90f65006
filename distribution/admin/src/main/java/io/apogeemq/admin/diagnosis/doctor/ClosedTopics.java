package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClosedTopic;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Topics that had producers, and to which no route leads a message any more. Clients fail such sends by themselves, so no broker counts a refusal. */
final class ClosedTopics implements Check {
    /** A move closes its topic for a moment, which is no reason for an alarm. */
    private static final Duration PLANNED_PAUSE = Duration.ofMinutes(2);

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        cluster.masters()
                .forEach(it -> it.inspection().neededFor(Kind.TOPIC_NOT_WRITABLE, findings));
        for (ClosedTopic closed : cluster.closedTopics()) {
            BrokerFacts master = closed.master();
            BrokerInspection.Closed topic = closed.topic();
            boolean isPause =
                    closed.plan().isPresent() && topic.quietMillis() < PLANNED_PAUSE.toMillis();
            Finding.Builder finding =
                    Finding.of(
                                    Kind.TOPIC_NOT_WRITABLE,
                                    isPause ? Severity.NOTE : Severity.WARNING,
                                    master.about().inTopic(topic.topic()))
                            .names("brokers", closed.brokerNames())
                            .millis("quietMillis", topic.quietMillis());
            if (closed.plan().isPresent()) {
                findings.add(finding.planned(closed.plan().get()));
            } else if (ClosedTopic.isClosedByItsSettings(topic)) {
                findings.add(
                        finding.variant(topic.writeQueueNums() == 0 ? "queues" : "")
                                .command(opening(cluster, closed)));
            } else if (!cluster.closedClusters()
                    .contains(master.node().cluster())) { // or RefusedSends has reported it
                findings.add(ofBroker(finding, master));
            }
        }
    }

    private static String[] opening(ClusterSnapshot cluster, ClosedTopic closed) {
        BrokerNode master = closed.master().node();
        BrokerInspection.Closed topic = closed.topic();
        // With -c, a master that lacks the topic would get it.
        boolean isEverywhere =
                closed.brokerNames().size() > 1
                        && closed.brokerNames().containsAll(cluster.sets().in(master.cluster()));
        List<String> words = new ArrayList<>(List.of("updateTopic", "-t", topic.topic()));
        words.addAll(
                isEverywhere ? List.of("-c", master.cluster()) : List.of("-b", master.address()));
        if (topic.writeQueueNums() == 0) {
            words.addAll(List.of("-w", Integer.toString(Math.max(1, topic.readQueueNums()))));
        }
        words.addAll(List.of("-p", Integer.toString(topic.perm() | QueuePermission.WRITE)));
        return words.toArray(String[]::new);
    }

    private static Finding.Builder ofBroker(Finding.Builder finding, BrokerFacts master) {
        if (master.value(BrokerConfigKeys.BROKER_PERMISSION) instanceof Integer perm
                && !QueuePermission.isWritable(perm)) {
            return finding.variant("broker")
                    .command(
                            "updateBrokerConfig",
                            "-b",
                            master.node().address(),
                            "-k",
                            BrokerConfigKeys.BROKER_PERMISSION.name(),
                            "-v",
                            Integer.toString(perm | QueuePermission.WRITE));
        }
        return finding.variant("wiped").command("addWritePerm", "-b", master.node().brokerName());
    }
}
