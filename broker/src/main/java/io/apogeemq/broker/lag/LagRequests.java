package io.apogeemq.broker.lag;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.ShownOffsets;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Sight;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.BrokerConsumeStats;
import io.apogeemq.remoting.protocol.admin.ConsumeStats;
import io.apogeemq.remoting.protocol.admin.GetBrokerConsumeStatsRequestHeader;
import io.apogeemq.remoting.protocol.admin.GetConsumeStatsRequestHeader;
import io.apogeemq.remoting.protocol.admin.QueueProgress;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.QueueLag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.server.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Answers with what the {@link LagCalculator} finds: in full (GET_LAG, 30050), or as the offsets that
 * RocketMQ's tools ask for, of one group (208) or of all (317).
 *
 * <p>Threads: the admin executor.
 */
final class LagRequests {
    /** A page has whole topics, so a larger one gets a page of its own. */
    private static final int QUEUES_PER_PAGE = 2_000;

    private static final int ROW_BYTES = 120; // of JSON in 208 and 317, beside the names

    private final LagCalculator calculator;
    private final ConsumerOffsets offsets;
    private final TopicConfigs topics;
    private final Core core;
    private final Progress progress;
    private final BrokerStats stats;
    private final BrokerIdentity identity;

    LagRequests(Core core, LagCalculator calculator) {
        this.calculator = calculator;
        this.offsets = core.offsets().committed();
        this.topics = core.topics().configs();
        this.core = core;
        this.progress = core.progress();
        this.stats = core.stats().counters();
        this.identity = core.host().identity();
    }

    /** Handles GET_LAG. */
    void lag(RemotingCommand request, Reply reply) {
        reply.succeedWith(
                page(request.fields().as(GetLagRequestHeader.class), reply.rights().sight()));
    }

    private LagReport page(GetLagRequestHeader asked, Sight sight) {
        SortedSet<String> groups = wantedGroups(asked);
        LagCalculator.Reading reading = calculator.read(asked.isBrief());
        List<TopicLag> rows = new ArrayList<>();
        double consumeTps = 0;
        int queues = 0;
        for (String group : groups.tailSet(asked.afterGroup())) {
            if (!sight.hasGroup(group)) {
                continue;
            }
            for (TopicConfig topic : existing(wantedTopics(asked, group))) {
                queues += Math.max(1, topic.readQueueNums());
                if (queues > QUEUES_PER_PAGE && !rows.isEmpty()) {
                    return new LagReport(rows, consumeTps, false);
                }
                TopicLag row = reading.of(group, topic);
                if (!asked.topic().isEmpty() || isWorthListing(row)) {
                    rows.add(asked.isBrief() && !row.isFiltered() ? row.withoutQueues() : row);
                    consumeTps += stats.consumeRate(group, row.topic());
                }
            }
        }
        return new LagReport(rows, consumeTps, true);
    }

    private SortedSet<String> wantedGroups(GetLagRequestHeader asked) {
        if (!asked.group().isEmpty()) {
            return new TreeSet<>(List.of(asked.group()));
        }
        // Retries wait before their group has an offset in their topic.
        return asked.topic().isEmpty() || TopicName.isRetry(asked.topic())
                ? progress.groups()
                : progress.readersOf(asked.topic());
    }

    private SortedSet<String> wantedTopics(GetLagRequestHeader asked, String group) {
        SortedSet<String> wanted = calculator.topicsOf(group);
        wanted.add(GroupName.retryTopic(group)); // retries wait before there is an offset
        if (!asked.topic().isEmpty()) {
            if (!asked.group().isEmpty()) {
                wanted.add(asked.topic());
            }
            wanted.retainAll(List.of(asked.topic()));
        }
        if (group.equals(asked.afterGroup())) {
            wanted.removeIf(topic -> topic.compareTo(asked.afterTopic()) <= 0);
        }
        return wanted;
    }

    /** Every group that has connected has a retry topic, even if it has never consumed. */
    private boolean isWorthListing(TopicLag row) {
        Lag lag = row.lag();
        return offsets.queueIdBound(row.group(), row.topic()) > 0
                || progress.of(row.group(), row.topic()).isSummed()
                || lag.behind() > 0
                || lag.waitingRetries().orElse(1) > 0;
    }

