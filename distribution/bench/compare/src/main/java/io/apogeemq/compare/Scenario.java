package io.apogeemq.compare;

import io.apogeemq.compare.client.Library;
import io.apogeemq.compare.load.Load;
import io.apogeemq.compare.load.Target;
import io.apogeemq.compare.method.Method.Plan;
import io.apogeemq.compare.method.Pace;
import io.apogeemq.compare.method.Side;
import io.apogeemq.compare.servers.GrpcFloor;
import io.apogeemq.compare.servers.KafkaCluster;
import io.apogeemq.compare.servers.Loads;
import io.apogeemq.compare.servers.Product;
import io.apogeemq.compare.servers.ReplicaSet;
import io.apogeemq.compare.servers.Servers;
import io.apogeemq.compare.servers.Site;
import io.apogeemq.compare.servers.Starts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * A named comparison.
 *
 * @param kafka a second rival, with its own client
 * @param floor a server that only speaks the protocol
 * @param round replaces the usual length of a round
 */
record Scenario(
        String name,
        String description,
        Entrant ours,
        Entrant rival,
        Optional<Entrant> kafka,
        Optional<Entrant> floor,
        Plan plan,
        Optional<Duration> round) {
    Scenario(String name, String description, Entrant ours, Entrant rival) {
        this(
                name,
                description,
                ours,
                rival,
                Optional.empty(),
                Optional.empty(),
                new Plan(Set.of(Pace.REGULAR), false),
                Optional.empty());
    }

    /** Brings up one side. */
    interface Entrant {
        Ready enter(Site site, Loads loads, Duration round) throws Exception;
    }

    /** @param pids the servers that stay up for the whole run */
    record Ready(String description, Side side, List<Long> pids, Callable<Boolean> isWhole) {}

    /** Both sides have the same client. */
    static Scenario of(String name, Load load, Library library, Servers ours, Servers rival) {
        return new Scenario(
                name,
                load.description(),
                entrant(load, ours, library),
                entrant(load, rival, library));
    }

    /** Each side has its own client. */
    static Scenario withOwnClients(
            String name, Load load, Servers ours, Servers rival, Library theirs) {
        return new Scenario(
                name,
                load.description(),
                entrant(load, ours, Library.OURS),
                entrant(load, rival, theirs));
    }

    /** All sides have the gRPC SDK. */
    static Scenario ofGrpc(String name, Load load, Servers ours, Servers rival, GrpcFloor floor) {
        Scenario plain = of(name, load, Library.SDK, ours, rival);
        return new Scenario(
                name,
                plain.description,
                plain.ours,
                plain.rival,
                Optional.empty(),
                Optional.of(entrant(load, floor, Library.SDK)),
                plain.plan,
                Optional.empty());
    }

    /** One broker of each product, of which only one runs at a time. */
    static Scenario besideBoth(String name, Load load, Duration round) {
        return new Scenario(
                name,
                load.description(),
                entrant(load, new ReplicaSet(Product.APOGEEMQ, 1, ""), Library.APACHE),
                entrant(load, new ReplicaSet(Product.APACHE, 1, ""), Library.APACHE),
                Optional.of(entrant(load, new KafkaCluster(1, ""), Library.KAFKA_EAGER)),
                Optional.empty(),
                new Plan(Set.of(Pace.REGULAR), true),
                Optional.of(round));
    }

    static Scenario ofStarts(String name) {
        return new Scenario(
                name,
                "a broker starts with an empty store",
                starts(Product.APOGEEMQ),
                starts(Product.APACHE));
    }

    Scenario at(Pace... paces) {
        return new Scenario(
                name,
                description,
                ours,
                rival,
                kafka,
                floor,
                new Plan(Set.of(paces), plan.isCluster()),
                round);
    }

    Scenario ofClusters() {
        return new Scenario(
                name, description, ours, rival, kafka, floor, new Plan(plan.paces(), true), round);
    }

    private static Entrant starts(Product product) {
        return (site, loads, round) ->
                new Ready(product.version(site), new Starts(site, product), List.of(), () -> true);
    }

    private static Entrant entrant(Load load, Servers servers, Library library) {
        return (site, loads, round) -> {
            Servers.Running running = servers.start(site, load.contents());
            Target target = new Target(running.endpoints(), library, running.pids(), round);
            return new Ready(
                    running.description() + "; driven by " + library.description(),
                    loads.with(site.build().with(library)).open(load, target),
                    running.pids(),
                    running.isWhole());
        };
    }
}
