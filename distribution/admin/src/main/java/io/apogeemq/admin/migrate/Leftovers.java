package io.apogeemq.admin.migrate;

import io.apogeemq.admin.census.SystemTopics;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.growth.QueueRanges;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.admin.ConsumeQueueEntries;
import io.apogeemq.remoting.protocol.admin.QueryConsumeQueueRequestHeader;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What would be lost if one of Apache's masters were stopped. It sends only requests that 4.9 knows. Threads: confined to one. */
final class Leftovers {
    static final String DEAD_LETTERS = "deadLetters";
    static final String ROCKS_DB = "rocksDb";
    private static final String POP_TAG = "ck";

    /**
     * One thing that keeps a broker alive.
     *
     * @param kind topic, unread, timers, retries, deadLetters, transactions or rocksDb
     */
    record Leftover(
            String brokerName,
            String kind,
            @Wire.Sparse String topic,
            @Wire.Sparse String group,
            long count,
            String text)
            implements BoundBody {}

    private final Member broker;
    private final String name;
    private final BrokerContents contents;
    private final Map<String, String> settings;
    private final Map<String, Map<String, SortedMap<Integer, Long>>> offsets =
            new HashMap<>(); // by topic and group
    private final List<Leftover> found = new ArrayList<>();

    private Leftovers(Member broker, String name) {
        this.broker = broker;
        this.name = name;
        this.contents = broker.contents();
        this.settings = broker.settings();
        contents.consumerOffsets()
                .forEach(
                        (key, queues) -> {
                            String[] parts = key.split("@", 2);
                            offsets.computeIfAbsent(parts[0], any -> new TreeMap<>())
                                    .put(parts[parts.length - 1], queues);
                        });
    }

    /** What waits comes first: a message that is delivered meanwhile is then counted in its topic. */
    static List<Leftover> of(AdminClient admin, BrokerNode master, SystemTopics system) {
        var survey =
                new Leftovers(new Member(admin.cluster(), master.address()), master.brokerName());
        survey.findWaiting();
        new TreeMap<>(survey.contents.topics())
                .values().stream()
                        .filter(it -> !system.contains(it.topicName()))
                        .forEach(survey::findIn);
        survey.contents.groups().keySet().stream()
                .sorted()
                .forEach(it -> survey.findBroadcasters(admin, it));
        return survey.found;
    }

    /** They keep their offsets themselves, so only connected ones can be asked. */
    private void findBroadcasters(AdminClient admin, String group) {
        var inspections = new Inspections(admin.connections(), Asked.TIMEOUT);
        for (ClientConnection client :
                admin.groups()
                        .members(broker.address(), group)
                        .filter(it -> it.messageModel() == MessageModel.BROADCASTING)
                        .map(ConsumerConnection::connectionSet)
                        .orElse(List.of())) {
            String who = "consumer '" + client.clientId() + "' of group '" + group + "'";
            var state =
                    Asked.of(
                            name,
                            () -> inspections.member(broker.address(), group, client.clientId()));
            long unread =
                    state.answer().stream()
                            .flatMap(it -> it.mqTable().entrySet().stream())
                            .filter(it -> it.getKey().brokerName().equals(name))
                            .mapToLong(
                                    it ->
                                            Math.max(
                                                    0,
                                                    contents.nextOffset(
                                                                    it.getKey().topic(),
                                                                    it.getKey().queueId())
                                                            - Math.max(
                                                                    0,
                                                                    it.getValue().commitOffset())))
                            .sum();
            if (unread > 0) {
                found.add(
                        new Leftover(
                                name,
                                "unread",
                                "",
                                group,
                                unread,
                                who + " has " + unread + " unread messages"));
            } else if (state.answer().isEmpty() && !state.isUnsupported()) {
                found.add(
                        new Leftover(
                                name, "unread", "", group, 1, who + " does not tell its offsets"));
            }
        }
    }

