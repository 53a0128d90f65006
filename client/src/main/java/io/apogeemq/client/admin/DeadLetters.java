package io.apogeemq.client.admin;

import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.CarriedFrom;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.offset.GetEarliestMsgStoretimeResponseHeader;
import io.apogeemq.remoting.protocol.offset.QueueHeader;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.Dismissal;
import io.apogeemq.remoting.protocol.redrive.LetterQueue;
import io.apogeemq.remoting.protocol.redrive.RedriveList;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveRequestHeader;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The messages that consumer groups gave up: lists them, and has brokers send them again.
 *
 * <p>Each broker has the dead letters of the messages that it delivered, and redrives them itself.
 * Only ApogeeMQ's brokers can do that.
 *
 * <p>Threads: safe for any thread; each operation waits for its response.
 */
public final class DeadLetters {
    private final AdminCalls calls;
    private final Topics topics;

    DeadLetters(AdminCalls calls, Topics topics) {
        this.calls = calls;
        this.topics = topics;
    }

    /** The groups that have dead letters, by name. */
    public List<DeadLetterCount> groups() {
        List<DeadLetterCount> groups = new ArrayList<>();
        for (String topic : topics.names()) {
            if (TopicName.isDeadLetter(topic)) {
                DeadLetterCount count = count(topic);
                if (count.messages() > 0) {
                    groups.add(count);
                }
            }
        }
        return List.copyOf(groups);
    }

    private DeadLetterCount count(String topic) {
        long messages = 0;
        long oldest = Long.MAX_VALUE;
        long newest = 0;
        for (Map.Entry<MessageQueue, TopicOffset> queue :
                topics.stats(topic).offsetTable().entrySet()) {
            TopicOffset range = queue.getValue();
            if (range.maxOffset() > range.minOffset()) {
                messages += range.maxOffset() - range.minOffset();
                oldest = Math.min(oldest, firstStoreTime(queue.getKey()));
                newest = Math.max(newest, range.lastUpdateTimestamp());
            }
        }
        String group = GroupName.ofRetryOrDeadLetterTopic(topic).orElseThrow();
        return new DeadLetterCount(group, messages, oldest, newest);
    }

    private long firstStoreTime(MessageQueue queue) {
        String address =
                topics.route(queue.topic()).brokerDatas().stream()
                        .filter(broker -> broker.brokerName().equals(queue.brokerName()))
                        .map(Topics::addressOf)
                        .findFirst()
                        .orElseThrow();
        return calls.ask(
                        "the time of the oldest message of topic '" + queue.topic() + "'",
                        address,
                        RequestCode.GET_EARLIEST_MSG_STORETIME,
                        new QueueHeader(queue.topic(), queue.queueId()))
                .fields()
                .as(GetEarliestMsgStoretimeResponseHeader.class)
                .timestamp();
    }

    /**
     * The topic with the dead letters of a group.
     *
     * @throws NotFoundException if it has none
     */
    public String topic(String group) {
        String topic = GroupName.deadLetterTopic(group);
        if (topics.findRoute(topic).isEmpty()) {
            throw new NotFoundException(
                    "group '"
                            + group
                            + "' has no dead letters on the brokers that are registered now;"
                            + " 'mqadmin clusterList' shows these, 'mqadmin dlqList' the groups"
                            + " with dead letters");
        }
        return topic;
    }

    /**
     * The oldest selected dead letters of a group, on all brokers.
     *
     * @param isWanted a further condition, such as a {@linkplain #states(String) state}
     * @throws NotFoundException if the group has no dead letters, or they can't be read
     */
    public List<LocatedMessage> find(
            String group,
            DeadLetterFilter filter,
            Predicate<LocatedMessage> isWanted,
            int maxMessages) {
        TopicReader reader = reader(group);
        List<LocatedMessage> all = new ArrayList<>();
        for (MessageQueue queue : reader.queues()) {
            int full = all.size() + Math.min(maxMessages, Integer.MAX_VALUE - all.size());
            read(
                    reader,
                    queue,
                    filter,
                    letter -> !isWanted.test(letter) || (all.add(letter) && all.size() < full));
        }
        all.sort(Comparator.comparingLong(located -> CarriedFrom.deadSince(located.message())));
        return List.copyOf(all.subList(0, Math.min(maxMessages, all.size())));
    }

    /**
     * Passes on the selected dead letters of a group without keeping them: broker by broker, oldest
     * first.
     *
     * @throws NotFoundException if the group has no dead letters, or they can't be read
     */
    public void forEach(String group, DeadLetterFilter filter, Consumer<LocatedMessage> action) {
        TopicReader reader = reader(group);
        for (MessageQueue queue : reader.queues()) {
            read(
                    reader,
                    queue,
                    filter,
                    letter -> {
                        action.accept(letter);
                        return true;
                    });
        }
    }

