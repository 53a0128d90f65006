package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a slave has when its master is gone. */
class MasterAndSlaveTest extends ScriptedSites {
    /** They fill more than a log file. */
    private static final int MESSAGES = 500;

    @Test
    void aSynchronousMasterAcknowledgesWhatItsSlaveHas() {
        BrokerHost master = east.startMaster("a");
        east.startSlave("b");
        east.awaitMaster(master, 1);

        send(east, 1);
        BrokerContents slave = east.client().cluster().contents(east.member("b").address());
        until(() -> slave.topics().containsKey("Orders"));
        send(east, MESSAGES - 1);
        east.stop("a");

        assertEquals(sent, east.consume(MESSAGES));
    }

    @Test
    void theLogsAreEqualAlsoAfterTheSlaveWasAway() {
        BrokerHost master = east.startMaster("a");
        east.startSlave("b");
        east.awaitMaster(master, 1);
        send(east, MESSAGES);
        east.stop("b");
        send(east, MESSAGES);
        east.startSlave("b");
        east.awaitMaster(master, 1);
        send(east, 10);

        east.stop("a");
        east.stop("b");

        assertEquals(master.log(), east.member("b").log());
    }

    @Test
    void withoutASlaveProducersAreTold() {
        String master = east.startMaster("a").address();

        RemotingCommand answer = east.call(master, east.message("Orders", Map.of(), "alone"));

        assertEquals(ResponseCode.SLAVE_NOT_AVAILABLE, answer.code());
    }

    @Test
    void aSlaveThatIsMadeMasterGoesOn() {
        BrokerHost master = east.startMaster("a");
        east.startSlave("b");
        east.awaitMaster(master, 1);
        send(east, 100);
        east.stop("a");
        east.stop("b");

        east.start("b", "brokerRole=ASYNC_MASTER");
        send(east, 100);

        assertEquals(sent, east.consume(200));
    }

    @Test
    void anOldMasterGivesUpWhatNobodyElseHas() {
        BrokerHost master = east.startMaster("a");
        east.startSlave("b");
        east.awaitMaster(master, 1);
        List<String> kept = new ArrayList<>(send(east, 100));
        east.stop("b");
        send(east, 100); // only the old master has these
        east.stop("a");

        BrokerHost promoted = east.startMaster("b");
        kept.addAll(send(east, 100));
        east.startSlave("a");
        east.awaitMaster(promoted, 1);
        east.stop("b");

        assertEquals(kept, east.consume(200));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SYNC_MASTER", "ASYNC_MASTER"})
    void aMasterThatHasLostItsStoreDoesNotStart(String role) {
        BrokerHost master = east.startMaster("a");
        east.startSlave("b");
        east.awaitMaster(master, 1);
        send(east, 10);

        east.stop("a");
        assertContains("make that one the master", refusalOf("empty", role));
    }

    @Test
    void aSecondSynchronousMasterDoesNotStart() {
        BrokerHost master = east.startMaster("a");

        assertContains(master.address(), refusalOf("b", "SYNC_MASTER"));
    }

    private String refusalOf(String name, String role) {
        BrokerHost member = east.launch(name, "brokerRole=" + role);
        until(() -> member.wasRefused() || member.isRunning());
        assertFalse(member.isRunning(), "it has started");
        return member.refusal();
    }
}
