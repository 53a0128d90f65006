package io.apogeemq.console.group;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.group.GroupPages.Assignment;
import io.apogeemq.console.group.GroupPages.Member;
import io.apogeemq.console.group.GroupPages.Members;
import io.apogeemq.console.group.GroupPages.Subscription;
import io.apogeemq.console.group.GroupPages.Variant;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.inspect.SubscriptionCamps;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Finds out about the members of one group. Brokers know who is connected. The members share out the
 * queues among themselves, so each is asked for its own. Immutable.
 */
final class MemberSurvey {
    /** The page is refreshed every few seconds, and a member that hangs must not stop that. */
    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(1);

    private static final int MAX_ASKED = 50;

    private record Seen(String brokerAddress, ConsumerConnection group) {}

    private final AdminClient admin;
    private final Roster roster;
    private final Inspections inspections;
    private final String group;

    MemberSurvey(AdminClient admin, Roster roster, String group) {
        this.admin = admin;
        this.roster = roster;
        this.inspections = new Inspections(admin.connections(), MEMBER_TIMEOUT);
        this.group = group;
    }

    /** Asks only the brokers. */
    int count() {
        return fullest(connections()).map(it -> it.group().connectionSet().size()).orElse(0);
    }

    /** Two members may claim a queue while it changes hands. */
    Map<MessageQueue, String> owners() {
        Map<MessageQueue, String> owners = new HashMap<>();
        fullest(connections())
                .filter(it -> it.group().consumeType() != ConsumeType.CONSUME_POP)
                .filter(it -> it.group().messageModel() != MessageModel.BROADCASTING)
                .map(it -> reports(it.brokerAddress(), List.copyOf(it.group().connectionSet())))
                .orElse(Map.of())
                .forEach(
                        (id, report) ->
                                report.answer()
                                        .map(ConsumerRunningInfo::heldQueues)
                                        .orElse(List.of())
                                        .forEach(
                                                queue ->
                                                        owners.merge(
                                                                queue,
                                                                id,
                                                                (one, other) ->
                                                                        one + ", " + other)));
        return owners;
    }

