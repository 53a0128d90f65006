package io.apogeemq.e2e.access;

import static io.apogeemq.e2e.access.SecuredCluster.await;
import static io.apogeemq.e2e.access.Settings.ADMIN;
import static io.apogeemq.e2e.access.Settings.INNER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.LogDamage;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.replica.ReadLogRequestHeader;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The port on which a starting member lends its log, with access control and enforced TLS. */
@Live
@GateOnly
class SecuredStartTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir Path directory;

    @Test
    void onlyServersReadTheLogOfAStartingMember() throws Exception {
        TestAuthority authority = new TestAuthority(directory, "authority");
        Settings secured =
                Settings.USERS.enforcingTls(authority, authority.issue("server", "127.0.0.1"));
        Settings member = secured.and(Settings.PATIENT).with("logRepairTimeout", "2m");
        Settings master = member.with("brokerRole", "SYNC_MASTER");
        Settings slave = member.with("brokerRole", "SLAVE").with("brokerId", "1");
        try (SecuredCluster cluster = new SecuredCluster(directory);
                EventLoops tls = loops(secured);
                EventLoops plaintext = loops(Settings.NONE)) {
            cluster.startNameServer(secured);
            String early = "127.0.0.1:" + (cluster.startBroker("a", master).port() - 2);
            cluster.startBroker("b", slave);
            send(cluster, ClientTls.trusting(authority.certificate()));
            await("b knows a", () -> Files.exists(store("b").resolve("config/members")));
            LogDamage ofMaster = stopAndDamage(cluster, "a", "first body");
            LogDamage ofSlave = stopAndDamage(cluster, "b", "third body");

            var start =
                    CompletableFuture.runAsync(
                            () -> cluster.startBroker("a", master),
                            task -> new Thread(task).start());
            try {
                Awaitility.await()
                        .atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> readLog(tls, INNER, early) == ResponseCode.SUCCESS);
                assertEquals(ResponseCode.NO_PERMISSION, readLog(tls, Credentials.NONE, early));
                // Only the log tells whether this user still exists, and has this password.
                assertEquals(ResponseCode.NO_PERMISSION, readLog(tls, ADMIN, early));
                assertThrows(CompletionException.class, () -> readLog(plaintext, INNER, early));
            } finally {
                cluster.startBroker("b", slave);
                start.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            }

            assertTrue(ofMaster.isRepaired());
            assertTrue(ofSlave.isRepaired());
            assertEquals(ResponseCode.SUCCESS, readLog(tls, ADMIN, early));
        }
    }

    private static void send(SecuredCluster cluster, ClientTls tls) {
        try (AdminClient admin =
                        AdminClient.connect(
                                cluster.nameServers(), it -> it.credentials(ADMIN).tls(tls));
                OurClients clients = new OurClients(cluster.nameServers())) {
            String master = cluster.address("a");
            new Readiness(admin).await(master, 1);
            admin.topics()
                    .update(master, TopicConfig.of("Orders", 1, 1, QueuePermission.READ_WRITE));
            Producer producer = clients.producer(it -> it.credentials(ADMIN).tls(tls));
            for (String body : List.of("first body", "second body", "third body", "last body")) {
                var message = Message.of("Orders", body.getBytes(StandardCharsets.UTF_8));
                await(
                        body + " is sent",
                        () -> producer.send(message).status() == SendStatus.SEND_OK);
            }
        }
    }

    /** The next start has to read the whole log. */
    private LogDamage stopAndDamage(SecuredCluster cluster, String member, String body)
            throws IOException {
        cluster.stop(member);
        Files.delete(store(member).resolve("checkpoint"));
        return LogDamage.at(store(member), body);
    }

    private Path store(String member) {
        return directory.resolve(member).resolve("data/store");
    }

    private static EventLoops loops(Settings settings) {
        return new EventLoops(
                "test-io", 1, EventLoops.Transport.AUTO, TlsSettings.of(settings.values()));
    }

    private static int readLog(EventLoops loops, Credentials signer, String address) {
        var header = new ReadLogRequestHeader("DefaultCluster", "group", 0, 100);
        var request = RemotingCommand.request(RequestCode.READ_LOG, header);
        try (Caller client = Machine.of(loops).signingWith(signer).client()) {
            return Response.take(client.call(address, request, PATIENCE).join()).code();
        }
    }
}
