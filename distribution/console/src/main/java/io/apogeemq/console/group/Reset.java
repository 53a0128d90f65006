package io.apogeemq.console.group;

import static io.apogeemq.admin.operations.group.GroupReset.ALL_QUEUES;
import static io.apogeemq.admin.operations.group.GroupReset.NO_OFFSET;
import static io.apogeemq.admin.operations.group.GroupReset.TO_THE_END;

import io.apogeemq.admin.operations.group.GroupReset;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.console.group.ResetPages.Moves;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Moves a group in one topic. A preview yields a plan with an offset for each queue, and the reset
 * sets exactly these: messages that arrive in between are never skipped unseen.
 *
 * <p>Threads: confined to one request.
 */
final class Reset {

    private static final Pattern ENTRY = Pattern.compile("(.{1,255}):(\\d{1,9}):(\\d{1,18})");

    private final AdminClient admin;
    private final GroupReset reset;
    private final String group;
    private final String topic;
    private final Lineup masters;

    Reset(AdminClient admin, Roster roster, String group, String topic) {
        this.admin = admin;
        this.reset = new GroupReset(admin);
        this.group = group;
        this.topic = topic;
        this.masters = roster.of(topic).masters();
    }

    /** What a reset to this time would do now. */
    Moves preview(long millis) {
        var header =
                new ResetOffsetRequestHeader(topic, group, ALL_QUEUES, NO_OFFSET, millis, true);
        var answers = masters.ask(it -> reset.preview(it.address(), header)).requireAny();
        return Moves.of(
                topic,
                answers.values().stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparing(OffsetMove::queue))
                        .toList(),
                retries(),
                answers.problems());
    }

    /** {@code broker:queue:offset}, separated by commas. */
    static String plan(List<OffsetMove> moves) {
        return moves.stream()
                .map(it -> it.queue().brokerName() + ":" + it.queue().queueId() + ":" + it.offset())
                .collect(Collectors.joining(","));
    }

    /**
     * Changes nothing unless every broker accepts its part of the plan.
     *
     * @param isPartAccepted whether brokers of the topic may be left out
     */
    Moves apply(String plan, boolean isPartAccepted, boolean dropsRetries) {
        SortedMap<MessageQueue, Long> targets = parse(plan);
        targets.forEach((queue, offset) -> reset.preview(master(queue), header(queue, offset)));
        List<String> leftOut = new ArrayList<>(masters.wholeUnless(isPartAccepted).missing());
        for (BrokerNode broker : masters.brokers()) {
            if (targets.keySet().stream()
                    .noneMatch(it -> it.brokerName().equals(broker.brokerName()))) {
                leftOut.add("the plan has no queue of broker '" + broker.brokerName() + "'");
            }
        }
        if (!isPartAccepted && !leftOut.isEmpty()) {
            throw new HttpError(
                    409,
                    "nothing was done: " + leftOut.get(0) + "; preview again, or add partial=true");
        }

        List<OffsetMove> done = new ArrayList<>();
        try {
            targets.forEach(
                    (queue, offset) ->
                            done.addAll(reset.apply(master(queue), header(queue, offset))));
        } catch (MqException e) {
            throw new HttpError(
                    502,
                    "%d of %d queues were reset, then: %s; send the same plan again to finish"
                            .formatted(done.size(), targets.size(), e.getMessage()));
        }
        if (dropsRetries) {
            try {
                Stream.concat(
                                masters.addresses().stream(),
                                reset.othersWithRetries(group, masters.addresses()).stream())
                        .forEach(it -> admin.backlog().dropRetries(it, group, topic));
            } catch (MqException e) {
                throw new HttpError(
                        502, "the offsets are reset, but retries are left: " + e.getMessage());
            }
        }
        return Moves.of(topic, done, retries(), leftOut);
    }

    private OptionalLong retries() {
        return reset.retries(group, topic, masters.addresses(), true);
    }

    private ResetOffsetRequestHeader header(MessageQueue queue, long offset) {
        return new ResetOffsetRequestHeader(
                topic, group, queue.queueId(), offset, TO_THE_END, true);
    }

    private String master(MessageQueue queue) {
        Lineup one = masters.named(Set.of(queue.brokerName()));
        if (one.brokers().isEmpty()) {
            throw one.missing().isEmpty()
                    ? new HttpError(
                            404,
                            "plan: topic '"
                                    + topic
                                    + "' is on no broker '"
                                    + queue.brokerName()
                                    + "'")
                    : new HttpError(503, "nothing was done: " + one.missing().get(0));
        }
        return one.brokers().get(0).address();
    }

    private SortedMap<MessageQueue, Long> parse(String plan) {
        SortedMap<MessageQueue, Long> targets = new TreeMap<>();
        for (String entry : plan.split(",", -1)) {
            Matcher parts = ENTRY.matcher(entry);
            if (!parts.matches()) {
                throw new HttpError(
                        400,
                        "plan: '" + entry + "' must be broker:queue:offset, as a preview has it");
            }
            targets.put(
                    new MessageQueue(topic, parts.group(1), Integer.parseInt(parts.group(2))),
                    Long.parseLong(parts.group(3)));
        }
        return targets;
    }
}
