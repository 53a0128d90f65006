package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

/** The past that {@link OldLogWriter} has given the set {@code broker-a}, which the first node leads. */
public final class OldLog {
    private final ThreeNodes nodes;
    private final int mib;
    private final long waitingTimers;

    private OldLog(ThreeNodes nodes, int mib) {
        this.nodes = nodes;
        this.mib = mib;
        waitingTimers = countWaitingTimers();
        assertTrue(waitingTimers >= mib, "only " + waitingTimers + " timers wait");
    }

    /** @param mib 0 leaves the log as it is */
    public static OldLog write(ThreeNodes nodes, Application.Site site, Path folder, int mib) {
        if (mib > 0) {
            for (String topic : OldLogWriter.TOPICS) {
                nodes.awaitAnswer("updateTopic -r 2 -w 2 -t " + topic + atMaster(nodes), 0);
            }
            OldLogWriter.run(site, folder, mib);
            nodes.controllers().awaitWhole();
        }
        return new OldLog(nodes, mib);
    }

    /** Takes it out of the page cache, except for the pages that a running node has mapped. */
    public void evict() {
        nodes.shell(
                "find cluster/*/data/broker-a -ignore_readdir_race -type f -size +1M -exec sync {} ';' -exec dd if={} iflag=nocache count=0 status=none ';'");
    }

    /** Looks for its waiting timers, its open transaction, and its first and last keys. */
    public void assertIsKept() {
        nodes.controllers().awaitInSync();
        assertEquals(waitingTimers, countWaitingTimers(), "timers that wait");
        if (mib > 0) {
            nodes.awaitAnswer(
                    "transactionList" + atMaster(nodes), 0, OldLogWriter.ABSENT_PRODUCERS);
            assertKeyIsFound(OldLogWriter.key(0, 0));
            assertKeyIsFound(OldLogWriter.key(mib - 1, 0));
        }
    }

    private long countWaitingTimers() {
        return nodes.mqadmin("timerList -m 1000000" + atMaster(nodes))
                .lines()
                .filter(it -> it.contains(OldLogWriter.WAITING))
                .count();
    }

    private void assertKeyIsFound(String key) {
        String found = nodes.mqadmin("queryMsgByKey -t " + OldLogWriter.BULK + " -k " + key);
        assertTrue(found.matches("(?s).*\\p{XDigit}{32}.*"), found);
    }

    /** The lead may not have returned to the first node yet. */
    static String atMaster(ThreeNodes nodes) {
        return " -b " + nodes.controllers().sets().get("broker-a").masterAddress();
    }
}