    Members members() {
        Answers<Optional<Seen>> answers = connections();
        return fullest(answers)
                .map(seen -> members(seen, answers.problems()))
                .orElseGet(
                        () ->
                                new Members(
                                        List.of(),
                                        List.of(),
                                        List.of(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        answers.problems()));
    }

    private Answers<Optional<Seen>> connections() {
        return roster.all()
                .ask(
                        broker ->
                                admin.groups()
                                        .members(broker.address(), group)
                                        .map(it -> new Seen(broker.address(), it)))
                .requireAny();
    }

    private static Optional<Seen> fullest(Answers<Optional<Seen>> answers) {
        return answers.values().stream()
                .flatMap(Optional::stream)
                .max(Comparator.comparingInt(it -> it.group().connectionSet().size()));
    }

    private Members members(Seen seen, List<String> problems) {
        ConsumerConnection all = seen.group();
        List<ClientConnection> clients =
                all.connectionSet().stream()
                        .sorted(Comparator.comparing(ClientConnection::clientId))
                        .toList();
        boolean isPopping = all.consumeType() == ConsumeType.CONSUME_POP;
        Map<String, Asked<ConsumerRunningInfo>> reports =
                isPopping ? Map.of() : reports(seen.brokerAddress(), clients);
        boolean sharesQueues = !isPopping && all.messageModel() != MessageModel.BROADCASTING;
        Map<MessageQueue, Long> lags = sharesQueues ? lags() : Map.of();
        return new Members(
                clients.stream()
                        .map(
                                it ->
                                        member(
                                                it,
                                                Optional.ofNullable(reports.get(it.clientId())),
                                                lags,
                                                isPopping))
                        .toList(),
                subscriptions(all.subscriptionTable().values()),
                variants(seen.brokerAddress(), reports, sharesQueues),
                Optional.of(all.consumeType()),
                Optional.of(all.messageModel()),
                problems);
    }

    private Map<String, Asked<ConsumerRunningInfo>> reports(
            String brokerAddress, List<ClientConnection> clients) {
        List<String> ids =
                clients.stream()
                        .map(ClientConnection::clientId)
                        .distinct()
                        .limit(MAX_ASKED)
                        .toList();
        return Asked.each(roster.fanout(), ids, id -> inspections.member(brokerAddress, group, id))
                .stream()
                .collect(Collectors.toMap(Asked::server, it -> it));
    }

    private Map<MessageQueue, Long> lags() {
        Map<MessageQueue, Long> lags = new HashMap<>();
        for (List<TopicLag> topics :
                roster.all()
                        .ask(it -> admin.backlog().onBroker(it.address(), group, ""))
                        .values()) {
            for (TopicLag topic : topics) {
                topic.queues()
                        .forEach(
                                it ->
                                        lags.put(
                                                new MessageQueue(
                                                        topic.topic(),
                                                        topic.brokerName(),
                                                        it.queueId()),
                                                it.lag().behind()));
            }
        }
        return lags;
    }

    private static Member member(
            ClientConnection client,
            Optional<Asked<ConsumerRunningInfo>> asked,
            Map<MessageQueue, Long> lags,
            boolean isPopping) {
        Optional<ConsumerRunningInfo> report = asked.flatMap(Asked::answer);
        Optional<List<MessageQueue>> queues = report.map(ConsumerRunningInfo::heldQueues);
        return new Member(
                client.clientId(),
                client.clientAddr(),
                client.language(),
                client.releaseName(),
                queues.map(MemberSurvey::assignments),
                queues.isEmpty() || lags.isEmpty()
                        ? OptionalLong.empty()
                        : OptionalLong.of(
                                queues.get().stream()
                                        .mapToLong(it -> lags.getOrDefault(it, 0L))
                                        .sum()),
                isPopping || report.filter(it -> !it.mqPopTable().isEmpty()).isPresent(),
                asked.map(Asked::problem).filter(it -> !it.isEmpty()));
    }

    /** Retry topics come last. */
    private static List<Assignment> assignments(List<MessageQueue> sorted) {
        Map<List<String>, List<Integer>> ids = new LinkedHashMap<>();
        sorted.forEach(
                it ->
                        ids.computeIfAbsent(
                                        List.of(it.topic(), it.brokerName()),
                                        any -> new ArrayList<>())
                                .add(it.queueId()));
        return ids.entrySet().stream()
                .map(it -> new Assignment(it.getKey().get(0), it.getKey().get(1), it.getValue()))
                .sorted(Comparator.comparing(it -> TopicName.isRetry(it.topic())))
                .toList();
    }

    /** Our brokers know the subscriptions of each member. For those of RocketMQ, the members tell. */
    private List<Variant> variants(
            String brokerAddress,
            Map<String, Asked<ConsumerRunningInfo>> reports,
            boolean sharesQueues) {
        var members = new SubscriptionCamps();
        var inspection =
                Asked.of(brokerAddress, () -> inspections.group(brokerAddress, group)).answer();
        if (inspection.isPresent()) {
            inspection.get().members().forEach(members::add);
        } else {
            reports.forEach(
                    (id, report) ->
                            report.answer().ifPresent(it -> members.add(id, it.subscriptionSet())));
        }
        if (!members.disagree(topic -> sharesQueues)) {
            return List.of();
        }
        return members.camps().entrySet().stream()
                .map(it -> new Variant(List.copyOf(it.getValue()), subscriptions(it.getKey())))
                .sorted(
                        Comparator.comparingInt((Variant it) -> -it.clientIds().size())
                                .thenComparing(it -> it.clientIds().get(0)))
                .toList();
    }

    private static List<Subscription> subscriptions(Collection<SubscriptionData> all) {
        return all.stream()
                .filter(it -> !TopicName.isRetry(it.topic()))
                .map(it -> new Subscription(it.topic(), it.expressionType(), it.subString()))
                .sorted(Comparator.comparing(Subscription::topic))
                .toList();
    }

    private static List<Subscription> subscriptions(Map<String, SubscriptionCamps.Filter> byTopic) {
        List<Subscription> all = new ArrayList<>();
        byTopic.forEach(
                (topic, it) -> all.add(new Subscription(topic, it.type(), it.expression())));
        return all;
    }
}
