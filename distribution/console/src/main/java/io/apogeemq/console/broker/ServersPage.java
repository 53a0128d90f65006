package io.apogeemq.console.broker;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.Quorum;
import io.apogeemq.admin.cluster.Registry;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.console.api.NoInput;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Site;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The page of NameServers and controllers: who answers, who leads, and who disagrees with the others. */
public final class ServersPage {
    private static final Duration FRESH = Duration.ofSeconds(3);
    private static final int MAX_MISSING_TOPICS = 20;

    /** @param topics empty unless there are lists to compare */
    private record Told(Asked<List<BrokerNode>> brokers, Optional<Set<String>> topics) {}

    public ServersPage(Site site, ClusterWatch survey) {
        Cached<Servers> servers = site.cached(FRESH, () -> read(survey.snapshot()));
        site.texts("servers");
        site.view("/servers", NoInput.class, Servers.class, (call, none) -> servers.get())
                .page("broker/servers.jte")
                .api("Show the NameServers and controllers, and where they disagree");
    }

    private static Servers read(ClusterSnapshot found) {
        Registry registry = found.registry();
        List<Told> told = registry.answers().stream().map(it -> told(it, found)).toList();
        boolean isAnyAsked = found.settings().stream().anyMatch(it -> it.answer().isPresent());
        return new Servers(
                told.stream().map(it -> nameServer(it, told)).toList(),
                lost(found),
                found.controllers().stream().map(it -> group(it, registry)).toList(),
                isAnyAsked ? List.of() : found.settings().stream().map(Asked::problem).toList());
    }

    private static Told told(Asked<List<BrokerNode>> brokers, ClusterSnapshot found) {
        return new Told(
                brokers,
                found.topics().stream()
                        .filter(it -> it.server().equals(brokers.server()))
                        .findAny()
                        .flatMap(Asked::answer));
    }

    private static Servers.NameServer nameServer(Told one, List<Told> all) {
        Optional<List<BrokerNode>> brokers = one.brokers().answer();
        return new Servers.NameServer(
                one.brokers().server(),
                problem(one.brokers()),
                brokers.stream().mapToLong(List::size).findAny(),
                one.topics().stream().mapToLong(Set::size).findAny(),
                missing(one, all, it -> it.brokers().answer())
                        .map(
                                it ->
                                        it.brokerName()
                                                + " #"
                                                + it.brokerId()
                                                + " ("
                                                + it.address()
                                                + ")")
                        .sorted()
                        .toList(),
                missing(one, all, Told::topics).sorted().limit(MAX_MISSING_TOPICS).toList());
    }

    /** What others list and this one does not; nothing if it has not answered. */
    private static <T> Stream<T> missing(
            Told one, List<Told> all, Function<Told, Optional<? extends Collection<T>>> list) {
        Set<T> missing = new HashSet<>();
        list.apply(one)
                .ifPresent(
                        own -> {
                            all.forEach(other -> list.apply(other).ifPresent(missing::addAll));
                            own.forEach(missing::remove);
                        });
        return missing.stream();
    }

    private static List<Servers.Lost> lost(ClusterSnapshot found) {
        long nowMillis = System.currentTimeMillis();
        return found.sets().lost().values().stream()
                .map(
                        it ->
                                new Servers.Lost(
                                        it.brokerName(),
                                        it.address(),
                                        nowMillis - it.goneMillis(),
                                        it.wasClosed()))
                .toList();
    }

    private static Servers.ControllerGroup group(Quorum quorum, Registry registry) {
        Optional<ControllerMetadataResponseHeader> latest =
                quorum.members().stream()
                        .flatMap(it -> it.answer().stream())
                        .max(
                                Comparator.comparingLong(ControllerMetadataResponseHeader::term)
                                        .thenComparing(ControllerMetadataResponseHeader::isLeader)
                                        .thenComparing(
                                                ControllerMetadataResponseHeader
                                                        ::controllerLeaderId));
        var sets = quorum.sets();
        return new Servers.ControllerGroup(
                quorum.members().stream().map(it -> controller(it, latest)).toList(),
                sets.keySet().stream().map(it -> replicaSet(it, sets.get(it), registry)).toList(),
                problem(quorum.elections()));
    }

    private static Servers.Controller controller(
            Asked<ControllerMetadataResponseHeader> asked,
            Optional<ControllerMetadataResponseHeader> latest) {
        Optional<ControllerMetadataResponseHeader> own = asked.answer();
        return new Servers.Controller(
                asked.server(),
                problem(asked),
                own.filter(ControllerMetadataResponseHeader::isLeader).isPresent(),
                own.map(ControllerMetadataResponseHeader::controllerLeaderAddress)
                        .filter(it -> !it.isEmpty()),
                own.stream()
                        .mapToLong(ControllerMetadataResponseHeader::term)
                        .filter(it -> it > 0)
                        .findAny(),
                own.map(it -> agree(it, latest.orElseThrow())).orElse(true));
    }

    private static boolean agree(
            ControllerMetadataResponseHeader own, ControllerMetadataResponseHeader latest) {
        return own.controllerLeaderId().equals(latest.controllerLeaderId())
                && (own.term() == 0 || own.term() == latest.term());
    }

    private static Servers.ReplicaSet replicaSet(
            String name, SyncStateData.Group set, Registry registry) {
        Optional<String> master = Optional.of(set.masterAddress()).filter(it -> !it.isEmpty());
        return new Servers.ReplicaSet(
                name,
                registry.lists(name),
                master,
                set.masterEpoch(),
                set.reason(),
                set.members()
                        .map(
                                it ->
                                        new Servers.Replica(
                                                it.brokerId(),
                                                it.brokerAddress(),
                                                set.inSyncReplicas().contains(it),
                                                it.alive()))
                        .sorted(Comparator.comparingLong(Servers.Replica::brokerId))
                        .toList(),
                registry.answers().stream()
                        .filter(
                                it ->
                                        it.answer()
                                                .filter(all -> !masterOf(name, all).equals(master))
                                                .isPresent())
                        .map(Asked::server)
                        .toList());
    }

    private static Optional<String> masterOf(String brokerName, List<BrokerNode> brokers) {
        return brokers.stream()
                .filter(it -> it.isMaster() && it.brokerName().equals(brokerName))
                .map(BrokerNode::address)
                .findAny();
    }

    private static Optional<String> problem(Asked<?> asked) {
        return asked.answer().isPresent() ? Optional.empty() : Optional.of(asked.problem());
    }
}
