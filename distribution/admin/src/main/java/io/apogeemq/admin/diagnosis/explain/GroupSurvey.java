package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.GroupRoutes;
import io.apogeemq.admin.cluster.MissingGroup;
import io.apogeemq.admin.cluster.Registry;
import io.apogeemq.admin.diagnosis.finding.Fact;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.group.GroupForbidden;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gathers the facts about a group: from one broker of each name, from a NameServer, and from the
 * members if the brokers leave a question open. It changes nothing. Immutable.
 */
final class GroupSurvey {
    private final AdminClient admin;
    private final Inspections inspections;
    private final Fanout fanout;
    private final String group;
    private final long patienceMillis;

    GroupSurvey(ClientConnections connections, Fanout fanout, String group, Duration patience) {
        this.fanout = fanout;
        this.admin = AdminClient.over(connections, Asked.TIMEOUT);
        this.inspections = new Inspections(connections, Asked.TIMEOUT);
        this.group = group;
        this.patienceMillis = patience.toMillis();
    }

    /** @param maxMessages how many blocking messages to read; the facts keep their bodies */
    GroupFacts gather(Registry registry, int maxMessages) {
        Map<String, BrokerNode> onePerName = new LinkedHashMap<>();
        registry.brokers().forEach(it -> onePerName.putIfAbsent(it.brokerName(), it));
        List<BrokerView> all = fanout.each(List.copyOf(onePerName.values()), this::view);
        var routes = routes(registry.reachable().get(0), all);
        List<BrokerView> brokers = overWholeRoutes(concerned(all, routes.values()));
        Map<String, Asked<ConsumerRunningInfo>> reports = reports(brokers);
        List<StalledQueue> stalls =
                withMessages(new StallCauses(brokers, reports, patienceMillis).all(), maxMessages);
        return new GroupFacts(
                group,
                patienceMillis,
                brokers,
                routes,
                reports,
                stalls,
                configs(brokers, routes),
                plans(brokers, routes.values()),
                refusing(brokers, all));
    }

    /** Adds the lag on brokers that the group has not reached. */
    private List<BrokerView> overWholeRoutes(List<BrokerView> brokers) {
        var members = brokers.stream().flatMap(it -> it.connected().stream()).findFirst();
        List<TopicLag> told = brokers.stream().flatMap(it -> it.lags().stream()).toList();
        List<BrokerNode> deserted =
                brokers.stream()
                        .filter(it -> it.lag().answer().isPresent() && it.connected().isEmpty())
                        .map(BrokerView::node)
                        .toList();
        // A user who may not count the topic there still learns of a missing group.
        List<TopicLag> more =
                new GroupRoutes(admin, deserted).beyond(group, members, told, problem -> {});
        return brokers.stream().map(it -> it.withItsPartOf(more)).toList();
    }

    private Set<String> refusing(List<BrokerView> concerned, List<BrokerView> all) {
        boolean exists = all.stream().anyMatch(it -> it.config().isPresent());
        boolean hasMembers = all.stream().anyMatch(it -> it.connected().isPresent());
        return concerned.stream()
                .filter(it -> exists && it.rules().answer().isPresent())
                .filter(it -> it.config().isEmpty() && it.connected().isEmpty())
                .map(BrokerView::node)
                .filter(
                        it ->
                                MissingGroup.refusedAt(admin, it.address(), any -> hasMembers)
                                        .test(group))
                .map(BrokerNode::brokerName)
                .collect(Collectors.toSet());
    }

    private BrokerView view(BrokerNode node) {
        String address = node.address();
        var members = Asked.of(address, () -> admin.groups().members(address, group));
        var inspection = members.then(() -> inspections.group(address, group));
        var lag =
                inspection.then(
                        () ->
                                lag(
                                        address,
                                        members.answer().flatMap(it -> it),
                                        inspection.answer()));
        var rules =
                lag.then(
                        () ->
                                inspection
                                        .answer()
                                        .map(it -> rules(address, it))
                                        .orElseGet(() -> rulesOfRocketMq(address)));
        return new BrokerView(node, members, lag, rules, inspection);
    }

