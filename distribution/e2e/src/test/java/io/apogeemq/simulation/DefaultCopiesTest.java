package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Unless {@code minInSyncReplicas} is set, it follows the size of a set that has a controller. */
class DefaultCopiesTest extends ScriptedSites {
    private static final String SETTING = "minInSyncReplicas";

    @Test
    void aSetOfThreeTakesNoMessageThatOnlyItsMasterWouldHave() {
        BrokerHost master = startThree();
        east.stop("b");
        east.awaitMaster(master, 1);
        send(east, 1);

        east.stop("c");

        until(() -> isRefused(master));
        assertTrue(east.admin("getBrokerConfig -b " + master.address()).matches(shows(2)));
        east.stop("a");
        east.startElected("a");
        eventually(() -> assertTrue(isRefused(master)));
        east.startElected("b");
        send(east, 1);
    }

    @Test
    void aSetThatShrinksToAPairGoesOnWithOneCopy() {
        BrokerHost master = startThree();
        east.stop("b");
        east.stop("c");
        until(() -> isRefused(master));

        eventually(
                () ->
                        east.admin(
                                "cleanBrokerMetadata -b 3 -bn group -c Cluster -a "
                                        + east.controller()));

        until(() -> answer(master).code() == ResponseCode.SUCCESS);
    }

    @Test
    void aPairThatHasReplacedADiskGoesOnWithOneCopy() {
        east.startPair();
        east.stop("b");
        east.disk("b").remove(BrokerHost.STORE.resolve("brokerIdentity"));
        east.startElected("b");
        east.awaitMaster(east.member("a"), 1);

        east.stop("b");

        until(() -> answer(east.member("a")).code() == ResponseCode.SUCCESS);
    }

    @Test
    void aWrittenValueKeepsItsMeaning() {
        BrokerHost master = startThree();
        east.stop("b");
        east.stop("c");
        until(() -> isRefused(master));

        east.admin("updateBrokerConfig -b " + master.address() + " -k " + SETTING + " -v 1");

        until(() -> answer(master).code() == ResponseCode.SUCCESS);
        assertTrue(east.admin("getBrokerConfig -b " + master.address()).matches(shows(1)));
    }

    private BrokerHost startThree() {
        east.startPair();
        east.startElected("c");
        east.awaitMaster(east.member("a"), 2);
        return east.member("a");
    }

    private static String shows(int copies) {
        return "(?s).*" + SETTING + " *= *" + copies + "\\s.*";
    }

    private boolean isRefused(BrokerHost master) {
        RemotingCommand answer = answer(master);
        return answer.code() != ResponseCode.SUCCESS
                && Reason.TOO_FEW_REPLICAS.begins(answer.remark());
    }

    private RemotingCommand answer(BrokerHost master) {
        return east.call(master.address(), east.message(BrokerHost.CLUSTER, Map.of(), "probe"));
    }
}
