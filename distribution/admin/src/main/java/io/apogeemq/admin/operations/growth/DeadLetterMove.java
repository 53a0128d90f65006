package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.redelivery.Namespaces;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.PulledMessages;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Copies the dead letters of the old masters to the nodes, each to a replica set of the topic in which it has failed. A letter
 * keeps its id and that topic. An offset at the old master records the progress, so an interruption repeats one pull at most.
 *
 * <p>Threads: confined to one.
 */
public final class DeadLetterMove {
    /** The group that has those offsets. */
    public static final String READER = "APOGEEMQ_SWITCH";

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Session session;
    private final Brokers brokers;
    private final AdminClient admin;
    private final List<String> nodeSets;
    private final boolean isLast;
    private final Set<String> failed = new TreeSet<>(); // already told
    private final Map<String, Optional<String>> places = new HashMap<>(); // by topic

    /** @param isLast whether a letter also moves if the nodes don't take the messages of its topic */
    public DeadLetterMove(Session session, List<String> nodeSets, boolean isLast) {
        this.session = session;
        this.brokers = session.brokers();
        this.admin = brokers.admin();
        this.nodeSets = nodeSets;
        this.isLast = isLast;
    }

    /** A failure is only a warning, since {@code switchCheck} counts the letters that are left. */
    public void from(List<BrokerNode> oldBrokers, Predicate<String> isMeantGroup) {
        oldBrokers.stream().filter(BrokerNode::isMaster).forEach(it -> from(it, isMeantGroup));
    }

    private void from(BrokerNode master, Predicate<String> isMeantGroup) {
        BrokerContents old = admin.cluster().contents(master.address());
        Map<String, SortedMap<Integer, Long>> offsets = old.consumerOffsets();
        for (TopicConfig topic : old.topics().values()) {
            String name = topic.topicName();
            String group = GroupName.ofRetryOrDeadLetterTopic(name).orElse("");
            if (TopicName.isDeadLetter(name)
                    && isMeantGroup.test(group)
                    && !hasReader(name, offsets.keySet())) {
                try {
                    long moved =
                            move(
                                    master,
                                    topic,
                                    group,
                                    offsets.getOrDefault(name + '@' + READER, new TreeMap<>()));
                    if (moved > 0) {
                        session.report()
                                .say(
                                        "Moved %d dead letters of group '%s' from %s to the nodes."
                                                .formatted(moved, group, master.brokerName()));
                    }
                } catch (MqException | CommandFailed e) {
                    if (failed.add(name + '@' + master.brokerName())) {
                        session.report()
                                .say(
                                        "warning: dead letters of group '%s' stay on %s for now: %s"
                                                .formatted(
                                                        group,
                                                        master.brokerName(),
                                                        e.getMessage()));
                    }
                }
            }
        }
    }

    /** A group that consumes the dead letters finishes them where they are, and would get each copy as a new one. */
    private boolean hasReader(String topic, Set<String> rows) {
        Set<String> readers = new TreeSet<>();
        rows.stream()
                .filter(it -> it.startsWith(topic + '@'))
                .forEach(it -> readers.add(it.substring(topic.length() + 1)));
        readers.removeAll(session.names("ignoreGroup"));
        return readers.stream().anyMatch(it -> !it.equals(READER) && !GroupName.isSystem(it));
    }

    private long move(BrokerNode master, TopicConfig topic, String group, Map<Integer, Long> done) {
        BrokerContents old = admin.cluster().contents(master.address());
        String name = topic.topicName();
        long moved = 0;
        for (var queue : old.queues(name).entrySet()) {
            int id = queue.getKey().queueId();
            long next = Math.max(queue.getValue().minOffset(), done.getOrDefault(id, 0L));
            if (next < queue.getValue().maxOffset()
                    && !topic.isReadable()) { // as RocketMQ 4.9 creates it
                admin.topics()
                        .update(
                                master.address(),
                                topic.withPerm(topic.perm() | QueuePermission.READ),
                                "");
            }
            while (next < queue.getValue().maxOffset()) {
                PulledMessages pulled = old.pull(name, id, next);
                // The first goes alone, so that a letter which is refused again and again repeats
                // no other.
                List<MessageExt> due =
                        pulled.messages().stream()
                                .limit(moved == 0 ? 1 : Long.MAX_VALUE)
                                .takeWhile(it -> placeOf(group, it).isPresent())
                                .toList();
                List<String> refusals = store(group, due);
                int stored = (int) refusals.stream().takeWhile(String::isEmpty).count();
                long end =
                        stored < pulled.messages().size()
                                ? pulled.messages().get(stored).queueOffset()
                                : pulled.nextOffset();
                if (end > next) {
                    if (moved == 0) { // 5.x keeps no offset of an unknown group
                        admin.groups()
                                .update(master.address(), SubscriptionGroupConfig.named(READER));
                    }
                    old.commit(READER, name, id, end);
                }
                if (stored < due.size()) {
                    throw new CommandFailed(refusals.get(stored));
                }
                moved += stored;
                next = end > next ? end : Long.MAX_VALUE;
            }
        }
        if (moved > 0 && originals(old, name).left == 0) { // so that tools show each letter once
            admin.topics().update(master.address(), topic.withPerm(QueuePermission.WRITE), "");
        }
        return moved;
    }

