package io.apogeemq.simulation;

import static io.apogeemq.simulation.Deployment.SHORT_LOG;
import static io.apogeemq.simulation.Layout.Kind.ASYNC_MASTER;
import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static io.apogeemq.simulation.Timeline.SECOND;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.simulation.Deployment.Plan;
import io.apogeemq.simulation.Deployment.Topic;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A standby is away while the active site archives messages and deletes their log file. It returns, and is promoted by
 * force before it has caught up.
 */
class ReturningStandbyTest {
    /** How far a standby that starts over gets. */
    enum Copied {
        NOTHING,
        FIRST_BYTES,
        LOG_WITHOUT_TABLES
    }

    private MishapScenario it;
    private BrokerHost master;
    private BrokerHost standby;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hasTheMessagesOfAFileThatItHadCopied(boolean isDiskFull) {
        play(
                () -> {
                    it.deployment.mountArchive(false);
                    sendKept();
                    fillFiles(1);
                    it.pass(14);
                    standby.kill(FOR_GOOD);
                    fillFiles(1);
                    it.deployment.mountArchive(true);
                    await(() -> master.log().firstKey() > 0);
                    master.process().stall("ha-send", FOR_GOOD);
                    if (isDiskFull) {
                        standby.disk().setNearlyFull(true);
                    }
                    standby.start();
                    it.pass(6);

                    assertEquals(isDiskFull, standby.log().firstKey() > 0);
                    standby.disk().setNearlyFull(false);
                    it.pass(2);
                    promote();
                    assertAllKept();
                });
    }

    @ParameterizedTest
    @EnumSource(Copied.class)
    void hasWhatWasArchivedBeforeItStartedOver(Copied copied) {
        play(
                () -> {
                    startOver(copied);

                    promote();
                    assertAllKept();
                });
    }

    @ParameterizedTest
    @EnumSource(Copied.class)
    void hasATopicThatWasCreatedWhileItWasAway(Copied copied) {
        play(
                () -> {
                    standby.kill(FOR_GOOD);
                    assertTrue(run("updateTopic -r 1 -w 1 -t Late -a +retention=400d"));
                    assertTrue(it.traffic.sendTo("Late"));
                    startOver(copied);

                    promote();

                    assertEquals(1, it.traffic.endOf("Late"));
                    assertAllKept();
                });
    }

    @Test
    void namesNoTimeIfItNeedsAnArchiveThatIsDown() {
        play(
                () -> {
                    startOver(Copied.FIRST_BYTES);
                    it.deployment.mountArchive(false);

                    String said = promote();

                    assertTrue(said.contains("with only a part of the messages"), said);
                    it.deployment.mountArchive(true);
                });
    }

    private void startOver(Copied copied) {
        standby.kill(FOR_GOOD);
        it.deployment.mountArchive(false); // so one object has messages of all files
        sendKept();
        long passed = fillFiles(1);
        it.pass(14);
        sendKept();
        fillFiles(3);
        sendKept();
        it.deployment.mountArchive(true);
        await(() -> master.log().firstKey() >= passed);
        if (copied == Copied.NOTHING) {
            master.process().stall("ha-send", FOR_GOOD);
        }
        standby.start();
        standby.process().stall("ha-tables", 10 * SECOND);
        if (copied == Copied.FIRST_BYTES) {
            long deadline = it.time.now() + 5 * SECOND;
            while (standby.log().tailMap(passed).isEmpty()) {
                assertTrue(it.time.now() < deadline);
                it.time.sleep(Timeline.MILLISECOND / 10);
            }
        } else {
            it.pass(3);
        }
    }

    private void sendKept() {
        for (int i = 0; i < 10; i++) {
            assertTrue(it.traffic.send(Topic.KEPT));
        }
    }

    /** Returns the offset of the newest log file. */
    private long fillFiles(int count) {
        long wanted = master.log().lastKey() + (long) count * BrokerHost.LOG_FILE_BYTES;
        while (master.log().lastKey() < wanted) {
            assertTrue(it.traffic.send(Topic.PLAIN));
        }
        return wanted;
    }

    /** The active site is lost, until the script ends. */
    private String promote() {
        it.deployment.network.cut(master.ip(), standby.ip(), 5 * SECOND);
        master.kill(40 * SECOND);
        it.remedies.mayBeNeeded();
        Site site = it.deployment.standby().orElseThrow();
        Terminal command =
                it.deployment
                        .terminal(site)
                        .start("standbyPromote --force -b " + standby.address(), 0)
                        .endWithin(30 * SECOND);
        assertTrue(command.hasSucceeded(), command::output);
        it.deployment.moveClientsTo(site);
        it.traffic.restartConsumer();
        it.pass(3);
        return command.output();
    }

    private void assertAllKept() {
        sendKept();
        it.pass(4);
        var readable = it.traffic.readAll();
        assertEquals(
                List.of(),
                it.copies.inArchive().stream()
                        .filter(name -> name.startsWith("K") && !readable.containsKey(name))
                        .toList(),
                "unreadable");
        assertEquals(
                List.of(),
                readable.keySet().stream()
                        .filter(name -> name.startsWith("K"))
                        .filter(name -> !it.copies.inArchive().contains(name))
                        .toList(),
                "not archived");
    }

    private boolean run(String command) {
        return it.deployment.run(it.deployment.active(), command);
    }

    private void await(BooleanSupplier holds) {
        while (!holds.getAsBoolean()) {
            assertTrue(it.time.now() < Remedies.PATIENCE);
            it.time.sleep(SECOND / 10);
        }
    }

    private void play(Runnable script) {
        MishapScenario.play(
                new Plan(ASYNC_MASTER, 1, MASTER_FLUSH, true, SHORT_LOG),
                scenario -> {
                    it = scenario;
                    master = it.deployment.master();
                    standby = it.deployment.standby().orElseThrow().master();
                    it.traffic.stop();
                    it.pass(4);
                    script.run();
                });
    }
}
