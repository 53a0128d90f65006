package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.topic.MessageQueue;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Messages that a member has taken and does not finish. */
final class BlockedQueues implements Check {
    /** With so many of its queues blocked, the member is the suspect rather than a message. */
    private static final int MANY_QUEUES = 3;

    @Override
    public void run(GroupFacts group, Findings findings) {
        if (group.isBroadcasting()) {
            return;
        }
        group.brokers().forEach(it -> it.inspectionOfBacklog(Kind.BLOCKED_QUEUE, findings));
        if (group.stalls().stream().anyMatch(it -> it.cause() == StalledQueue.Cause.UNKNOWN)) {
            group.reports().values().forEach(it -> it.neededFor(Kind.BLOCKED_QUEUE, findings));
        }
        group.stalls().stream()
                .filter(it -> it.cause() == StalledQueue.Cause.BLOCKED)
                .collect(
                        Collectors.groupingBy(
                                it -> it.holder().orElseThrow().clientId(),
                                TreeMap::new,
                                Collectors.toList()))
                .values()
                .forEach(
                        queues -> {
                            if (queues.size() >= MANY_QUEUES) {
                                findings.add(wholeMember(group, queues));
                            } else {
                                queues.forEach(it -> findings.add(skippable(group, it)));
                            }
                        });
        group.stalls().stream()
                .filter(it -> it.cause() == StalledQueue.Cause.LEASED)
                .filter(it -> !BlockedKeys.explains(group, it))
                .forEach(it -> findings.add(leased(group, it)));
    }

    private static Finding.Builder skippable(GroupFacts group, StalledQueue blocked) {
        long offset = blocked.holder().orElseThrow().queueOffset();
        return finding(group, blocked)
                .alternative(onMessage(blocked.queue(), offset, "skipMessage", "-g", group.name()));
    }

    private static Finding.Builder leased(GroupFacts group, StalledQueue blocked) {
        MessageQueue queue = blocked.queue();
        long offset = blocked.stall().queueOffset();
        return Finding.of(
                        Kind.BLOCKED_QUEUE,
                        Severity.WARNING,
                        group.about(blocked.broker()).inTopic(queue.topic()))
                .variant("leased")
                .position("queueId", queue.queueId())
                .position("queueOffset", offset)
                .millis("stalledMillis", blocked.stall().millis())
                .count("behind", blocked.behind())
                .command(onMessage(queue, offset, "queryMsgByOffset"));
    }

    /** Completes a command with the options that name a message by its place. */
    static String[] onMessage(MessageQueue queue, long offset, String... command) {
        Stream<Object> place =
                Stream.of(
                        "-t",
                        queue.topic(),
                        "-b",
                        queue.brokerName(),
                        "-i",
                        queue.queueId(),
                        "-o",
                        offset);
        return Stream.concat(Stream.of(command), place.map(String::valueOf)).toArray(String[]::new);
    }

    private static Finding.Builder wholeMember(GroupFacts group, List<StalledQueue> queues) {
        String clientId = queues.get(0).holder().orElseThrow().clientId();
        return finding(group, queues.get(0))
                .variant("member")
                .count("queues", queues.size())
                .command("consumerStatus", "-g", group.name(), "-i", clientId, "-s");
    }

    private static Finding.Builder finding(GroupFacts group, StalledQueue blocked) {
        StalledQueue.Holder holder = blocked.holder().orElseThrow();
        String topic = blocked.queue().topic();
        Finding.Builder finding =
                Finding.of(
                                Kind.BLOCKED_QUEUE,
                                holder.isOrderly() ? Severity.CRITICAL : Severity.WARNING,
                                group.about(blocked.broker()).inTopic(topic))
                        .variant(holder.isOrderly() ? "orderly" : "")
                        .text("clientId", holder.clientId())
                        .position("queueId", blocked.queue().queueId())
                        .position("queueOffset", holder.queueOffset())
                        .position("nextOffset", holder.queueOffset() + 1)
                        .millis("stalledMillis", blocked.stall().millis())
                        .count("behind", blocked.behind());
        blocked.message()
                .ifPresent(
                        message ->
                                finding.text("msgId", message.msgId())
                                        .text("offsetMsgId", message.offsetMsgId())
                                        .command(
                                                "queryMsgById",
                                                "-t",
                                                topic,
                                                "-i",
                                                message.offsetMsgId()));
        return finding;
    }
}
