package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.store.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After one copy of the log has lost something, no broker cuts the others to match it. */
class LastCopyTest extends ScriptedSites {
    private static final String PATIENT = "logRepairTimeout=20s";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKilledPrimaryGetsADamagedMessageFromItsStandby(boolean isMountedAgain)
            throws IOException {
        BrokerHost a = east.start("a");
        BrokerHost b = west.start("b", standby());
        Crash crash = new Crash(a);
        send(east, 30);
        awaitCopied(a, b);
        east.stop("a");
        crash.leave(isMountedAgain);
        DamagedByte damage = DamagedByte.at(east.member("a"), sent.get(22));

        a = east.start("a", "logRepairTimeout=0");

        assertEquals(30, east.messages(a));
        assertTrue(damage.isRepaired());
        awaitCopied(a, b);
        assertEquals(sent, east.consume(30));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPrimaryKeepsWhatFollowsTheDamageUntilItsStandbyIsBack(boolean isMountedAgain)
            throws IOException {
        BrokerHost a = east.start("a");
        BrokerHost b = west.start("b", standby());
        Crash crash = new Crash(a);
        send(east, 20);
        String binary = "\0\0\0\0\0\0\0\1\0".repeat(200);
        east.send("Binary", "zeros" + binary);
        send(east, 10);
        awaitCopied(a, b);
        west.stop("b");
        east.stop("a");
        crash.leave(isMountedAgain);
        DamagedByte damage = DamagedByte.at(east.member("a"), "zeros");

        a = east.start("a", "logRepairTimeout=0");
        assertEquals(30, east.messages(a));
        awaitCopied(a, west.start("b", standby()));

        until(damage::isRepaired);
        assertEquals(sent, east.consume(30));
    }

    @Test
    void aPrimaryFetchesItsNewestFileFromItsStandby() {
        BrokerHost a = east.start("a");
        BrokerHost b = west.start("b", standby());
        send(east, 10);
        east.fillFirstFile(a);
        send(east, 20);
        awaitCopied(a, b);
        east.stop("a");
        deleteSecondFile("a");

        a = east.start("a", "logRepairTimeout=0");

        assertEquals(30, east.messages(a));
        send(east, 5);
        awaitCopied(a, b);
        assertEquals(sent, east.consume(35));
    }

    @Test
    void aStandbyKeepsWhatARestoredPrimaryLacksUntilAnOperatorGivesItUp() {
        BrokerHost b = restorePrimaryToTenOfThirty();

        assertEquals(30, west.messages(b));
        assertContains("standbyPromote", west.run("doctor").output());
        send(east, 1);
        east.stop("restored"); // it knows the standby now, but their histories differ
        BrokerHost restored = east.start("restored");
        assertEquals(11, east.messages(restored));

        east.admin("standbyRejoin -b " + b.address() + " --discard");
        awaitCopied(restored, b);
        assertContains(sent.get(29), b.textOf("truncated"));
    }

    @Test
    void aStandbyThatHasRefusedDoesNotStartOverWhenRetentionPassesIt() {
        BrokerHost b = restorePrimaryToTenOfThirty("fileReservedTime=0");

        east.expireFirstFile(east.member("restored"));

        until(() -> following(b).state().matches("following|.*none of our messages.*"));
        assertContains("stop the active site", following(b).state());
        east.stop("restored");
        west.admin("standbyPromote -b " + b.address() + " --force");
        assertEquals(sent, west.consume(30));
    }

    /** Returns the standby, when it has decided whether to follow. */
    private BrokerHost restorePrimaryToTenOfThirty(String... settings) {
        BrokerHost a = east.start("a");
        BrokerHost b = west.start("b", standby());
        send(east, 10);
        backUp();
        send(east, 20);
        awaitCopied(a, b);

        east.stop("a");
        restore("restored");
        String restored = east.start("restored", settings).address();
        until(
                () ->
                        following(b).master().equals(restored)
                                && following(b)
                                        .state()
                                        .matches("following|.*lacks confirmed messages.*"));
        return b;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void killedMembersRepairEachOtherAtNewAddresses(boolean isMountedAgain) throws IOException {
        List<String> members = List.of("a", "b", "c");
        List<Crash> crashes = new ArrayList<>();
        for (String member : members) {
            east.startElected(member);
            east.awaitMaster(east.member("a"), crashes.size());
            crashes.add(new Crash(east.member(member)));
        }
        send(east, 30);
        until(() -> members.stream().allMatch(it -> east.messages(east.member(it)) == 30));
        east.stopAll();
        List<DamagedByte> damages = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            crashes.get(i).leave(isMountedAgain);
            damages.add(DamagedByte.at(east.member(members.get(i)), sent.get(15 + 5 * i)));
        }
        east.controller();
        for (int i = 0; i < members.size(); i++) {
            east.member(members.get(i)).moveTo("127.0.1." + (100 + i), FOR_GOOD);
            east.launch(members.get(i), "enableControllerMode=true", PATIENT);
        }
        until(() -> members.stream().allMatch(it -> east.member(it).isRunning()));

        assertTrue(damages.stream().allMatch(DamagedByte::isRepaired));
        until(() -> members.stream().allMatch(it -> east.member(it).health().isReady()));
        assertEquals(sent, east.consume(30));
    }

    @Test
    void anAsynchronousTailStaysUntilThereIsRoomForItsCopy() {
        east.start("a");
        BrokerHost slave = east.startSlave("b");
        send(east, 10);
        until(() -> east.messages(slave) == 10);
        east.stop("b");
        send(east, 5);
        east.stop("a");
        east.start("b");
        east.disk("a").fillTo(100);

        BrokerHost former = east.startSlave("a");

        until(() -> east.status(former).state().matches("following|.*free disk space"));
        assertEquals(15, east.messages(former));
        east.disk("a").fillTo(10);
        until(() -> east.status(former).state().equals("following"));
        assertContains(sent.get(14), former.textOf("truncated"));
    }

    @Test
    void aFullReplicaMakesRoomForItsTailByDeletingWhatItsMasterHasDeleted() {
        BrokerHost a = east.start("a");
        BrokerHost slave = east.startSlave("b");
        east.fillFirstFile(a);
        send(east, 10);
        until(() -> east.messages(slave) == 10);
        east.stop("b");
        send(east, 5);
        east.stop("a");
        east.expireFirstFile(east.start("b", "fileReservedTime=0"));
        east.disk("a").fillTo(100);

        BrokerHost former = east.startSlave("a");

        until(() -> !east.rows(former).get("commitLogMinOffset").equals("0"));
        assertEquals(15, east.messages(former));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPromotedSlaveFetchesTheAsynchronousTailFromTheStandby(boolean isInPlace) {
        BrokerHost a = east.start("a");
        BrokerHost b = west.start("b", standby());
        send(east, 10);
        awaitCopied(a, b);
        BrokerHost slave = east.startSlave("s");
        until(() -> slave.health().isReady());
        east.stop("s");
        send(east, 5);
        awaitCopied(a, b);
        east.stop("a");

        BrokerHost next = isInPlace ? east.startSlave("s") : east.start("s");
        String address = next.address();
        east.admin("updateBrokerConfig -b " + address + " -k brokerRole -v ASYNC_MASTER");
        until(east::isRouteWritable);

        assertEquals(15, east.messages(next));
        send(east, 5);
        awaitCopied(next, b);
        assertEquals(sent, east.consume(20));
    }

    @Test
    void anAsynchronousSlaveThatWasDownKeepsWhatARestoredMasterLacks() {
        east.start("a");
        east.startSlave("b");
        send(east, 10);
        backUp();
        send(east, 20);
        until(() -> east.messages(east.member("b")) == 30);
        east.stop("b");
        east.stop("a");
        restore("restored");
        east.start("restored");
        east.send(Producers.TOPIC, "P999999");

        assertSlaveKeepsAllAndCanReplace("restored");
    }

    @Test
    void anAsynchronousSlaveThatWasDownKeepsAFileThatItsMasterHasLost() {
        BrokerHost a = east.start("a");
        east.startSlave("b");
        send(east, 10);
        east.fillFirstFile(a);
        send(east, 20);
        until(() -> east.messages(east.member("b")) == 30);
        east.stop("b");
        east.stop("a");
        deleteSecondFile("a");
        east.start("a", "logRepairTimeout=0");
        east.send(Producers.TOPIC, "P999999");

        assertSlaveKeepsAllAndCanReplace("a");
    }

    private void assertSlaveKeepsAllAndCanReplace(String master) {
        BrokerHost slave = east.startSlave("b");
        until(() -> east.status(slave).state().matches("following|.*lacks confirmed messages.*"));
        assertEquals(30, east.messages(slave));

        east.stop("b");
        east.stop(master);
        east.start("b");
        BrokerHost former = east.startSlave(master);
        until(() -> east.status(former).state().equals("following"));
        assertEquals(sent, east.consume(30));
    }

    private void deleteSecondFile(String member) {
        east.disk(member).remove(BrokerHost.logFile(BrokerHost.LOG_FILE_BYTES));
    }

    /** Makes a stopped store look as if its broker was killed, with no checkpoint since this was created. */
    private static final class Crash {
        private static final Path ABORT = BrokerHost.STORE.resolve("abort");
        private static final Path CHECKPOINT = BrokerHost.STORE.resolve("checkpoint");

        private final BrokerHost member;
        private final byte[] abort;
        private final byte[] checkpoint;

        Crash(BrokerHost member) {
            this.member = member;
            this.abort = member.disk().bytesOf(ABORT);
            this.checkpoint = member.disk().bytesOf(CHECKPOINT);
        }

        /** @param isMountedAgain as in a new pod, which can't tell a kill from a power cut */
        void leave(boolean isMountedAgain) throws IOException {
            SimulatedDisk disk = member.disk();
            disk.writeForced(ABORT, isMountedAgain ? new byte[0] : abort);
            disk.writeForced(CHECKPOINT, checkpoint);
            disk.remove(BrokerHost.STORE.resolve("queues"));
            disk.remove(BrokerHost.STORE.resolve("queues.bak"));
        }
    }
}
