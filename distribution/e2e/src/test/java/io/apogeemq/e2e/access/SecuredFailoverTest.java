package io.apogeemq.e2e.access;

import static io.apogeemq.e2e.access.SecuredCluster.await;
import static io.apogeemq.e2e.access.Settings.ADMIN;
import static io.apogeemq.e2e.access.Settings.APP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.LogDamage;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.e2e.Received;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Access control, enforced mutual TLS, three controllers and two brokers, of which one each stops. */
@Live
class SecuredFailoverTest {
    private static final List<String> CONTROLLERS = List.of("n0", "n1", "n2");
    private static final Credentials REVOKED = new Credentials("revoked", "secret-of-the-revoked");

    @TempDir Path directory;
    private final Set<String> acknowledged = new TreeSet<>();

    @Test
    void nothingIsLostAndARevokedUserStaysRevoked() throws IOException {
        TestAuthority authority = new TestAuthority(directory, "authority");
        Settings secured =
                Settings.USERS
                        .enforcingTls(authority, authority.issue("server", "127.0.0.1"))
                        .with("tls.server.need.client.auth", "require");
        ClientTls tls =
                ClientTls.trusting(authority.certificate()).withKeys(authority.issue("client"));
        try (SecuredCluster cluster = new SecuredCluster(directory);
                AdminClient admin =
                        AdminClient.connect(
                                cluster.nameServers(), it -> it.credentials(ADMIN).tls(tls));
                OurClients clients = new OurClients(cluster.nameServers())) {
            cluster.startNameServer(secured);
            CONTROLLERS.forEach(name -> cluster.startController(name, CONTROLLERS, secured));
            Settings elected =
                    secured.and(Settings.PATIENT)
                            .with("enableControllerMode", "true")
                            .with(
                                    "controllerAddr",
                                    CONTROLLERS.stream()
                                            .map(cluster::address)
                                            .collect(Collectors.joining(";")));
            cluster.startBroker("a", elected);
            new Readiness(admin).await(cluster.address("a"), 0);
            cluster.startBroker("b", elected);
            new Readiness(admin).await(cluster.address("a"), 1);
            prepare(admin, cluster.address("a"));
            Producer producer = clients.producer(it -> it.credentials(APP).tls(tls));
            send(producer, 20);
            admin.users().delete(cluster.address("a"), REVOKED.accessKey());

            await(
                    "the leading controller is stopped",
                    () ->
                            cluster.stop(
                                    admin.controllers()
                                            .metadata(cluster.address("n0"))
                                            .controllerLeaderId()));
            cluster.stop("a");
            new Readiness(admin).await(cluster.address("b"), 0);
            send(producer, 20);

            Producer revoked = clients.producer(it -> it.credentials(REVOKED).tls(tls));
            var refused =
                    assertThrows(
                            SendFailedException.class,
                            () -> revoked.send(OurClients.message("Orders", -1)));
            assertTrue(refused.getMessage().contains("not authenticated"), refused::getMessage);
            Received received = new Received();
            clients.pushConsumer(
                    "C",
                    it ->
                            it.credentials(APP)
                                    .tls(tls)
                                    .subscribe("Orders")
                                    .listener(received::take));
            received.awaitAll(acknowledged);
            assertEquals(acknowledged, received.timesByKey().keySet());
            cluster.startBroker("a", elected);
            new Readiness(admin).await(cluster.address("b"), 1);

            // The first record that names a topic is one of the journal, which only servers may
            // read.
            LogDamage damage = LogDamage.at(directory.resolve("a/data/store"), "Orders");
            admin.cluster().startStoreVerify(cluster.address("a"), 1L << 30);
            await("a repairs its log from b", damage::isRepaired);
        }
    }

