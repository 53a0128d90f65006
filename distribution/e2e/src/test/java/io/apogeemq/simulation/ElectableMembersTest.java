package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.RegisterToControllerRequestHeader;
import io.apogeemq.remoting.protocol.controller.StoreHistoryHeader;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Who leads when stores are restored or copied, disks fill, and members stop one by one. */
class ElectableMembersTest extends ScriptedSites {
    private static final String TWO_COPIES = "minInSyncReplicas=2";
    private static final String DELETES_WHEN_FULL = "cleanFileForciblyEnable=true";

    @Test
    void aRestoredMemberLeadsOnlyWhenItHasCaughtUp() {
        backUpTheSlaveHalfway();

        east.startElected("backup");
        awaitNoElection();
        east.stop("backup");
        BrokerHost restored = east.startElected("backup");
        awaitNoElection();
        east.awaitMaster(east.startElected("a"), 1);
        east.stop("a");

        east.awaitMaster(restored, 0);
        assertEquals(sent, east.consume(sent.size()));
    }

    @Test
    void anOperatorTakesAGroupBackToABackup() {
        backUpTheSlaveHalfway();
        BrokerHost restored = east.startElected("backup");
        awaitNoElection();

        east.admin(east.election(2));
        east.awaitMaster(restored, 0);
        east.stop("backup"); // the other member misses the forced election
        restored = east.startElected("backup");
        east.awaitMaster(restored, 0);
        BrokerHost other = east.startElected("a");

        east.awaitMaster(restored, 1);
        eventually(() -> assertEquals(20, east.messages(other)));
    }

    @Test
    void aSnapshotFromAfterTheLastStartIsNoticedByItsLog() throws IOException {
        BrokerHost master = startPair(TWO_COPIES);
        send(east, 5);
        stopLastSlave("b");
        east.copy("b", "backup");
        east.startElected("b", TWO_COPIES);
        east.awaitMaster(master, 1);
        Path generation = BrokerHost.STORE.resolve("brokerIdentity-generation");
        east.disk("backup").writeForced(generation, east.disk("b").bytesOf(generation));
        send(east, 5);
        long end = east.status(master).replicas().get(0).logEnd();
        until(() -> reportedOffset(east.member("b"), 2) >= end);
        stopLastSlave("b");
        east.stop("a");

        east.startElected("backup", TWO_COPIES);

        awaitNoElection();
    }

    private void backUpTheSlaveHalfway() {
        BrokerHost master = startPair();
        send(east, 20);
        stopLastSlave("b");
        east.copy("b", "backup");
        east.startElected("b");
        east.awaitMaster(master, 1);
        send(east, 20);
        east.stopAll();
    }

    @Test
    void aCopyOfARunningMemberIsRefusedUntilItsIdIsDeleted() {
        east.awaitMaster(east.startElected("a"), 0);
        send(east, 5);
        east.stop("a");
        east.copy("a", "copy");
        BrokerHost master = east.startElected("a");
        east.awaitMaster(master, 0);
        String before = inSyncSet();

        east.startElected("copy");
        pass(10); // time for several attempts
        assertEquals(before, inSyncSet());

        east.stop("copy");
        east.disk("copy").remove(BrokerHost.STORE.resolve("brokerIdentity"));
        east.startElected("copy");
        east.awaitMaster(master, 1);
    }

    @Test
    void slavesThatStoppedBeforeTheirMasterLeadWithoutIt() {
        BrokerHost master = startPair(TWO_COPIES);
        east.startElected("c", TWO_COPIES);
        east.awaitMaster(master, 2);
        send(east, 20);
        east.stop("b");
        east.awaitMaster(master, 1);
        send(east, 20);
        stopLastSlave("c");
        east.stop("a");

        east.startElected("b", TWO_COPIES);
        east.awaitMaster(east.startElected("c", TWO_COPIES), 1);

        send(east, 5);
        assertEquals(sent, east.consume(sent.size()));
    }