    /** Handles GET_CONSUME_STATS. */
    void consumeStats(RemotingCommand request, Reply reply) {
        var header = request.fields().as(GetConsumeStatsRequestHeader.class);
        String group = header.consumerGroup();
        SortedMap<MessageQueue, QueueProgress> table = new TreeMap<>();
        Map<ShownOffsets.Shown, Long> firstOpen = new HashMap<>();
        double consumeTps = 0;
        long answerBytes = 0;
        for (TopicConfig topic : wantedTopics(header)) {
            answerBytes = withRowsOf(topic, answerBytes);
            QueueCounts counts = countsOf(group, topic);
            for (int id = 0; id < counts.queues(); id++) {
                long first = counts.firstOpen(id); // before the group can move on
                QueueProgress shown = counts.statistics(id);
                table.put(new MessageQueue(topic.topicName(), identity.brokerName(), id), shown);
                if (first < shown.consumerOffset()) {
                    firstOpen.put(
                            new ShownOffsets.Shown(topic.topicName(), id, shown.consumerOffset()),
                            first);
                }
            }
            consumeTps += stats.consumeRate(group, topic.topicName());
        }
        core.offsets().shown().note(reply.connection(), group, firstOpen);
        reply.succeedWith(new ConsumeStats(table, consumeTps));
    }

    /** A name without settings of its own is only shown if it is asked for: a group may have a million. */
    private List<TopicConfig> wantedTopics(GetConsumeStatsRequestHeader header) {
        if (!header.topic().isEmpty()) {
            return core.topics().findReadable(header.topic()).stream().toList();
        }
        return existing(
                header.topicList().isEmpty()
                        ? calculator.topicsOf(header.consumerGroup())
                        : List.of(header.topicList().split(";")));
    }

    /** Handles GET_BROKER_CONSUME_STATS: all groups with offsets. */
    void consumeStatsOfAll(RemotingCommand request, Reply reply) {
        boolean onlyOrdered =
                request.fields().as(GetBrokerConsumeStatsRequestHeader.class).ordered();
        Map<String, List<ConsumeStats>> byGroup = new TreeMap<>();
        List<Lag> sums = new ArrayList<>();
        long answerBytes = 0;
        for (String group : progress.groups()) {
            for (TopicConfig topic : existing(progress.topicsOf(group))) {
                if (topic.order() || !onlyOrdered) {
                    answerBytes = withRowsOf(topic, answerBytes);
                    var queues = statistics(group, topic);
                    double tps = stats.consumeRate(group, topic.topicName());
                    byGroup.computeIfAbsent(group, name -> new ArrayList<>())
                            .add(new ConsumeStats(queues, tps));
                    sums.add(
                            Lag.sum(countsOf(group, topic).lags(true).stream().map(QueueLag::lag)));
                }
            }
        }
        Lag total = Lag.sum(sums.stream());
        reply.succeedWith(
                new BrokerConsumeStats(
                        identity.address(), total.behind(), total.inFlight(), byGroup));
    }

    private List<TopicConfig> existing(Collection<String> names) {
        return names.stream().flatMap(name -> topics.find(name).stream()).toList();
    }

    /** The size of an answer with one more topic; refuses what is too large for a frame, and for the heap. */
    private long withRowsOf(TopicConfig topic, long answerBytes) {
        int rowBytes = ROW_BYTES + topic.topicName().length() + identity.brokerName().length();
        long sum = answerBytes + (long) rowBytes * topic.readQueueNums();
        if (sum > FrameDecoder.MAX_FRAME_BYTES) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "broker '"
                            + identity.brokerName()
                            + "' has more queues with progress than fit into an answer; ask for one"
                            + " group and topic (mqadmin consumerProgress -g GROUP -t TOPIC)");
        }
        return sum;
    }

    private SortedMap<MessageQueue, QueueProgress> statistics(String group, TopicConfig topic) {
        QueueCounts counts = countsOf(group, topic);
        SortedMap<MessageQueue, QueueProgress> table = new TreeMap<>();
        for (int id = 0; id < counts.queues(); id++) {
            table.put(
                    new MessageQueue(topic.topicName(), identity.brokerName(), id),
                    counts.statistics(id));
        }
        return table;
    }

    /** By the offsets alone, whatever the group's filter wants. */
    private QueueCounts countsOf(String group, TopicConfig topic) {
        return calculator.counts(group, topic, WantedMessages.Counter.ALL);
    }
}
