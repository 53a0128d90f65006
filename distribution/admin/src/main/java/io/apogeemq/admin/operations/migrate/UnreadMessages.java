package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.contents.SystemTopics;
import io.apogeemq.admin.operations.growth.ApachesProxy;
import io.apogeemq.admin.operations.growth.DeadLetterMove;
import io.apogeemq.admin.operations.growth.QueueRanges;
import io.apogeemq.admin.operations.migrate.Leftovers.Kind;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The messages in the topics and light queues of one of Apache's brokers that somebody may still want. Of a 4.9 broker it asks
 * only what that knows. Threads: confined to one.
 */
public final class UnreadMessages {
    /** Apache's 5.x broker notes under such a name how far the slowest member of a group has pulled. */
    private static final String BROADCAST_SUFFIX = "@broadcast";

    /** A connected consumer that keeps its offsets itself. */
    private record Broadcaster(
            String group, String who, Set<String> topics, Map<MessageQueue, Long> offsets) {}

    private final AdminClient admin;
    private final OldBroker broker;
    private final String address;
    private final List<OldBroker> all;
    private final Leftovers found;
    private final BrokerContents contents;
    private final SortedMap<String, SubscriptionGroupConfig> groups;
    private final Map<String, Set<String>> subscribers = new HashMap<>(); // groups by topic
    private final List<Broadcaster> broadcasters = new ArrayList<>();
    private final Map<String, Long> inChannels = new HashMap<>(); // messages by parent topic
    private boolean hasMessages;

    /** @param all the old brokers: a group that reads a topic on one of them wants it on all */
    public UnreadMessages(
            AdminClient admin, OldBroker broker, List<OldBroker> all, Leftovers found) {
        this.admin = admin;
        this.broker = broker;
        this.address = broker.node().address();
        this.all = all;
        this.found = found;
        this.contents = broker.member().contents();
        this.groups = new TreeMap<>(contents.groups());
        groups.keySet()
                .removeIf(
                        it ->
                                GroupName.isSystem(it)
                                        || it.equals(ApachesProxy.GROUP)
                                        || it.equals(DeadLetterMove.READER));
    }

    public void find(SystemTopics system) {
        Set<String> known = new HashSet<>();
        all.forEach(it -> it.offsets().values().forEach(readers -> known.addAll(readers.keySet())));
        Map<String, String> unseen = new TreeMap<>();
        for (String group : groups.keySet()) {
            var members = admin.groups().members(address, group);
            members.ifPresent(it -> note(group, it));
            if (members.filter(it -> it.messageModel() == MessageModel.BROADCASTING).isPresent()) {
                unseen.put(group, "broadcasts, and its stopped consumers can't be seen");
            } else if (members.isEmpty() && !known.contains(group)) {
                unseen.put(group, "has no offsets here, so it may broadcast or have yet to start");
            }
        }
        findInLightQueues();
        Map<String, TopicConfig> listed = contents.topics();
        SortedMap<String, TopicConfig> topics = new TreeMap<>(listed);
        if (!broker.isMaster()) { // it copies the table of topics later than the log
            admin.topics()
                    .names()
                    .forEach(it -> topics.putIfAbsent(it, TopicConfig.of(it, 1, 1, 0)));
        }
        for (TopicConfig config : topics.values()) {
            String topic = config.topicName();
            boolean isSystem = system.contains(topic);
            if (topic.equals(ApachesProxy.TOPIC)
                    || (isSystem && !system.mayBeUsedByApplications(topic))) {
                continue;
            }
            if (config.isWritable()
                    && broker.isMaster()
                    && !isSystem
                    && GroupName.ofRetryOrDeadLetterTopic(topic).isEmpty()) {
                ofTopic("topic", topic, 1, "topic '" + topic + "' still takes messages");
            } else {
                findIn(config, listed.containsKey(topic));
            }
        }
        if (hasMessages) {
            unseen.forEach(
                    (it, why) -> found.add(Kind.UNSEEN, "", it, 1, "group '" + it + "' " + why));
        }
    }

    private void note(String group, ConsumerConnection members) {
        Set<String> topics = members.subscriptionTable().keySet();
        if (members.messageModel() != MessageModel.BROADCASTING) {
            topics.forEach(
                    it -> subscribers.computeIfAbsent(it, any -> new HashSet<>()).add(group));
            return;
        }
        var inspections = Asked.inspections(admin);
        for (ClientConnection client : members.connectionSet()) {
            String id = client.clientId();
            Map<MessageQueue, Long> offsets = new HashMap<>();
            var told = Asked.of(id, () -> inspections.member(address, group, id).mqTable());
            told.answer()
                    .ifPresent(
                            it -> it.forEach((queue, at) -> offsets.put(queue, at.commitOffset())));
            Set<String> read = new HashSet<>(topics);
            offsets.keySet().forEach(it -> read.add(it.topic()));
            String who = "consumer '%s' of group '%s'".formatted(id, group);
            who += offsets.isEmpty() ? ", which does not tell its offsets," : "";
            broadcasters.add(new Broadcaster(group, who, read, offsets));
        }
    }

