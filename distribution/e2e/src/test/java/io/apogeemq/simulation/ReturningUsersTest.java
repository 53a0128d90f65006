package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ProcessorTable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A replica set that has missed changes of users takes them from the others. A member's first letter names its set. */
class ReturningUsersTest extends ScriptedSites {
    private static final Credentials FIRST = new Credentials("first", "hush-first");
    private static final Credentials OLD = new Credentials("shop", "old");
    private static final Credentials NEW = new Credentials("shop", "new");
    private static final String[] SLAVE = {"brokerRole=SLAVE", "brokerId=1"};
    private static final String OF_THE_FIXTURE =
            RequestCode.GET_BROKER_HA_STATUS + "," + RequestCode.GET_BROKER_CONFIG;

    @Test
    void takesUsersRulesAndDeletionsBeforeItAdmitsAnybody() {
        startTwoSetsWithShop();
        onBoth("createUser -u gone -p old");
        onBoth("createAcl -s User:shop -r Topic:secret -a Sub -d Allow");
        east.stop("b");
        done("a", "updateUser -u shop -p new");
        done("a", "deleteAcl -s User:shop -r Topic:secret");
        done("a", "deleteUser -u gone");
        done("a", "createUser -u late -p new");

        launch("b");

        neverAdmitsUntil("b", OLD, NEW);
        assertFalse(admits("b", new Credentials("gone", "old")));
        assertTrue(admits("b", new Credentials("late", "new")));
        assertFalse(done("b", "listAcl").contains("Topic:secret"));
    }

    @Test
    void waitsFiveSecondsKeepsAskingAndRevivesNobody() {
        startTwoSetsWithShop();
        onBoth("createUser -u gone -p old");
        east.stop("b");
        done("a", "updateUser -u shop -p new");
        done("a", "deleteUser -u gone");
        east.stop("a");

        launch("b");
        pass(4);
        assertFalse(admits("b", OLD));
        pass(2);
        assertTrue(admits("b", OLD));

        // These changes are the newest, but they say nothing about passwords and deletions.
        done("b", "createAcl -s User:shop -r Topic:orders -a Sub -d Allow");
        done("b", "createAcl -s User:gone -r Topic:orders -a Sub -d Allow");
        launch("a");
        neverAdmitsUntil("a", OLD, NEW);
        until(() -> admits("b", NEW));
        for (String member : List.of("a", "b")) {
            assertFalse(admits(member, new Credentials("gone", "old")));
            assertContains("Topic:orders", done(member, "listAcl"));
        }
    }

    @Test
    void aClockThatIsAheadMakesNoOldPasswordNewer() {
        start("a");
        start("b").setClockError(Duration.ofHours(1));
        onBoth("createUser -u shop -p old");
        pass(3);
        east.stop("b");
        done("a", "updateUser -u shop -p new");

        launch("b");

        neverAdmitsUntil("b", OLD, NEW);
    }

    @Test
    void aSetThatWasCutOffCatchesUpWithoutARestart() {
        startTwoSetsWithShop();
        network.setPower(east.member("b").ip(), false);
        done("a", "updateUser -u shop -p new");
        pass(20);

        network.setPower(east.member("b").ip(), true);

        until(() -> admits("b", NEW));
    }

    @Test
    void soDoesOneThatWasCutOffTogetherWithANameServer() {
        start("a");
        String ip = start("b", "namesrvAddr=" + east.nameServer() + ';' + west.nameServer()).ip();
        onBoth("createUser -u shop -p old");
        pass(10);
        for (String host : List.of("127.0.3.1", east.member("a").ip())) {
            network.cut(ip, host, 30 * Timeline.SECOND);
            network.cut(host, ip, 30 * Timeline.SECOND);
        }

        done("a", "updateUser -u shop -p new");

        pass(30);
        until(() -> admits("b", NEW));
    }

    @Test
    void aSetThatHasRefusedAChangeCatchesUpWithoutARestart() {
        start("a");
        start("b", "brokerRole=SYNC_MASTER", "minInSyncReplicas=2", "inSyncReplicas=2");
        start("b2", SLAVE);
        pass(10);
        onBoth("createUser -u shop -p old");
        pass(10);
        east.stop("b2");
        pass(5);
        assertFalse(east.run(FIRST, "updateUser -u shop -p new -c Cluster").hasSucceeded());
        assertTrue(admits("a", NEW));

        start("b2", SLAVE);

        until(() -> admits("b", NEW) && admits("b2", NEW));
    }

