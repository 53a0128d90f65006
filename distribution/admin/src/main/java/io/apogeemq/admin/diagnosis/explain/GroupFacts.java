package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What the servers and the members answered about a group. Immutable.
 *
 * @param brokers those with a topic of the group; all, if it has none
 * @param routes by topic; empty inside if the NameServer knows none
 * @param reports of the members that had to be asked, by client id
 * @param stalls the queues that have stood still for longer than the patience
 * @param configs of topics that may need a change, by {@link #key}
 * @param plans of the brokers on which a topic has queues that can't be read, by broker name
 * @param refusing the names of the brokers that lack the group, and won't create it
 */
record GroupFacts(
        String name,
        long patienceMillis,
        List<BrokerView> brokers,
        SortedMap<String, Asked<Optional<TopicRouteData>>> routes,
        Map<String, Asked<ConsumerRunningInfo>> reports,
        List<StalledQueue> stalls,
        Map<String, TopicConfig> configs,
        Map<String, List<GrowthPlan>> plans,
        Set<String> refusing) {

    static String key(String topic, String brokerName) {
        return topic + '@' + brokerName;
    }

    /**
     * The queues of a topic on one broker.
     *
     * @param perm of the topic itself; that in the route also depends on broker and NameServer
     */
    record Placement(
            String topic, BrokerView broker, QueueData queues, int perm, boolean isOrdered) {
        /** Sets the queues and adds permissions. What {@code updateTopic} is not told, it resets. */
        String[] update(int readQueues, int morePerm) {
            List<String> words =
                    new ArrayList<>(
                            List.of(
                                    "updateTopic",
                                    "-b",
                                    broker.node().address(),
                                    "-t",
                                    topic,
                                    "-r",
                                    Integer.toString(readQueues),
                                    "-w",
                                    Integer.toString(queues.writeQueueNums()),
                                    "-p",
                                    Integer.toString(perm | morePerm)));
            if (isOrdered) {
                words.addAll(List.of("-o", "true"));
            }
            return words.toArray(String[]::new);
        }
    }

    /**
     * The finding for queues that an unfinished plan has left as they are. Any other advice would work against the plan.
     */
    Optional<Finding.Builder> planned(Placement at, Kind kind, Severity severity) {
        About about = about(at.broker).inTopic(at.topic);
        return GrowthPlan.about(at.topic, plans.getOrDefault(about.brokerName(), List.of()))
                .map(plan -> Finding.of(kind, severity, about).planned(plan));
    }

    About about() {
        return About.group(name);
    }

    About about(BrokerView broker) {
        return about().onBroker(broker.node().brokerName(), broker.node().address());
    }

    /** The members, as the broker that knows most of them sees them. */
    Optional<ConsumerConnection> connected() {
        return brokers.stream()
                .flatMap(it -> it.connected().stream())
                .max(Comparator.comparingInt(it -> it.connectionSet().size()));
    }

    /** The replica sets that have not given one of the answers. */
    List<String> setsWithout(Function<BrokerView, Asked<?>> part, List<String> gone) {
        Stream<String> silent =
                brokers.stream()
                        .filter(it -> part.apply(it).answer().isEmpty())
                        .map(it -> it.node().brokerName());
        return Stream.concat(silent, gone.stream()).toList();
    }

    boolean isInCluster(String cluster) {
        return brokers.stream().anyMatch(it -> it.node().cluster().equals(cluster));
    }

    boolean isBroadcasting() {
        return connected().filter(it -> it.messageModel() == MessageModel.BROADCASTING).isPresent();
    }

    boolean pops(String topic) {
        return brokers.stream().anyMatch(it -> it.isPopped(topic));
    }

    /** Without the retry topic, which clients add on their own. */
    SortedMap<String, SubscriptionData> subscriptions() {
        SortedMap<String, SubscriptionData> all = new TreeMap<>();
        brokers.forEach(
                broker -> broker.connected().ifPresent(it -> all.putAll(it.subscriptionTable())));
        all.keySet().removeIf(TopicName::isRetry);
        return all;
    }

    /** Without the queues that a move has closed: their messages count on the other broker. */
    long behind(String topic) {
        long closed =
                placements(topic).stream()
                        .filter(it -> it.queues.perm() == 0)
                        .mapToLong(it -> it.broker.behind(topic))
                        .sum();
        return brokers.stream().mapToLong(it -> it.behind(topic)).sum()
                - (readableQueues(topic) > 0 ? closed : 0);
    }

    /** Members learn of routes and of each other within this time. */
    long settlingMillis() {
        return 2 * patienceMillis;
    }

    /** Where the topics of the group are, for a check that needs all of it. */
    List<Placement> placements(Kind check, Findings findings) {
        routes.values().forEach(it -> it.neededFor(check, findings));
        return routes.keySet().stream().flatMap(topic -> placements(topic).stream()).toList();
    }

    List<Placement> placements(String topic) {
        List<Placement> found = new ArrayList<>();
        for (TopicRouteData route :
                Stream.ofNullable(routes.get(topic))
                        .flatMap(it -> it.answer().flatMap(any -> any).stream())
                        .toList()) {
            for (QueueData queues : route.queueDatas()) {
                var config = Optional.ofNullable(configs.get(key(topic, queues.brokerName())));
                int perm = config.map(TopicConfig::perm).orElse(queues.perm());
                boolean isOrdered =
                        config.map(TopicConfig::order).orElse(!route.orderTopicConf().isEmpty());
                brokers.stream()
                        .filter(it -> it.node().brokerName().equals(queues.brokerName()))
                        .forEach(
                                it -> found.add(new Placement(topic, it, queues, perm, isOrdered)));
            }
        }
        return found;
    }

    int readableQueues(String topic) {
        return placements(topic).stream()
                .map(Placement::queues)
                .filter(it -> QueuePermission.isReadable(it.perm()))
                .mapToInt(QueueData::readQueueNums)
                .sum();
    }
}
