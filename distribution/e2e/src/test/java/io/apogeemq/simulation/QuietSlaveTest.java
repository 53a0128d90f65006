package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import org.junit.jupiter.api.Test;

/** An idle slave may report less often than the lag that it is allowed. RocketMQ's slaves do so by default. */
class QuietSlaveTest {
    @Test
    void theFirstMessageAfterAPauseLeavesTheSlaveInSync() {
        ScriptedCluster.play(
                new Layout(Layout.Kind.SYNC_MASTER, 2, 1, MASTER_FLUSH, false, false),
                brokers -> brokers.get(0).addSetting("haMaxTimeSlaveNotCatchup=100"),
                cluster -> {
                    BrokerHost master = cluster.brokers.get(0);
                    cluster.send(master, 1);
                    cluster.pass(5);
                    String joined = lastChange(cluster, master);
                    assertTrue(joined.contains("joined"), joined);

                    for (int i = 0; i < 6; i++) {
                        cluster.time.sleep(950 * Timeline.MILLISECOND);
                        cluster.send(master, 1);
                    }

                    assertEquals(joined, lastChange(cluster, master));
                });
    }

    private static String lastChange(ScriptedCluster cluster, BrokerHost master) {
        var request =
                RemotingCommand.request(RequestCode.GET_BROKER_HA_STATUS, CommandHeader.EMPTY);
        byte[] status = cluster.call(master.address(), request).orElseThrow().bodyBytes();
        return HaStatus.fromJson(status).lastChange();
    }
}
