package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.AckMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a master has only in memory reaches the next one, if it hands over as planned. */
class LastRecordsTest {
    private static final Layout THREE =
            new Layout(Layout.Kind.ELECTED, 3, 2, MASTER_FLUSH, false, false);

    @Test
    void anOrderlyGroupGoesOnAtOnce() {
        play(
                (cluster, master) -> {
                    PoppedMessage first = cluster.pop(master, true).get(0);
                    cluster.time.sleep(2500 * Timeline.MILLISECOND); // between two records
                    acknowledge(cluster, master, first);
                    BrokerHost next = handOver(cluster, master);
                    assertEquals(List.of(1L), offsets(cluster.pop(next, true)));
                });
    }

    @Test
    void neitherAcknowledgedNorLeasedMessagesComeAgain() {
        play(
                (cluster, master) -> {
                    acknowledge(cluster, master, cluster.pop(master, false).get(0));
                    assertEquals(List.of(1L), offsets(cluster.pop(master, false)));
                    BrokerHost next = handOver(cluster, master);
                    assertEquals(List.of(2L), offsets(cluster.pop(next, false)));
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConsumerWithAnOldRouteGetsEachMessageOnce(boolean isOrderly) {
        play(
                (cluster, master) -> {
                    cluster.send(master, 197);
                    List<Long> popped = new ArrayList<>();
                    long end = cluster.time.now() + 2 * Timeline.SECOND;
                    for (int i = 0; cluster.time.now() < end && !popped.contains(199L); i++) {
                        if (i == 20) {
                            master.stop(ScriptedCluster.FOR_GOOD);
                        }
                        for (PoppedMessage message : cluster.pop(master, isOrderly)) {
                            popped.add(message.receipt().queueOffset());
                            acknowledge(cluster, master, message);
                            end = cluster.time.now() + 2 * Timeline.SECOND;
                        }
                    }
                    assertFalse(cluster.isElected(master));
                    assertEquals(LongStream.range(0, 200).boxed().toList(), popped);
                });
    }

    @Test
    void theLastCommitIsKept() {
        play(
                (cluster, master) -> {
                    for (long offset : List.of(0L, 2L)) {
                        cluster.call(
                                master.address(),
                                Reader.request(Reader.GROUP, offset, PullSysFlag.COMMIT_OFFSET));
                    }
                    assertEquals(2, cluster.committedOffset(master));
                    assertEquals(2, cluster.committedOffset(handOver(cluster, master)));
                });
    }

    private static void play(BiConsumer<ScriptedCluster, BrokerHost> script) {
        ScriptedCluster.play(
                THREE,
                BrokerHost::preferLast,
                cluster -> {
                    BrokerHost master = cluster.brokers.get(2);
                    cluster.await("the preferred master leads", () -> cluster.isElected(master));
                    cluster.pass(3);
                    cluster.createTopic(master);
                    cluster.send(master, 3);
                    script.accept(cluster, master);
                });
    }

    private static BrokerHost handOver(ScriptedCluster cluster, BrokerHost master) {
        master.stop(ScriptedCluster.FOR_GOOD);
        cluster.await("another broker leads", () -> !cluster.isElected(master));
        cluster.pass(2);
        return cluster.brokers.stream().filter(cluster::isElected).findFirst().orElseThrow();
    }

    private static void acknowledge(
            ScriptedCluster cluster, BrokerHost broker, PoppedMessage message) {
        var header =
                AckMessageRequestHeader.of(
                        ScriptedCluster.POP_GROUP, Producers.TOPIC, message.receipt(), true);
        var request = RemotingCommand.request(RequestCode.ACK_MESSAGE, header);
        assertEquals(
                ResponseCode.SUCCESS, cluster.call(broker.address(), request).orElseThrow().code());
    }

    private static List<Long> offsets(List<PoppedMessage> popped) {
        return popped.stream().map(it -> it.receipt().queueOffset()).toList();
    }
}
