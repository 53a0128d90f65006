package io.apogeemq.console.broker;

import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.console.api.Doc;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** One machine of a cluster of nodes, with the names of the replica sets in which it has a broker. */
public record Node(
        String name,
        @Doc("Absent if it has none, or does not answer") Optional<String> zone,
        @Doc("Absent while none of its brokers tells its status") Optional<String> release,
        @Doc("Whether any of its brokers is registered and answers") boolean up,
        @Doc("Whether it is one of the nodes with a controller") boolean controller,
        @Doc("Its broker is the master of these") List<String> leads,
        @Doc("Its broker is a slave of these") List<String> copies,
        @Doc("The part of copies that is not in sync") List<String> behind,
        @Doc("Its broker of these is down or does not answer") List<String> down) {
    static Node of(String name, NodeLayout layout, List<Broker> all) {
        List<Broker> own =
                all.stream().filter(it -> NodeLayout.hostOf(it.address()).equals(name)).toList();
        Predicate<Broker> isUp = it -> it.state() == Broker.State.UP;
        Predicate<Broker> isCopy = isUp.and(it -> !it.isMaster());
        return new Node(
                name,
                layout.zoneSafety().zones().of(name),
                own.stream()
                        .flatMap(it -> it.load().stream())
                        .map(Broker.Load::release)
                        .findFirst(),
                own.stream().anyMatch(isUp),
                layout.now().controllerNodes().contains(name),
                names(own, isUp.and(Broker::isMaster)),
                names(own, isCopy),
                names(
                        own,
                        isCopy.and(
                                it ->
                                        !it.replication()
                                                .flatMap(Broker.Following::inSync)
                                                .orElse(false))),
                names(own, isUp.negate()));
    }

    private static List<String> names(List<Broker> brokers, Predicate<Broker> isWanted) {
        return brokers.stream().filter(isWanted).map(Broker::brokerName).toList();
    }
}
