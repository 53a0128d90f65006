package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.Live;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Light queues on a slave that takes over, and in a restored backup. */
@Live
class LightQueueCopiesTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String[] SETTINGS = Patience.with("flushIntervalCommitLog=20");
    private static final String EXPIRED = "%LMQ%p2p%GID@@@old%";
    private static final String LIVE = "%LMQ%p2p%GID@@@new%";

    @TempDir Path directory;

    private final StateCalls calls = new StateCalls();
    private BrokerGroup group;

    /** A master with a light queue whose three messages have expired, and one that has its four. */
    @BeforeEach
    void start() throws IOException {
        group = new BrokerGroup(directory);
        BrokerServer master = lead("a");
        group.admin("updateTopic", "-c", "Cluster", "-t", "Home", "-r", "1", "-w", "1");
        send(master, EXPIRED, 3);
        calls.commit(master.address(), EXPIRED, 3);
        calls.send(master.address(), "Home", "fill\1" + "x".repeat(30_000), 40);
        send(master, LIVE, 4);
        calls.commit(master.address(), LIVE, 2);
        group.stop("a");
        Path log = group.config("a").store().commitLogDir();
        Files.delete(log.resolve(StoreLayout.segmentName(0)));
        lead("a");
    }

    @AfterEach
    void stop() {
        calls.close();
        group.close();
    }

    @Test
    void goOnAtANewSlaveThatTakesOver() {
        BrokerServer slave = group.startSlave("b", 1, SETTINGS);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(
                        () ->
                                group.messages(slave, LIVE, 1) == 4
                                        && group.messages(slave, EXPIRED, 1) == 3
                                        && calls.committed(slave.address(), LIVE) >= 0);
        group.stop("a");
        group.stop("b");

        assertGoesOn(lead("b"));
    }

    @Test
    void goOnInARestoredBackup() {
        group.admin("backup", "-c", "Cluster", "-d", directory + "/backups");
        group.stop("a");
        String[] restore = {
            "restore", directory + "/b/data/store", "--from", directory + "/backups/group"
        };
        assertEquals(0, MqStore.run(restore, System.out, System.err));

        assertGoesOn(lead("b"));
    }

    private void assertGoesOn(BrokerServer master) {
        assertEquals(2, calls.committed(master.address(), LIVE));
        assertEquals(3, calls.committed(master.address(), EXPIRED));
        send(master, EXPIRED + ',' + LIVE, 1);
        assertEquals(4, group.messages(master, EXPIRED, 1));
        assertEquals(5, group.messages(master, LIVE, 1));
    }

    /** Returns when the messages are in all their queues. */
    private void send(BrokerServer server, String queues, int count) {
        String last = queues.substring(queues.indexOf(',') + 1);
        long end = group.messages(server, last, 1) + count;
        calls.send(server.address(), "Home", "INNER_MULTI_DISPATCH\1" + queues, count);
        await().atMost(PATIENCE).until(() -> group.messages(server, last, 1) == end);
    }

    private BrokerServer lead(String folder) {
        group.awaitMaster(group.start(folder, SETTINGS), 0);
        return group.member(folder);
    }
}
