package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tools advise what may lose messages late, and after what is safe. */
class AdviceTest {
    private static final NodeScenario.Shape THREE = new NodeScenario.Shape(3, 3, MASTER_FLUSH);

    @Test
    void aHealthyFirstStartShowsOnlyProgress() {
        String said = waitForThirdNode(15);

        assertTrue(said.contains("Waiting: 2 of 3 nodes answer"), said);
        assertTrue(said.matches("(Waiting: [\\w ,]{1,50}\n)+The cluster is whole.\n"), said);
    }

    @Test
    void aStartThatStallsSaysWhyOnce() {
        String said = waitForThirdNode(100);

        List<String> reasons = said.lines().filter(it -> it.startsWith("Still waiting")).toList();
        assertEquals(1, reasons.size(), said);
        assertTrue(reasons.get(0).contains("waits for 127.0.1.3"), said);
    }

    private static String waitForThirdNode(int seconds) {
        var said = new StringBuilder();
        NodeScenario.playFirstStart(
                THREE,
                it -> {
                    Terminal check =
                            it.cluster.start(
                                    "checkNodes --wait 300 -a " + it.cluster.plan.controllers());
                    it.time.sleep(2 * Timeline.SECOND);
                    it.cluster.hosts.subList(0, 2).forEach(NodeHost::start);
                    it.time.sleep(seconds * Timeline.SECOND);
                    it.startAll();
                    assertTrue(check.endWithin(90 * Timeline.SECOND).hasSucceeded(), check::output);
                    said.append(check.output());
                });
        return said.toString();
    }

    @Test
    void applyWaitsCalmlyForAFirstStart(@TempDir Path folder) throws IOException {
        Path file =
                Files.writeString(folder.resolve("shop.yaml"), "topics:\n  shop: {queues: 1}\n");
        NodeScenario.playFirstStart(
                THREE,
                it -> {
                    Terminal apply = it.cluster.start("apply --wait 300 -f " + file);
                    it.time.sleep(10 * Timeline.SECOND);
                    assertTrue(apply.output().matches("Waiting: [\\w ]+\n"), apply::output);

                    it.time.sleep(40 * Timeline.SECOND);
                    assertTrue(apply.output().contains("Still waiting: "), apply::output);
                    apply.kill();
                });
    }

    @Test
    void theLossesOfAllSetsAreOneFindingThatBeginsWithSalvage() {
        NodeScenario.play(
                THREE,
                it -> {
                    it.accidents.backUp();
                    assertEquals(3, it.ledger.send(1));
                    it.pass(2);
                    it.accidents.restore(it.cluster.hosts.subList(1, 2));
                    it.startAll();
                    it.pass(5);
                    assertTrue(it.cluster.run("foundCluster --restored").hasSucceeded());
                    assertTrue(it.operator.awaitWhole(60));

                    Diagnosis diagnosis = it.cluster.diagnosis(it.cluster.plan.nameServers());
                    List<Finding> rows = NodeCluster.worthAttention(diagnosis);
                    assertTrue(rows.size() >= 6, rows::toString);
                    rows.forEach(row -> assertEquals("salvage", row.arguments().get(0)));
                    for (String language : List.of("en", "zh")) {
                        String said = it.cluster.run("doctor --language " + language).output();
                        assertEquals(2, said.split("messages-lost", -1).length, said);
                        int salvage = said.lastIndexOf("mqadmin salvage -n '");
                        assertTrue(0 < salvage && salvage < said.indexOf("acknowledgeLoss"), said);
                    }
                });
    }
}
