package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.LogDamage;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Doctor names the confirmed messages that can't be read, until an operator acknowledges that. */
@Live
@GateOnly
class LostMessagesTest extends TwoSites {
    private static final String IMPATIENT = "logRepairTimeout=0";

    @Test
    void damageIsReportedOverRestartsUntilItIsAcknowledged() throws Exception {
        east.start("a");
        send(east, 20);
        east.stop("a");
        LogDamage.at(store("a"), sent.get(7));
        east.start("a");
        new Traffic(east.nameServers()).consume(19);
        east.stop("a");
        BrokerServer a = east.start("a");

        String report = run(east, "doctor").out().replaceAll("\\s+", " ");
        assertContains("(Orders=1)", report);
        assertContains("--upTo 1", report);

        LogDamage.at(store("a"), sent.get(8));
        LogDamage.at(store("a"), sent.get(9));
        run(east, "storeVerify", "-b", a.address());
        assertEquals(Map.of("damaged", "Orders=3"), lost(a));
        east.admin("acknowledgeLoss", "-b", a.address(), "--upTo", "1");
        assertEquals(Map.of("damaged", "Orders=2"), lost(a));

        east.admin("acknowledgeLoss", "-b", a.address());
        east.stop("a");
        run(east, "storeVerify", "-b", east.start("a").address());
        assertFalse(findings(east).contains("messages-lost"));
    }

    @Test
    void aRepairAfterARestartEndsTheReport() throws Exception {
        replicateAndStop(20);
        LogDamage.at(store("a"), sent.get(7));
        east.start("a", IMPATIENT);
        new Traffic(east.nameServers()).consume(19);
        east.stop("a");
        BrokerServer a = east.start("a", IMPATIENT);
        assertEquals(Map.of("damaged", "Orders=1"), lost(a));

        east.startSlave("b", 1);

        until(() -> lost(a).isEmpty());
    }

    @Test
    void anEmptiedLogIsCountedFromItsQueues() throws Exception {
        east.start("a");
        send(east, 20);
        east.stop("a");
        for (String name : List.of("commitlog", "checkpoint", "queues", "queues.bak")) {
            StoreFiles.onDisk().deleteTree(store("a").resolve(name));
        }
        east.start("a");
        send(east, 30);
        east.stop("a");

        assertEquals(Map.of("end", "Orders=20, ?"), lost(east.start("a")));
    }

    @Test
    void aLostEndThatIsFetchedAgainIsNoLoss() throws Exception {
        replicateAndStop(20);
        cutLog("b", 15);
        east.start("a");
        BrokerServer b = east.startSlave("b", 1, IMPATIENT);

        until(() -> b.health().isReady() && east.messages(b, "Orders", QUEUES) == 20);

        until(() -> lost(b).isEmpty());
    }

    @Test
    void anAsynchronousTailIsReportedByTheMemberThatSavedIt() {
        replicateAndStop(10);
        east.start("a");
        send(east, 5);
        east.stop("a");
        east.start("b");
        BrokerServer former = east.startSlave("a", 1);
        until(() -> east.status(former).state().equals("following"));
        send(east, 10);
        east.stop("a");
        BrokerServer again = east.startSlave("a", 1);
        until(() -> again.health().isReady());

        assertEquals(Map.of("tail", "Orders=5"), lost(again));
        assertTrue(findings(east).contains("messages-lost"));
    }

    @Test
    void whatOnlyASlaveHasIsReportedUntilItLeads() throws Exception {
        BrokerServer a = east.startMaster("a");
        east.startSlave("b", 1);
        east.awaitMaster(a, 1);
        send(east, 10);
        east.stop("b");
        east.stop("a");
        east.startMaster("wiped");
        BrokerServer b = east.startSlave("b", 1);
        until(() -> lost(b).equals(Map.of("tail", "Orders=10")));
        east.stop("wiped");
        east.stop("b");

        assertEquals(Map.of(), lost(east.startMaster("b")));
    }

    @Test
    void theOldSiteCountsWhatAForcedSwitchHasLeftBehind() {
        BrokerServer a = east.start("a");
        BrokerServer b = west.start("b", standby());
        send(east, 10);
        awaitCopied(a, b);
        west.stop("b");
        send(east, 4);
        east.stop("a");
        b = west.start("b", standby());
        west.admin("standbyPromote", "-b", b.address(), "--force");
        assertEquals(Map.of("forced", "?"), lost(b));

        BrokerServer old = east.start("a");

        until(() -> lost(old).equals(Map.of("tail", "Orders=4")));
        west.admin("standbyRejoin", "-b", old.address(), "--discard");
        awaitCopied(b, old);
        assertEquals(Map.of("tail", "Orders=4"), lost(old));
    }

    @Test
    void anOrdinaryFailoverRaisesNothing() {
        BrokerServer b = electTwo();
        east.stop("a");
        east.awaitMaster(b, 0);
        BrokerServer a = east.startElected("a", Patience.with());
        east.awaitMaster(b, 1);

        assertEquals(Map.of(), lost(a));
        assertEquals(Map.of(), lost(b));
    }

    @Test
    void bothMastersReportAForcedElection() {
        electTwo();
        east.stop("b");
        east.awaitMaster(east.member("a"), 0);
        send(east, 3);
        east.stop("a");
        BrokerServer b = east.startElected("b", Patience.with());
        String force = "electMaster -c Cluster -bn group -b 2 -a " + east.controllerAddress();
        until(() -> run(east, force.split(" ")).exitCode() == 0);
        east.awaitMaster(b, 0);
        BrokerServer a = east.startElected("a", Patience.with());
        east.awaitMaster(b, 1);

        assertEquals(Map.of("forced", "?"), lost(b));
        assertEquals(Map.of("tail", "Orders=3"), lost(a));
    }

    /** Returns the slave. */
    private BrokerServer electTwo() {
        BrokerServer a = east.startElected("a", Patience.with());
        east.awaitMaster(a, 0);
        BrokerServer b = east.startElected("b", Patience.with());
        east.awaitSuccessor(a);
        send(east, 10);
        return b;
    }

    private void replicateAndStop(int messages) {
        east.start("a");
        BrokerServer slave = east.startSlave("b", 1);
        send(east, messages);
        until(() -> slave.health().isReady() && east.messages(slave, "Orders", QUEUES) == messages);
        east.stop("b");
        east.stop("a");
    }

    /** Shortens the log within a message, and has the next start read all of it. */
    private void cutLog(String member, int message) throws IOException {
        LogDamage place = LogDamage.at(store(member), sent.get(message));
        try (var log = new RandomAccessFile(place.file().toFile(), "rw")) {
            log.setLength(place.position());
        }
        StoreFiles.onDisk().deleteTree(store(member).resolve("consumequeue"));
    }

    private Map<String, String> lost(BrokerServer broker) {
        String prefix = "apogee.lostMessages.";
        return east.rows(broker).entrySet().stream()
                .filter(it -> it.getKey().startsWith(prefix))
                .collect(
                        Collectors.toMap(
                                it -> it.getKey().substring(prefix.length()), Map.Entry::getValue));
    }

    private Path store(String member) {
        return directory.resolve("east").resolve(member).resolve("data/store");
    }
}
