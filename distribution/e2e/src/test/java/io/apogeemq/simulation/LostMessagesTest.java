package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.json.WireJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Doctor names the confirmed messages that can't be read, until an operator acknowledges that. */
class LostMessagesTest extends ScriptedSites {
    private static final String IMPATIENT = "logRepairTimeout=0";

    @Test
    void damageIsReportedOverRestartsUntilItIsAcknowledged() {
        east.start("a");
        send(east, 20);
        east.stop("a");
        DamagedByte.at(east.member("a"), sent.get(7));
        east.start("a");
        east.consume(19);
        east.stop("a");
        BrokerHost a = east.start("a");

        String report = east.run("doctor").output().replaceAll("\\s+", " ");
        assertContains("(Orders=1)", report);
        assertContains("--upTo 1", report);

        DamagedByte.at(east.member("a"), sent.get(8));
        DamagedByte.at(east.member("a"), sent.get(9));
        east.run("storeVerify -b " + a.address());
        assertEquals(Map.of("damaged", "Orders=3"), lost(a));
        east.admin("acknowledgeLoss -b " + a.address() + " --upTo 1");
        assertEquals(Map.of("damaged", "Orders=2"), lost(a));

        east.admin("acknowledgeLoss -b " + a.address());
        east.stop("a");
        east.run("storeVerify -b " + east.start("a").address());
        assertFalse(findings().contains("messages-lost"));
    }

    @Test
    void aRepairAfterARestartEndsTheReport() {
        replicateAndStop(20);
        DamagedByte.at(east.member("a"), sent.get(7));
        east.start("a", IMPATIENT);
        east.consume(19);
        east.stop("a");
        BrokerHost a = east.start("a", IMPATIENT);
        assertEquals(Map.of("damaged", "Orders=1"), lost(a));

        east.startSlave("b");

        until(() -> lost(a).isEmpty());
    }

    @Test
    void anEmptiedLogIsCountedFromItsQueues() {
        east.start("a");
        send(east, 20);
        east.stop("a");
        for (String name : List.of("commitlog", "checkpoint", "queues", "queues.bak")) {
            east.disk("a").remove(BrokerHost.STORE.resolve(name));
        }
        east.start("a");
        send(east, 30);
        east.stop("a");

        assertEquals(Map.of("end", "Orders=20, ?"), lost(east.start("a")));
    }

    @Test
    void aLostEndThatIsFetchedAgainIsNoLoss() {
        replicateAndStop(20);
        cutLog("b", 15);
        east.start("a");
        BrokerHost b = east.startSlave("b", IMPATIENT);

        until(() -> b.health().isReady() && east.messages(b) == 20);

        until(() -> lost(b).isEmpty());
    }

    @Test
    void anAsynchronousTailIsReportedByTheMemberThatSavedIt() {
        replicateAndStop(10);
        east.start("a");
        send(east, 5);
        east.stop("a");
        east.start("b");
        BrokerHost former = east.startSlave("a");
        until(() -> east.status(former).state().equals("following"));
        send(east, 10);
        east.stop("a");
        BrokerHost again = east.startSlave("a");
        until(() -> again.health().isReady());

        assertEquals(Map.of("tail", "Orders=5"), lost(again));
        assertTrue(findings().contains("messages-lost"));
    }

    @Test
    void whatOnlyASlaveHasIsReportedUntilItLeads() {
        BrokerHost a = east.startMaster("a");
        east.startSlave("b");
        east.awaitMaster(a, 1);
        send(east, 10);
        east.stop("b");
        east.stop("a");
        east.startMaster("wiped");
        BrokerHost b = east.startSlave("b");
        until(() -> lost(b).equals(Map.of("tail", "Orders=10")));
        east.stop("wiped");
        east.stop("b");

        assertEquals(Map.of(), lost(east.startMaster("b")));
    }

    @Test
    void theOldSiteCountsWhatAForcedSwitchHasLeftBehind() {
        BrokerHost a = east.start("a");
        BrokerHost b = west.start("b", standby());
        send(east, 10);
        awaitCopied(a, b);
        west.stop("b");
        send(east, 4);
        east.stop("a");
        b = west.start("b", standby());
        west.admin("standbyPromote -b " + b.address() + " --force");
        assertEquals(Map.of("forced", "?"), lost(b));

        BrokerHost old = east.start("a");

        until(() -> lost(old).equals(Map.of("tail", "Orders=4")));
        west.admin("standbyRejoin -b " + old.address() + " --discard");
        awaitCopied(b, old);
        assertEquals(Map.of("tail", "Orders=4"), lost(old));
    }

    @Test
    void anOrdinaryFailoverRaisesNothing() {
        BrokerHost b = electTwo();
        east.stop("a");
        east.awaitMaster(b, 0);
        BrokerHost a = east.startElected("a");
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
        BrokerHost b = east.startElected("b");
        eventually(() -> east.admin(east.election(2)));
        east.awaitMaster(b, 0);
        BrokerHost a = east.startElected("a");
        east.awaitMaster(b, 1);

        assertEquals(Map.of("forced", "?"), lost(b));
        assertEquals(Map.of("tail", "Orders=3"), lost(a));
    }

    /** Returns the slave. */
    private BrokerHost electTwo() {
        east.startPair();
        send(east, 10);
        return east.member("b");
    }

    private void replicateAndStop(int messages) {
        east.start("a");
        BrokerHost slave = east.startSlave("b");
        send(east, messages);
        until(() -> slave.health().isReady() && east.messages(slave) == messages);
        east.stop("b");
        east.stop("a");
    }

    /** Shortens the log within a message, and has the next start read all of it. */
    private void cutLog(String member, int message) {
        int position = east.member(member).logText().indexOf(sent.get(message));
        east.disk(member).truncate(BrokerHost.logFile(0), position);
        east.disk(member).remove(BrokerHost.STORE.resolve("consumequeue"));
    }

    private Map<String, String> lost(BrokerHost broker) {
        String prefix = "apogee.lostMessages.";
        return east.rows(broker).entrySet().stream()
                .filter(it -> it.getKey().startsWith(prefix))
                .collect(
                        Collectors.toMap(
                                it -> it.getKey().substring(prefix.length()), Map.Entry::getValue));
    }

    /** The kinds of the warnings and worse of doctor. */
    private List<String> findings() {
        return WireJson.object(
                        east.run("doctor --output json").output().getBytes(StandardCharsets.UTF_8))
                .arrayOrEmpty("findings")
                .toObjects(it -> it)
                .stream()
                .filter(it -> !it.requireString("severity").equalsIgnoreCase("note"))
                .map(it -> it.requireString("kind"))
                .toList();
    }
}
