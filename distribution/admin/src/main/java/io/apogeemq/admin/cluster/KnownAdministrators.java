package io.apogeemq.admin.cluster;

import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.remoting.access.Administrator;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AdministratorVersions;
import io.apogeemq.remoting.protocol.guard.AdministratorVersions.Entry;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The super users that one server knows.
 *
 * @param serves the clusters whose super users it should know
 */
public record KnownAdministrators(
        About about, Set<String> serves, Asked<AdministratorVersions> versions) {
    boolean isBroker() {
        return !about.brokerName().isEmpty();
    }

    Stream<Entry> entries() {
        return versions.answer().stream().flatMap(it -> it.entries().stream());
    }

    boolean lacks(Entry change) {
        if (!serves.contains(change.cluster())
                || versions.answer().filter(AdministratorVersions::isExempt).isPresent()
                || (isBroker() && versions.isUnsupported())) {
            return false;
        }
        long needed =
                change.version() < Administrator.FIRST_DATED
                        ? Administrator.UNDATED
                        : change.version();
        return entries()
                .noneMatch(
                        it ->
                                it.cluster().equals(change.cluster())
                                        && it.name().equals(change.name())
                                        && it.version() >= needed);
    }

    /** The names of the users of whom another server has a newer version. */
    public List<String> missed(List<KnownAdministrators> all) {
        if (isOfStrangers(this, all)) {
            return List.of();
        }
        return all.stream()
                .flatMap(KnownAdministrators::entries)
                .distinct()
                .filter(it -> it.version() > Administrator.FROM_SETTINGS && lacks(it))
                .map(Entry::name)
                .distinct()
                .sorted()
                .toList();
    }

    /** The clusters that still have the first password of a user that another cluster has changed. */
    public List<Entry> unchangedElsewhere() {
        Set<String> changed =
                entries()
                        .filter(it -> it.version() > Administrator.FROM_SETTINGS)
                        .map(Entry::name)
                        .collect(Collectors.toSet());
        return entries()
                .filter(
                        it ->
                                it.version() == Administrator.FROM_SETTINGS
                                        && changed.contains(it.name()))
                .toList();
    }

    public KnownAdministrators askedAgain(Inspections inspections) {
        return new KnownAdministrators(
                about, serves, versions.then(() -> inspections.administrators(about.address())));
    }

    /** Asks all servers, except those that are known to check no passwords. */
    public static List<KnownAdministrators> ask(
            ClusterSnapshot cluster, Inspections inspections, Fanout fanout) {
        Map<About, KnownAdministrators> servers = new LinkedHashMap<>();
        List<BrokerNode> brokers = cluster.registry().brokers();
        var settings = cluster.settings().iterator();
        for (BrokerNode broker : brokers) {
            Asked<Map<String, String>> own = settings.next();
            add(servers, About.broker(broker.brokerName(), broker.address()), broker, own);
            cluster.gone()
                    .answers()
                    .forEach(it -> add(servers, About.server(it.server()), broker, it));
            cluster.registry()
                    .answers()
                    .forEach(it -> add(servers, About.server(it.server()), broker, it));
            String controllers =
                    own.answer()
                            .orElse(Map.of())
                            .getOrDefault(ReplicationKeys.CONTROLLER_ADDR.name(), "");
            cluster.controllers().stream()
                    .map(Quorum::members)
                    .filter(
                            members ->
                                    members.stream()
                                            .anyMatch(it -> controllers.contains(it.server())))
                    .flatMap(List::stream)
                    .forEach(it -> add(servers, About.server(it.server()), broker, it));
        }
        return fanout.each(List.copyOf(servers.values()), it -> it.askedAgain(inspections)).stream()
                .filter(it -> !isOpen(it, inspections))
                .toList();
    }

    /** @param earlier another answer of the server, so that a silent one costs no second timeout */
    private static void add(
            Map<About, KnownAdministrators> servers,
            About about,
            BrokerNode served,
            Asked<?> earlier) {
        var nothingYet = earlier.map(it -> new AdministratorVersions(false, List.of()));
        servers.computeIfAbsent(
                        about, it -> new KnownAdministrators(about, new HashSet<>(), nothingYet))
                .serves()
                .add(served.cluster());
    }

    /** RocketMQ's NameServers and controllers know neither request, and have no users. */
    private static boolean isOpen(KnownAdministrators server, Inspections inspections) {
        if (!server.versions().isUnsupported()) {
            return false;
        }
        var identity = server.versions().then(() -> inspections.identity(server.about().address()));
        return identity.isUnsupported()
                || identity.answer().filter(it -> it.mode() == AccessMode.OFF).isPresent();
    }

    /** Whether it belongs to a cluster in which the asker is no super user. */
    private static boolean isOfStrangers(
            KnownAdministrators server, List<KnownAdministrators> all) {
        return all.stream()
                .noneMatch(
                        it ->
                                it.isBroker()
                                        && it.versions().answer().isPresent()
                                        && server.serves().containsAll(it.serves()));
    }
}
