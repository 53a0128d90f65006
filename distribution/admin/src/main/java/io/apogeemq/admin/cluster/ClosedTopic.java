package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A topic that has no writable queue in the route of a NameServer.
 *
 * @param master one of those that have it
 * @param plan the one that has closed it there
 * @param brokerNames all that have it
 */
public record ClosedTopic(
        BrokerFacts master,
        BrokerInspection.Closed topic,
        Optional<GrowthPlan> plan,
        List<String> brokerNames) {
    /** Takes one request to each NameServer for each cluster, and more only if something is closed. */
    static List<ClosedTopic> ask(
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
        Map<String, ClosedTopic> suspects = new LinkedHashMap<>();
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
                                                                                ClosedTopic
                                                                                        ::isWritable))
                                        .map(
                                                all ->
                                                        new ClosedTopic(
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

    private static List<ClosedTopic> closedAt(
            BrokerFacts master, boolean isClosed, AdminClient admin, Inspections inspections) {
        if (!isClosed && master.inspection().answer().orElseThrow().closed().isEmpty()) {
            return List.of();
        }
        String address = master.node().address();
        Supplier<List<ClosedTopic>> question =
                () -> {
                    List<GrowthPlan> plans = admin.growth().plans(address);
                    return inspections
                            .broker(address, new BrokerInspection.Query(isClosed))
                            .closed()
                            .stream()
                            .map(
                                    it ->
                                            new ClosedTopic(
                                                    master,
                                                    it,
                                                    planThatCloses(it, plans),
                                                    List.of()))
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

    public static boolean isClosedByItsSettings(BrokerInspection.Closed topic) {
        return !QueuePermission.isWritable(topic.perm()) || topic.writeQueueNums() == 0;
    }
}
