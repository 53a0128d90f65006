package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member returns with a store that is older than those of the others. */
class StaleStoresTest extends ScriptedSites {
    private static final String REFUSAL = ".*(lacks confirmed|has none of our) messages.*";
    private static final Path GENERATION = BrokerHost.STORE.resolve("brokerIdentity-generation");

    @Test
    void aSlaveKeepsWhatARestoredMasterLacksUntilItIsForced() throws IOException {
        BrokerHost master = east.startMaster("a");
        BrokerHost slave = east.startSlave("b");
        east.awaitMaster(master, 1);
        send(east, 50);
        east.stop("a");
        east.copy("a", "restored");
        east.awaitMaster(east.startMaster("a"), 1);
        List<String> later = send(east, 40);
        awaitMessages(slave, 90);
        east.stop("a");
        east.stop("b");

        master = east.startMaster("restored");
        slave = east.startSlave("b");

        awaitDecision(slave);
        assertEquals(90, east.messages(slave));

        east.stop("b");
        east.disk("b").remove(BrokerHost.STORE.resolve("confirmedOffset"));
        slave = east.startSlave("b");
        east.awaitMaster(master, 1);
        awaitMessages(slave, 50);
        assertEquals(later, truncatedBodies("b"));
    }

    @Test
    void anElectedMemberKeepsWhatARestoredOneLacks() throws IOException {
        String confirmed = backUpTheLastMasterHalfway();
        // Like a snapshot of the running member, which a restarted controller can't tell apart.
        east.disk("restored").writeForced(GENERATION, east.disk("b").bytesOf(GENERATION));
        east.awaitMaster(east.startElected("restored"), 0);

        BrokerHost healthy = east.startElected("a");

        awaitDecision(healthy);
        assertTrue(east.status(healthy).state().matches(REFUSAL));
        assertEquals(confirmed, healthy.logText().substring(0, confirmed.length()));
    }

    @Test
    void anOperatorNamesTheMemberThatHasWhatARestoredMasterLacks() {
        backUpTheLastMasterHalfway();
        BrokerHost restored = east.startElected("restored");
        BrokerHost healthy = east.startElected("a");
        until(() -> east.askForMaster().contains("are older than"));

        eventually(() -> east.admin(east.election(1))); // until the controller has heard from it

        east.awaitMaster(healthy, 1);
        awaitMessages(restored, 90);
    }

    /** Stops everything with "b" alone in the in-sync set, and returns the log of all 90 messages. */
    private String backUpTheLastMasterHalfway() {
        east.startPair();
        BrokerHost master = east.member("a");

        send(east, 50);
        east.stop("b");
        east.copy("b", "restored");
        east.awaitMaster(master, 0);
        BrokerHost successor = east.startElected("b");
        east.awaitMaster(master, 1);
        send(east, 40);
        int end = (int) east.status(master).logEnd();
        east.stop("a");
        east.awaitMaster(successor, 0);
        until(() -> east.inSync() == 1);
        east.stopAll();
        return master.logText().substring(0, end);
    }

    @Test
    void aSlaveThatRetentionHasPassedStartsOver() throws IOException {
        BrokerHost master = east.startMaster("a", "fileReservedTime=0");
        BrokerHost slave = east.startSlave("b");
        east.awaitMaster(master, 1);
        send(east, 50);
        awaitMessages(slave, 50);
        east.stop("b");
        int fillers = east.expireFirstFile(master);

        slave = east.startSlave("b");

        east.awaitMaster(master, 1);
        send(east, 10);
        awaitMessages(slave, 60);
        until(() -> east.messages(east.member("b"), ScriptedSite.FILLER) == fillers);
        east.stop("a");
        east.stop("b");
        assertEquals(master.log(), slave.log());
        mqstore("verify", slave.disk(), BrokerHost.STORE);
    }

    @Test
    void aMemberThatStartsOverBringsBackNoTopicThatWasDeletedMeanwhile() {
        String settings = "fileReservedTime=0";
        east.startPair(settings);
        BrokerHost master = east.member("a");

        send(east, 50);
        east.stop("b");
        east.awaitMaster(master, 0);
        east.admin("deleteTopic --dropUnconsumed -c Cluster -t Orders");
        east.expireFirstFile(master);
        BrokerHost successor = east.startElected("b", settings);
        east.awaitMaster(master, 1);

        east.stop("a");
        east.awaitMaster(successor, 0);

        String topics = east.admin("topicList");
        assertTrue(topics.contains("Large") && !topics.contains("Orders"), topics);
    }

    @Test
    void aStoreThatMayHaveTheOnlyCopyDoesNotStartOver() {
        BrokerHost lost = east.startMaster("lost");
        east.startSlave("b");
        east.awaitMaster(lost, 1);
        send(east, 50);
        east.stop("lost");
        east.stop("b");
        BrokerHost wiped = east.startMaster("a", "fileReservedTime=0");
        awaitDecision(east.startSlave("b"));
        east.stop("b");
        east.expireFirstFile(wiped);

        BrokerHost slave = east.startSlave("b");

        awaitDecision(slave);
        assertEquals(50, east.messages(slave));
    }

    private void awaitDecision(BrokerHost member) {
        until(
                () -> {
                    HaStatus now = east.status(member);
                    return now.isMaster()
                            || now.state().equals("following")
                            || now.state().matches(REFUSAL);
                });
    }

    private void awaitMessages(BrokerHost member, long count) {
        until(() -> east.messages(member) == count);
    }

    /** What {@code mqstore dump} prints of the only truncation, while the broker runs. */
    private List<String> truncatedBodies(String member) throws IOException {
        List<Path> kept = east.disk(member).listDirectories(BrokerHost.STORE.resolve("truncated"));
        assertEquals(1, kept.size(), kept::toString);
        return mqstore("dump", east.disk(member), kept.get(0), "-t", "Orders")
                .lines()
                .map(it -> it.replaceAll(".*\"body\":\"(\\w+)\".*", "$1"))
                .toList();
    }
}
