package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.redrive.LetterQueue;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A master dies while it carries dead letters forward. Its successor may still have the originals. */
class CarriedLettersFailoverTest {
    private static final String GROUP = "billing";
    private static final String TOPIC = GroupName.deadLetterTopic(GROUP);
    private static final List<String> LETTERS =
            IntStream.range(100, 300).mapToObj(it -> "L" + it).toList();

    @ParameterizedTest
    @CsvSource({"true, 87", "false, 87", "false, 10"})
    void theNextMasterHasEachLetterOnce(boolean diesWithinAStep, int slaveDiskPercent) {
        ScriptedCluster.play(
                new Layout(Layout.Kind.ELECTED, 2, 1, MASTER_FLUSH, false, false),
                brokers -> brokers.forEach(it -> it.addSetting("cleanFileForciblyEnable=true")),
                cluster -> play(cluster, diesWithinAStep, slaveDiskPercent));
    }

    private static void play(
            ScriptedCluster cluster, boolean diesWithinAStep, int slaveDiskPercent) {
        BrokerHost master = cluster.brokers.get(0);
        BrokerHost slave = cluster.brokers.get(1);
        LETTERS.forEach(id -> send(cluster, master, TOPIC, id, 3000));
        IntStream.range(0, 20).forEach(i -> send(cluster, master, Producers.TOPIC, "P" + i, 3000));
        cluster.pass(5);
        cluster.limitLink(master, slave, 500_000);

        slave.disk().fillTo(87); // first, or the master hands over its lead
        cluster.pass(15);
        master.disk().fillTo(87);
        cluster.await("the slave has a copy", () -> copiesIn(slave) > 0);
        assertTrue(cluster.isElected(master), "it has handed over");
        slave.disk().fillTo(slaveDiskPercent);
        cluster.await(
                "the step is over",
                () -> diesWithinAStep || letters(cluster, slave).minOffset() > 0);
        master.kill(ScriptedCluster.FOR_GOOD);
        slave.disk().fillTo(10);
        assertEquals(diesWithinAStep, letters(cluster, slave).minOffset() == 0);
        cluster.await("the slave leads", () -> cluster.isElected(slave));
        cluster.pass(5);

        if (diesWithinAStep || slaveDiskPercent < 87) {
            assertTrue(
                    slave.logText().split("L100", -1).length > 2, "it has the original and a copy");
        }
        assertEquals(LETTERS.size(), letters(cluster, slave).count(LetterState.OPEN));
        assertEquals(LETTERS, listed(cluster, slave));
    }

    private static int copiesIn(BrokerHost broker) {
        return broker.logText().split(PropertyKeys.CARRIED_FROM, -1).length - 1;
    }

    private static void send(
            ScriptedCluster cluster, BrokerHost to, String topic, String id, int bytes) {
        var properties = MessageProperties.builder().put(PropertyKeys.UNIQUE_KEY, id);
        RemotingCommand answer =
                cluster.call(
                                to.address(),
                                Producers.request(topic, 0, 0, properties, "x".repeat(bytes)))
                        .orElseThrow();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private static LetterQueue letters(ScriptedCluster cluster, BrokerHost broker) {
        var request =
                RemotingCommand.request(
                        RequestCode.GET_DEAD_LETTER_STATES, new ConsumerGroupHeader(GROUP));
        return cluster.call(broker.address(), request)
                .filter(it -> it.code() == ResponseCode.SUCCESS) // it may be changing its role
                .map(it -> WireJson.read(it.bodyBytes(), LetterQueue.class))
                .orElse(LetterQueue.EMPTY);
    }

    private static List<String> listed(ScriptedCluster cluster, BrokerHost broker) {
        LetterQueue queue = letters(cluster, broker);
        List<MessageExt> all = new ArrayList<>();
        for (long at = queue.minOffset(); at < queue.maxOffset(); ) {
            RemotingCommand answer =
                    cluster.call(
                                    broker.address(),
                                    Reader.request(GroupName.TOOLS_CONSUMER, TOPIC, at, 0))
                            .orElseThrow();
            all.addAll(RecordDecoder.decodeAll(answer.bodyBytes()));
            at = answer.fields().requireLong("nextBeginOffset");
        }
        return all.stream().map(MessageExt::msgId).sorted().toList();
    }
}
