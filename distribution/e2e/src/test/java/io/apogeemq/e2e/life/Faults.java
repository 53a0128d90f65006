package io.apogeemq.e2e.life;

import static io.apogeemq.e2e.failover.Excuse.Harm.MOVED;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.failover.Application;
import io.apogeemq.e2e.failover.Excuse;
import io.apogeemq.e2e.failover.Stutter;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.journey.BusyCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;

/**
 * What goes wrong with the three founders and the applications. A node meets one fault at a time. A disk
 * is lost only while all members are in sync, so that it never has the last copy. Confined to the test's thread.
 */
final class Faults {
    /** The others delete the end of its log meanwhile. */
    private static final Duration ABSENCE = LifeIT.RETENTION.plusSeconds(40);

    /** So long after an outage, a client may have a route that lacks a replica set. */
    private static final Duration OLD_ROUTES = Duration.ofSeconds(35);

    private static final Duration TURN = Duration.ofMillis(550);

    private final Random random;
    private final BusyCluster cluster;
    private final ThreeNodes nodes;
    private final List<String> founders;
    private final List<String> spared = new ArrayList<>(); // in this round, in the order of a draw
    private final Set<String> troubled =
            new HashSet<>(); // in this round, or still from an earlier one
    private Optional<String> absent = Optional.empty();
    private Instant leavesAt = Instant.MAX;
    private Instant returnsAt = Instant.MAX;
    private Optional<Excuse> outage = Optional.empty();
    private boolean mayLoseADisk;
    private Optional<Application> killed = Optional.empty();

    Faults(Random random, BusyCluster cluster) {
        this.random = random;
        this.cluster = cluster;
        nodes = cluster.nodes();
        founders = cluster.members();
    }

    List<Event> all() {
        List<Event> all = new ArrayList<>();
        all.add(ofNodes("kill one node", 1, this::kill));
        all.add(ofNodes("kill two nodes", 2, this::kill));
        all.add(ofNodes("kill three nodes", 3, this::kill));
        all.add(ofNodes("restart", 1, it -> restart(it.get(0))));
        all.add(ofNodes("freeze", 1, it -> freeze(it.get(0))));
        all.add(ofNodes("stutter", 1, it -> Stutter.of(nodes.process(it.get(0)))::close));
        all.add(ofNodes("slow confirmations", 3, this::runInTurns));
        all.add(ofNodes("cut off", 1, it -> cut(it.get(0), othersThan(it.get(0)), true)));
        all.add(ofNodes("cut a link", 1, it -> cut(it.get(0), oneBeside(it.get(0)), true)));
        all.add(ofNodes("one-way link", 1, it -> cut(it.get(0), oneBeside(it.get(0)), false)));
        all.add(
                new Event(
                        "empty a disk",
                        () -> mayLoseADisk && !spared.isEmpty(),
                        () -> empty(take(1).get(0))));
        // Apache's client may fail to start while one of its NameServers is away.
        all.add(
                new Event(
                        "kill an application",
                        () -> killed.isEmpty() && absent.isEmpty(),
                        this::killApplication));
        return all;
    }

    private Event ofNodes(String name, int count, Function<List<String>, Runnable> begin) {
        return new Event(name, () -> spared.size() >= count, () -> begin.apply(take(count)));
    }

    private List<String> take(int count) {
        List<String> taken = List.copyOf(spared.subList(0, count));
        spared.removeAll(taken);
        LifeIT.say("  of " + taken);
        troubled.addAll(taken);
        if (outage.isEmpty()
                && troubled.size() > 1) { // with one, the routes keep every replica set
            outage = Optional.of(cluster.traffic().excuse(MOVED));
        }
        return taken;
    }

    /** Lets a node stay away for longer than the retention, if there is time for that. */
    void planAbsenceWithin(Duration time) {
        long spareSeconds = time.minus(ABSENCE).toSeconds();
        leavesAt =
                spareSeconds > 1
                        ? Instant.now().plusSeconds(random.nextLong(spareSeconds / 2))
                        : Instant.MAX;
    }