    private void findWaiting() {
        for (String key :
                List.of("popConsumerKVServiceEnable", "timerRocksDBEnable", "transRocksDBEnable")) {
            add(
                    ROCKS_DB,
                    "true".equals(settings.get(key)) ? 1 : 0,
                    "with "
                            + key
                            + " it may have work in RocksDB, which can't be counted; wait until that has ended, and add --ignoreRocksDb");
        }
        // The broker passes ended transactions only when it checks, once a minute by default.
        add(
                "transactions",
                contents.nextOffset(TopicName.TRANSACTION_HALF, 0)
                        - ownOffset(TopicName.TRANSACTION_HALF, 0).orElse(0),
                "up to %d transactions are open, or have ended since its last check");

        Map<Integer, Long> delivered = contents.delayOffsets();
        int levels =
                settings.getOrDefault("messageDelayLevel", "").strip().split("\\s+", -1).length;
        long delayed =
                IntStream.rangeClosed(1, levels)
                        .mapToLong(
                                it ->
                                        Math.max(
                                                0,
                                                contents.nextOffset(TopicName.SCHEDULE, it - 1)
                                                        - delivered.getOrDefault(it, 0L)))
                        .sum();
        add("timers", delayed, "%d delayed messages or retries wait for their time");
        if (!broker.isApache4()) {
            Map<String, String> status = broker.cluster().brokerStatus(broker.address());
            add(
                    "timers",
                    Stream.of("timerOffsetBehind", "timerCongestNum")
                            .mapToLong(it -> Long.parseLong(status.getOrDefault(it, "0")))
                            .sum(),
                    "%d timed messages wait for their time");
        }
        if (settings.containsKey("reviveQueueNum")) { // a pop is a timer first
            add("retries", unsettledPops(), "up to %d pops are not settled");
        }
    }

    /** The offset of the broker's own reader of an internal topic. */
    private OptionalLong ownOffset(String topic, int queueId) {
        return offsets.getOrDefault(topic, Map.of()).entrySet().stream()
                .filter(
                        it ->
                                it.getKey().startsWith(GroupName.SYSTEM_PREFIX)
                                        && it.getValue().containsKey(queueId))
                .mapToLong(it -> it.getValue().get(queueId))
                .max();
    }

    /** The reader of a revive queue stays at the last pop that it has settled, so acknowledgements may follow for good. */
    private long unsettledPops() {
        String topic = TopicName.REVIVE_LOG_PREFIX + settings.get("brokerClusterName");
        long sum = 0;
        for (var queue : contents.queues(topic).entrySet()) {
            int id = queue.getKey().queueId();
            long from = Math.max(queue.getValue().minOffset(), ownOffset(topic, id).orElse(-1) + 1);
            long rest = queue.getValue().maxOffset() - from;
            if (rest > 0) {
                int count = (int) Math.min(rest, ConsumeQueueEntries.MAX_ENTRIES);
                sum +=
                        rest
                                - contents
                                        .entries(
                                                new QueryConsumeQueueRequestHeader(
                                                        topic, id, from, count, ""))
                                        .entries()
                                        .stream()
                                        .filter(it -> it.tagsCode() != POP_TAG.hashCode())
                                        .count();
            }
        }
        return sum;
    }

    private void findIn(TopicConfig config) {
        String topic = config.topicName();
        Optional<String> owner = GroupName.ofRetryOrDeadLetterTopic(topic);
        if (owner.isEmpty() && config.isWritable()) {
            found.add(
                    new Leftover(
                            name,
                            "topic",
                            topic,
                            "",
                            1,
                            "topic '" + topic + "' still takes messages"));
            return;
        }
        Map<String, SortedMap<Integer, Long>> readers =
                new TreeMap<>(offsets.getOrDefault(topic, Map.of()));
        readers.keySet().removeIf(GroupName::isSystem);
        if (readers.isEmpty()) {
            owner.ifPresent(it -> readers.put(it, new TreeMap<>()));
        }
        if (readers.isEmpty()) {
            return;
        }
        var ranges = QueueRanges.of(contents, name, config);
        String kind =
                owner.isEmpty() ? "unread" : TopicName.isRetry(topic) ? "retries" : DEAD_LETTERS;
        String what =
                owner.isEmpty()
                        ? "unread messages"
                        : TopicName.isRetry(topic) ? "retries" : "dead letters";
        readers.forEach(
                (group, queues) -> {
                    long unread = QueueRanges.unread(ranges, it -> queues.get(it.queueId()));
                    if (unread > 0) {
                        found.add(
                                new Leftover(
                                        name,
                                        kind,
                                        topic,
                                        group,
                                        unread,
                                        "group '%s' has %d %s in '%s'"
                                                .formatted(group, unread, what, topic)));
                    }
                });
    }

    private void add(String kind, long count, String format) {
        if (count > 0) {
            found.add(
                    new Leftover(
                            name, kind, "", "", count, String.format(Locale.ROOT, format, count)));
        }
    }
}
