package io.apogeemq.e2e.sdk;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.replication.BrokerGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The SDK and Apache's clients drain a closed master whose backlog begins with a message that always fails. */
@GateOnly
class ClosedMasterIT {
    private static final String TOPIC = "Orders";
    private static final String SCENARIO = "backlog";
    private static final int MESSAGES = 40;

    /** Those with "shared" have a retry topic on the open master too. */
    private static final List<String> OF_APACHE =
            List.of(
                    "4-push",
                    "4-orderly",
                    "4-shared-push",
                    "4-shared-orderly",
                    "5-push",
                    "5-orderly",
                    "5-shared-push",
                    "5-shared-orderly",
                    "5-pop");

    private static final List<String> OF_SDK =
            List.of("push", "push-fifo", "simple", "simple-fifo");

    private static final Path FOLDER = Install.folderFor(ClosedMasterIT.class);

    @ParameterizedTest
    @ValueSource(strings = {"brokerPermission", "wipeWritePerm", "updateTopicPerm", "brokerDrain"})
    void noKindOfGroupIsStuck(String way) throws IOException {
        Path folder = Files.createDirectories(FOLDER.resolve(way));
        try (var servers = new BrokerGroup(folder);
                var admin =
                        AdminClient.connect(
                                servers.nameServers(), it -> it.requestTimeout(Deadline.LONG));
                var proxy =
                        ServerProcess.proxy(
                                Install.shared(),
                                folder.resolve("proxy"),
                                servers.nameServers(),
                                "-XX:TieredStopAtLevel=1");
                var sdk = new SdkProcess(SdkProcess.NEWEST, folder);
                var four =
                        PeerProcess.start(
                                Peer.ROCKETMQ_4, folder.resolve("4"), servers.nameServers());
                var five =
                        PeerProcess.start(
                                Peer.ROCKETMQ_5, folder.resolve("5"), servers.nameServers())) {
            fill(servers, admin, start(servers, "a", 6), start(servers, "b", 6));
            CompletableFuture<String> closing = CompletableFuture.completedFuture("");
            if (way.equals("wipeWritePerm")) {
                servers.admin(way, "-b", "a");
            } else if (way.equals("brokerDrain")) {
                closing =
                        CompletableFuture.supplyAsync(
                                () -> servers.admin(way, "-b", "a", "--routeWait", "1"));
                Deadline.awaitServers(() -> isReadOnlyOnA(admin), () -> "the drain does not begin");
            } else {
                if (way.equals("updateTopicPerm")) {
                    closeTopics(admin, admin.cluster().master("a").address());
                }
                servers.stop("a"); // which ends the grace for old routes
                start(servers, "a", way.equals("brokerPermission") ? 4 : 6);
            }
            Deadline.awaitServers(
                    () -> admin.topics().findRoute(TOPIC).isPresent(), () -> "no route");

            Map<String, Supplier<Stream<String>>> bodies = new TreeMap<>();
            for (String group : OF_SDK) {
                var play =
                        sdk.begin(
                                SCENARIO + "-" + group.replace("-fifo", ""),
                                "endpoints=localhost:" + proxy.port(),
                                "topic=" + TOPIC,
                                "group=" + group);
                bodies.put(group, () -> play.notes().stream());
            }
            four.begin(SCENARIO);
            five.begin(SCENARIO);
            for (String group : OF_APACHE) {
                PeerProcess client = group.startsWith("4") ? four : five;
                client.say(group + " " + TOPIC);
                bodies.put(
                        group,
                        () ->
                                client.notes(SCENARIO).stream()
                                        .filter(it -> it.startsWith(group + " ")));
            }

            Deadline.await(
                    Duration.ofSeconds(1),
                    () -> {
                        bodies.entrySet()
                                .removeIf(
                                        it ->
                                                it.getValue().get().distinct().count() == MESSAGES
                                                        && hasGivenUp(admin, it.getKey()));
                        return bodies.isEmpty();
                    },
                    () -> "stuck: " + bodies.keySet());
            Deadline.awaitServers(closing::isDone, () -> "the drain does not end");
            closing.join();
        }
    }

    private static String start(BrokerGroup servers, String name, int permission) {
        return servers.start(
                        name,
                        "brokerName=" + name,
                        "brokerIP1=localhost",
                        "brokerIP2=127.0.0.1",
                        "messageDelayLevel=0s",
                        "brokerPermission=" + permission)
                .address();
    }

    private static void fill(BrokerGroup servers, AdminClient admin, String toClose, String open) {
        admin.topics().update(toClose, TopicConfig.named(TOPIC).withQueueNums(1, 1));
        for (String group : Stream.concat(OF_SDK.stream(), OF_APACHE.stream()).toList()) {
            var config =
                    SubscriptionGroupConfig.builder(group)
                            .consumeMessageOrderly(group.endsWith("fifo"))
                            .retryMaxTimes(1)
                            .groupRetryPolicy(new GroupRetryPolicy.Customized(List.of(100L)))
                            .build();
            for (String master :
                    group.contains("shared") ? List.of(toClose, open) : List.of(toClose)) {
                admin.groups().update(master, config);
                admin.topics()
                        .update(
                                master,
                                TopicConfig.named(GroupName.retryTopic(group)).withQueueNums(1, 1));
            }
            admin.cluster().contents(toClose).commit(group, TOPIC, 0, 0);
        }
        servers.admin("setConsumeMode", "-b", toClose, "-t", TOPIC, "-g", "5-pop", "-m", "POP");
        try (Producer producer =
                Producer.builder()
                        .connections(admin.connections())
                        .group("P")
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            for (int i = 0; i <= MESSAGES; i++) {
                producer.send(Message.builder(TOPIC).body(i == 0 ? "poison" : "m" + i).build());
            }
        }
    }

    private static boolean isReadOnlyOnA(AdminClient admin) {
        return admin.topics().route(TOPIC).queueDatas().stream()
                .anyMatch(
                        it ->
                                it.brokerName().equals("a")
                                        && !QueuePermission.isWritable(it.perm()));
    }

    private static void closeTopics(AdminClient admin, String master) {
        Stream.concat(OF_SDK.stream(), OF_APACHE.stream())
                .flatMap(it -> Stream.of(TOPIC, GroupName.retryTopic(it)))
                .distinct()
                .forEach(
                        it ->
                                admin.topics()
                                        .update(
                                                master,
                                                TopicConfig.of(it, 1, 1, QueuePermission.READ)));
    }

    private static boolean hasGivenUp(AdminClient admin, String group) {
        return (group.endsWith("pop")
                        || admin.topics().findRoute(GroupName.deadLetterTopic(group)).isPresent())
                && admin.backlog().ofGroup(group, TOPIC).total().behind() == 0;
    }
}
