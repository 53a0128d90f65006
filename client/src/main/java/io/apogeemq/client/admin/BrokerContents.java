package io.apogeemq.client.admin;

import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ConsumeQueueEntries;
import io.apogeemq.remoting.protocol.admin.QueryConsumeQueueRequestHeader;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupList;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.remoting.protocol.offset.GetMaxOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.QueueHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.protocol.timer.TimerCheckpoint;
import io.apogeemq.remoting.protocol.topic.GetTopicConfigRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import io.apogeemq.remoting.protocol.topic.TopicStatsTable;
import io.apogeemq.remoting.protocol.topic.TopicSummaries;
import io.apogeemq.remoting.protocol.topic.TopicSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * What one broker has stored, master or slave, to compare it with another or copy it there. Threads and errors: see
 * {@link AdminClient}.
 */
public final class BrokerContents {
    private final AdminCalls calls;
    private final String address;
    private final CommandHeader ofTables;

    BrokerContents(AdminCalls calls, String address) {
        this(calls, address, CommandHeader.EMPTY);
    }

    private BrokerContents(AdminCalls calls, String address, CommandHeader ofTables) {
        this.ofTables = ofTables;
        this.calls = calls;
        this.address = address;
    }

    /** The same, but a user who may not list all topics, groups and offsets gets its own, and no refusal. */
    public BrokerContents visible() {
        return new BrokerContents(calls, address, OnlyVisible.HEADER);
    }

    /** The settings of all topics, by name. */
    public Map<String, TopicConfig> topics() {
        return topicTable().topics();
    }

    /** The same with the table's version and the mappings of static topics. */
    public TopicConfigTable topicTable() {
        return table("topics", RequestCode.GET_ALL_TOPIC_CONFIG).as(TopicConfigTable::fromJson);
    }

    /** The names that the broker reserves for its own topics. */
    public Set<String> systemTopics() {
        return Set.copyOf(
                table("system topics", RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER)
                        .as(TopicList.class)
                        .topicList());
    }

    /** The settings of one topic; empty if this broker does not have it. */
    public Optional<TopicConfig> topic(String topic) {
        try {
            var header = new GetTopicConfigRequestHeader(topic, false);
            Answer answer =
                    ask("settings of '" + topic + "'", RequestCode.GET_TOPIC_CONFIG, header);
            return Optional.of(TopicConfigJson.fromJson(answer.body()));
        } catch (BrokerRefusedException e) {
            if (e.code() == ResponseCode.TOPIC_NOT_EXIST) {
                return Optional.empty();
            }
            // unknown to 4.9, and a missing topic has no sure code
            return Optional.ofNullable(topics().get(topic));
        }
    }

    /** All topics that the user may see, at a glance. RocketMQ's brokers tell no messages and rates here. */
    public List<TopicSummary> topicSummaries() {
        List<TopicSummary> all = new ArrayList<>();
        try {
            while (true) {
                String after = all.isEmpty() ? "" : all.get(all.size() - 1).topic();
                var header = new GetLagRequestHeader("", "", "", after);
                var page =
                        ask("list of topics", RequestCode.LIST_TOPIC_SUMMARIES, header)
                                .as(TopicSummaries.class);
                all.addAll(page.topics());
                if (page.isComplete() || page.topics().isEmpty()) {
                    return List.copyOf(all);
                }
            }
        } catch (BrokerRefusedException e) {
            if (!e.isUnsupported()) {
                throw e;
            }
            return topics().values().stream()
                    .map(it -> TopicSummary.of(it, TopicSummary.UNKNOWN, 0))
                    .toList();
        }
    }

    /** The settings of all consumer groups, by name. */
    public Map<String, SubscriptionGroupConfig> groups() {
        return groupTable().groups();
    }

    /** The same with the table's version and the topics that a group may not read. */
    public SubscriptionGroupTable groupTable() {
        return table("groups", RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG)
                .as(SubscriptionGroupTable::fromJson);
    }

    /**
     * Creates or updates groups, all or none.
     *
     * @param groups their attributes are changes: {@code +name} sets, {@code -name} removes
     */
    public void updateGroups(List<SubscriptionGroupConfig> groups) {
        calls.ask(
                "creation of groups",
                address,
                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                new SubscriptionGroupList(groups).toJson());
    }

    /**
     * Creates or updates topics, all or none.
     *
     * @param topics their attributes are changes: {@code +name} sets, {@code -name} removes
     */
    public void updateTopics(List<TopicConfig> topics) {
        updateTopics(topics, false);
    }

    /** @param dropUnconsumed whether the change may hide or drop messages that a group has yet to consume */
    public void updateTopics(List<TopicConfig> topics, boolean dropUnconsumed) {
        calls.ask(
                "creation of topics",
                address,
                RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                dropUnconsumed ? out -> out.put("force", "true") : CommandHeader.EMPTY,
                new TopicConfigList(topics).toJson());
    }

