package io.apogeemq.e2e.journey;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.failover.Application;
import io.apogeemq.e2e.failover.Excuse;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * One node grows to five and shrinks to three. No application notices a planned move of a master, and
 * none loses a message in a stall or a fault.
 */
@Journey
class MovesIT {
    private static final int MACHINES = 5;
    private static final Duration INTERVAL =
            Duration.ofSeconds(Integer.getInteger("nodes.routeSeconds", 2));

    private BusyCluster cluster;
    private Stalls stalls;
    private ThreeNodes nodes;

    @BeforeAll
    void prepare() throws IOException {
        List<Application> applications =
                Nightly.IS_ON
                        ? Application.chosenOr(Application.usual())
                        : Application.chosenOr(Application.APACHE5, Application.SDK);
        cluster = new BusyCluster(Install.folderFor(MovesIT.class), INTERVAL, applications);
        stalls = new Stalls(cluster);
    }

    @AfterAll
    void stopAll() {
        cluster.close();
    }

    /** A step that runs alone founds the cluster that the steps before it would have left. */
    private void need(int members) throws IOException {
        if (!cluster.isFounded()) {
            cluster.found(members, MACHINES, Install.shared(), host -> host);
            nodes = cluster.nodes();
            cluster.start(Install.shared());
            cluster.startTraffic(cluster.site(), "topics.yaml");
        }
        assertEquals(members, cluster.members().size(), "an earlier step is missing");
    }

    private String node(int number) {
        return nodes.names().get(number - 1);
    }

    @Test
    @Order(1)
    @Nightly
    void oneNodeBecomesThree() throws IOException {
        need(1);
        cluster.step("add", () -> grow(List.of(node(2), node(3))));

        // The applications learn the new addresses, and their topics get queues on the new sets.
        Excuse spreading = cluster.traffic().excuse(Excuse.Harm.MOVED);
        cluster.fault(
                "deploy", () -> cluster.traffic().redeploy(cluster.site(), this::spreadTopics));
        spreading.end();
    }

    @Test
    @Order(2)
    @Nightly
    void aRollingRestartGoesUnnoticed() throws IOException {
        need(3);
        for (String node : cluster.members()) {
            nodes.mqadmin("checkNodes --wait 180 --stop " + node);
            cluster.step(
                    "restart-" + node, () -> cluster.restart(node, Install.shared(), () -> {}));
        }
        cluster.step("return", nodes.controllers()::awaitWhole);
    }

    @Test
    @Order(3)
    @Nightly
    void electMasterGoesUnnoticed() throws IOException {
        need(3);
        cluster.step("elect", () -> cluster.elect("broker-a", node(2)));
        stalls.step("elect~", () -> cluster.elect("broker-a", node(1)));
    }

    @Test
    @Order(4)
    @Nightly
    void aStopAndTheReturnOfTheLeadStall() throws IOException {
        need(3);
        nodes.controllers().awaitWhole();
        stalls.step("stop~", () -> cluster.restart(node(3), Install.shared(), () -> {}));
        nodes.controllers().awaitWhole();
        cluster.traffic().step("stop");
        nodes.stop(node(3));
        stalls.step("return~", () -> nodes.boot(node(3), Install.shared()));
    }

    /** By day nobody waits for a group that has to sit out a timeout. */
    @Test
    @Order(5)
    void aKillLosesNothing() throws IOException {
        need(3);
        if (Nightly.IS_ON) {
            cluster.fault(
                    "kill",
                    () -> {
                        kill(node(2));
                        nodes.boot(node(2), Install.shared());
                    });
        } else {
            cluster.traffic().step("kill");
            kill(node(2));
            cluster.traffic().playFor(INTERVAL);
            cluster.traffic().finish(group -> false);
        }
    }

    @Test
    @Order(6)
    @Nightly
    void aFrozenNodeReturnsAndADeadOneIsReplaced() throws IOException {
        need(3);
        cluster.fault(
                "freeze+replace",
                () -> {
                    nodes.process(node(1)).signal("STOP");
                    nodes.controllers().awaitFailoverFrom(node(1));
                    nodes.process(node(1)).signal("CONT");
                    nodes.controllers().awaitInSync();

                    kill(node(3));
                    cluster.replace(node(3));
                });
    }

    @Test
    @Order(7)
    @Nightly
    void threeNodesBecomeFive() throws IOException {
        need(3);
        nodes.controllers().awaitWhole();
        cluster.step("grow", () -> grow(List.of(node(4), node(5))));
    }

    /** Two of the three controllers move. */
    @Test
    @Order(8)
    @Nightly
    void fiveNodesBecomeThree() throws IOException {
        need(5);
        cluster.step("remove", () -> shrink(node(1)));
        stalls.step("remove~", () -> shrink(node(2)));
        nodes.awaitAnswer("doctor", 0);
        cluster.finish();
    }

    private void spreadTopics() {
        for (Application application : cluster.traffic().applications()) {
            for (String topic : List.of("-spread", "-keyed")) {
                nodes.mqadmin(
                        "topicExpand -c DefaultCluster --routeWait 0 -t " + application + topic);
            }
        }
    }

    private void grow(List<String> joining) {
        cluster.add(joining);
        nodes.controllers().awaitWhole();
    }

    private void shrink(String node) {
        cluster.remove(List.of(node));
        cluster.awaitRetired(List.of(node));
    }

    private void kill(String node) {
        nodes.process(node).kill();
        String other = node.equals(node(1)) ? node(2) : node(1);
        assertEquals(1, nodes.exitCodeOf("checkNodes --stop " + other));
        nodes.controllers().awaitFailoverFrom(node);
    }
}
