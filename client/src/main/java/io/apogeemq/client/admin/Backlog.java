package io.apogeemq.client.admin;

import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.admin.ConsumeStats;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.admin.SkipMessageRequestHeader;
import io.apogeemq.remoting.protocol.lag.CloneGroupOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.lag.GroupSummaries;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import io.apogeemq.remoting.protocol.lag.OffsetMoves;
import io.apogeemq.remoting.protocol.lag.QueueLag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far groups are behind, and how to move them. RocketMQ's brokers tell only
 * offsets: the figures that don't follow from those are unknown, and there are no previews.
 *
 * <p>Threads and errors: see {@link AdminClient}.
 */
public final class Backlog {
    private static final Comparator<TopicLag> ORDER =
            Comparator.comparing(TopicLag::group)
                    .thenComparing(TopicLag::topic)
                    .thenComparing(TopicLag::brokerName);

    private final AdminCalls calls;
    private final Cluster cluster;
    private final Topics topics;
    private final Groups groups;

    Backlog(AdminCalls calls, Cluster cluster, Topics topics, Groups groups) {
        this.calls = calls;
        this.cluster = cluster;
        this.topics = topics;
        this.groups = groups;
    }

    /** The lag of a group in all its topics. */
    public LagReport ofGroup(String group) {
        return collect(groups.brokerAddresses(named(group)), group, "");
    }

    /** The lag of a group in one topic, even if it has never consumed from it. */
    public LagReport ofGroup(String group, String topic) {
        return collect(topics.addresses(topic, Optional.empty()), named(group), topic);
    }

    /** The lag of a group on the brokers of one cluster. */
    public LagReport ofGroupInCluster(String group, String clusterName) {
        return collect(Groups.onePerName(cluster.brokers(clusterName)), named(group), "");
    }

    /** A broker would answer with the lag of all groups. */
    private static String named(String group) {
        if (group.isEmpty()) {
            throw new ClientConfigException(
                    "the group is empty; name one, or use onBroker for all");
        }
        return group;
    }

    /** The lag of all groups with offsets on one broker. */
    public List<TopicLag> onBroker(String brokerAddress) {
        return onBroker(brokerAddress, "", "");
    }

    /** The lag on one broker; an empty group or topic stands for all. */
    public List<TopicLag> onBroker(String brokerAddress, String group, String topic) {
        return collect(List.of(brokerAddress), group, topic).topics();
    }

    /**
     * The lag of all groups on one broker, which may leave out the single queues. That costs it much less.
     * RocketMQ's brokers refuse this.
     */
    public List<TopicLag> sumsOnBroker(String brokerAddress) {
        return pages(brokerAddress, new GetLagRequestHeader("", "", "", "", true)).stream()
                .flatMap(it -> it.topics().stream())
                .toList();
    }

    /**
     * All groups of applications on one broker, by name.
     *
     * @return empty if the broker has no such list, like RocketMQ's
     */
    public Optional<List<GroupSummary>> summaries(String brokerAddress) {
        return AdminCalls.ifSupported(() -> allSummaries(brokerAddress));
    }

    private List<GroupSummary> allSummaries(String brokerAddress) {
        List<GroupSummary> all = new ArrayList<>();
        while (true) {
            String after = all.isEmpty() ? "" : all.get(all.size() - 1).group();
            var page =
                    calls.ask(
                                    "the list of groups",
                                    brokerAddress,
                                    RequestCode.LIST_GROUP_SUMMARIES,
                                    new GetLagRequestHeader("", "", after, ""))
                            .as(GroupSummaries.class);
            all.addAll(page.groups());
            if (page.isComplete() || page.groups().isEmpty()) {
                return List.copyOf(all);
            }
        }
    }

    private LagReport collect(List<String> addresses, String group, String topic) {
        List<LagReport> parts = new ArrayList<>();
        for (String address : addresses) {
            parts.addAll(
                    AdminCalls.ifSupported(
                                    () -> pages(address, GetLagRequestHeader.of(group, topic)))
                            .orElseGet(() -> fromOffsets(address, group, topic)));
        }
        return new LagReport(
                parts.stream().flatMap(part -> part.topics().stream()).sorted(ORDER).toList(),
                parts.stream().mapToDouble(LagReport::consumeTps).sum(),
                true);
    }

    private List<LagReport> pages(String address, GetLagRequestHeader first) {
        String what = first.group().isEmpty() ? "all groups" : "group '" + first.group() + "'";
        List<LagReport> pages = new ArrayList<>();
        for (GetLagRequestHeader next = first; ; ) {
            var page =
                    calls.ask("the lag of " + what, address, RequestCode.GET_LAG, next)
                            .as(LagReport.class);
            pages.add(page);
            if (page.isComplete() || page.topics().isEmpty()) {
                return pages;
            }
            next = first.after(page.topics().get(page.topics().size() - 1));
        }
    }