    private TopicReader reader(String group) {
        String topic = topic(group);
        TopicReader reader =
                new TopicReader(calls, topic, GroupName.TOOLS_CONSUMER, topics.route(topic));
        if (reader.queues().isEmpty()) { // as RocketMQ 4.9 creates them
            throw new NotFoundException(
                    "the dead letters of group '"
                            + group
                            + "' can't be read: change the permission of their topic with 'mqadmin"
                            + " updateTopic -c DefaultCluster -t "
                            + ShellQuoting.nested(topic)
                            + " -r 1 -w 1 -p 6' (-c names your cluster)");
        }
        return reader;
    }

    /**
     * Reads to the end of the queue, since a letter that was carried forward lies behind younger ones.
     *
     * @param wantsMore takes a dead letter, and says whether it wants the next one
     */
    private static void read(
            TopicReader reader,
            MessageQueue queue,
            DeadLetterFilter filter,
            Predicate<LocatedMessage> wantsMore) {
        reader.read(
                queue,
                filter.beginMillis() > 0
                        ? reader.offsetAt(queue, filter.beginMillis())
                        : reader.minOffset(queue),
                reader.maxOffset(queue),
                message ->
                        !filter.matches(
                                        message.properties(),
                                        message.offsetMsgId(),
                                        message.storeTimestamp())
                                || wantsMore.test(new LocatedMessage(queue.brokerName(), message)));
    }

    /** The dead letters of a group on one broker; empty if it keeps no states, as RocketMQ's. */
    public Optional<LetterQueue> states(String brokerAddress, String group) {
        return calls.askIfSupported(
                        "the request for the states of the dead letters of group '" + group + "'",
                        brokerAddress,
                        RequestCode.GET_DEAD_LETTER_STATES,
                        new ConsumerGroupHeader(group))
                .map(it -> it.as(LetterQueue.class));
    }

    /** The same by broker name. Brokers that keep no states are left out. */
    public Map<String, LetterQueue> states(String group) {
        Map<String, LetterQueue> all = new TreeMap<>();
        for (BrokerData broker : topics.route(topic(group)).brokerDatas()) {
            if (!broker.brokerAddrs().isEmpty()) {
                states(Topics.addressOf(broker), group)
                        .ifPresent(it -> all.put(broker.brokerName(), it));
            }
        }
        return all;
    }

    /** Closes the selected open dead letters of a group on a broker without sending them, and returns their number. */
    public long dismiss(String brokerAddress, String group, DeadLetterFilter filter) {
        String what = "the dismissal of dead letters of group '" + group + "'";
        Dismissal rest = Dismissal.of(filter);
        try {
            while (!rest.isComplete()) {
                rest =
                        calls.ask(
                                        what,
                                        brokerAddress,
                                        RequestCode.DISMISS_DEAD_LETTERS,
                                        new ConsumerGroupHeader(group),
                                        rest.toJson())
                                .as(Dismissal.class);
            }
        } catch (BrokerRefusedException e) {
            throw e.isUnsupported() ? withoutStates(what, brokerAddress) : e;
        }
        return rest.dismissed();
    }

    private static BrokerRefusedException withoutStates(String what, String brokerAddress) {
        return new BrokerRefusedException(
                what,
                brokerAddress,
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                "it does not know which dead letters are open: that needs a broker of this release of ApogeeMQ");
    }

    /** Makes a broker send dead letters of a group again. Doesn't wait for completion. */
    public RedriveStatus redrive(String brokerAddress, RedriveOrder order) {
        String action = order.fetches() ? RedriveRequestHeader.FETCH : RedriveRequestHeader.START;
        if (order.openOnly()) {
            if (states(brokerAddress, order.group()).isEmpty()) {
                throw withoutStates(
                        "the redrive of open dead letters of group '" + order.group() + "'",
                        brokerAddress);
            }
            action = RedriveRequestHeader.START_OPEN;
        }
        return ask(brokerAddress, action, order.group(), order.toJson()).redrives().get(0);
    }

    /** The latest redrives of a group on a broker, oldest first. */
    public RedriveList redrives(String brokerAddress, String group) {
        return ask(brokerAddress, RedriveRequestHeader.STATUS, group, new byte[0]);
    }

    /** Stops the running redrive of a group on a broker, and returns the latest ones. */
    public RedriveList stopRedrive(String brokerAddress, String group) {
        return ask(brokerAddress, RedriveRequestHeader.STOP, group, new byte[0]);
    }

    private RedriveList ask(String brokerAddress, String action, String group, byte[] order) {
        String what = "the redrive of dead letters of group '" + group + "'";
        var header = new RedriveRequestHeader(action, group);
        return calls.ask(what, brokerAddress, RequestCode.REDRIVE_DEAD_LETTERS, header, order)
                .as(RedriveList.class);
    }
}