    @Test
    void aSetWhoseDiskWasFullCatchesUpWithoutARestart() {
        startTwoSetsWithShop();
        east.disk("b").setFull(true);
        pass(20);
        assertFalse(east.run(FIRST, "updateUser -u shop -p new -c Cluster").hasSucceeded());
        assertTrue(admits("a", NEW));

        east.disk("b").setFull(false);

        until(() -> admits("b", NEW));
    }

    @Test
    void aSlaveThatReturnsWithoutItsMasterAsksTheOtherSets() {
        startTwoSetsWithShop();
        start("b2", SLAVE);
        until(() -> admits("b2", OLD));
        east.stop("b2");
        east.stop("b");
        done("a", "updateUser -u shop -p new");

        launch("b2", SLAVE);

        neverAdmitsUntil("b2", OLD, NEW);
    }

    @Test
    void anOrdinaryFailoverDoesNotWaitForASetThatIsDown() {
        start("c");
        east.startPair(settings(BrokerHost.NAME));
        pass(10);
        east.stop("c");

        east.admin(east.election(2));

        long end = time.now() + 3 * Timeline.SECOND;
        while (time.now() < end) {
            assertTrue(admits("b", FIRST));
            time.sleep(Timeline.SECOND / 20);
        }
        assertEquals("master", east.member("b").health().reason());
    }

    @Test
    void anEmptySlaveAdmitsOnlyServersUntilItHasItsUsers() {
        start("a");
        done("a", "createUser -u shop -p new");
        done("a", "deleteUser -u first");
        east.stop("a");

        start("a2", SLAVE);
        pass(30);

        assertFalse(admits("a2", FIRST));
        assertTrue(admits("a2", new Credentials("inner", "hush-inner")));
        start("a");
        neverAdmitsUntil("a2", FIRST, NEW);
    }

    @Test
    void anEmptyMasterTakesAllUsersOfAnotherSet() {
        start("a");
        done("a", "createUser -u shop -p new");
        done("a", "updateUser -u first -p changed");

        launch("b");

        neverAdmitsUntil("b", FIRST, NEW);
        assertTrue(admits("b", new Credentials("first", "changed")));
    }

    @Test
    void takesNothingFromAMasterThatOnlyLogs() {
        startTwoSetsWithShop();
        east.stop("b");
        done("a", "updateBrokerConfig -k accessLogOnly -v true");
        done("a", "updateUser -u shop -p new");

        start("b");

        pass(10);
        assertEquals(List.of(true, false), List.of(admits("b", OLD), admits("b", NEW)));
    }

    private void startTwoSetsWithShop() {
        start("a");
        start("b");
        onBoth("createUser -u shop -p old");
        pass(10);
    }

    private BrokerHost launch(String member, String... more) {
        return east.launch(member, settings(member.substring(0, 1), more));
    }

    private BrokerHost start(String member, String... more) {
        return east.start(member, settings(member.substring(0, 1), more));
    }

    private static String[] settings(String set, String... more) {
        Stream<String> usual =
                Stream.of(
                        "brokerName=" + set,
                        "authorizationEnabled=true",
                        "authenticationWhitelist=" + OF_THE_FIXTURE,
                        "authorizationWhitelist=" + OF_THE_FIXTURE,
                        "initAuthenticationUser={\"username\":\"first\",\"password\":\"hush-first\"}",
                        "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"hush-inner\"}");
        return Stream.concat(usual, Stream.of(more)).toArray(String[]::new);
    }

    /** Asks without a pause, so that it also meets the first moments of a start. */
    private void neverAdmitsUntil(String member, Credentials revoked, Credentials valid) {
        long end = time.now() + 20 * Timeline.SECOND;
        do {
            assertFalse(admits(member, revoked), "it admits a revoked password");
            assertTrue(time.now() < end, "it does not admit the valid password");
        } while (!admits(member, valid));
        assertFalse(admits(member, revoked));
    }

    private boolean admits(String member, Credentials user) {
        var asked = RemotingCommand.request(RequestCode.WHO_AM_I, CommandHeader.EMPTY);
        try (var client = east.newClient(ProcessorTable.NONE)) {
            return east.call(client.signingWith(() -> user), east.member(member).address(), asked)
                            .code()
                    == ResponseCode.SUCCESS;
        } catch (CompletionException notListening) {
            return false;
        }
    }

    private void onBoth(String line) {
        done("a", line);
        done("b", line);
    }

    private String done(String member, String line) {
        Terminal run = east.run(FIRST, line + " -b " + east.member(member).address());
        assertTrue(run.hasSucceeded(), run::output);
        return run.output();
    }
}
