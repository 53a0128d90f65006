package io.apogeemq.console.roster;

import io.apogeemq.admin.doctor.ClusterSurvey;
import io.apogeemq.admin.doctor.Membership;
import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Chooses from the {@link ClusterSurvey} the brokers that a page asks.
 *
 * <p>Threads: safe for any thread.
 */
public final class Roster {

    private final AdminClient admin;
    private final Fanout fanout;
    private final ClusterSurvey survey;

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

    /** The master of each broker name, or else its first slave. */
    public Lineup all() {
        Membership members = survey.members();
        Map<String, BrokerNode> byName = new LinkedHashMap<>();
        members.listed().forEach(it -> byName.putIfAbsent(it.brokerName(), it));
        SortedMap<String, String> missing = new TreeMap<>();
        members.departed().stream()
                .map(it -> it.node().brokerName())
                .filter(name -> !byName.containsKey(name))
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
