package io.apogeemq.e2e.replication;

import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_HA_STATUS;
import static io.apogeemq.remoting.code.ResponseCode.NO_PERMISSION;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.query.QueryMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.user.UserInfo;
import io.apogeemq.remoting.protocol.user.UserRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slave learns of a deleted user through the log, and serves messages from the same log. */
@Live
class RevokedAtSlavesTest {
    private static final String[] SETTINGS =
            Patience.with(
                    "authorizationEnabled=true",
                    "slaveReadEnable=true",
                    "authenticationWhitelist=" + GET_BROKER_HA_STATUS, // for the fixture
                    "authorizationWhitelist=" + GET_BROKER_HA_STATUS,
                    "initAuthenticationUser={\"username\":\"root\",\"password\":\"hush-root\"}",
                    "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"hush-inner\"}");

    private RemotingClient client;

    @Test
    void aDeletedUserGetsNoMessageThatWasSentAfterItsDeletion(@TempDir Path directory) {
        try (var group = new BrokerGroup(directory);
                var loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
                var connected =
                        new RemotingClient(
                                ClientConfig.DEFAULT,
                                loops,
                                ProcessorTable.NONE,
                                ConnectionListener.NONE)) {
            client = connected;
            BrokerServer master = group.startMaster("a", SETTINGS);
            BrokerServer slave = group.startSlave("b", 1, SETTINGS);
            group.awaitMaster(master, 1);
            succeeds(master, send("first"));
            for (int round = 1; round <= 10; round++) {
                deleteWhileItWaits(master, slave, "user" + round, round);
            }
        }
    }

    private void deleteWhileItWaits(BrokerServer master, BrokerServer slave, String user, int end) {
        var name = new UserRequestHeader(user);
        byte[] info = UserInfo.of(user, "hush-" + user, "Super", "").toJson();
        succeeds(master, RemotingCommand.request(RequestCode.AUTH_CREATE_USER, name, info));
        awaitThat(() -> call(user, slave, pull(end - 1)).join() == SUCCESS);
        CompletableFuture<Integer> waiting = call(user, slave, pull(end));
        awaitThat(() -> slave.parkedPulls() == 1);

        succeeds(master, RemotingCommand.request(RequestCode.AUTH_DELETE_USER, name));
        succeeds(master, send(user));

        var byKey = new QueryMessageRequestHeader("T", user, 1, 0, Long.MAX_VALUE, false, "");
        var found = call(user, slave, RemotingCommand.request(RequestCode.QUERY_MESSAGE, byKey));
        assertEquals(NO_PERMISSION, waiting.join(), user);
        assertNotEquals(SUCCESS, found.join(), user);
    }

    private static void awaitThat(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    private static RemotingCommand send(String key) {
        var header =
                new SendMessageRequestHeader(
                        "PG", "T", "TBW102", 1, 0, 0, 1, 0, 0, false, 16, false, "group");
        return RemotingCommand.request(
                RequestCode.SEND_MESSAGE_V2, header.asV2("KEYS\1" + key + '\2'), new byte[1]);
    }

    private static RemotingCommand pull(long offset) {
        int flags = PullSysFlag.SUBSCRIPTION | PullSysFlag.SUSPEND;
        return RemotingCommand.request(
                RequestCode.PULL_MESSAGE,
                new PullMessageRequestHeader(
                        "TOOLS_CONSUMER",
                        "T",
                        0,
                        offset,
                        1,
                        flags,
                        0,
                        30_000,
                        "*",
                        0,
                        "TAG",
                        1 << 20,
                        -1,
                        ""));
    }

    private void succeeds(BrokerServer at, RemotingCommand request) {
        assertEquals(SUCCESS, call("root", at, request).join());
    }

    private CompletableFuture<Integer> call(String user, BrokerServer at, RemotingCommand request) {
        RemotingCommand signed =
                RequestSignature.sign(request, new Credentials(user, "hush-" + user));
        return client.call(at.address(), signed, Duration.ofSeconds(60))
                .thenApply(
                        answer -> {
                            int code = answer.code();
                            answer.release();
                            return code;
                        });
    }
}