    private List<LagReport> fromOffsets(String address, String group, String topic) {
        if (!group.isEmpty()) {
            return List.of(fromOffsets(group, groups.progressOn(address, group, topic), topic));
        }
        List<LagReport> parts = new ArrayList<>();
        groups.progressOnBroker(address, false)
                .consumeStatsList()
                .forEach(
                        (name, all) ->
                                all.forEach(stats -> parts.add(fromOffsets(name, stats, topic))));
        return parts;
    }

    private static LagReport fromOffsets(String group, ConsumeStats stats, String wantedTopic) {
        SortedMap<MessageQueue, List<QueueLag>> byFirstQueue = new TreeMap<>();
        stats.offsetTable()
                .forEach(
                        (queue, progress) ->
                                byFirstQueue
                                        .computeIfAbsent(
                                                new MessageQueue(
                                                        queue.topic(), queue.brokerName(), 0),
                                                first -> new ArrayList<>())
                                        .add(
                                                new QueueLag(
                                                        queue.queueId(),
                                                        progress,
                                                        Lag.of(progress))));
        List<TopicLag> rows = new ArrayList<>();
        byFirstQueue.forEach(
                (first, queues) -> {
                    Lag sum = Lag.sum(queues.stream().map(QueueLag::lag));
                    rows.add(
                            new TopicLag(
                                    group,
                                    first.topic(),
                                    first.brokerName(),
                                    sum,
                                    queues,
                                    false,
                                    false,
                                    false));
                });
        rows.removeIf(row -> !wantedTopic.isEmpty() && !row.topic().equals(wantedTopic));
        return new LagReport(rows, stats.consumeTps(), true);
    }

    /** Resets the offsets of a group on one broker; connected members continue from there. */
    public List<OffsetMove> reset(String brokerAddress, ResetOffsetRequestHeader target) {
        String what = "the reset of group '" + target.group() + "'";
        return moves(
                calls.ask(what, brokerAddress, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, target)
                        .body());
    }

    /** Moves a group past one message, if it still stands where the request says. */
    public void skip(String brokerAddress, SkipMessageRequestHeader skip) {
        String what = "skipping a message for group '" + skip.group() + "'";
        calls.ask(what, brokerAddress, RequestCode.SKIP_MESSAGE, skip);
    }

    /** Drops the retries that a group has of one topic on a broker. RocketMQ's brokers refuse this. */
    public void dropRetries(String brokerAddress, String group, String topic) {
        calls.withTimeout(Duration.ofMinutes(2)) // the broker reads all retries that are due
                .ask(
                        "dropping the retries of group '" + group + "'",
                        brokerAddress,
                        RequestCode.DROP_RETRIES,
                        new ResetOffsetRequestHeader(topic, group, -1, -1, -1, true));
    }

    /** What {@link #reset} would do now. */
    public List<OffsetMove> previewReset(String brokerAddress, ResetOffsetRequestHeader target) {
        return preview(target.group(), brokerAddress, RequestCode.PREVIEW_RESET_OFFSET, target);
    }

    /**
     * Gives a group the offsets of another on one broker; connected members continue from there.
     *
     * @return empty if the broker does not tell what it did, like RocketMQ's
     */
    public Optional<List<OffsetMove>> cloneOffsets(
            String brokerAddress, CloneGroupOffsetRequestHeader clone) {
        String what = "the copy of offsets to group '" + clone.destGroup() + "'";
        byte[] body = calls.ask(what, brokerAddress, RequestCode.CLONE_GROUP_OFFSET, clone).body();
        return body.length == 0 ? Optional.empty() : Optional.of(moves(body));
    }

    /** What {@link #cloneOffsets} would do now. */
    public List<OffsetMove> previewClone(
            String brokerAddress, CloneGroupOffsetRequestHeader clone) {
        return preview(clone.destGroup(), brokerAddress, RequestCode.PREVIEW_CLONE_OFFSET, clone);
    }

    private List<OffsetMove> preview(String group, String address, int code, CommandHeader header) {
        String what = "the preview for group '" + group + "'";
        try {
            return moves(calls.ask(what, address, code, header).body());
        } catch (BrokerRefusedException e) {
            if (e.isUnsupported()) {
                throw new BrokerRefusedException(
                        what,
                        address,
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        "this broker has no previews; nothing was changed");
            }
            throw e;
        }
    }

    private static List<OffsetMove> moves(byte[] body) {
        return OffsetMoves.fromJson(body).moves();
    }
}