    /** No request lists them. The offsets name those that were read, and 5.5 tells how many there are. */
    private void findInLightQueues() {
        long listed = 0;
        for (String name : new TreeSet<>(broker.offsets().keySet())) {
            long end = LightQueueName.isLight(name) ? contents.nextOffset(name, 0) : 0;
            if (end > 0) {
                listed++;
                var range = new TopicOffset(contents.minOffset(name, 0), end, 0);
                String parent = LightQueueName.parentIn(name);
                inChannels.merge(parent, end - range.minOffset(), Long::sum);
                Set<String> readers = readersOf(name);
                groups.forEach(
                        (group, config) -> {
                            if (parent.equals(config.attributes().get(LiteAttributes.BIND_TOPIC))) {
                                readers.add(group);
                            }
                        });
                count(name, readers, Map.of(new MessageQueue(name, broker.name(), 0), range), "");
            }
        }
        if (broker.isOn("enableLmq") && Member.isApache(broker.settings())) {
            Optional<Long> told = Asked.of(broker.name(), contents::lightQueueCount).answer();
            long unlisted = told.orElse(listed + 1) - listed;
            found.add(
                    Kind.LIGHT_QUEUES,
                    unlisted,
                    told.isPresent()
                            ? "no group has read " + unlisted + " light queues or lite topics"
                            : "it does not tell whether it has light queues that no group has read");
        }
    }

    private Set<String> readersOf(String topic) {
        Set<String> readers = new TreeSet<>(subscribers.getOrDefault(topic, Set.of()));
        all.forEach(it -> readers.addAll(it.readersOf(topic).keySet()));
        readers.removeIf(GroupName::isSystem);
        return readers;
    }

    private void findIn(TopicConfig config, boolean isListed) {
        String topic = config.topicName();
        int queues = config.readQueueNums();
        for (var offsets : broker.readersOf(topic).values()) {
            queues = offsets.isEmpty() ? queues : Math.max(queues, offsets.lastKey() + 1);
        }
        Map<MessageQueue, TopicOffset> listed = isListed ? contents.queues(topic) : Map.of();
        var ranges = QueueRanges.stored(contents, broker.name(), topic, queues, listed);
        long stored = QueueRanges.unread(ranges, any -> null);
        if (stored == 0) {
            return;
        }
        hasMessages = true;
        int needed = ranges.lastKey().queueId() + 1;
        String hint =
                isListed && needed > config.readQueueNums()
                        ? "; consumers see them all only if the topic has " + needed + " queues"
                        : "";
        Set<String> readers = readersOf(topic);
        // Only its offsets show whose retries of pops a topic has, and anybody may read dead
        // letters.
        GroupName.ofRetryOrDeadLetterTopic(topic)
                .filter(
                        it ->
                                readers.isEmpty()
                                        || (TopicName.isRetry(topic) && groups.containsKey(it)))
                .ifPresent(readers::add);
        count(topic, readers, ranges, hint);
        var listeners = broadcasters.stream().filter(it -> it.topics.contains(topic)).toList();
        for (Broadcaster it : listeners) {
            ofGroup(topic, it.group, it.who, QueueRanges.unread(ranges, it.offsets::get), hint);
        }
        if (readers.isEmpty() && listeners.isEmpty()) {
            long unread = stored - inChannels.getOrDefault(topic, 0L);
            ofTopic(
                    "unread",
                    topic,
                    unread,
                    "no group has read " + unread + " messages in '" + topic + "'" + hint);
        }
    }

    private void count(
            String topic, Set<String> readers, Map<MessageQueue, TopicOffset> ranges, String hint) {
        for (String reader : readers) {
            Map<Integer, Long> offsets =
                    broker.readersOf(topic).getOrDefault(reader, new TreeMap<>());
            Function<MessageQueue, Long> valid =
                    queue -> {
                        long offset = offsets.getOrDefault(queue.queueId(), 0L);
                        // Beyond a master's end, it is from an earlier topic of this name.
                        return offset > ranges.get(queue).maxOffset() && broker.isMaster()
                                ? 0
                                : offset;
                    };
            long unread = QueueRanges.unread(ranges, valid);
            String group =
                    reader.equals(DeadLetterMove.READER)
                            ? GroupName.ofRetryOrDeadLetterTopic(topic).orElse(reader)
                            : reader.replaceFirst(BROADCAST_SUFFIX + '$', "");
            ofGroup(topic, group, "group '" + group + "'", unread, hint);
        }
    }

    private void ofGroup(String topic, String group, String who, long count, String hint) {
        boolean isRetry = TopicName.isRetry(topic);
        boolean isDead = TopicName.isDeadLetter(topic);
        String what = isRetry ? " retries" : isDead ? " dead letters" : " unread messages";
        String text = who + " has " + count + what + " in '" + topic + "'" + hint;
        if (isDead) {
            found.add(Kind.DEAD_LETTERS, topic, group, count, text);
        } else {
            String option = "--ignoreGroup " + ShellQuoting.word(group);
            found.add(isRetry ? "retries" : "unread", topic, group, count, text, option);
        }
    }

    private void ofTopic(String kind, String topic, long count, String text) {
        found.add(kind, topic, "", count, text, "--ignoreTopic " + ShellQuoting.word(topic));
    }
}
