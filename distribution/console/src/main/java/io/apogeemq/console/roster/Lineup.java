package io.apogeemq.console.roster;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.operations.Change;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.http.HttpError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** The brokers to ask, one for each name, and the names that can't be asked. Immutable. */
public final class Lineup {
    private final Fanout fanout;
    private final List<BrokerNode> members;
    private final SortedMap<String, String> absent;
    private final Set<String> frozen;

    /**
     * Takes the collections over.
     *
     * @param absent why broker names have no member
     * @param frozen addresses that let requests time out
     */
    Lineup(
            Fanout fanout,
            List<BrokerNode> members,
            SortedMap<String, String> absent,
            Set<String> frozen) {
        this.fanout = fanout;
        this.members = members;
        this.absent = absent;
        this.frozen = frozen;
    }

    /** Those that will be asked. */
    public List<BrokerNode> brokers() {
        return members.stream().filter(it -> !frozen.contains(it.address())).toList();
    }

    public List<String> addresses() {
        return brokers().stream().map(BrokerNode::address).toList();
    }

    /** Why the others will not. */
    public List<String> missing() {
        return List.copyOf(missingByName().values());
    }

    private Map<String, String> missingByName() {
        Map<String, String> all = new LinkedHashMap<>(absent);
        for (BrokerNode broker : members) {
            String name = broker.brokerName();
            if (frozen.contains(broker.address())) {
                all.put(name, "broker '" + name + "' at " + broker.address() + " does not answer");
            }
        }
        return all;
    }

    /** For what only a master does: a name that has none is missing. */
    public Lineup masters() {
        SortedMap<String, String> more = new TreeMap<>(absent);
        members.stream()
                .filter(it -> !it.isMaster())
                .forEach(
                        it ->
                                more.put(
                                        it.brokerName(),
                                        "broker '" + it.brokerName() + "' has no master"));
        return new Lineup(
                fanout, members.stream().filter(BrokerNode::isMaster).toList(), more, frozen);
    }

    /** For a question that concerns these broker names alone. */
    public Lineup named(Set<String> names) {
        SortedMap<String, String> fewer = new TreeMap<>(absent);
        fewer.keySet().retainAll(names);
        return new Lineup(
                fanout,
                members.stream().filter(it -> names.contains(it.brokerName())).toList(),
                fewer,
                frozen);
    }

    /** For further questions, after these broker names have failed and been reported. */
    public Lineup without(Set<String> names) {
        return where(broker -> !names.contains(broker.brokerName()));
    }

    /**
     * For what must not be done in part unless its user says so.
     *
     * @throws HttpError 503 if a broker is missing
     */
    public Lineup wholeUnless(boolean isPartAccepted) {
        if (!isPartAccepted && !missing().isEmpty()) {
            throw new HttpError(
                    503,
                    "nothing was done: "
                            + String.join("; ", missing())
                            + "; wait for it, or go on without it by partial=true");
        }
        return this;
    }

    /** A change on the masters, as commands make it. */
    public Change change(IfMissing rule) {
        Lineup masters = masters().wholeUnless(rule != IfMissing.REFUSE);
        return new Change(masters.brokers(), masters.missingByName(), rule);
    }

    /** Asks all at once. */
    public <T> Answers<T> ask(Function<BrokerNode, T> question) {
        List<T> values = new ArrayList<>();
        Map<String, MqException> failures = new LinkedHashMap<>();
        for (Asked<T> asked : Asked.each(fanout, brokers(), BrokerNode::brokerName, question)) {
            asked.answer().ifPresent(values::add);
            asked.failure().ifPresent(it -> failures.put(asked.server(), it));
        }
        return new Answers<>(values, failures, missing());
    }

    /** Asks only some, and misses the same. */
    public Lineup where(Predicate<BrokerNode> isWanted) {
        return new Lineup(fanout, members.stream().filter(isWanted).toList(), absent, frozen);
    }
}
