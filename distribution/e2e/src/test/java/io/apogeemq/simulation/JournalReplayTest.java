package io.apogeemq.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.store.crash.SimulatedDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** No table is left with a long part of the journal to read. */
class JournalReplayTest {
    private static final Pattern STAMP = Pattern.compile("\"replayFrom\":\\s*(\\d+)");

    @Test
    void aNewMemberReplaysWhileItCopies() {
        ScriptedCluster.play(
                Layout.Kind.ASYNC_MASTER,
                2,
                cluster -> {
                    BrokerHost master = cluster.brokers.get(0);
                    BrokerHost slave = cluster.brokers.get(1);
                    List<Long> commits = new ArrayList<>();
                    for (int i = 0; i < 100; i++) {
                        commits.add(commit(cluster, master));
                        cluster.call(
                                master.address(),
                                Producers.request(
                                        0, 0, MessageProperties.builder(), "p".repeat(3000)));
                    }

                    cluster.limitLink(master, slave, 10_000);
                    slave.replaceDisk(new SimulatedDisk(1));
                    cluster.pass(10);
                    cluster.await(
                            "a third is replayed",
                            () -> stamp(slave, "consumerOffset.json") > commits.get(33));

                    assertTrue(
                            !slave.disk().has(BrokerHost.logFile(commits.get(99))),
                            "it still copies");
                });
    }

    @Test
    void anUnchangedTableKeepsUpWithTheJournal() {
        assertFewRecordsToReplay(1, 200);
    }

    @Test
    void alsoIfTheBrokerNeverRunsForLong() {
        assertFewRecordsToReplay(10, 20);
    }

    private static void assertFewRecordsToReplay(int runs, int commitsEach) {
        ScriptedCluster.play(
                Layout.Kind.ASYNC_MASTER,
                1,
                cluster -> {
                    BrokerHost broker = cluster.brokers.get(0);
                    List<Long> commits = new ArrayList<>();
                    for (int run = 0; run < runs; run++) {
                        for (int i = 0; i < commitsEach; i++) {
                            commits.add(commit(cluster, broker));
                        }
                        broker.kill(0);
                    }

                    long stamp = stamp(broker, "topics.json");
                    long left = commits.stream().filter(it -> it >= stamp).count();
                    assertTrue(left <= 60, left + " records are left to replay");
                });
    }

    /** Causes one state record, and returns a physical offset just before it. */
    private static long commit(ScriptedCluster cluster, BrokerHost master) {
        long at = cluster.send(master, 1).get(0);
        cluster.consume(master);
        cluster.pass(1);
        return at;
    }

    private static long stamp(BrokerHost broker, String table) {
        Path file = BrokerHost.STORE.resolve("config").resolve(table);
        var found = STAMP.matcher(new String(broker.disk().bytesOf(file), UTF_8));
        return found.find() ? Long.parseLong(found.group(1)) : 0;
    }
}
