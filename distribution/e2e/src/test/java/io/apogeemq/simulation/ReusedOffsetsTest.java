package io.apogeemq.simulation;

import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A running consumer skips no message that gets the offset of one which it has read. */
class ReusedOffsetsTest {
    /** What the refusal of an empty log advises. */
    @ParameterizedTest
    @CsvSource({"10, true", "30, true", "10, false"})
    void afterTheLogWasEmptied(int newMessages, boolean commits) {
        int flags = commits ? PullSysFlag.COMMIT_OFFSET : 0;
        ScriptedCluster.play(
                Layout.Kind.ASYNC_MASTER,
                1,
                cluster -> {
                    BrokerHost broker = cluster.brokers.get(0);
                    cluster.send(broker, 20);
                    cluster.consume(broker, flags);

                    restartWithout(cluster, "commitlog", "checkpoint", "queues", "queues.bak");
                    cluster.send(broker, newMessages);
                    cluster.consume(broker, flags);

                    cluster.assertConsumed(broker, newMessages);
                });
    }

    @Test
    void afterTheWholeStoreWasLost() {
        ScriptedCluster.play(
                Layout.Kind.ASYNC_MASTER,
                1,
                cluster -> {
                    BrokerHost broker = cluster.brokers.get(0);
                    cluster.send(broker, 20);
                    cluster.consume(broker);

                    restartWithout(cluster, "");
                    cluster.send(broker, 10);
                    cluster.consume(broker);

                    cluster.assertConsumed(broker, 10);
                });
    }

    @Test
    void afterAStartOnASnapshotUnderSyncFlush() {
        ScriptedCluster.play(
                new Layout(Layout.Kind.ASYNC_MASTER, 1, 1, true, false, false),
                cluster -> {
                    BrokerHost broker = cluster.brokers.get(0);
                    cluster.send(broker, 5);
                    var snapshot = broker.disk().afterKill(1);
                    cluster.send(broker, 5);
                    cluster.consume(broker);

                    broker.replaceDisk(snapshot);
                    cluster.send(broker, 10);
                    cluster.consume(broker);

                    cluster.assertConsumed(broker, 15);
                });
    }

    private static void restartWithout(ScriptedCluster cluster, String... files) {
        BrokerHost broker = cluster.brokers.get(0);
        broker.stop(ScriptedCluster.FOR_GOOD);
        cluster.await("it has stopped", broker::isDown);
        for (String file : files) {
            broker.disk().remove(Path.of("/store", file));
        }
        broker.start();
    }
}