    @Test
    void aSlavePassesSendsOnWithTheRightsOfTheirUser() throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(directory);
                var loops = new EventLoops("io", 1, EventLoops.Transport.NIO);
                Caller client = Machine.of(loops).client();
                AdminClient admin =
                        AdminClient.connect(cluster.nameServers(), it -> it.credentials(ADMIN))) {
            cluster.startNameServer(Settings.USERS);
            cluster.startController("n0", List.of("n0"), Settings.USERS);
            Settings elected =
                    Settings.USERS
                            .and(Settings.PATIENT)
                            .with("enableControllerMode", "true")
                            .with("controllerAddr", cluster.address("n0"));
            cluster.startBroker("a", elected.with("preferredMaster", "true"));
            new Readiness(admin).await(cluster.address("a"), 0);
            prepare(admin, cluster.address("a"));
            cluster.startBroker("b", elected);
            new Readiness(admin).await(cluster.address("a"), 1);
            String slave = cluster.address("b");

            await(
                    "b passes a send on",
                    () -> sendTo(slave, "Orders", client.signingWith(APP)) == ResponseCode.SUCCESS);

            assertEquals(
                    ResponseCode.NO_PERMISSION, sendTo(slave, "Other", client.signingWith(APP)));
            assertEquals(ResponseCode.NO_PERMISSION, sendTo(slave, "Orders", client));
            assertEquals(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    sendTo(slave, "Orders", client.signingWith(Settings.INNER)),
                    "a server looks for the master itself");

            // More than a relay holds, so it has to stop reading for a while.
            int oneWays = 12_000;
            admin.topics()
                    .update(
                            cluster.address("a"),
                            TopicConfig.of("Orders", 2, 2, QueuePermission.READ_WRITE)
                                    .withAttributes(Map.of(Quota.MESSAGES, "2000")));
            Caller app = client.signingWith(APP);
            for (int i = 0; i < oneWays; i++) {
                app.oneway(slave, send("Orders"));
            }
            await(
                    "all one-way sends are stored",
                    () -> stored(cluster.address("a"), app) > oneWays);
            assertEquals(1 + oneWays, stored(cluster.address("a"), app));
        }
    }

    @Test
    void aProducerThatOutlastsAHandOverLosesTheRightsOfItsUser() throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(directory);
                var loops = new EventLoops("io", 1, EventLoops.Transport.NIO);
                Caller producer = Machine.of(loops).client().signingWith(REVOKED);
                Caller server = Machine.of(loops).client().signingWith(Settings.INNER);
                AdminClient admin =
                        AdminClient.connect(cluster.nameServers(), it -> it.credentials(ADMIN))) {
            cluster.startNameServer(Settings.USERS);
            cluster.startController("n0", List.of("n0"), Settings.USERS);
            Settings elected =
                    Settings.USERS
                            .and(Settings.PATIENT)
                            .with("clientRouteInterval", "0")
                            .with("enableControllerMode", "true")
                            .with("controllerAddr", cluster.address("n0"));
            cluster.startBroker("a", elected);
            String old = cluster.address("a");
            new Readiness(admin).await(old, 0);
            prepare(admin, old);
            byte[] heartbeat =
                    """
                    {"clientID":"one","producerDataSet":[{"groupName":"P"}],"consumerDataSet":[]}"""
                            .getBytes(StandardCharsets.UTF_8);
            var joining =
                    RemotingCommand.request(RequestCode.HEART_BEAT, CommandHeader.EMPTY, heartbeat);
            assertTrue(
                    Response.take(producer.call(old, joining, Duration.ofSeconds(30)).join())
                            .isSuccess());
            // Unlike electMaster, this never replaces a master that is slow to resign.
            cluster.startBroker("b", elected.with("preferredMaster", "true"));
            new Readiness(admin).await(cluster.address("b"), 1);
            assertTrue(getsCheck(old, server));

            admin.users().delete(cluster.address("b"), REVOKED.accessKey());

            await(
                    "a refuses the user",
                    () -> sendTo(old, "Orders", producer) == ResponseCode.NO_PERMISSION);
            await("the producer sees no more messages", () -> !getsCheck(old, server));
        }
    }

    /** Whether a member has a producer to which it shows a half message. */
    private static boolean getsCheck(String member, Caller master) {
        CommandHeader header =
                out -> {
                    new CheckTransactionStateRequestHeader("Orders", 0, 0, "", "", "", "group")
                            .write(out);
                    out.put("producerGroup", "P");
                    out.put("addressedTopic", "Orders");
                };
        var request = RemotingCommand.request(RequestCode.PASS_CHECK, header, new byte[1]);
        Response answer =
                Response.take(master.call(member, request, Duration.ofSeconds(30)).join());
        assertTrue(answer.isSuccess(), answer::remark);
        return !answer.fields().booleanOr("absent", false);
    }

    private static long stored(String broker, Caller client) {
        CommandHeader queue =
                out -> {
                    out.put("topic", "Orders");
                    out.put("queueId", 0);
                };
        var request = RemotingCommand.request(RequestCode.GET_MAX_OFFSET, queue);
        return Response.take(client.call(broker, request, Duration.ofSeconds(30)).join())
                .fields()
                .requireLong("offset");
    }

    private static int sendTo(String broker, String topic, Caller client) {
        return Response.take(client.call(broker, send(topic), Duration.ofSeconds(30)).join())
                .code();
    }

    private static RemotingCommand send(String topic) {
        var header =
                new SendMessageRequestHeader(
                        "P",
                        topic,
                        "TBW102",
                        1,
                        0,
                        0,
                        1,
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        "group");
        return RemotingCommand.request(
                RequestCode.SEND_MESSAGE_V2,
                header.asV2(MessageProperties.builder().build().encode()),
                new byte[1]);
    }

    private static void prepare(AdminClient admin, String master) {
        admin.topics().update(master, TopicConfig.of("Orders", 2, 2, QueuePermission.READ_WRITE));
        List<Rule> rules =
                List.of(
                        Rule.allow(Resource.parse("Topic:Orders"), Action.PUB, Action.SUB),
                        Rule.allow(Resource.parse("Group:C"), Action.SUB));
        for (Credentials user : List.of(APP, REVOKED)) {
            admin.users()
                    .create(master, user.accessKey(), Secret.of(user.secretKey()), UserType.NORMAL);
            admin.users().putRules(master, user.accessKey(), rules);
        }
    }

    /** Repeats each send until it is acknowledged, as an application does during a failover. */
    private void send(Producer producer, int count) {
        for (int i = 0; i < count; i++) {
            int number = acknowledged.size();
            await(
                    "message " + number + " is acknowledged",
                    () ->
                            producer.send(OurClients.message("Orders", number)).status()
                                    == SendStatus.SEND_OK);
            acknowledged.add("k" + number);
        }
    }
}
