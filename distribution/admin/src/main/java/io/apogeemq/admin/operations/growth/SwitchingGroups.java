package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.group.GroupForbidden;
import io.apogeemq.remoting.protocol.group.QueryAssignmentResponseBody;
import io.apogeemq.remoting.protocol.group.QueryAssignmentResponseBody.Assignment;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** The groups of a topic that changes sides: their settings, and how far they are. Every method can be repeated. */
public record SwitchingGroups(Session session, Side source, Side target) {

    /** A group may serve other topics at the target, so it keeps there what an operator has set. */
    void copySettings(List<String> targets) {
        copySettings(source.groups(), targets);
    }

    /** Also those of the groups that have read no topic yet, or none that has moved. */
    public void copyAllSettings() {
        Set<String> groups = new TreeSet<>();
        source.names()
                .forEach(it -> groups.addAll(source.ask(it, BrokerContents::groups).keySet()));
        groups.removeIf(it -> GroupName.isSystem(it) || GroupName.problem(it).isPresent());
        groups.removeAll(List.of(ApachesProxy.GROUP, DeadLetterMove.READER));
        copySettings(groups, target.names());
    }

    private void copySettings(Set<String> groups, List<String> targets) {
        Map<String, SubscriptionGroupConfig> wanted = new TreeMap<>();

        for (String broker : source.names()) {
            Map<String, SubscriptionGroupConfig> there = source.ask(broker, BrokerContents::groups);
            groups.forEach(
                    group ->
                            wanted.merge(
                                    group,
                                    there.getOrDefault(group, SubscriptionGroupConfig.named(group)),
                                    (first, next) -> isDefault(first) ? next : first));
        }
        targets.forEach(broker -> copy(wanted, broker));
    }

    /** Whether each group pops the topic, or is paused there. The target must have the topic. */
    void copySettingsInTopic() {
        Brokers brokers = session.brokers();
        AdminClient admin = brokers.admin();
        Map<String, RequestMode> modes = new TreeMap<>();
        Set<String> paused = new TreeSet<>();
        for (String broker : source.names()) {
            source.ask(broker, BrokerContents::groupTable)
                    .forbiddenTable()
                    .forEach(
                            (group, topics) -> {
                                if ((topics.getOrDefault(source.topic(), 0) & GroupForbidden.READ)
                                        != 0) {
                                    paused.add(group);
                                }
                            });
            brokers.ask(broker, admin.groups()::consumeModes).stream()
                    .filter(it -> it.topic().equals(source.topic()))
                    .forEach(it -> modes.putIfAbsent(it.consumerGroup(), it));
        }
        for (String broker : target.names()) {
            modes.values()
                    .forEach(
                            mode ->
                                    brokers.tell(
                                            broker,
                                            it ->
                                                    unlessUnknown(
                                                            () ->
                                                                    admin.groups()
                                                                            .setConsumeMode(
                                                                                    it, mode))));
            paused.forEach(
                    group ->
                            brokers.tell(
                                    broker,
                                    it ->
                                            unlessUnknown(
                                                    () ->
                                                            admin.flowControl()
                                                                    .pause(
                                                                            it,
                                                                            group,
                                                                            source.topic()))));
        }
    }

    private void copy(Map<String, SubscriptionGroupConfig> wanted, String broker) {
        Map<String, SubscriptionGroupConfig> present = target.ask(broker, BrokerContents::groups);
        wanted.forEach(
                (name, group) -> {
                    SubscriptionGroupConfig own = present.get(name);
                    if (own == null || (isDefault(own) && !isDefault(group))) {
                        Map<String, String> changes = new TreeMap<>();
                        group.attributes().forEach((key, value) -> changes.put("+" + key, value));
                        session.brokers()
                                .tell(
                                        broker,
                                        it ->
                                                session.brokers()
                                                        .admin()
                                                        .groups()
                                                        .update(
                                                                it,
                                                                group.toBuilder()
                                                                        .attributes(changes)
                                                                        .build()));
                    } else if (!isDefault(group) && !own.equals(group)) {
                        session.report()
                                .say(
                                        "warning: broker '%s' keeps its own settings of group '%s'"
                                                .formatted(broker, name));
                    }
                });
    }

    private static boolean isDefault(SubscriptionGroupConfig group) {
        return group.equals(SubscriptionGroupConfig.named(group.groupName()));
    }

    /** RocketMQ 4 has no such setting. */
    private void unlessUnknown(Runnable request) {
        try {
            request.run();
        } catch (BrokerRefusedException e) {
            if (!e.isUnsupported()) {
                throw e;
            }
            session.report().say("warning: a setting of a group stays behind: " + e.getMessage());
        }
    }

    /** Whether a group says that it consumes in order. */
    public boolean hasOrderly() {
        Set<String> groups = source.groups();
        return source.names().stream()
                        .flatMap(it -> source.ask(it, BrokerContents::groups).values().stream())
                        .anyMatch(
                                it -> it.consumeMessageOrderly() && groups.contains(it.groupName()))
                || groups.stream().filter(this::isAwaited).anyMatch(this::hasOrderlyMember);
    }

