package io.apogeemq.e2e.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each kind of copy of a broker takes over the messages that wait for a retry on its shelf. */
@Live
@GateOnly
class ShelfCopiesTest extends TwoSites {
    private static final int MESSAGES = 100;
    private static final String LIMIT = "maxPopLeasesPerGroup=" + MESSAGES;

    private List<PoppedMessage> waiting;

    @BeforeEach
    void useMovableClocks() {
        east.setTime(System.currentTimeMillis());
        west.setTime(System.currentTimeMillis());
    }

    @Test
    void receiptsAndTimesOutlastAFailover() {
        BrokerServer master = east.startElected("a", Patience.with(LIMIT));
        east.awaitMaster(master, 0);
        BrokerServer slave = east.startElected("b", Patience.with());
        east.awaitMaster(master, 1);
        putOffAll(master);

        east.stop("a");

        east.awaitMaster(slave, 0);
        expectAll(east, slave);
    }

    @Test
    void theyOutlastASwitchOfSites() {
        BrokerServer primary = east.start("a", LIMIT);
        east.awaitMaster(primary, 0);
        BrokerServer standby = west.start("b", standby());
        putOffAll(primary);
        awaitCopied(primary, standby);

        west.admin("standbyPromote", "-b", standby.address());

        west.awaitMaster(standby, 0);
        expectAll(west, standby);
    }

    @Test
    void aBackupHasThem() {
        BrokerServer original = east.start("a", LIMIT);
        east.awaitMaster(original, 0);
        putOffAll(original);
        Path backups = directory.resolve("backups");
        east.admin("backup", "-c", "Cluster", "-d", backups.toString());
        east.stop("a");

        restore(backups, directory.resolve("east/b/data/store"));

        BrokerServer restored = east.start("b");
        east.awaitMaster(restored, 0);
        expectAll(east, restored);
    }

    private void putOffAll(BrokerServer master) {
        admin.topics().update(master.address(), TopicConfig.of("Orders", 1, 1, 6), "");
        send(east, MESSAGES);
        var group = new PoppingGroup(admin, master.address());
        waiting = group.pop(MESSAGES);
        waiting.forEach(it -> group.putOff(it, Duration.ofHours(2).toMillis()));
        awaitInLog("pop-shelf");

        // Leases are recorded together with all that has changed before.
        group.pop("Later", 0);
        awaitInLog("Orders@Later@0@0");
        send(east, 1); // its answer waits for the slave
    }

    private void awaitInLog(String text) {
        until(() -> new String(east.log("a"), ISO_8859_1).contains(text));
    }

    private void expectAll(BrokerGroup site, BrokerServer master) {
        var group = new PoppingGroup(admin, master.address());
        List<PoppedMessage> last = group.pop(1);
        assertEquals(1, last.size());
        group.ack(last.get(0));
        group.ack(waiting.get(0));
        group.putOff(waiting.get(1), Duration.ofHours(5).toMillis());

        site.skip(Duration.ofHours(3));

        List<PoppedMessage> again = group.pop(MESSAGES - 2);
        assertEquals(PoppingGroup.ids(waiting.subList(2, MESSAGES)), PoppingGroup.ids(again));
        // Without its page, a lease would count no attempt.
        assertTrue(again.stream().allMatch(it -> it.message().reconsumeTimes() == 1));
        assertEquals(1, site.committed(master, "P", "Orders", 1));
    }
}
