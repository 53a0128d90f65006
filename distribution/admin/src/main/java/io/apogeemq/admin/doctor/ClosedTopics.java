package io.apogeemq.admin.doctor;

import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Registry;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Topics that had producers, and to which no route leads a message any more. Clients fail such sends by themselves, so no broker counts a refusal. */
final class ClosedTopics implements Check {
    /**
     * A topic that has no writable queue in the route of a NameServer.
     *
     * @param master one of those that have it
     * @param plan the one that has closed it there
     * @param brokerNames all that have it
     */
    record Facts(
            BrokerFacts master,
            BrokerInspection.Closed topic,
            Optional<GrowthPlan> plan,
            List<String> brokerNames) {}

    /** A move closes its topic for a moment, which is no reason for an alarm. */
    private static final Duration PLANNED_PAUSE = Duration.ofMinutes(2);

    /** Takes one request to each NameServer for each cluster, and more only if something is closed. */
    static List<Facts> ask(
            Registry registry,
            List<BrokerFacts> brokers,
            AdminClient admin,
            Inspections inspections,
            Fanout fanout) {
        List<BrokerFacts> masters =
                brokers.stream()
                        .filter(
                                it ->
                                        it.node().isMaster()
                                                && !it.isStandby()
                                                && it.inspection().answer().isPresent())
                        .toList();
        Map<String, String> closedAt = new HashMap<>(); // a NameServer by the name of a broker
        for (String cluster : masters.stream().map(it -> it.node().cluster()).distinct().toList()) {
            // All brokers have a topic with the name of their cluster.
            fanout.each(registry.reachable(), it -> queues(inspections, it, cluster))
                    .forEach(
                            asked ->
                                    asked.answer().orElse(List.of()).stream()
                                            .filter(it -> !isWritable(it))
                                            .forEach(
                                                    it ->
                                                            closedAt.putIfAbsent(
                                                                    it.brokerName(),
                                                                    asked.server())));
        }
        Map<String, Facts> suspects = new LinkedHashMap<>();
        fanout.each(
                        masters,
                        it ->
                                closedAt(
                                        it,
                                        closedAt.containsKey(it.node().brokerName()),
                                        admin,
                                        inspections))
                .forEach(
                        all ->
                                all.forEach(
                                        it ->
                                                suspects.merge(
                                                        it.topic().topic(),
                                                        it,
                                                        (first, next) ->
                                                                first.plan().isPresent()
                                                                                && next.plan()
                                                                                        .isEmpty()
                                                                        ? next
                                                                        : first)));
        return fanout
                .each(
                        List.copyOf(suspects.values()),
                        it ->
                                queues(
                                                inspections,
                                                closedAt.getOrDefault(
                                                        it.master().node().brokerName(),
                                                        registry.reachable().get(0)),
                                                it.topic().topic())
                                        .answer()
                                        .filter(
                                                all ->
                                                        !all.isEmpty()
                                                                && all.stream()
                                                                        .noneMatch(
                                                                                ClosedTopics
                                                                                        ::isWritable))
                                        .map(
                                                all ->
                                                        new Facts(
                                                                it.master(),
                                                                it.topic(),
                                                                it.plan(),
                                                                all.stream()
                                                                        .map(QueueData::brokerName)
                                                                        .sorted()
                                                                        .toList())))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private static Asked<List<QueueData>> queues(
            Inspections inspections, String nameServer, String topic) {
        return Asked.of(
                nameServer,
                () ->
                        inspections
                                .routeAt(nameServer, topic)
                                .map(TopicRouteData::queueDatas)
                                .orElse(List.of()));
    }

    private static boolean isWritable(QueueData queues) {
        return QueuePermission.isWritable(queues.perm()) && queues.writeQueueNums() > 0;
    }

    private static List<Facts> closedAt(
            BrokerFacts master, boolean isClosed, AdminClient admin, Inspections inspections) {
        if (!isClosed && master.inspection().answer().orElseThrow().closed().isEmpty()) {
            return List.of();
        }
        String address = master.node().address();
        Supplier<List<Facts>> question =
                () -> {
                    List<GrowthPlan> plans = admin.growth().plans(address);
                    return inspections
                            .broker(address, new BrokerInspection.Query(isClosed))
                            .closed()
                            .stream()
                            .map(it -> new Facts(master, it, planThatCloses(it, plans), List.of()))
                            .toList();
                };
        return Asked.of(address, question).answer().orElse(List.of());
    }

    /** A drain closes the broker, and leaves the settings of its topics alone. */
    private static Optional<GrowthPlan> planThatCloses(
            BrokerInspection.Closed topic, List<GrowthPlan> plans) {
        return GrowthPlan.about(topic.topic(), plans)
                .or(
                        () ->
                                isClosedByItsSettings(topic)
                                        ? Optional.empty()
                                        : GrowthPlan.about(GrowthPlan.WHOLE_BROKER, plans));
    }

    private static boolean isClosedByItsSettings(BrokerInspection.Closed topic) {
        return !QueuePermission.isWritable(topic.perm()) || topic.writeQueueNums() == 0;
    }

    @Override
    public void run(ClusterFacts cluster, Findings findings) {
        cluster.masters()
                .forEach(it -> it.inspection().neededFor(Kind.TOPIC_NOT_WRITABLE, findings));
        for (Facts closed : cluster.closedTopics()) {
            BrokerFacts master = closed.master();
            BrokerInspection.Closed topic = closed.topic();
            boolean isPause =
                    closed.plan().isPresent() && topic.quietMillis() < PLANNED_PAUSE.toMillis();
            Finding.Builder finding =
                    Finding.of(
                                    Kind.TOPIC_NOT_WRITABLE,
                                    isPause ? Severity.NOTE : Severity.WARNING,
                                    master.about().inTopic(topic.topic()))
                            .names("brokers", closed.brokerNames())
                            .millis("quietMillis", topic.quietMillis());
            if (closed.plan().isPresent()) {
                findings.add(finding.planned(closed.plan().get()));
            } else if (isClosedByItsSettings(topic)) {
                findings.add(
                        finding.variant(topic.writeQueueNums() == 0 ? "queues" : "")
                                .command(opening(cluster, closed)));
            } else if (!cluster.closedClusters()
                    .contains(master.node().cluster())) { // or RefusedSends has reported it
                findings.add(ofBroker(finding, master));
            }
        }
    }

    private static String[] opening(ClusterFacts cluster, Facts closed) {
        BrokerNode master = closed.master().node();
        BrokerInspection.Closed topic = closed.topic();
        // With -c, a master that lacks the topic would get it.
        boolean isEverywhere =
                closed.brokerNames().size() > 1
                        && closed.brokerNames()
                                .containsAll(cluster.topology().replicaSetsIn(master.cluster()));
        List<String> words = new ArrayList<>(List.of("updateTopic", "-t", topic.topic()));
        words.addAll(
                isEverywhere ? List.of("-c", master.cluster()) : List.of("-b", master.address()));
        if (topic.writeQueueNums() == 0) {
            words.addAll(List.of("-w", Integer.toString(Math.max(1, topic.readQueueNums()))));
        }
        words.addAll(List.of("-p", Integer.toString(topic.perm() | QueuePermission.WRITE)));
        return words.toArray(String[]::new);
    }

    private static Finding.Builder ofBroker(Finding.Builder finding, BrokerFacts master) {
        if (master.value(BrokerConfigKeys.BROKER_PERMISSION) instanceof Integer perm
                && !QueuePermission.isWritable(perm)) {
            return finding.variant("broker")
                    .command(
                            "updateBrokerConfig",
                            "-b",
                            master.node().address(),
                            "-k",
                            BrokerConfigKeys.BROKER_PERMISSION.name(),
                            "-v",
                            Integer.toString(perm | QueuePermission.WRITE));
        }
        return finding.variant("wiped").command("addWritePerm", "-b", master.node().brokerName());
    }
}
