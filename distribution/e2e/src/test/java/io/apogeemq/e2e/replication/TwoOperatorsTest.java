package io.apogeemq.e2e.replication;

import static io.apogeemq.e2e.replication.GrowingCluster.sorted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.GrowthStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** One command stands still while a second operator runs the same plan. Each step takes effect once. */
@Live
class TwoOperatorsTest extends TwoBrokerFixture {
    private static final String MOVE = "topicMove -t Orders --to b --finish";
    private static final String DRAIN = "brokerDrain -b a --to b";

    private Consumer<String> othersRunAt(String lineBegin, String... commands) {
        return line -> {
            if (line.startsWith(lineBegin)) {
                List.of(commands).forEach(cluster::run);
            }
        };
    }

    @Test
    void twoDrainsCopyEachDeadLetterOnce() {
        List<String> dead = cluster.makeDeadLetters(20, "a");

        String output = cluster.run(othersRunAt("Step 5", DRAIN), DRAIN);

        cluster.admin().topics().delete(cluster.master("a"), GrowingCluster.DEAD_LETTERS);
        assertEquals(dead, sorted(cluster.history(GrowingCluster.DEAD_LETTERS)));
        assertTrue(output.contains("another mqadmin has taken the plan further"), output);
    }

    @Test
    void aRequestThatArrivesAfterItsStepStartsNoSecondCopyJob() {
        cluster.makeDeadLetters(3, "a");
        var jobs = cluster.admin().copyJobs();
        List<CopyStatus> ofStep = new ArrayList<>();
        cluster.run(
                line -> {
                    if (line.endsWith("' copied")) {
                        ofStep.addAll(jobs.list(cluster.master("b")));
                    }
                },
                DRAIN);
        cluster.disturb("b");

        CopyStatus late = jobs.start(cluster.master("b"), ofStep.get(0).order());

        assertEquals(ofStep.get(0).beganMillis(), late.beganMillis());
        assertEquals(List.of(), jobs.list(cluster.master("b")));
    }

    @Test
    void aRequestThatArrivesAfterItsPlanDoesNotBeginItAgain() {
        cluster.runUntil("Step 2", "topicExpand -t Orders -q 4");
        GrowthPlan atFirstStep = cluster.plans("a").get(0);
        cluster.run("topicExpand -t Orders");
        cluster.disturb("a");

        record(atFirstStep);

        assertEquals(List.of(), cluster.plans("a"));
    }

    @Test
    void twoPlansThatBeginInTheSameMillisecondAreToldApart() {
        cluster.runUntil("Step 2", "topicExpand -t Orders -q 4");
        GrowthPlan other = cluster.plans("a").get(0).withNote("goal", "-q 8");

        var refused = assertThrows(BrokerRefusedException.class, () -> record(other));

        assertTrue(refused.remark().contains("is under way"), refused::remark);
    }

    private void record(GrowthPlan plan) {
        var step = new GrowthStep(plan, Optional.empty(), false);
        cluster.admin().growth().record(cluster.master("a"), step);
    }

    @Test
    void aLateFinishDoesNotDeleteATopicThatHasMovedBack() {
        List<String> sent = cluster.send("Orders", 3);
        String back = "topicMove -t Orders --to a --finish";

        cluster.run(othersRunAt("  broker 'b' has recorded step 6", MOVE, back), MOVE);

        assertEquals(sent, cluster.consume("G", "Orders"));
    }

    @Test
    void aMoveThatAnotherHasFinishedSucceedsAndCopiesNothing() {
        List<String> sent = cluster.send("Orders", 3);

        cluster.run(othersRunAt("Step 3", MOVE), MOVE);

        assertEquals(sent, cluster.consume("G", "Orders"));
        assertEquals(List.of(), cluster.admin().copyJobs().list(cluster.master("b")));
    }

    @Test
    void theLaterOfTwoThatBeginAtOnceIsNotAdvisedToStopTheOther() {
        String expand = "topicExpand -t Orders -q 4 --keepOrder";

        var later =
                cluster.watched(
                        line -> {
                            if (line.startsWith("Step 1")) {
                                cluster.runUntil("Step 2", expand);
                            }
                        },
                        expand);

        assertTrue(later.err().endsWith("run the command again\n"), later::toString);
    }

    @Test
    void anExpansionThatAnotherHasCompletedSucceeds() {
        String plain = "topicExpand -t Orders -q 4";
        String inOrder = "topicExpand -t Orders -q 4 -b b --keepOrder";

        assertTrue(cluster.run(othersRunAt("Step 2", plain), plain).contains("is expanded"));
        assertTrue(cluster.run(othersRunAt("Step 3", inOrder), inOrder).contains("is expanded"));

        assertEquals("a:RW-:4/4 b:RW-:4/4", cluster.route("Orders"));
    }
}