    /** How many of an old broker's dead letters in one topic have a copy on the nodes, and how many have none. */
    public record Originals(long copied, long left) {}

    public static Originals originals(BrokerContents old, String topic) {
        Map<Integer, Long> done =
                old.consumerOffsets().getOrDefault(topic + '@' + READER, new TreeMap<>());
        var ranges = old.queues(topic);
        long left = QueueRanges.unread(ranges, it -> done.get(it.queueId()));
        return new Originals(QueueRanges.unread(ranges, any -> null) - left, left);
    }

    private Optional<String> placeOf(String group, MessageExt letter) {
        String origin = DeadLetterFilter.originTopic(letter.properties());
        return writableSet(origin)
                .or(() -> writableSet(Namespaces.inThatOf(group, origin)))
                .or(() -> Optional.of(nodeSets.get(0)).filter(any -> isLast));
    }

    private Optional<String> writableSet(String topic) {
        return places.computeIfAbsent(
                topic,
                any ->
                        Optional.of(topic)
                                .filter(it -> TopicName.problem(it).isEmpty())
                                .flatMap(admin.topics()::findRoute)
                                .stream()
                                .flatMap(it -> it.queueDatas().stream())
                                .filter(
                                        it ->
                                                nodeSets.contains(it.brokerName())
                                                        && QueuePermission.isWritable(it.perm()))
                                .map(QueueData::brokerName)
                                .sorted()
                                .findFirst());
    }

    /** Returns for each letter why it is not confirmed, or an empty text. Those of one connection keep their order. */
    private List<String> store(String group, List<MessageExt> letters) {
        String topic = GroupName.deadLetterTopic(group);
        Map<String, String> masters = new HashMap<>();
        List<CompletableFuture<String>> refusals = new ArrayList<>();
        for (MessageExt letter : letters) {
            String address =
                    masters.computeIfAbsent(
                            placeOf(group, letter).orElseThrow(), it -> masterWith(topic, it));
            refusals.add(
                    admin.connections()
                            .call(address, request(topic, letter), TIMEOUT)
                            .thenApply(
                                    answer -> {
                                        String refusal =
                                                answer.code() == ResponseCode.SUCCESS
                                                        ? ""
                                                        : ResponseCode.nameOf(answer.code())
                                                                + ": "
                                                                + answer.remark();
                                        answer.release();
                                        return refusal;
                                    })
                            .exceptionally(failure -> String.valueOf(failure.getMessage())));
        }
        return refusals.stream().map(CompletableFuture::join).toList();
    }

    private String masterWith(String topic, String set) {
        return brokers.ask(
                set,
                address -> {
                    if (admin.cluster().contents(address).topic(topic).isEmpty()) {
                        admin.topics()
                                .update(
                                        address,
                                        TopicConfig.of(topic, 1, 1, QueuePermission.READ_WRITE));
                    }
                    return address;
                });
    }

    /** The copy waits for nothing but the disk. */
    private static RemotingCommand request(String topic, MessageExt letter) {
        MessageProperties.Builder properties = letter.properties().toBuilder();
        PropertyKeys.Trait.NOT_RETRIED.names().forEach(properties::remove);
        properties
                .remove(PropertyKeys.WAIT)
                .remove(PropertyKeys.INNER_MULTI_DISPATCH)
                .put(PropertyKeys.UNIQUE_KEY, letter.msgId());
        String origin = DeadLetterFilter.originTopic(letter.properties());
        if (!origin.isEmpty()) {
            properties.put(PropertyKeys.RETRY_TOPIC, origin);
        }
        int compression = letter.sysFlag() & (SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK);
        var header =
                new SendMessageRequestHeader(
                        READER,
                        topic,
                        "",
                        1,
                        0,
                        compression,
                        letter.bornTimestamp(),
                        letter.flag(),
                        letter.reconsumeTimes(),
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        "");
        return RemotingCommand.request(
                RequestCode.SEND_MESSAGE_V2,
                header.asV2(properties.build().encode()),
                letter.body());
    }
}
