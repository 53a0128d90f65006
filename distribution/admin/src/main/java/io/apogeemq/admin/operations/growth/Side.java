package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * A topic on the nodes or on the old brokers. It sends only requests that RocketMQ 4.9 knows.
 *
 * @param names of the brokers
 */
public record Side(Brokers brokers, String topic, List<String> names) {

    /** The same topic on other brokers. */
    public Side on(Stream<String> others) {
        return new Side(brokers, topic, others.toList());
    }

    public Optional<TopicConfig> find(String broker) {
        return ask(broker, it -> it.topic(topic));
    }

    public TopicConfig config(String broker) {
        return find(broker)
                .orElseThrow(
                        () ->
                                new CommandFailed(
                                        "topic '%s' is no longer on broker '%s'; end the plan with --stop"
                                                .formatted(topic, broker)));
    }

    public List<TopicConfig> configs() {
        return names.stream().flatMap(it -> find(it).stream()).toList();
    }

    /** For brokers without a plan of this topic. A slave that stands in can't be changed, and is left out. */
    void changePerm(IntUnaryOperator change) {
        for (String broker : names) {
            find(broker)
                    .filter(it -> change.applyAsInt(it.perm()) != it.perm())
                    .filter(any -> brokers.standIn(broker).isEmpty())
                    .ifPresent(
                            now ->
                                    brokers.tell(
                                            broker,
                                            it ->
                                                    brokers.admin()
                                                            .topics()
                                                            .update(
                                                                    it,
                                                                    now.withPerm(
                                                                            change.applyAsInt(
                                                                                    now.perm())),
                                                                    "")));
        }
    }

    /** The groups that have an offset in the topic, or a member that subscribes to it. */
    public SortedSet<String> groups() {
        SortedSet<String> groups = new TreeSet<>();
        names.forEach(
                broker ->
                        groups.addAll(
                                brokers.ask(
                                        broker,
                                        it -> brokers.admin().topics().groupsOn(it, topic))));
        groups.removeIf(it -> GroupName.isSystem(it) || GroupName.problem(it).isPresent());
        return groups;
    }

    /** Those of them whose offsets the brokers keep. */
    SortedSet<String> sharingGroups() {
        SortedSet<String> groups = groups();
        groups.removeIf(group -> members(group).stream().anyMatch(Member::isBroadcasting));
        return groups;
    }

    /** A connected consumer, and a broker that knows it. */
    record Member(String group, String clientId, String broker, boolean isBroadcasting) {
        @Override
        public String toString() {
            return "consumer '" + clientId + "' of group '" + group + "'";
        }
    }

    /** The members of a group, unless it subscribes only to other topics. */
    List<Member> members(String group) {
        Map<String, Member> byId = new TreeMap<>();
        for (String broker : names) {
            brokers.ask(broker, it -> brokers.admin().groups().members(it, group))
                    .filter(
                            it ->
                                    it.subscriptionTable().isEmpty()
                                            || it.subscriptionTable().containsKey(topic))
                    .ifPresent(
                            all ->
                                    all.connectionSet()
                                            .forEach(
                                                    it ->
                                                            byId.putIfAbsent(
                                                                    it.clientId(),
                                                                    new Member(
                                                                            group,
                                                                            it.clientId(),
                                                                            broker,
                                                                            all.messageModel()
                                                                                    == MessageModel
                                                                                            .BROADCASTING))));
        }
        return List.copyOf(byId.values());
    }

    Asked<ConsumerRunningInfo> stateOf(Member member) {
        var inspections = Asked.inspections(brokers.admin());
        return brokers.ask(
                member.broker,
                it -> Asked.of(it, () -> inspections.member(it, member.group, member.clientId)));
    }

    SortedMap<MessageQueue, TopicOffset> ranges() {
        SortedMap<MessageQueue, TopicOffset> all = new TreeMap<>();
        for (String broker : names) {
            TopicConfig config = config(broker);
            all.putAll(ask(broker, it -> QueueRanges.of(it, broker, config)));
        }
        return all;
    }

    /** The committed offsets in the topic, by group. */
    Map<String, Map<MessageQueue, Long>> offsets() {
        Map<String, Map<MessageQueue, Long>> all = new HashMap<>();
        String prefix = topic + '@';
        for (String broker : names) {
            ask(broker, BrokerContents::consumerOffsets)
                    .forEach(
                            (key, offsets) -> {
                                if (key.startsWith(prefix)) {
                                    var ofGroup =
                                            all.computeIfAbsent(
                                                    key.substring(prefix.length()),
                                                    any -> new HashMap<>());
                                    offsets.forEach(
                                            (id, offset) ->
                                                    ofGroup.put(
                                                            new MessageQueue(topic, broker, id),
                                                            offset));
                                }
                            });
        }
        return all;
    }

    /** Lets groups begin at the present end of the queues in which they have no offset. */
    void admit(Collection<String> groups) {
        var known = offsets();
        ranges().forEach(
                        (queue, range) ->
                                groups.stream()
                                        .filter(
                                                it ->
                                                        !known.getOrDefault(it, Map.of())
                                                                .containsKey(queue))
                                        .forEach(
                                                group ->
                                                        brokers.tell(
                                                                queue.brokerName(),
                                                                it ->
                                                                        brokers.admin()
                                                                                .cluster()
                                                                                .contents(it)
                                                                                .commit(
                                                                                        group,
                                                                                        topic,
                                                                                        queue
                                                                                                .queueId(),
                                                                                        range
                                                                                                .maxOffset()))));
    }

    <T> T ask(String broker, Function<BrokerContents, T> request) {
        return brokers.ask(broker, it -> request.apply(brokers.admin().cluster().contents(it)));
    }
}