    /** Those that can't say it, since no member runs. */
    public List<String> stopped() {
        return source.groups().stream()
                .filter(it -> isAwaited(it) && source.members(it).isEmpty())
                .toList();
    }

    private boolean hasOrderlyMember(String group) {
        String problem = "";
        for (Side.Member member : source.members(group)) {
            Asked<ConsumerRunningInfo> state = source.stateOf(member);
            if (state.answer().isPresent()) {
                return Boolean.parseBoolean(
                        state.answer().get().properties().get("PROP_CONSUMEORDERLY"));
            }
            problem = state.isUnsupported() ? problem : state.problem();
        }
        if (!problem.isEmpty()) {
            throw new CommandFailed(
                    "no member of group '%s' tells whether it needs order (%s); try again, or add --keepOrder or --ignoreGroup"
                            .formatted(group, problem));
        }
        return false;
    }

    /** A broadcasting client begins at the end of a new queue, so it must have that before the first message. */
    Remaining broadcastersWithoutTarget() {
        return ofBroadcasters(
                (member, offsets) ->
                        offsets.keySet().stream()
                                        .map(MessageQueue::brokerName)
                                        .collect(Collectors.toSet())
                                        .containsAll(target.names())
                                ? Remaining.NOTHING
                                : new Remaining(1, member + " does not read the new queues yet"));
    }

    /**
     * A group that pops gets its queues from any broker, and Apache's know only those of their own NameServer. It would drop
     * and take up the target's queues again and again, and messages would stall for minutes.
     */
    Remaining poppersWithoutTarget() {
        List<Remaining> all = new ArrayList<>();
        for (String group : source.groups().stream().filter(this::isAwaited).toList()) {
            for (String broker : source.names()) {
                List<Assignment> queues = assignable(broker, group);
                if (pops(queues)
                        && !queues.stream()
                                .map(it -> it.messageQueue().brokerName())
                                .toList()
                                .containsAll(target.names())) {
                    all.add(
                            new Remaining(
                                    1,
                                    "broker '%s' does not give the new queues to the POP group '%s' yet; its namesrvAddr must name only the nodes"
                                            .formatted(broker, group)));
                }
            }
        }
        return Remaining.of(all);
    }

    /** Whether a group that counts pops the topic. */
    public boolean hasPopper() {
        return source.groups().stream()
                .filter(this::isAwaited)
                .anyMatch(
                        group ->
                                source.names().stream()
                                        .anyMatch(it -> pops(assignable(it, group))));
    }

    private List<Assignment> assignable(String broker, String group) {
        Brokers brokers = session.brokers();
        return brokers.ask(
                broker, it -> brokers.admin().groups().assignableQueues(it, group, source.topic()));
    }

    private static boolean pops(List<Assignment> queues) {
        return queues.stream().anyMatch(it -> it.mode().equals(QueryAssignmentResponseBody.POP));
    }

    /** The messages below these ends of the source that some group has yet to consume. */
    Remaining unread(Map<MessageQueue, TopicOffset> ranges) {
        List<Remaining> behind = new ArrayList<>();
        var offsets = source.offsets();
        for (String group : source.sharingGroups()) {
            if (isAwaited(group)) {
                behind.add(
                        Remaining.unread(
                                group,
                                source.topic(),
                                QueueRanges.unread(
                                        ranges, offsets.getOrDefault(group, Map.of())::get)));
            }
        }
        behind.add(
                ofBroadcasters(
                        (member, own) ->
                                Remaining.unread(
                                        member.group(),
                                        source.topic(),
                                        QueueRanges.unread(ranges, own::get))));
        return Remaining.of(behind);
    }

    /** Judges each connected one by its offsets in the topic. Clients that can't tell any are left out. */
    private Remaining ofBroadcasters(
            BiFunction<Side.Member, Map<MessageQueue, Long>, Remaining> judge) {
        List<Remaining> all = new ArrayList<>();
        for (Side.Member member :
                source.groups().stream()
                        .filter(this::isAwaited)
                        .flatMap(it -> source.members(it).stream())
                        .filter(Side.Member::isBroadcasting)
                        .toList()) {
            Asked<ConsumerRunningInfo> state = source.stateOf(member);
            Map<MessageQueue, Long> offsets = new HashMap<>();
            state.answer()
                    .ifPresent(
                            it ->
                                    it.mqTable()
                                            .forEach(
                                                    (queue, progress) ->
                                                            offsets.put(
                                                                    queue,
                                                                    progress.commitOffset())));
            offsets.keySet().removeIf(it -> !it.topic().equals(source.topic()));
            if (!offsets.isEmpty()) {
                all.add(judge.apply(member, offsets));
            } else if (state.answer().isEmpty() && !state.isUnsupported()) {
                all.add(new Remaining(1, member + " does not tell its offsets"));
            }
        }
        return Remaining.of(all);
    }

    boolean isAwaited(String group) {
        return !session.names("ignoreGroup").contains(group);
    }
}