    @Test
    void aSlaveThatHasMissedALockIsNotEligible() {
        BrokerHost master = startPair(TWO_COPIES);
        send(east, 1);
        stopLastSlave("b");

        eventually(() -> assertEquals(Optional.of(List.of(0)), east.lock(master, "first", 0)));
        east.stop("a");

        pass(5);
        assertEquals(Set.of(1L), east.controllers.group().orElseThrow().inSync());
    }

    @Test
    void aLoneMasterIsNotReadyWhileNoControllerConfirmsIt() {
        BrokerHost master = east.startElected("a");
        east.awaitMaster(master, 0);

        east.controllers.restart(FOR_GOOD);

        until(() -> east.status(master).state().startsWith(HaStatus.UNCONFIRMED));
        assertContains(HaStatus.UNCONFIRMED, east.readiness(master, 0));
    }

    private void stopLastSlave(String member) {
        east.stop(member);
        until(() -> east.inSync() == 1);
    }

    @Test
    void aFullMasterHandsOverAndDeletesOnlyIfNobodyHasRoom() {
        startPair(DELETES_WHEN_FULL);
        send(east, 500);

        east.disk("a").fillTo(87);
        int live = sendToTheFirstThroughItsHandOver();
        assertEquals(live, east.consume("Live", live).size());

        east.disk("a").fillTo(95);
        east.awaitMaster(east.member("b"), 1);
        assertTrue(hasFirstFile("a"));
        send(east, 5);
        assertEquals(sent, east.consume(sent.size()));
        assertContains("short of disk space", east.run(east.election(1)).output());

        east.disk("b").fillTo(87);
        until(() -> !hasFirstFile("a") && !hasFirstFile("b"));
        assertTrue(east.status(east.member("b")).isMaster());
    }

    @Test
    void aConfiguredSlaveWithRoomKeepsWhatItsFullMasterDeletes() {
        BrokerHost master = east.startMaster("a", DELETES_WHEN_FULL);
        east.startSlave("b", DELETES_WHEN_FULL);
        east.awaitMaster(master, 1);
        send(east, 500);

        east.disk("a").fillTo(95);
        until(() -> !hasFirstFile("a"));
        east.stop("b");
        east.awaitMaster(master, 0);
        east.startSlave("b", DELETES_WHEN_FULL); // learns the master's start when it connects
        east.awaitMaster(master, 1);
        pass(10); // rounds of retention
        assertTrue(hasFirstFile("b"));

        east.disk("b").fillTo(87);
        until(() -> !hasFirstFile("b"));
    }

    /** Returns the master. */
    private BrokerHost startPair(String... settings) {
        east.startPair(settings);
        return east.member("a");
    }

    /** Waits until the controller has heard from a member, and has passed it over. */
    private void awaitNoElection() {
        until(() -> east.askForMaster().matches(".*(older|id 2 is the master).*"));
        assertContains("stores of [2] are older", east.askForMaster());
    }

    /** Goes on with the old route for a second. No send may fail, and every fifth is a timer. Returns their number. */
    private int sendToTheFirstThroughItsHandOver() {
        int count = 0;
        for (int late = 0; late < 20; count++) {
            assertTrue(count < 1000 && hasFirstFile("a"), "it hands over, and deletes nothing");
            Map<String, String> delay =
                    count % 5 == 0 ? Map.of("TIMER_DELAY_MS", "2000") : Map.of();
            RemotingCommand answer =
                    east.call(east.member("a").address(), east.message("Live", delay, "live"));
            assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
            late += east.member("b").isSlave() ? 0 : 1;
            time.sleep(50 * Timeline.MILLISECOND);
        }
        return count;
    }

    /** The confirmed offset in the last heartbeat of a member. */
    private long reportedOffset(BrokerHost member, long id) {
        var header =
                new RegisterToControllerRequestHeader(
                        BrokerHost.CLUSTER, BrokerHost.NAME, id, member.address(), 0);
        return east.call(east.controller(), RequestCode.GET_STORE_HISTORY, header)
                .fields()
                .as(StoreHistoryHeader.class)
                .confirmedOffset();
    }

    private String inSyncSet() {
        return east.admin("getSyncStateSet -a " + east.controller() + " -b group");
    }

    private boolean hasFirstFile(String member) {
        return east.disk(member).has(BrokerHost.logFile(0));
    }
}