    /** Throws what {@link #updateTopics} would throw for existing topics, and changes nothing. */
    public void previewTopics(List<TopicConfig> topics) {
        calls.ask(
                "the change of topics",
                address,
                RequestCode.PREVIEW_TOPIC_UPDATE,
                new TopicConfigList(topics).toJson());
    }

    /** Throws while a topic has unconsumed, delayed or undecided messages. */
    public void previewDeletion(String topic) {
        calls.ask(
                "deletion of topic '" + topic + "'",
                address,
                RequestCode.PREVIEW_TOPIC_DELETION,
                new TopicHeader(topic));
    }

    /**
     * Throws if a {@code fileReservedTime} would drop unconsumed messages, and changes nothing.
     *
     * @param value empty for the removal of the stored value
     */
    public void previewRetention(String value) {
        calls.ask(
                "the change of fileReservedTime",
                address,
                RequestCode.PREVIEW_RETENTION,
                out -> out.put("value", value));
    }

    /** Committed offsets by {@code topic@group} and queue id. */
    public Map<String, SortedMap<Integer, Long>> consumerOffsets() {
        return offsetTable().offsetTable();
    }

    /** The same with the table's version. */
    public ConsumerOffsetTable offsetTable() {
        return table("consumer offsets", RequestCode.GET_ALL_CONSUMER_OFFSET)
                .as(ConsumerOffsetTable::fromJson);
    }

    /** Sets the committed offset of a group on this broker only. */
    public void commit(String group, String topic, int queueId, long queueOffset) {
        ask(
                "change of an offset",
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader(group, topic, queueId, queueOffset));
    }

    /** Queue offset of the next delivery of each delay level. */
    public SortedMap<Integer, Long> delayOffsets() {
        return table("delay progress", RequestCode.GET_ALL_DELAY_OFFSET)
                .as(DelayOffsetTable.class)
                .offsetTable();
    }

    /** How far timers are delivered. */
    public TimerCheckpoint timerProgress() {
        return table("timer progress", RequestCode.GET_TIMER_CHECK_POINT).as(TimerCheckpoint::read);
    }

    /** How many timers for a topic Apache's broker counts. Ours counts none here. */
    public long timersOf(String topic) {
        return WireJson.object(table("counts of timers", RequestCode.GET_TIMER_METRICS).body())
                .objectOrEmpty("timingCount")
                .objectOrEmpty(topic)
                .longOr("count", 0);
    }

    /** How many light queues and lite topics it has. Only Apache's 5.5 tells that. */
    public long lightQueueCount() {
        return WireJson.object(table("light queues", RequestCode.GET_BROKER_LITE_INFO).body())
                .requireLong("currentLmqNum");
    }

    /** The next messages of a queue, also of an internal topic. */
    public PulledMessages pull(String topic, int queueId, long queueOffset) {
        var queue = new MessageQueue(topic, address, queueId);
        return new TopicReader(calls, queue, GroupName.TOOLS_CONSUMER, address)
                .pull(queue, queueOffset, TopicReader.PULL_BATCH);
    }

    /** Queue offset of the oldest message. */
    public long minOffset(String topic, int queueId) {
        return ask(
                        "start of a queue of '" + topic + "'",
                        RequestCode.GET_MIN_OFFSET,
                        new QueueHeader(topic, queueId))
                .fields()
                .requireLong("offset");
    }

    /** The offsets of the queues of a topic. */
    public SortedMap<MessageQueue, TopicOffset> queues(String topic) {
        Answer answer =
                ask(
                        "queues of '" + topic + "'",
                        RequestCode.GET_TOPIC_STATS_INFO,
                        new TopicHeader(topic));
        return answer.as(TopicStatsTable.class).offsetTable();
    }

    /** Queue offset that the next message will get. */
    public long nextOffset(String topic, int queueId) {
        return endOf(topic, queueId, false);
    }

    /** Queue offset behind the last message that consumers can read. */
    public long maxOffset(String topic, int queueId) {
        return endOf(topic, queueId, true);
    }

    private long endOf(String topic, int queueId, boolean committed) {
        return ask(
                        "end of a queue of '" + topic + "'",
                        RequestCode.GET_MAX_OFFSET,
                        new GetMaxOffsetRequestHeader(topic, queueId, committed))
                .fields()
                .requireLong("offset");
    }

    /** Entries of a ConsumeQueue. */
    public ConsumeQueueEntries entries(QueryConsumeQueueRequestHeader range) {
        return ask(
                        "entries of a queue of '" + range.topic() + "'",
                        RequestCode.QUERY_CONSUME_QUEUE,
                        range)
                .as(ConsumeQueueEntries.class);
    }

    /** The bytes of the record that starts at an offset of the log. */
    public byte[] record(long physicalOffset) {
        return ask(
                        "record at " + physicalOffset,
                        RequestCode.VIEW_MESSAGE_BY_ID,
                        new ViewMessageRequestHeader("", physicalOffset).asStored())
                .body();
    }

    private Answer table(String subject, int code) {
        return ask(subject, code, ofTables);
    }

    private Answer ask(String subject, int code, CommandHeader header) {
        return calls.ask("the " + subject + " of broker '" + address + "'", address, code, header);
    }
}