    void beginRound() {
        if (Instant.now().isAfter(returnsAt)) {
            endAbsence();
        }
        // Some events need a sound cluster, which faults in a row would hardly ever leave.
        if (absent.isEmpty() && (random.nextInt(3) == 0 || Instant.now().isAfter(leavesAt))) {
            nodes.controllers().awaitInSync();
        }
        boolean wasInSync = nodes.controllers().isInSync();
        troubled.clear();
        troubled.addAll(nodes.controllers().nodesBehind());
        if (wasInSync && Instant.now().isAfter(leavesAt)) {
            absent = Optional.of(founders.get(random.nextInt(founders.size())));
            LifeIT.say(absent.get() + " stays away for " + ABSENCE.toSeconds() + " s");
            nodes.process(absent.get()).kill();
            leavesAt = Instant.MAX;
            returnsAt = Instant.now().plus(ABSENCE);
            troubled.add(absent.get());
            wasInSync = false;
        }
        mayLoseADisk = wasInSync;
        spared.clear();
        spared.addAll(founders);
        absent.ifPresent(spared::remove);
        Collections.shuffle(spared, random);
    }

    /** Waits until the nodes run, so that the next fault meets no process that is only starting. */
    void endRound() {
        founders.stream().filter(it -> !absent.equals(Optional.of(it))).forEach(nodes::awaitBoot);
        if (outage.isPresent() || killed.isPresent()) {
            nodes.controllers().awaitMasters();
        }
        if (killed.isPresent()) { // clients refuse to start without a cluster
            cluster.traffic().restart(killed.get());
            killed = Optional.empty();
        }
        outage.ifPresent(it -> it.endAt(System.currentTimeMillis() + OLD_ROUTES.toMillis()));
        outage = Optional.empty();
    }

    /** Soon after an outage, a lead that returns sends consumers back to their last commits. */
    void awaitHealed() {
        nodes.controllers().awaitWhole();
        Stutter.pause(Duration.ofSeconds(5)); // until all clients have the route
    }

    boolean isNodeAway() {
        return absent.isPresent();
    }

    private void endAbsence() {
        absent.ifPresent(
                node -> {
                    LifeIT.say(node + " returns");
                    nodes.boot(node, Install.shared());
                });
        absent = Optional.empty();
        returnsAt = Instant.MAX;
    }

    private Runnable kill(List<String> victims) {
        victims.forEach(it -> nodes.process(it).kill());
        return () -> victims.forEach(nodes::start);
    }

    private Runnable restart(String node) {
        nodes.process(node).terminate();
        return () -> {
            ThreeNodes.expectSuccess(nodes.process(node));
            nodes.start(node);
        };
    }

    private Runnable freeze(String node) {
        nodes.process(node).signal("STOP");
        return () -> nodes.process(node).signal("CONT");
    }

    private Runnable runInTurns(List<String> all) {
        return Stutter.inTurns(all.stream().map(nodes::process).toList(), TURN)::close;
    }

    private Runnable cut(String node, List<String> peers, boolean isMutual) {
        for (String peer : peers) {
            cluster.network().drop(nodes.host(node), nodes.host(peer));
            if (isMutual) {
                cluster.network().drop(nodes.host(peer), nodes.host(node));
            }
        }
        return cluster.network()::heal;
    }

    private List<String> othersThan(String node) {
        return nodes.names().stream().filter(it -> !it.equals(node)).toList();
    }

    private List<String> oneBeside(String node) {
        return List.of(othersThan(node).get(random.nextInt(founders.size() - 1)));
    }

    private Runnable empty(String node) {
        mayLoseADisk = false;
        Runnable start = kill(List.of(node));
        nodes.shell("rm -rf cluster/" + node + "/data");
        return start;
    }

    private Runnable killApplication() {
        List<Application> all = cluster.traffic().applications();
        Application victim = all.get(random.nextInt(all.size()));
        LifeIT.say("  " + victim);
        cluster.traffic().kill(victim);
        killed = Optional.of(victim);
        return Event.NOTHING;
    }
}
