package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import java.util.Comparator;

/** More members than queues. Each topic is shared out from the first member on, so the largest counts. */
final class IdleMembers implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        ConsumerConnection connected = group.connected().orElse(null);
        if (connected == null
                || group.isBroadcasting()
                || connected.consumeType() == ConsumeType.CONSUME_POP) {
            return;
        }
        group.routes().values().forEach(it -> it.neededFor(Kind.IDLE_MEMBERS, findings));
        long members =
                connected.connectionSet().stream()
                        .map(ClientConnection::clientId)
                        .distinct()
                        .count();
        if (group.subscriptions().keySet().stream().anyMatch(group::pops)) {
            return;
        }
        group.subscriptions().keySet().stream()
                .max(Comparator.comparingInt(group::readableQueues))
                .filter(
                        topic ->
                                group.readableQueues(topic) > 0
                                        && group.readableQueues(topic) < members)
                .ifPresent(topic -> findings.add(finding(group, topic, members)));
    }

    private static Finding.Builder finding(GroupFacts group, String topic, long members) {
        int queues = group.readableQueues(topic);
        int brokers = group.placements(topic).size();
        return Finding.of(Kind.IDLE_MEMBERS, Severity.NOTE, group.about().inTopic(topic))
                .count("members", members)
                .count("queues", queues)
                .count("idle", members - queues)
                .command(
                        "topicExpand",
                        "-t",
                        topic,
                        "-q",
                        Long.toString((members + brokers - 1) / brokers),
                        "--dryRun");
    }
}
