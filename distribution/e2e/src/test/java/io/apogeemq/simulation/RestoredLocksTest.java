package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.lock.LockBatchResponseBody;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lock of a consumer that has died ends with its lease, whichever master has it by then. */
class RestoredLocksTest {
    @Test
    void afterARestart() {
        ScriptedCluster.play(Layout.Kind.ELECTED, 1, RestoredLocksTest::lockEndsWithItsLease);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 45})
    void afterAFailover(int secondsAhead) {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                3,
                cluster -> {
                    cluster.brokers.stream()
                            .filter(it -> !cluster.isElected(it))
                            .forEach(it -> it.setClockError(Duration.ofSeconds(secondsAhead)));
                    lockEndsWithItsLease(cluster);
                });
    }

    private static void lockEndsWithItsLease(ScriptedCluster cluster) {
        cluster.createTopic(cluster.leader());
        assertTrue(locks(cluster, "dead"));
        cluster.pass(20);
        cluster.leader().kill(20 * Timeline.SECOND);

        cluster.pass(38); // simulated clocks are up to 2 % off, which is 1.2 s of a lease
        assertFalse(locks(cluster, "next"), "two owners");
        cluster.pass(4);
        assertTrue(locks(cluster, "next"), "the lease is over");
    }

    private static boolean locks(ScriptedCluster cluster, String clientId) {
        var queues = List.of(new MessageQueue(Producers.TOPIC, BrokerHost.NAME, 0));
        byte[] body = new LockBatchRequestBody("orderly", clientId, queues, false).toJson();
        var request = RemotingCommand.request(RequestCode.LOCK_BATCH_MQ, CommandHeader.EMPTY, body);
        byte[] answer = cluster.call(cluster.leader().address(), request).orElseThrow().bodyBytes();
        return WireJson.read(answer, LockBatchResponseBody.class).lockOkMqSet().equals(queues);
    }
}
