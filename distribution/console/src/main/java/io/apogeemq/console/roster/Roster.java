package io.apogeemq.console.roster;

import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/**
 * The broker names of a cluster. A NameServer forgets a dead broker at once, with its part of every
 * route, so this remembers a name for an hour.
 *
 * <p>Threads: safe for any thread.
 */
public final class Roster {
    /** How long a broker that has left is missed. */
    public static final Duration MEMORY = Duration.ofHours(1);

    private final AdminClient admin;
    private final Fanout fanout;
    private final Map<String, Long> listedNanos = new ConcurrentSkipListMap<>();
    private volatile Set<String> frozen = Set.of();

    public Roster(AdminClient admin, Fanout fanout) {
        this.admin = admin;
        this.fanout = fanout;
    }

    /** The threads by which brokers are asked. */
    public Fanout fanout() {
        return fanout;
    }

    /** Masters and slaves that the NameServers list now. */
    public List<BrokerNode> registered() {
        List<BrokerNode> brokers = admin.cluster().brokers();
        long now = System.nanoTime();
        brokers.forEach(it -> listedNanos.put(it.brokerName(), now));
        listedNanos.values().removeIf(nanos -> now - nanos > MEMORY.toNanos());
        return brokers;
    }

    /** The master of each broker name, or else its first slave. */
    public Lineup all() {
        Set<String> left = new TreeSet<>(listedNanos.keySet());
        Map<String, BrokerNode> byName = new LinkedHashMap<>();
        registered().forEach(it -> byName.putIfAbsent(it.brokerName(), it));
        left.removeIf(name -> byName.containsKey(name) || !listedNanos.containsKey(name));

        SortedMap<String, String> missing = new TreeMap<>();
        left.forEach(name -> missing.put(name, "broker '" + name + "' has left the cluster"));
        return new Lineup(fanout, List.copyOf(byName.values()), missing, frozen);
    }

    /**
     * The same for the brokers of a topic. Any that has left may have been one of them.
     *
     * <p>It is an error if no registered broker has the topic.
     */
    public Lineup of(String topic) {
        Lineup all = all();
        try {
            Set<String> names =
                    admin.topics().route(topic).brokerDatas().stream()
                            .map(BrokerData::brokerName)
                            .collect(Collectors.toSet());
            return all.where(broker -> names.contains(broker.brokerName()));
        } catch (NotFoundException e) {
            if (all.left().isEmpty()) {
                throw e;
            }
            throw new HttpError(
                    404,
                    "no registered broker has topic '"
                            + topic
                            + "', but "
                            + String.join("; ", all.left()));
        }
    }

    /** Spares pages the wait for the brokers at these addresses, until the next call. */
    public void setFrozen(Set<String> addresses) {
        frozen = Set.copyOf(addresses);
    }
}
