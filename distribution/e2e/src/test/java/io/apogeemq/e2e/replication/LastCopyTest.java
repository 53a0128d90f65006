package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.LogDamage;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After one copy of the log has lost something, no broker cuts the others to match it. */
@Live
class LastCopyTest extends TwoSites {

    private static final String PATIENT = "logRepairTimeout=20s";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKilledPrimaryGetsADamagedMessageFromItsStandby(boolean isMountedAgain) throws Exception {
        BrokerServer a = east.start("a");
        BrokerServer b = west.start("b", standby());
        Crash crash = new Crash(store("a"));
        send(east, 30);
        awaitCopied(a, b);
        east.stop("a");
        crash.leave(isMountedAgain);
        LogDamage damage = LogDamage.at(store("a"), sent.get(22));

        a = east.start("a", "logRepairTimeout=0");

        assertEquals(30, east.messages(a, "Orders", QUEUES));
        assertTrue(damage.isRepaired());
        awaitCopied(a, b);
        assertEquals(sent, new Traffic(east.nameServers()).consume(30));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPrimaryKeepsWhatFollowsTheDamageUntilItsStandbyIsBack(boolean isMountedAgain)
            throws Exception {
        BrokerServer a = east.start("a");
        BrokerServer b = west.start("b", standby());
        Crash crash = new Crash(store("a"));
        send(east, 20);
        String binary = "\0\0\0\0\0\0\0\1\0".repeat(200);
        try (Producer producer = new Traffic(east.nameServers()).producer()) {
            producer.send(Message.builder("Binary").body("zeros" + binary).build());
        }
        send(east, 10);
        awaitCopied(a, b);
        west.stop("b");
        east.stop("a");
        crash.leave(isMountedAgain);
        LogDamage damage = LogDamage.at(store("a"), "zeros");

        a = east.start("a", "logRepairTimeout=0");
        assertEquals(30, east.messages(a, "Orders", QUEUES));
        awaitCopied(a, west.start("b", standby()));

        until(damage::isRepaired);
        assertEquals(sent, new Traffic(east.nameServers()).consume(30));
    }

    @Test
    void aPrimaryFetchesItsNewestFileFromItsStandby() throws Exception {
        BrokerServer a = east.start("a");
        BrokerServer b = west.start("b", standby());
        send(east, 10);
        fillFirstFile(a);
        send(east, 20);
        awaitCopied(a, b);
        east.stop("a");
        deleteSecondFile("a");

        a = east.start("a", "logRepairTimeout=0");

        assertEquals(30, east.messages(a, "Orders", QUEUES));
        send(east, 5);
        awaitCopied(a, b);
        assertEquals(sent, new Traffic(east.nameServers()).consume(35));
    }

    @Test
    void aStandbyKeepsWhatARestoredPrimaryLacksUntilAnOperatorGivesItUp() throws Exception {
        BrokerServer b = restorePrimaryToTenOfThirty();

        assertEquals(30, west.messages(b, "Orders", QUEUES));
        assertContains("standbyPromote", run(west, "doctor").out());
        send(east, 1);
        east.stop("restored"); // it knows the standby now, but their histories differ
        BrokerServer restored = east.start("restored");
        assertEquals(11, east.messages(restored, "Orders", QUEUES));

        east.admin("standbyRejoin", "-b", b.address(), "--discard");
        awaitCopied(restored, b);
        assertContains(sent.get(29), truncated("west/b"));
    }

    @Test
    void aStandbyThatHasRefusedDoesNotStartOverWhenRetentionPassesIt() throws Exception {
        BrokerServer b = restorePrimaryToTenOfThirty("fileReservedTime=0");

        passByRetention(east.member("restored"));

        until(() -> following(b).state().matches("following|.*none of our messages.*"));
        assertContains("stop the active site", following(b).state());
        east.stop("restored");
        west.admin("standbyPromote", "-b", b.address(), "--force");
        assertEquals(sent, new Traffic(west.nameServers()).consume(30));
    }

    /** Returns the standby, when it has decided whether to follow. */
    private BrokerServer restorePrimaryToTenOfThirty(String... settings) {
        BrokerServer a = east.start("a");
        BrokerServer b = west.start("b", standby());
        send(east, 10);
        Path backups = directory.resolve("backups");
        east.admin("backup", "-c", "Cluster", "-d", backups.toString());
        send(east, 20);
        awaitCopied(a, b);
        west.awaitDispatched(b);
        east.stop("a");
        restore(backups, store("restored"));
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
    void killedMembersRepairEachOtherAtNewAddresses(boolean isMountedAgain) throws Exception {
        List<String> members = List.of("a", "b", "c");
        List<Crash> crashes = new ArrayList<>();
        for (String member : members) {
            east.startElected(member, Patience.with());
            east.awaitMaster(east.member("a"), crashes.size());
            crashes.add(new Crash(store(member)));
        }
        send(east, 30);
        until(
                () ->
                        members.stream()
                                .allMatch(
                                        it ->
                                                east.messages(east.member(it), "Orders", QUEUES)
                                                        == 30));
        east.stopAll();
        List<LogDamage> damages = new ArrayList<>();
        for (int i = 0; i < members.size(); i++) {
            crashes.get(i).leave(isMountedAgain);
            damages.add(LogDamage.at(store(members.get(i)), sent.get(15 + 5 * i)));
        }
        east.controllerAddress();

        members.stream()
                .map(
                        it ->
                                CompletableFuture.runAsync(
                                        () -> east.startElected(it, Patience.with(PATIENT)),
                                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        assertTrue(damages.stream().allMatch(LogDamage::isRepaired));
        until(() -> members.stream().allMatch(it -> east.member(it).health().isReady()));
        assertEquals(sent, new Traffic(east.nameServers()).consume(30));
    }

    @Test
    void anAsynchronousTailStaysUntilThereIsRoomForItsCopy() throws Exception {
        east.start("a");
        BrokerServer slave = east.startSlave("b", 1);
        send(east, 10);
        until(() -> east.messages(slave, "Orders", QUEUES) == 10);
        east.stop("b");
        send(east, 5);
        east.stop("a");
        east.start("b");
        east.disk("a").fillTo(100);

        BrokerServer former = east.startSlave("a", 1);

        until(() -> east.status(former).state().matches("following|.*free disk space"));
        assertEquals(15, east.messages(former, "Orders", QUEUES));
        east.disk("a").fillTo(10);
        until(() -> east.status(former).state().equals("following"));
        assertContains(sent.get(14), truncated("east/a"));
    }

    @Test
    void aFullReplicaMakesRoomForItsTailByDeletingWhatItsMasterHasDeleted() {
        BrokerServer a = east.start("a");
        BrokerServer slave = east.startSlave("b", 1);
        fillFirstFile(a);
        send(east, 10);
        until(() -> east.messages(slave, "Orders", QUEUES) == 10);
        east.stop("b");
        send(east, 5);
        east.stop("a");
        passByRetention(east.start("b", "fileReservedTime=0"));
        east.disk("a").fillTo(100);

        BrokerServer former = east.startSlave("a", 1);

        until(() -> !east.rows(former).get("commitLogMinOffset").equals("0"));
        assertEquals(15, east.messages(former, "Orders", QUEUES));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPromotedSlaveFetchesTheAsynchronousTailFromTheStandby(boolean isInPlace)
            throws Exception {
        BrokerServer a = east.start("a");
        BrokerServer b = west.start("b", standby());
        send(east, 10);
        awaitCopied(a, b);
        BrokerServer slave = east.startSlave("s", 1);
        until(() -> slave.health().isReady());
        east.stop("s");
        send(east, 5);
        awaitCopied(a, b);
        east.stop("a");

        BrokerServer next = isInPlace ? east.startSlave("s", 1) : east.start("s");
        String address = next.address();
        east.admin("updateBrokerConfig", "-b", address, "-k", "brokerRole", "-v", "ASYNC_MASTER");
        until(east::isRouteWritable);

        assertEquals(15, east.messages(next, "Orders", QUEUES));
        send(east, 5);
        awaitCopied(next, b);
        assertEquals(sent, new Traffic(east.nameServers()).consume(20));
    }

    @Test
    void anAsynchronousSlaveThatWasDownKeepsWhatARestoredMasterLacks() throws Exception {
        east.start("a");
        east.startSlave("b", 1);
        send(east, 10);
        Path backups = directory.resolve("backups");
        east.admin("backup", "-c", "Cluster", "-d", backups.toString());
        send(east, 20);
        until(() -> east.messages(east.member("b"), "Orders", QUEUES) == 30);
        east.stop("b");
        east.stop("a");
        restore(backups, store("restored"));
        east.start("restored");
        new Traffic(east.nameServers()).send(500, 1);

        assertSlaveKeepsAllAndCanReplace("restored");
    }

    @Test
    void anAsynchronousSlaveThatWasDownKeepsAFileThatItsMasterHasLost() throws Exception {
        BrokerServer a = east.start("a");
        east.startSlave("b", 1);
        send(east, 10);
        fillFirstFile(a);
        send(east, 20);
        until(() -> east.messages(east.member("b"), "Orders", QUEUES) == 30);
        east.stop("b");
        east.stop("a");
        deleteSecondFile("a");
        east.start("a", "logRepairTimeout=0");
        new Traffic(east.nameServers()).send(500, 1);

        assertSlaveKeepsAllAndCanReplace("a");
    }

    private void assertSlaveKeepsAllAndCanReplace(String master) throws Exception {
        BrokerServer slave = east.startSlave("b", 1);
        until(() -> east.status(slave).state().matches("following|.*lacks confirmed messages.*"));
        assertEquals(30, east.messages(slave, "Orders", QUEUES));

        east.stop("b");
        east.stop(master);
        east.start("b");
        BrokerServer former = east.startSlave(master, 1);
        until(() -> east.status(former).state().equals("following"));
        assertEquals(sent, new Traffic(east.nameServers()).consume(30));
    }

    private void deleteSecondFile(String member) throws IOException {
        Files.delete(
                LogDamage.firstFile(store(member))
                        .resolveSibling(StoreLayout.segmentName(BrokerGroup.LOG_FILE_BYTES)));
    }

    private Path store(String member) {
        return directory.resolve("east").resolve(member).resolve("data/store");
    }

    /** Makes a stopped store look as if its broker was killed, with no checkpoint since this was created. */
    private static final class Crash {
        private final Path store;
        private final byte[] abort;
        private final byte[] checkpoint;

        Crash(Path store) throws IOException {
            this.store = store;
            this.abort = Files.readAllBytes(store.resolve("abort"));
            this.checkpoint = Files.readAllBytes(store.resolve("checkpoint"));
        }

        /** @param isMountedAgain as in a new pod, which can't tell a kill from a power cut */
        void leave(boolean isMountedAgain) throws IOException {
            Files.write(store.resolve("abort"), isMountedAgain ? new byte[0] : abort);
            Files.write(store.resolve("checkpoint"), checkpoint);
            Files.deleteIfExists(store.resolve("queues"));
            Files.deleteIfExists(store.resolve("queues.bak"));
        }
    }
}
