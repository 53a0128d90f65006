package io.apogeemq.admin.operations.group;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Previews and makes a reset of one group in one topic. RocketMQ's brokers have no previews, so
 * theirs are computed here.
 *
 * <p>RocketMQ 4 ignores the queue and the offset of a reset request, and would move all queues. So
 * does RocketMQ 5 without {@code useServerSideResetOffset}. There the offset of a single queue is
 * committed instead, which holds only while the group has no members.
 *
 * <p>Threads: one at a time for each broker.
 */
public final class GroupReset {
    public static final int ALL_QUEUES = -1;
    public static final int NO_OFFSET = -1;
    public static final int TO_THE_END = -1; // exact, unlike a time when clocks differ

    private record Offsets(
            Map<MessageQueue, TopicOffset> ranges,
            Map<Integer, Long> committed,
            boolean isServerSide) {}

    private final AdminClient admin;
    private final Map<String, Offsets> withoutPreviews = new ConcurrentHashMap<>(); // by address

    public GroupReset(AdminClient admin) {
        this.admin = admin;
    }

    /** What {@link #apply} would do now. It fails where that would be refused. */
    public List<OffsetMove> preview(String address, ResetOffsetRequestHeader reset) {
        try {
            return admin.backlog().previewReset(address, reset);
        } catch (BrokerRefusedException e) {
            if (!e.isUnsupported()) {
                throw e;
            }
        }
        Offsets known = withoutPreviews.computeIfAbsent(address, it -> read(it, reset));
        if (reset.queueId() == ALL_QUEUES) {
            return known.ranges.keySet().stream().map(it -> move(known, it, reset)).toList();
        }
        if (!known.isServerSide && admin.groups().members(address, reset.group()).isPresent()) {
            throw new GroupConflict(
                    "broker "
                            + address
                            + " can't move a running group to exact offsets, so nothing was changed; stop its members, or reset all queues with 'mqadmin resetOffsetByTime'");
        }
        String lack = "has no such offset in queue " + reset.queueId();
        return List.of(
                known.ranges.keySet().stream()
                        .filter(it -> it.queueId() == reset.queueId())
                        .map(it -> move(known, it, reset))
                        .filter(it -> reset.offset() == NO_OFFSET || reset.offset() == it.offset())
                        .findAny()
                        .orElseThrow(() -> refusal(address, lack)));
    }

    public List<OffsetMove> apply(String address, ResetOffsetRequestHeader reset) {
        if (reset.queueId() == ALL_QUEUES) {
            return admin.backlog().reset(address, reset);
        }
        Asked<List<OffsetMove>> preview = Asked.of(address, () -> preview(address, reset));
        Offsets known = withoutPreviews.get(address);
        if (known == null && (preview.failure().isEmpty() || preview.isDenied())) {
            return admin.backlog().reset(address, reset); // it needs other rights than its preview
        }
        List<OffsetMove> moves = preview.answer().orElseThrow(preview.failure()::get);
        if (known.isServerSide) {
            admin.backlog().reset(address, reset);
        } else {
            admin.cluster()
                    .contents(address)
                    .commit(reset.group(), reset.topic(), reset.queueId(), moves.get(0).offset());
        }
        return moves;
    }

    /** The masters beside these that may have retries of the group, for example because its topic has moved away. */
    public List<String> othersWithRetries(String group, List<String> known) {
        return admin.topics().findRoute(GroupName.retryTopic(group)).stream()
                .flatMap(it -> it.brokerDatas().stream())
                .flatMap(it -> it.masterAddress().stream())
                .filter(it -> !known.contains(it))
                .toList();
    }

    /** The retries that a reset leaves. If the group pulls, those of its other topics count too. Empty if a broker does not tell. */
    public OptionalLong retries(
            String group, String topic, List<String> masters, boolean asksOthers) {
        List<TopicLag> rows = new ArrayList<>();
        try {
            Stream.concat(
                            masters.stream(),
                            asksOthers
                                    ? othersWithRetries(group, masters).stream()
                                    : Stream.empty())
                    .forEach(it -> rows.addAll(admin.backlog().onBroker(it, group, "")));
        } catch (MqException e) {
            return OptionalLong.empty();
        }
        if (rows.stream().anyMatch(it -> it.lag().waitingRetries().isEmpty())) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(
                rows.stream()
                        .filter(it -> !it.topic().equals(topic))
                        .filter(
                                it ->
                                        it.topic().equals(GroupName.retryTopic(group))
                                                || TopicMark.poppedTopic(group, it.topic())
                                                        .equals(topic))
                        .mapToLong(it -> it.lag().unconsumed())
                        .sum());
    }

    private Offsets read(String address, ResetOffsetRequestHeader reset) {
        BrokerContents contents = admin.cluster().contents(address);
        if (!contents.groups().containsKey(reset.group())) { // a question would create it
            throw refusal(address, "knows no group '" + reset.group() + "'");
        }
        Map<Integer, Long> committed = new HashMap<>();
        for (TopicLag lag : admin.backlog().onBroker(address, reset.group(), reset.topic())) {
            lag.queues().forEach(it -> committed.put(it.queueId(), it.progress().consumerOffset()));
        }

        String setting = admin.cluster().visibleConfig(address).get("useServerSideResetOffset");
        return new Offsets(
                contents.queues(reset.topic()), committed, Boolean.parseBoolean(setting));
    }

    private OffsetMove move(Offsets known, MessageQueue queue, ResetOffsetRequestHeader reset) {
        TopicOffset range = known.ranges.get(queue);
        long from = known.committed.getOrDefault(queue.queueId(), range.minOffset());
        long offset = reset.offset();
        if (offset == NO_OFFSET) {
            offset =
                    reset.timestamp() == TO_THE_END
                            ? range.maxOffset()
                            : admin.reader(reset.topic()).offsetAt(queue, reset.timestamp());
            offset = reset.force() || known.isServerSide ? offset : Math.min(offset, from);
        }
        offset = Math.max(range.minOffset(), Math.min(offset, range.maxOffset()));
        long distance = offset - Math.max(from, range.minOffset());
        return new OffsetMove(
                queue,
                OptionalLong.of(from),
                offset,
                OptionalLong.of(Math.max(0, distance)),
                OptionalLong.of(Math.max(0, -distance)));
    }

    private static MqException refusal(String address, String why) {
        return new MqException(ErrorCategory.CALLER, "broker " + address + " " + why);
    }
}
