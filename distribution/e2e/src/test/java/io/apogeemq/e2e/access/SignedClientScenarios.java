package io.apogeemq.e2e.access;

import static io.apogeemq.e2e.OurClients.message;
import static io.apogeemq.e2e.access.Settings.ADMIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.remoting.code.ResponseCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Our clients and mqadmin at a broker that asks for users, whoever has made it. */
abstract class SignedClientScenarios {
    @TempDir Path directory;
    AdminClient admin;
    OurClients clients;
    String broker;
    String topic;
    String group;
    Credentials user; // may only send, and consume as its group

    abstract String nameServers();

    @BeforeEach
    void createTopicAndUser() {
        admin = AdminClient.connect(nameServers(), ADMIN);
        clients = new OurClients(nameServers());
        broker = admin.cluster().masters().get(0).address();
        topic = clients.name("topic");
        group = clients.name("group");
        user = new Credentials(clients.name("user"), "a secret 密");
        admin.topics().update(broker, TopicConfig.of(topic, 1, 1, QueuePermission.READ_WRITE));
        admin.users()
                .create(broker, user.accessKey(), Secret.of(user.secretKey()), UserType.NORMAL);
        allow("Topic:" + topic, Action.PUB, Action.SUB);
        allow("Topic:RMQ_SYS_TRACE_TOPIC", Action.PUB);
        allow("Group:" + group, Action.SUB);
        Deadline.awaitServers(() -> admin.topics().findRoute(topic).isPresent(), () -> "no route");
    }

    @AfterEach
    void close() {
        clients.close();
        admin.close();
    }

    void allow(String resource, Action... actions) {
        Rule rule = Rule.allow(Resource.parse(resource), actions);
        admin.users().putRules(broker, user.accessKey(), List.of(rule));
    }

    @Test
    void aUserSendsConsumesRetriesAndTraces() {
        Producer producer = clients.producer(it -> it.credentials(user).trace());
        Set<String> consumed = ConcurrentHashMap.newKeySet();
        clients.pushConsumer(
                group,
                it ->
                        it.credentials(user)
                                .trace()
                                .subscribe(topic)
                                .listener(
                                        message -> {
                                            String body = new String(message.body(), UTF_8);
                                            if (body.equals("body 1")
                                                    && message.reconsumeTimes() == 0) {
                                                return ConsumeResult.retryAtLevel(1);
                                            }
                                            consumed.add(body);
                                            return ConsumeResult.SUCCESS;
                                        }));

        String id = producer.send(message(topic, 0)).messageId();
        producer.send(List.of(message(topic, 1), message(topic, 2)));
        producer.sendOneway(message(topic, 3));
        try (TransactionProducer transactions =
                TransactionProducer.builder()
                        .sending(
                                Producer.builder()
                                        .nameServers(nameServers())
                                        .group(group)
                                        .credentials(user)
                                        .sendTimeout(Deadline.LONG))
                        .checker(half -> TransactionState.COMMIT)
                        .build()) {
            transactions.send(message(topic, 4), begun -> TransactionState.COMMIT);
        }

        Set<String> all = Set.of("body 0", "body 1", "body 2", "body 3", "body 4");
        Deadline.await(() -> consumed.equals(all), () -> "only " + consumed);
        Deadline.await(
                () -> traceOf(id).out().matches("(?s).*Pub .*Sub .*"),
                () -> traceOf(id).toString());
    }

    private CommandLineRun traceOf(String id) {
        return mqadmin(variables(ADMIN), "queryMsgTraceById", "-i", id);
    }

    @Test
    void aWrongOrMissingSecretFailsASendAfterItsUsualAttemptsAndStoresNothing() {
        for (Credentials other :
                List.of(new Credentials(user.accessKey(), "not the secret"), Credentials.NONE)) {
            Producer producer = clients.producer(it -> it.credentials(other));
            Message message = message(topic, 0);

            var failed = assertThrows(SendFailedException.class, () -> producer.send(message));

            var refused = assertInstanceOf(BrokerRefusedException.class, failed.getCause());
            assertEquals(ResponseCode.NO_PERMISSION, refused.code());
            assertEquals(3, failed.attempts().size());
            assertFalse(failed.mayBeStored());
            assertFalse(failed.getMessage().contains("not the secret"));
        }
        Producer producer = clients.producer(it -> it.credentials(user));
        assertEquals(0, producer.send(message(topic, 0)).queueOffset());
    }

    @Test
    void mqadminTakesItsOptionThenTheEnvironmentThenToolsYml() throws IOException {
        Path right = file("admin.yml", ADMIN);
        Path home = directory.resolve("rocketmq");
        Map<String, String> atHome = Map.of("ROCKETMQ_HOME", home.toString());
        Map<String, String> wrong = new HashMap<>(atHome);
        wrong.putAll(variables(new Credentials(ADMIN.accessKey(), "not the secret")));
        file("rocketmq/conf/tools.yml", ADMIN);

        CommandLineRun.assertDone(updateTopic(atHome));
        CommandLineRun.assertDone(updateTopic(variables(ADMIN)));
        CommandLineRun.assertDone(updateTopic(wrong, "--credentials", right.toString()));

        CommandLineRun refused = updateTopic(wrong);
        assertEquals(1, refused.exitCode());
        assertTrue(
                refused.err().contains("signed as 'administrator' from the environment"),
                refused::err);
        assertFalse(refused.err().contains("not the secret"));
        assertTrue(updateTopic(Map.of()).err().contains("add --credentials FILE"));
        assertEquals(2, updateTopic(atHome, "--credentials", "no-such-file").exitCode());
    }

    private CommandLineRun updateTopic(Map<String, String> environment, String... more) {
        List<String> words = new ArrayList<>(List.of("updateTopic", "-b", broker, "-t", topic));
        words.addAll(List.of(more));
        return mqadmin(environment, words.toArray(String[]::new));
    }

    private Path file(String name, Credentials credentials) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(
                file,
                "accessKey: "
                        + credentials.accessKey()
                        + "\nsecretKey: "
                        + credentials.secretKey());
    }

    CommandLineRun mqadmin(Map<String, String> environment, String... words) {
        Map<String, String> all = new HashMap<>(environment);
        all.put("NAMESRV_ADDR", nameServers());
        return CommandLineRun.in(all, words);
    }

    static Map<String, String> variables(Credentials credentials) {
        return Map.of(
                "ROCKETMQ_ACCESS_KEY", credentials.accessKey(),
                "ROCKETMQ_SECRET_KEY", credentials.secretKey());
    }
}
