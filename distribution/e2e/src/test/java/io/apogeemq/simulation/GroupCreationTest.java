package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.group.GroupStart;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.GroupHeader;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import org.junit.jupiter.api.Test;

/** A group begins no later than its creation, so every master must know that time. */
class GroupCreationTest extends ScriptedSites {
    @Test
    void theTimeSurvivesAFailoverAndAnUpdateOnTheNewMaster() {
        east.startPair();
        east.admin("updateSubGroup -g Later -b " + east.member("a").address());
        GroupStart created = startOn("a");
        assertTrue(created.isKnown());

        east.stop("a");
        east.awaitMaster(east.member("b"), 0);
        eventually(
                () -> east.admin("updateSubGroup -g Later -r 3 -b " + east.member("b").address()));

        assertEquals(created, startOn("b"));
    }

    private GroupStart startOn(String member) {
        var request =
                RemotingCommand.request(
                        RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, new GroupHeader("Later"));
        RemotingCommand answer = east.call(east.member(member).address(), request);
        return SubscriptionGroupConfigJson.fromJson(answer.bodyBytes()).start();
    }
}
