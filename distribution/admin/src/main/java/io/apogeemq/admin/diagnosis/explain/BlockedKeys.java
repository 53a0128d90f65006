package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.inspect.GroupInspection.HeldKey;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;

/** In a group that is ordered by key: messages that hold up their key, and may come to fill the look-ahead. */
final class BlockedKeys implements Check {
    @Override
    public void run(GroupFacts group, Findings findings) {
        for (BrokerView broker : group.brokers()) {
            blocked(group, broker).forEach(it -> findings.add(finding(group, broker, it)));
        }
    }

    /** Whether a finding of this check tells why the queue stands still. */
    static boolean explains(GroupFacts group, StalledQueue stalled) {
        return blocked(group, stalled.broker())
                .anyMatch(
                        it ->
                                it.topic().equals(stalled.queue().topic())
                                        && it.queueId() == stalled.queue().queueId());
    }

    private static Stream<HeldKey> blocked(GroupFacts group, BrokerView broker) {
        return broker.inspection().answer().stream()
                .flatMap(it -> it.heldKeys().stream())
                .filter(
                        it ->
                                it.heldMillis() >= group.patienceMillis()
                                        && !broker.forbids(it.topic()));
    }

    private static Finding.Builder finding(GroupFacts group, BrokerView broker, HeldKey held) {
        var queue = new MessageQueue(held.topic(), broker.node().brokerName(), held.queueId());
        return Finding.of(
                        Kind.BLOCKED_KEY,
                        held.isLookAheadFull() ? Severity.CRITICAL : Severity.WARNING,
                        group.about(broker).inTopic(held.topic()))
                .variant(held.isLookAheadFull() ? "full" : "")
                .text("key", held.key())
                .text("holder", held.holder().isEmpty() ? "?" : held.holder())
                .text(
                        "since",
                        Instant.ofEpochMilli(held.sinceMillis())
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString())
                .position("queueId", held.queueId())
                .position("queueOffset", held.queueOffset())
                .millis("heldMillis", held.heldMillis())
                .count("attempts", held.attempts())
                .count("waiting", held.waiting())
                .command(BlockedQueues.onMessage(queue, held.queueOffset(), "queryMsgByOffset"));
    }
}
