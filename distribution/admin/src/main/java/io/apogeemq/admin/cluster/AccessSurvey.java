package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks the servers that have answered whom they admit, and the brokers for their users. Immutable. */
final class AccessSurvey {
    private static final int MANY_USERS = 500;

    private final AdminClient admin;
    private final Inspections inspections;
    private final Fanout fanout;

    AccessSurvey(AdminClient admin, Inspections inspections, Fanout fanout) {
        this.admin = admin;
        this.inspections = inspections;
        this.fanout = fanout;
    }

    List<AccessFacts> access(ClusterSnapshot cluster) {
        Map<About, Asked<?>> servers = new LinkedHashMap<>();
        cluster.brokers().forEach(it -> servers.put(it.about(), it.inspection()));
        cluster.registry().answers().forEach(it -> servers.put(About.server(it.server()), it));
        cluster.gone().answers().forEach(it -> servers.put(About.server(it.server()), it));
        cluster.controllers().stream()
                .flatMap(it -> it.members().stream())
                .forEach(it -> servers.put(About.server(it.server()), it));
        return fanout.each(
                List.copyOf(servers.keySet()),
                it ->
                        new AccessFacts(
                                it, servers.get(it).then(() -> inspections.access(it.address()))));
    }

    List<UserDifferences> users(
            List<BrokerFacts> brokers, List<AccessFacts> access, boolean isGlance) {
        Set<About> guarded =
                access.stream()
                        .filter(AccessFacts::isGuarded)
                        .map(AccessFacts::about)
                        .collect(Collectors.toSet());
        List<BrokerNode> nodes =
                brokers.stream()
                        .filter(it -> guarded.contains(it.about()))
                        .map(BrokerFacts::node)
                        .toList();
        if (nodes.size() < 2) {
            return List.of();
        }
        var answers = usersOf(nodes.stream().filter(BrokerNode::isMaster).toList());
        if (!isGlance || told(answers).allMatch(it -> it.users().count() <= MANY_USERS)) {
            answers.putAll(usersOf(nodes.stream().filter(it -> !it.isMaster()).toList()));
        }
        var told = told(answers).sorted(Comparator.comparingInt(it -> nodes.indexOf(it.broker())));
        var all = new ArrayList<>(UserDifferences.compare(told.toList(), inspections, fanout));
        for (BrokerNode node : nodes) { // one that has not told its users is reported as unchecked
            var asked = answers.get(node);
            if (asked != null && asked.answer().isEmpty() && !asked.isUnsupported()) {
                all.add(new UserDifferences(node, node, List.of(), asked.map(any -> List.of())));
            }
        }
        return all;
    }

    List<KnownAdministrators> administrators(ClusterSnapshot cluster) {
        boolean mayAsk =
                cluster.access().stream()
                        .filter(it -> it.isBroker() && it.isGuarded())
                        .flatMap(
                                it ->
                                        it
                                                .state()
                                                .then(
                                                        () ->
                                                                inspections.identity(
                                                                        it.about().address()))
                                                .answer()
                                                .stream())
                        .anyMatch(it -> it.isSuperUser());
        return mayAsk ? KnownAdministrators.ask(cluster, inspections, fanout) : List.of();
    }

    private static Stream<UserDifferences.Told> told(
            Map<BrokerNode, Asked<Optional<UserDifferences.Told>>> answers) {
        return answers.values().stream().flatMap(it -> it.answer().flatMap(one -> one).stream());
    }

    private Map<BrokerNode, Asked<Optional<UserDifferences.Told>>> usersOf(
            List<BrokerNode> brokers) {
        var answers =
                fanout.each(brokers, it -> Asked.of(it.address(), () -> usersOf(it))).iterator();
        Map<BrokerNode, Asked<Optional<UserDifferences.Told>>> byBroker = new LinkedHashMap<>();
        brokers.forEach(it -> byBroker.put(it, answers.next()));
        return byBroker;
    }

    /** Others than super users don't ask: each of their runs would leave a refusal in the audit log. */
    private Optional<UserDifferences.Told> usersOf(BrokerNode broker) {
        return inspections.identity(broker.address()).isSuperUser()
                ? Optional.of(
                        new UserDifferences.Told(
                                broker, BrokerUsers.ask(admin.users(), broker.address())))
                : Optional.empty();
    }
}
