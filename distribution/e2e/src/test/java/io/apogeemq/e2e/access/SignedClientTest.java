package io.apogeemq.e2e.access;

import static io.apogeemq.e2e.access.Settings.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Our clients and tools at our servers, all with access control. */
@Live
@GateOnly
class SignedClientTest extends SignedClientScenarios {
    private static SecuredCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new SecuredCluster(folder);
        cluster.startNameServer(Settings.USERS);
        cluster.startBroker("a", Settings.USERS.with("traceTopicEnable", "true"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Override
    String nameServers() {
        return cluster.nameServers();
    }

    @Test
    void aRefusedConsumerSaysSoAndLaterGetsAllThatItHasMissed() {
        Producer producer = clients.producer(it -> it.credentials(user));
        Received received = new Received();
        clients.pushConsumer(
                group, it -> it.credentials(user).subscribe(topic).listener(received::take));
        OurClients.send(producer, topic, 0, 2);
        received.awaitAll(Set.of("k0", "k1"));

        try (CapturedLog log = new CapturedLog()) {
            Rule denial = Rule.deny(Resource.parse("Group:" + group), Action.SUB);
            admin.users().putRules(broker, user.accessKey(), List.of(denial));
            OurClients.send(producer, topic, 2, 4);
            Deadline.await(
                    () ->
                            log.warnings().stream()
                                    .anyMatch(
                                            it ->
                                                    it.contains("NO_PERMISSION")
                                                            && it.contains(group)),
                    () -> "no refusal in " + log.warnings());
        }
        OurClients.send(producer, topic, 4, 6);
        allow("Group:" + group, Action.SUB);

        received.awaitAll(Set.of("k2", "k3", "k4", "k5"));
    }

    @Test
    void aRefusedConsumerIsReportedAndStopsNoOtherOnItsConnection() {
        Received received = new Received();
        try (AdminClient shared = AdminClient.connect(nameServers(), user);
                CapturedLog log = new CapturedLog();
                PushConsumer refused = consumer(shared, "foreign", new Received());
                PushConsumer allowed = consumer(shared, group, received)) {
            OurClients.send(clients.producer(it -> it.credentials(user)), topic, 0, 1);

            received.awaitAll(Set.of("k0"));
            Deadline.await(
                    () ->
                            log.warnings().stream()
                                    .filter(it -> it.contains("refuses a consumer of this client"))
                                    .anyMatch(it -> it.contains(refused.group())),
                    () -> "nothing beside " + allowed.group() + " in " + log.warnings());
        }
    }

    private PushConsumer consumer(AdminClient shared, String name, Received into) {
        return PushConsumer.builder()
                .connections(shared.connections())
                .group(name)
                .subscribe(topic)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .listener(into::take)
                .build();
    }

    @Test
    void aRequestIsAnsweredByAnotherClientOfTheUser() {
        Producer replies = clients.producer(it -> it.credentials(user));
        clients.pushConsumer(
                group,
                it ->
                        it.credentials(user)
                                .subscribe(topic)
                                .listener(
                                        request -> {
                                            replies.reply(request, "pong".getBytes(UTF_8));
                                            return ConsumeResult.SUCCESS;
                                        }));
        allow("Topic:DefaultCluster_REPLY_TOPIC", Action.PUB);

        Message reply =
                clients.producer(it -> it.credentials(user))
                        .request(OurClients.message(topic, 0), Deadline.LONG);

        assertEquals("pong", new String(reply.body(), UTF_8));
    }

    @Test
    void aRunningClientFollowsTheRotationOfItsSecret() {
        AtomicReference<Credentials> current = new AtomicReference<>(user);
        try (ClientConnections connections =
                        ClientConnections.builder()
                                .nameServers(nameServers())
                                .credentials(current::get)
                                .build();
                Producer producer =
                        Producer.builder()
                                .connections(connections)
                                .group(group)
                                .sendTimeout(Deadline.LONG)
                                .build()) {
            producer.send(OurClients.message(topic, 0));
            admin.users().update(broker, UserInfo.of(user.accessKey(), "the next secret", "", ""));
            assertThrows(
                    SendFailedException.class, () -> producer.send(OurClients.message(topic, 1)));

            current.set(new Credentials(user.accessKey(), "the next secret"));

            assertEquals(1, producer.send(OurClients.message(topic, 1)).queueOffset());
            var ignored =
                    Producer.builder().connections(connections).group(group).credentials(ADMIN);
            assertThrows(ClientConfigException.class, ignored::build);
        }
    }

    /** Frames that are signed once, frames that are signed after each patch, and the library. */
    @ParameterizedTest
    @ValueSource(
            strings = {"--load drain --messages 200", "--load drain --messages 200 --via client"})
    void benchSigns(String load) {
        String command = "bench -t " + topic + " -q 1 --warmUp 0 " + load;

        CommandLineRun run = mqadmin(variables(ADMIN), command.split(" ", -1));

        assertEquals(0, run.exitCode(), run::toString);
    }

    @Test
    void aBackupNeedsAnAdministrator() {
        String[] backup = {"backup", "-b", broker, "-d", directory.resolve("backup").toString()};

        CommandLineRun refused = mqadmin(variables(user), backup);

        assertTrue(refused.err().contains("signed as '" + user.accessKey()), refused::toString);
        CommandLineRun taken = mqadmin(variables(ADMIN), backup);
        assertEquals(0, taken.exitCode(), taken::toString);
    }
}
