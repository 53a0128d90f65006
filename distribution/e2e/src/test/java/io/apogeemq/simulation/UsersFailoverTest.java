package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ProcessorTable;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Users, and their revocation, outlive their master. */
class UsersFailoverTest extends ScriptedSites {
    private static final String OF_THE_FIXTURE =
            RequestCode.GET_BROKER_HA_STATUS + "," + RequestCode.GET_BROKER_CONFIG;
    private static final String[] SETTINGS = {
        "authorizationEnabled=true",
        "authenticationWhitelist=" + OF_THE_FIXTURE,
        "authorizationWhitelist=" + OF_THE_FIXTURE,
        "initAuthenticationUser={\"username\":\"first\",\"password\":\"hush-first\"}",
        "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"hush-inner\"}"
    };

    @Test
    void revokedUsersStayRevokedAfterAFailoverARestartAndARestore() {
        BrokerHost a = startMasterWithUserEarly(); // who reaches the slave with the tables
        BrokerHost b = east.startElected("b", SETTINGS);
        east.awaitMaster(a, 1);
        until(() -> isKnown("early", b));
        // This user reaches it through the log.
        done("early", a, "createUser -u late -p hush-late -t Super");
        done("late", a, "deleteUser -u first");
        done("late", a, "updateUser -u early -s disable");

        east.admin(east.election(2));
        east.awaitMaster(b, 1);
        assertOnlyLateIsLeft(b);
        assertOnlyLateIsLeft(a);
        assertFalse(b.logText().contains("hush-"));

        done("late", b, "backup -d " + directory.resolve("backups"));
        east.stopAll();
        restore("c");
        assertOnlyLateIsLeft(east.start("c", SETTINGS));
    }

    @Test
    void aNewMemberBlamesNoPasswordBeforeItHasTheUsers() {
        startMasterWithUserEarly();

        String[] unableToCopy = SETTINGS.clone();
        Arrays.setAll(unableToCopy, i -> SETTINGS[i].replace("hush-inner", "hush-other"));
        BrokerHost empty = east.startElected("b", unableToCopy);
        until(() -> !run("early", empty, "listUser").output().contains("cannot connect"));
        Terminal early = run("early", empty, "listUser");
        assertTrue(early.output().contains("may not have all users yet"), early::output);

        east.stop("b");
        BrokerHost b = east.startElected("b", SETTINGS);
        until(
                () ->
                        isKnown("early", b)
                                && run("nobody", b, "listUser").output().contains("NO_PERMISSION"));
    }

    @Test
    void theRightsOfItsClientsKeepNoOldTermOfABroker() {
        east.startPair(SETTINGS);
        BrokerHost a = east.member("a");
        BrokerHost b = east.member("b");
        done("first", a, "updateTopic -t Orders");
        Caller application =
                east.newClient(ProcessorTable.NONE).signingWith(() -> credentials("first"));
        byte[] producer = Producers.heartbeatOf("application");

        for (BrokerHost next : List.of(b, a, b)) {
            for (BrokerHost member : List.of(a, b)) {
                succeed(application, member, ScriptedSite.heartbeat("G", "application"));
                succeed(
                        application,
                        member,
                        RemotingCommand.request(
                                RequestCode.HEART_BEAT, CommandHeader.EMPTY, producer));
            }
            var half = Map.of("TRAN_MSG", "true", "PGROUP", Producers.GROUP);
            succeed(application, next == a ? b : a, east.message("Orders", half, "m"));
            east.admin(east.election(next == a ? 1 : 2));
            east.awaitMaster(next, 1);
        }

        eventually(
                () -> {
                    for (Class<?> part :
                            List.of(FeatureHost.class, StateJournal.class, LiveConfig.class)) {
                        List<String> paths = Reachable.pathsTo(part, a.server());
                        assertEquals(1, paths.size(), paths::toString);
                    }
                    assertNotEquals(List.of(), Reachable.pathsTo(Rights.class, a.server()));
                    String guards = Reachable.pathsTo(Guard.class, a.server()).toString();
                    assertFalse(guards.contains("/Rights/"), guards);
                });
    }

    private BrokerHost startMasterWithUserEarly() {
        BrokerHost a = east.startElected("a", SETTINGS);
        east.awaitMaster(a, 0);
        done("first", a, "createUser -u early -p hush-early -t Super");
        return a;
    }

    private void assertOnlyLateIsLeft(BrokerHost member) {
        until(() -> isKnown("late", member) && !isKnown("early", member));
        Terminal first = run("first", member, "listUser");
        assertTrue(first.output().contains("NO_PERMISSION"), first::output);
    }

    private boolean isKnown(String user, BrokerHost member) {
        return run(user, member, "listUser").hasSucceeded();
    }

    private void done(String user, BrokerHost member, String line) {
        Terminal run = run(user, member, line);
        assertTrue(run.hasSucceeded(), run::output);
    }

    private Terminal run(String user, BrokerHost member, String line) {
        return east.run(credentials(user), line + " -b " + member.address());
    }

    private void succeed(Caller from, BrokerHost member, RemotingCommand request) {
        RemotingCommand answer = east.call(from, member.address(), request);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private static Credentials credentials(String user) {
        return new Credentials(user, "hush-" + user);
    }
}
