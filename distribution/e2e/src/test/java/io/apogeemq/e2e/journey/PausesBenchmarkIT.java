package io.apogeemq.e2e.journey;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static io.apogeemq.e2e.failover.Application.APACHE5;
import static io.apogeemq.e2e.failover.Application.OURS;
import static io.apogeemq.e2e.failover.Application.SDK;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.failover.Application;
import io.apogeemq.e2e.failover.Stutter;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.failover.Traffic;
import io.apogeemq.node.ClusterPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Measures how long each kind of consumer waits when one machine fails. A fault hits a node that only leads a replica
 * set, and then the one that is also the SDK's gateway. {@code -Dpauses.steps} is a pattern for the steps to play.
 */
@Nightly
@EnabledIfSystemProperty(named = "nodes.benchmark", matches = "true")
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class PausesBenchmarkIT {
    private static final Duration FREEZE = Duration.ofSeconds(14);

    /** No client has the address of its gateway. */
    private static final String MASTER_ONLY = "mq3";

    private final Path folder = Install.folderFor(PausesBenchmarkIT.class);
    private BusyCluster cluster;
    private ThreeNodes nodes;
    private Traffic traffic;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void withDefaultIntervals() throws IOException {
        found("default", Application.DEFAULT_INTERVAL);
        cluster.startTraffic(cluster.site().gateways(2).withAllKinds(), "topics.yaml kinds.yaml");
        hitEach("kill", this::kill);
        hitEach("power", this::cutPower);
        hitEach("freeze", this::freeze);
        hitEach("cut", this::cutOff);
        play(
                "restarts",
                () ->
                        cluster.members()
                                .forEach(it -> cluster.restart(it, Install.shared(), () -> {})));
        leave("closes", traffic::closeGuests);
        leave("dies", traffic::killGuests);
        traffic.finish(group -> true);
    }

    /** Quick routes keep the senders busy, so that each fault meets open leases. */
    @Test
    void orderedGroupsAtFullSpeed() throws IOException {
        found("full-speed", Duration.ofSeconds(1));
        cluster.startTraffic(cluster.site().gateways(2).ordered().pausing(1), "topics.yaml");
        hitEach("kill", this::kill);
        hitEach("power", this::cutPower);
        traffic.finish(group -> true);
    }

    /** All nodes run in turns, so that a confirmation takes seconds. Members join and close meanwhile. */
    @Test
    void whileConfirmationsAreSlow() throws IOException {
        found("slow", Application.DEFAULT_INTERVAL);
        cluster.startTraffic(cluster.site(), "topics.yaml");
        play("slow", () -> inTurns(() -> Stutter.pause(Duration.ofMinutes(2))));
        play("slow, replaced", () -> inTurns(this::replaceMembers));
        traffic.finish(group -> true);
    }

    private void inTurns(Runnable meanwhile) {
        Stutter turns =
                Stutter.inTurns(
                        cluster.members().stream().map(nodes::process).toList(),
                        Duration.ofMillis(550));
        try (turns) {
            meanwhile.run();
        }
    }

    private void replaceMembers() {
        for (int i = 0; i < 3; i++) {
            traffic.addGuests();
            Stutter.pause(Duration.ofSeconds(30));
            traffic.closeGuests();
            Stutter.pause(Duration.ofSeconds(20));
            traffic.killGuests();
        }
    }

    private void found(String name, Duration routeInterval) throws IOException {
        cluster =
                new BusyCluster(
                        folder.resolve(name),
                        routeInterval,
                        Application.chosenOr(APACHE5, SDK, OURS));
        cluster.network()
                .obstacle()
                .ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        cluster.found(3, 3, Install.shared(), host -> host);
        cluster.start(Install.shared());
        nodes = cluster.nodes();
        traffic = cluster.traffic();
    }

    private void hitEach(String fault, Consumer<String> hit) {
        play(fault + " master", () -> hit.accept(MASTER_ONLY));
        play(fault + " gateway", () -> hit.accept(busiestGateway()));
    }

    private static boolean isWanted(String step) {
        return step.matches(System.getProperty("pauses.steps", ".*"));
    }

    private void play(String step, Runnable action) {
        if (isWanted(step)) {
            nodes.controllers().awaitWhole();
            begin(step);
            action.run();
            nodes.controllers().awaitInSync();
        }
    }

    /** A pause counts in the step in which it began, and that is a little before the fault. */
    private void begin(String step) {
        traffic.step(step);
        Stutter.pause(Duration.ofSeconds(4));
    }

    private String busiestGateway() {
        String open =
                nodes.shell("ss --tcp --numeric state established dport " + ClusterPlan.GRPC_PORT);
        return Collections.max(
                cluster.members(),
                Comparator.comparingLong(
                        node ->
                                open.lines()
                                        .filter(
                                                it ->
                                                        it.contains(nodes.host(node).ip() + "]:")
                                                                || it.contains(
                                                                        nodes.host(node).ip()
                                                                                + ":"))
                                        .count()));
    }

    private void kill(String node) {
        nodes.process(node).kill();
        awaitConsumers();
        nodes.boot(node, Install.shared());
    }

    private void cutPower(String node) {
        separate(node, Stream.concat(otherNodes(node), Stream.of(cluster.desk())));
        nodes.process(node).kill();
        awaitConsumers();
        cluster.network().heal();
        nodes.boot(node, Install.shared());
    }

    private void freeze(String node) {
        nodes.process(node).signal("STOP");
        Stutter.pause(FREEZE);
        nodes.process(node).signal("CONT");
        traffic.awaitLagBelow(Duration.ofSeconds(5));
    }

    private void cutOff(String node) {
        separate(node, otherNodes(node));
        awaitConsumers();
        cluster.network().heal();
    }

    private void leave(String step, Runnable end) {
        if (isWanted(step)) {
            traffic.step("joins, " + step);
            traffic.addGuests();
            Stutter.pause(FREEZE);
            traffic.awaitLagBelow(Duration.ofSeconds(5));
            begin(step);
            end.run();
            awaitConsumers();
            traffic.killGuests();
        }
    }

    /** The node stays away until all go on, since its return would shorten their pauses. */
    private void awaitConsumers() {
        Stutter.pause(FREEZE);
        long now = System.currentTimeMillis();
        traffic.awaitSendsAfter(now);
        traffic.awaitLagBelow(Duration.ofSeconds(5));
    }

    private Stream<Host> otherNodes(String node) {
        return cluster.members().stream().filter(it -> !it.equals(node)).map(nodes::host);
    }

    private void separate(String node, Stream<Host> others) {
        others.forEach(
                other -> {
                    cluster.network().drop(nodes.host(node), other);
                    cluster.network().drop(other, nodes.host(node));
                });
    }
}