    /** A broker lists only topics with offsets, and a group that never got to read has none. */
    private List<TopicLag> lag(
            String address,
            Optional<ConsumerConnection> members,
            Optional<GroupInspection> inspection) {
        List<TopicLag> lags = new ArrayList<>(admin.backlog().onBroker(address, group, ""));
        Set<String> missing = new TreeSet<>();
        members.filter(
                        it ->
                                it.consumeType() == ConsumeType.CONSUME_PASSIVELY
                                        && it.messageModel() == MessageModel.CLUSTERING)
                .ifPresent(it -> missing.addAll(it.subscriptionTable().keySet()));
        missing.retainAll(
                inspection.stream()
                        .flatMap(it -> it.topics().stream())
                        .map(GroupInspection.Topic::name)
                        .collect(Collectors.toSet()));
        missing.removeIf(TopicName::isRetry);
        lags.forEach(it -> missing.remove(it.topic()));
        missing.forEach(topic -> lags.addAll(admin.backlog().onBroker(address, group, topic)));
        return lags;
    }

    private BrokerView.Rules rules(String address, GroupInspection inspection) {
        return new BrokerView.Rules(
                admin.groups().config(address, group),
                inspection.topics().stream()
                        .filter(GroupInspection.Topic::isPaused)
                        .map(GroupInspection.Topic::name)
                        .collect(Collectors.toSet()));
    }

    private BrokerView.Rules rulesOfRocketMq(String address) {
        SubscriptionGroupTable table = inspections.groupTable(address);
        Map<String, Integer> bits = table.forbiddenTable().getOrDefault(group, Map.of());
        return new BrokerView.Rules(
                Optional.ofNullable(table.groups().get(group)),
                bits.keySet().stream()
                        .filter(topic -> (bits.get(topic) & GroupForbidden.READ) != 0)
                        .collect(Collectors.toSet()));
    }

    private SortedMap<String, Asked<Optional<TopicRouteData>>> routes(
            String nameServer, List<BrokerView> brokers) {
        SortedSet<String> topics = new TreeSet<>(Set.of(GroupName.retryTopic(group)));
        for (BrokerView broker : brokers) {
            broker.connected().ifPresent(it -> topics.addAll(it.subscriptionTable().keySet()));
            broker.lags().forEach(it -> topics.add(it.topic()));
        }
        SortedMap<String, Asked<Optional<TopicRouteData>>> routes = new TreeMap<>();
        Asked<Optional<TopicRouteData>> last = Asked.of(nameServer, Optional::empty);
        for (String topic : topics) {
            last = last.then(() -> inspections.routeAt(nameServer, topic));
            routes.put(topic, last);
        }
        return routes;
    }

    /** A broker that is down matters to a group only if it has one of its topics. */
    private static List<BrokerView> concerned(
            List<BrokerView> all, Collection<Asked<Optional<TopicRouteData>>> routes) {
        Set<String> names = queues(routes).map(QueueData::brokerName).collect(Collectors.toSet());
        return all.stream()
                .filter(
                        it ->
                                names.isEmpty()
                                        || names.contains(it.node().brokerName())
                                        || it.connected().isPresent())
                .toList();
    }

    private static Stream<QueueData> queues(Collection<Asked<Optional<TopicRouteData>>> routes) {
        return routes.stream()
                .flatMap(it -> it.answer().flatMap(any -> any).stream())
                .flatMap(it -> it.queueDatas().stream());
    }

    /** Members are asked if a queue stands still, or if their broker can't tell their subscriptions. Otherwise a few are, for their limits. */
    private Map<String, Asked<ConsumerRunningInfo>> reports(List<BrokerView> brokers) {
        Map<String, String> brokerByClient = new TreeMap<>();
        for (BrokerView broker : brokers) {
            List<ClientConnection> members =
                    broker.connected().map(ConsumerConnection::connectionSet).orElse(List.of());
            boolean isNeeded =
                    StallCauses.stalled(broker, patienceMillis).keySet().stream()
                                    .anyMatch(it -> !broker.isPopped(it.topic()))
                            || (broker.inspection().isUnsupported() && members.size() > 1);
            if (isNeeded) {
                members.forEach(
                        it -> brokerByClient.putIfAbsent(it.clientId(), broker.node().address()));
            }
        }
        if (brokerByClient.isEmpty()) {
            brokers.stream()
                    .filter(it -> it.connected().filter(RetryLimits::arePushed).isPresent())
                    .findFirst()
                    .ifPresent(
                            broker ->
                                    broker.connected().orElseThrow().connectionSet().stream()
                                            .limit(RetryLimits.MAX_ASKED)
                                            .forEach(
                                                    it ->
                                                            brokerByClient.put(
                                                                    it.clientId(),
                                                                    broker.node().address())));
        }
        Map<String, Asked<ConsumerRunningInfo>> reports = new TreeMap<>();
        fanout.each(
                        List.copyOf(brokerByClient.keySet()),
                        id ->
                                Asked.of(
                                        id,
                                        () ->
                                                inspections.member(
                                                        brokerByClient.get(id), group, id)))
                .forEach(it -> reports.put(it.server(), it));
        return reports;
    }

