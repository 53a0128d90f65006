package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sixth of ten messages is damaged, while the slave with its copy is away. */
class AwaitedCopyTest extends ScriptedSites {
    private static final int DAMAGED = 5;

    private BrokerHost master;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void consumersWaitUntilTheSlaveIsBack(boolean isFoundByTheStart) {
        damageWhileTheSlaveIsAway();
        if (isFoundByTheStart) {
            east.stop("a");
            master.disk().remove(BrokerHost.STORE.resolve("checkpoint"));
            east.launch("a");
            pass(70);
        }

        assertEquals(sent.subList(0, DAMAGED), consumeAfterTheTimeout());
        String findings = east.run("doctor").output().replaceAll("\\s+", " ");
        assertContains(Producers.TOPIC + "/0@" + DAMAGED, findings);
        assertContains("wait for " + east.member("b").address(), findings);
        assertContains("skipMessage", findings);

        east.startSlave("b");
        assertEquals(sent, east.consume(10));
        assertFalse(east.run("doctor").output().contains("skip"));
    }

    @Test
    void aGroupThatPopsWaitsUntilItsMessageIsSkipped() {
        damageWhileTheSlaveIsAway();
        east.admin("updateSubGroup -g G -b " + master.address());
        consumeAfterTheTimeout();

        assertEquals(sent.subList(0, DAMAGED), pop());
        assertEquals(List.of(), pop());

        east.admin("skipMessage -g G -t %s -b group -i 0 -o 5".formatted(Producers.TOPIC));
        assertEquals(sent.subList(DAMAGED + 1, 10), pop());
    }

    @Test
    void aWrittenTimeoutLetsConsumersGoOn() {
        damageWhileTheSlaveIsAway();
        consumeAfterTheTimeout();

        east.admin("updateBrokerConfig -k logRepairTimeout -v 60000 -b " + master.address());

        List<String> intact = new ArrayList<>(sent);
        intact.remove(DAMAGED);
        assertEquals(intact, east.consume(9));
    }

    private void damageWhileTheSlaveIsAway() {
        master = east.start("a");
        BrokerHost slave = east.startSlave("b");
        send(east, 10);
        until(() -> east.messages(slave) == 10);
        east.stop("b");
        DamagedByte.at(master, sent.get(DAMAGED));
    }

    private List<String> consumeAfterTheTimeout() {
        east.consume(DAMAGED);
        pass(90);
        return east.consume(DAMAGED);
    }

    /** Pops and acknowledges. */
    private List<String> pop() {
        RemotingCommand answer =
                east.call(
                        master.address(),
                        RequestCode.POP_MESSAGE,
                        out -> {
                            out.put("consumerGroup", "G");
                            out.put("topic", Producers.TOPIC);
                            out.put("queueId", 0);
                            out.put("maxMsgNums", 32);
                            out.put("invisibleTime", 600_000);
                            out.put("pollTime", 0);
                            out.put("bornTime", master.process().millis());
                            out.put("initMode", 0);
                        });
        List<MessageExt> messages = RecordDecoder.decodeAll(answer.bodyBytes());
        for (MessageExt message : messages) {
            String receipt =
                    "%d %d 600000 0 0 group 0 %d"
                            .formatted(
                                    messages.get(0).queueOffset(),
                                    answer.fields().requireLong("popTime"),
                                    message.queueOffset());
            east.call(
                    master.address(),
                    RequestCode.ACK_MESSAGE,
                    out -> {
                        out.put("consumerGroup", "G");
                        out.put("topic", Producers.TOPIC);
                        out.put("queueId", 0);
                        out.put("extraInfo", receipt);
                        out.put("offset", message.queueOffset());
                    });
        }
        return messages.stream().map(Reader::nameOf).toList();
    }
}
