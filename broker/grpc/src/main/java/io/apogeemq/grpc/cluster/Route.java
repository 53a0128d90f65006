package io.apogeemq.grpc.cluster;

import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The brokers of a topic, sorted by name. Empty if no name server knows the topic.
 *
 * <p>A broker that the name servers no longer list stays for {@link #GRACE}: it is probably
 * restarting, and its message groups must not move to other queues meanwhile.
 *
 * @param fixedQueues the numbers of queues for message groups by broker, whichever brokers are there; empty
 *     unless the topic has an {@code orderTopicConf}
 */
public record Route(String topic, List<Holder> holders, SortedMap<String, Integer> fixedQueues) {
    static final Duration GRACE = Duration.ofMinutes(2);

    /**
     * A broker group that holds queues of the topic.
     *
     * @param master its address; empty during a failover
     * @param readQueues 0, as {@code writeQueues}, if the permission is lacking
     * @param listedNanos when a name server last listed it
     */
    public record Holder(
            String name,
            Optional<String> master,
            List<String> slaves,
            int readQueues,
            int writeQueues,
            boolean isListed,
            long listedNanos) {

        /** Whether the name servers know its master. */
        public boolean isUp() {
            return isListed && master.isPresent();
        }

        Holder ledBy(String address) {
            return new Holder(
                    name,
                    Optional.of(address),
                    slaves,
                    readQueues,
                    writeQueues,
                    isListed,
                    listedNanos);
        }

        private Holder unlisted() {
            return new Holder(name, master, slaves, readQueues, writeQueues, false, listedNanos);
        }
    }

    public Route {
        holders = holders.stream().sorted(Comparator.comparing(Holder::name)).toList();
    }

    public static Route absent(String topic) {
        return new Route(topic, List.of(), Collections.emptySortedMap());
    }

    public boolean isAbsent() {
        return holders.isEmpty();
    }

    public Optional<Holder> holderNamed(String brokerName) {
        for (Holder holder : holders) {
            if (holder.name().equals(brokerName)) {
                return Optional.of(holder);
            }
        }
        return Optional.empty();
    }

    /** What SDKs are told. They keep it for 30 s and can't use an empty route, so a failover is hidden. */
    public List<Holder> offered() {
        List<Holder> up = holders.stream().filter(Holder::isUp).toList();
        return up.isEmpty() ? holders : up;
    }

    /** The route after this answer of a name server. */
    Route updated(TopicRouteData listed, long nowNanos) {
        Map<String, Holder> byName = new HashMap<>();
        for (Holder known : holders) {
            if (nowNanos - known.listedNanos() < GRACE.toNanos()) {
                byName.put(known.name(), known.unlisted());
            }
        }
        Map<String, BrokerData> groups = new HashMap<>();
        listed.brokerDatas().forEach(group -> groups.put(group.brokerName(), group));
        for (QueueData queues : listed.queueDatas()) {
            BrokerData group = groups.get(queues.brokerName());
            if (group != null) {
                byName.put(queues.brokerName(), holder(group, queues, nowNanos));
            }
        }
        return new Route(
                topic,
                List.copyOf(byName.values()),
                groups.isEmpty() ? fixedQueues : new TreeMap<>(listed.fixedQueues()));
    }

    private static Holder holder(BrokerData group, QueueData queues, long nowNanos) {
        return new Holder(
                group.brokerName(),
                group.masterAddress(),
                List.copyOf(group.brokerAddrs().tailMap(BrokerData.MASTER_ID + 1).values()),
                QueuePermission.isReadable(queues.perm()) ? queues.readQueueNums() : 0,
                QueuePermission.isWritable(queues.perm()) ? queues.writeQueueNums() : 0,
                true,
                nowNanos);
    }

    Route withSuccessor(String formerMaster, String successor) {
        return new Route(
                topic,
                holders.stream()
                        .map(
                                it ->
                                        it.master().equals(Optional.of(formerMaster))
                                                ? it.ledBy(successor)
                                                : it)
                        .toList(),
                fixedQueues);
    }

    Route withUnlisted(Holder holder) {
        return new Route(
                topic,
                Stream.concat(holders.stream(), Stream.of(holder.unlisted())).toList(),
                fixedQueues);
    }

    /** The route without an unlisted broker that says it no longer has the topic. */
    Route withoutUnlisted(String brokerName) {
        return new Route(
                topic,
                holders.stream()
                        .filter(it -> it.isListed() || !it.name().equals(brokerName))
                        .toList(),
                fixedQueues);
    }
}