    private List<StalledQueue> withMessages(List<StalledQueue> stalls, int maxMessages) {
        List<StalledQueue> blocked =
                stalls.stream()
                        .filter(it -> it.cause() == StalledQueue.Cause.BLOCKED)
                        .limit(maxMessages)
                        .toList();
        Map<MessageQueue, StalledQueue> found = new HashMap<>();
        fanout.each(blocked, it -> it.at(message(it))).forEach(it -> found.put(it.queue(), it));
        return stalls.stream().map(it -> found.getOrDefault(it.queue(), it)).toList();
    }

    /** Empty if it can't be read; the finding then has its offset alone. */
    private Optional<MessageExt> message(StalledQueue blocked) {
        return message(blocked.queue(), blocked.holder().orElseThrow().queueOffset());
    }

    /** Adds the id of the message to a finding that has only its place. */
    Finding withMessage(Finding finding) {
        if (finding.text("offsetMsgId").isEmpty()
                && finding.facts().get("queueId") instanceof Fact.Amount id
                && finding.facts().get("queueOffset") instanceof Fact.Amount offset) {
            About about = finding.about();
            var queue = new MessageQueue(about.topic(), about.brokerName(), (int) id.value());
            return message(queue, offset.value())
                    .map(it -> finding.with("offsetMsgId", new Fact.Text(it.offsetMsgId())))
                    .orElse(finding);
        }
        return finding;
    }

    private Optional<MessageExt> message(MessageQueue queue, long offset) {
        return Asked.of(
                        queue.brokerName(),
                        () -> admin.reader(queue.topic()).pull(queue, offset, 1))
                .answer()
                .flatMap(
                        pulled ->
                                pulled.messages().stream()
                                        .filter(it -> it.queueOffset() == offset)
                                        .findAny());
    }

    private Map<String, TopicConfig> configs(
            List<BrokerView> brokers, Map<String, Asked<Optional<TopicRouteData>>> routes) {
        Map<String, TopicConfig> configs = new HashMap<>();
        for (BrokerView broker : brokers) {
            String name = broker.node().brokerName();
            BrokerContents contents = admin.cluster().contents(broker.node().address());
            for (String topic : routes.keySet()) {
                if (queues(List.of(routes.get(topic)))
                        .filter(it -> it.brokerName().equals(name))
                        .anyMatch(it -> hidesMessages(it, broker.lag(topic)))) {
                    broker.rules()
                            .then(() -> contents.topic(topic))
                            .answer()
                            .flatMap(it -> it)
                            .ifPresent(it -> configs.put(GroupFacts.key(topic, name), it));
                }
            }
        }
        return configs;
    }

    private static boolean hidesMessages(QueueData queues, Optional<TopicLag> lag) {
        return !QueuePermission.isReadable(queues.perm())
                || queues.writeQueueNums() > queues.readQueueNums()
                || lag.filter(it -> it.lag().unreadable() > 0).isPresent();
    }

    private Map<String, List<GrowthPlan>> plans(
            List<BrokerView> brokers, Collection<Asked<Optional<TopicRouteData>>> routes) {
        Set<String> closed =
                queues(routes)
                        .filter(
                                it ->
                                        !QueuePermission.isReadable(it.perm())
                                                || it.writeQueueNums() > it.readQueueNums())
                        .map(QueueData::brokerName)
                        .collect(Collectors.toSet());
        Map<String, List<GrowthPlan>> plans = new HashMap<>();
        for (BrokerView broker : brokers) {
            if (closed.contains(broker.node().brokerName())) {
                broker.rules()
                        .then(() -> admin.growth().plans(broker.node().address()))
                        .answer()
                        .ifPresent(all -> plans.put(broker.node().brokerName(), all));
            }
        }
        return plans;
    }
}
