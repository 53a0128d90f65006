package io.apogeemq.console.roster;

import io.apogeemq.admin.census.Census;
import io.apogeemq.admin.doctor.ClusterSurvey;
import io.apogeemq.admin.doctor.Membership;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses from the {@link ClusterSurvey} the brokers that a page asks.
 *
 * <p>Threads: safe for any thread.
 */
public final class Roster {

    /** Long enough for an election. After that the user may choose to go on. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** For so long pages name the sets that a change has missed, and offer to go on without them. */
    private static final Duration MEMORY = Duration.ofMinutes(10);

    private record Count(Census census, long atNanos) {}

    private final AdminClient admin;
    private final Fanout fanout;
    private final ClusterSurvey survey;
    private volatile Count latest = new Count(new Census(List.of(), List.of(), Set.of()), 0);

    public Roster(AdminClient admin, Fanout fanout) {
        this.admin = admin;
        this.fanout = fanout;
        this.survey = new ClusterSurvey(admin, fanout);
    }

    public ClusterSurvey survey() {
        return survey;
    }

    /** The threads by which brokers are asked. */
    public Fanout fanout() {
        return fanout;
    }

    /** Masters and slaves that the NameServers list now. */
    public List<BrokerNode> registered() {
        return survey.members().listed();
    }

    /** Call before a change. It finds the replica sets that left before this console saw them, and waits briefly for missing ones. */
    public void recount(boolean isPartAccepted) {
        Census census =
                Census.await(admin, fanout, isPartAccepted ? Duration.ZERO : PATIENCE, all -> all);
        admin.followMasters(census.present());
        latest = new Count(census, admin.connections().clock().nanoTime());
    }

    /** The master of each broker name, or else its first slave. */
    public Lineup all() {
        Membership members = survey.members();
        Map<String, BrokerNode> byName = new LinkedHashMap<>();
        members.listed().forEach(it -> byName.putIfAbsent(it.brokerName(), it));
        SortedMap<String, String> missing = new TreeMap<>();
        Count count = latest;
        boolean isRecent =
                admin.connections().clock().nanoTime() - count.atNanos < MEMORY.toNanos();
        Stream.concat(
                        members.departed().stream().map(it -> it.node().brokerName()),
                        count.census.missing().stream()
                                .filter(it -> isRecent)
                                .map(Census.Missing::name))
                .filter(name -> !byName.containsKey(name) && !count.census.retired().contains(name))
                .forEach(name -> missing.put(name, "broker '" + name + "' has left the cluster"));
        return new Lineup(fanout, List.copyOf(byName.values()), missing, survey.frozen());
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
}
