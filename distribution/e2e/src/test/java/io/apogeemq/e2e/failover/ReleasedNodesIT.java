package io.apogeemq.e2e.failover;

import static io.apogeemq.e2e.failover.ReleasedNodesIT.Application.answerTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.replication.QueueListing;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.node.JoinMarker;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Three nodes find everything in the data that a release wrote; see {@code src/test/stores}. */
@GateOnly
class ReleasedNodesIT {
    private static final Path FOLDER = Install.folderFor(ReleasedNodesIT.class);
    private static final List<String> NODES = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
    private static final List<String> SETS = List.of("broker-a", "broker-b", "broker-c");

    /** Servers go on without some files that they can't read, and only log that. */
    private static final Pattern UNREADABLE =
            Pattern.compile(
                    "(file|table|tables) can('t)? be read|damaged version|previous version|will say 'unknown'");

    @Test
    void nodesStartOnTheDataOfTheFirstReleaseWithNodes() throws IOException {
        open("8bb208f0", 15, nodes -> {}, Application.class);
    }

    @Test
    @Nightly
    void nodesStartOnTheDataOfAClusterThatHasGrown() throws IOException {
        openGrown("381016be", 6, nodes -> {});
    }

    @Test
    @Nightly
    void nodesRememberWhoBroadcastAndWhatWasDropped() throws IOException {
        openGrown("719da4c9", 6, ReleasedNodesIT::assertRemembersBroadcasts);
    }

    @Test
    @Nightly
    void nodesKeepTheirZones() throws IOException {
        openGrown(
                "246c7422-nodes",
                6,
                nodes -> {
                    assertRemembersBroadcasts(nodes);
                    nodes.awaitAnswer("status", 0, "any one zone may fail");
                    nodes.mqadmin("checkNodes --wait 180 --stopZone west");
                });
    }

    @Test
    @Nightly
    void nodesKeepAnOpenTransactionAndTheSettingsOfClouds() throws IOException {
        openGrown(
                "095fc630",
                6,
                nodes -> {
                    assertRemembersBroadcasts(nodes);
                    nodes.awaitAnswer("transactionList", 0, "Salvaged");
                    nodes.awaitAnswer("getBrokerConfig -b 127.0.0.2:10921", 0, "STRICT");
                });
    }

    @Test
    @Nightly
    void aNodeKeepsItsPrefix() throws IOException {
        Path folder = Files.createDirectories(FOLDER.resolve("prefix/prefixed"));
        try (Network network = new Network(folder.resolve("network"))) {
            Host desk = network.newHost();
            try (ThreeNodes nodes = new ThreeNodes(folder, desk, ThreeNodes.onLoopback(desk, 1))) {
                unpack("095fc630", folder.getParent());
                nodes.start(NODES.get(0));
                nodes.mqadmin("checkNodes --wait 180");

                nodes.awaitAnswer("printMsg -t Orders", 0, "mq-a", "under a prefix");
            }
        }
    }

    private static void assertRemembersBroadcasts(ThreeNodes nodes) {
        nodes.awaitAnswer("consumerProgress -g Screens", 0, "Broadcasting: members keep");
        nodes.awaitAnswer("queryMsgTraceById --topic News -k heard", 0, "no retry left, dropped");
    }

    private static void openGrown(String release, int storedEpoch, Consumer<ThreeNodes> commands)
            throws IOException {
        open(
                release,
                storedEpoch,
                nodes -> {
                    String history = "queryMsgTraceById --topic ";
                    nodes.awaitAnswer(history + "Jobs -k job0", 0, "fetched by", "acknowledged by");
                    nodes.awaitAnswer(history + "Orders -k order0", 0, "fetched by", "committed");
                    nodes.awaitAnswer("salvage --includeDiscarded", 0, "No member that runs has");
                    commands.accept(nodes);
                },
                GrownApplication.class);

        for (String node : NODES) {
            Path log = FOLDER.resolve(release + "/cluster/" + node + "/logs/node.log");
            assertEquals(
                    List.of(),
                    Files.readAllLines(log).stream().filter(UNREADABLE.asPredicate()).toList());
        }
    }

    /** Running nodes mend each of these files from the others, which would hide one that they can't read. */
    @Test
    void eachNodeKnowsItsPastAndThePlan() throws IOException {
        Path folder = FOLDER.resolve("files");
        unpack("381016be", folder);
        for (String name : NODES) {
            Path home = folder.resolve("cluster/" + name);
            NodeSettings node = NodeSettings.read(home, Map.of(), List.of());
            Plan plan = node.recorded();
            assertTrue(plan.isRecorded() && plan.isDone(), plan::text);
            assertEquals(SETS, node.sets().stream().map(ReplicaSet::brokerName).toList());
            assertEquals(plan, Plan.parse(Files.readString(home.resolve("plan"))));
            assertEquals(plan, Plan.parse(Files.readString(home.resolve("data/plan"))));
            assertEquals(plan, Plan.parse(lastSnapshot(home).plan().text()));

            var joined = new JoinMarker(DurableFiles.onDisk(), () -> node);
            for (String set : SETS) {
                assertTrue(joined.seatOf(set).confirmedElsewhere(0) > 0, name + " " + set);
            }
        }
    }

    private static ControllerState lastSnapshot(Path node) throws IOException {
        try (Stream<Path> files = Files.walk(node.resolve("data/controller"))) {
            Path last =
                    files.filter(it -> it.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                            .max(
                                    Comparator.comparing(
                                            it ->
                                                    Long.valueOf(
                                                            it.toString().replaceAll(".*_", ""))))
                            .orElseThrow();
            return ControllerState.read(WireJson.file(Files.readAllBytes(last)));
        }
    }

    /** @param storedEpoch of the in-sync set of {@code broker-a}, when the release stopped */
    private static void open(
            String release, int storedEpoch, Consumer<ThreeNodes> commands, Class<?> application)
            throws IOException {
        Path folder = Files.createDirectories(FOLDER.resolve(release));
        try (Network network = new Network(folder.resolve("network"))) {
            Host desk = network.newHost();
            try (ThreeNodes nodes = new ThreeNodes(folder, desk, ThreeNodes.onLoopback(desk))) {
                unpack(release, folder); // only the certificates stay new

                nodes.names().forEach(nodes::start);
                nodes.mqadmin("checkNodes --wait 180");

                // Empty controllers would count from 1.
                String sets = nodes.mqadmin("getSyncStateSet -a 127.0.0.1:9878 -b broker-a");
                Matcher epoch = Pattern.compile("#SyncStateSetEpoch\\s+(\\d+)").matcher(sets);
                assertTrue(epoch.find() && Integer.parseInt(epoch.group(1)) > storedEpoch, sets);
                String group = nodes.mqadmin("getConsumerConfig -g Workers");
                assertTrue(group.matches("(?s).*retryMaxTimes\\W+7\\b.*"), group);
                String status = nodes.mqadmin("brokerStatus -b 127.0.0.1:10911");
                assertTrue(status.matches("(?s).*lostMessages.damaged\\W+Damaged=1.*"), status);
                commands.accept(nodes);
                run(application, folder, desk, nodes.administrator());
            }
        }
    }

    private static void unpack(String release, Path folder) throws IOException {
        try (FileSystem zip =
                        FileSystems.newFileSystem(Path.of("src/test/stores", release + ".zip"));
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            for (Path entry : entries.toList()) {
                Path target = Path.of(folder.toString(), entry.toString());
                if (Files.isDirectory(entry)) {
                    Files.createDirectories(target);
                } else {
                    Files.write(target, Files.readAllBytes(entry)); // a secret keeps its mode
                }
            }
        }
    }

    private static void run(Class<?> main, Path folder, Host desk, Credentials user) {
        Map<String, String> environment =
                Map.of(
                        "ROCKETMQ_ACCESS_KEY", user.accessKey(),
                        "ROCKETMQ_SECRET_KEY", user.secretKey(),
                        "CLASSPATH", System.getProperty("java.class.path"));
        List<String> command =
                desk.command(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dtls.enable=true",
                        "-Dtls.client.trustCertPath=cluster/admin/ca.pem",
                        main.getName());
        try (OsProcess application = OsProcess.start("application", folder, environment, command)) {
            assertEquals(
                    0, application.awaitExit(Deadline.LONG.multipliedBy(3)), application::toString);
        }
    }

    /** Looks for what {@code WriteNodes} has left. It is a process, because the nodes have their own network. */
    static final class Application {
        private static final String NAME_SERVER = "127.0.0.1:9876";
        private static final List<String> MASTERS =
                List.of("127.0.0.1:10911", "127.0.0.2:10921", "127.0.0.3:10931");

        private Application() {}

        public static void main(String[] args) throws Exception {
            for (String master : MASTERS) {
                Path listed =
                        Path.of("orders-" + master.substring(master.indexOf(':') + 1) + ".txt");
                assertEquals(
                        Files.readAllLines(listed),
                        answerTo(() -> QueueListing.of(master, List.of("Orders/0"))));
            }
            assertPops(
                    "Workers",
                    "Jobs",
                    "*",
                    IntStream.range(0, 100)
                            .mapToObj(i -> "job" + (2 * i + 1) + ":1")
                            .collect(Collectors.toSet()));
            assertPops(
                    "Split", "Payments", "refunded", Set.of("refund1:0", "refund2:0", "refund3:0"));

            try (Producer shop =
                    Producer.builder()
                            .nameServers(NAME_SERVER)
                            .group("P")
                            .credentials(new Credentials("shop", "password-of-the-shop"))
                            .sendTimeout(Deadline.LONG)
                            .build()) {
                assertEquals(
                        4, shop.send(Message.builder("Orders").body("new").build()).queueOffset());
                assertThrows(
                        MqException.class,
                        () -> shop.send(Message.builder("Jobs").body("new").build()));
            }
        }

        /** A stall can move the lead away for a while, and requests fail until it is back. */
        static <T> T answerTo(Callable<T> request) {
            return Awaitility.await()
                    .atMost(Deadline.LONG)
                    .ignoreExceptions()
                    .until(request, any -> true);
        }

        /** Each message is expected as {@code key:reconsumeTimes}. */
        private static void assertPops(
                String group, String topic, String tags, Set<String> expected)
                throws InterruptedException {
            Set<String> popped = new TreeSet<>();
            try (SimpleConsumer consumer =
                    SimpleConsumer.builder()
                            .nameServers(NAME_SERVER)
                            .group(group)
                            .subscribe(topic, FilterExpression.tags(tags))
                            .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                            .build()) {
                List<LeasedMessage> received;
                do {
                    received = consumer.receive(32, Duration.ofMinutes(1));
                    for (LeasedMessage it : received) {
                        popped.add(
                                it.message().keys().get(0) + ":" + it.message().reconsumeTimes());
                        consumer.ack(it);
                    }
                } while (!received.isEmpty() && popped.size() < expected.size());
            }
            assertEquals(new TreeSet<>(expected), popped);
        }
    }

    /** Also looks for what 0.6 was the first to store. */
    static final class GrownApplication {
        private GrownApplication() {}

        public static void main(String[] args) throws Exception {
            String first = Application.MASTERS.get(0);
            try (AdminClient admin =
                    AdminClient.direct(first, it -> it.requestTimeout(Deadline.LONG))) {
                for (String master : Application.MASTERS) {
                    assertEquals(
                            "11",
                            answerTo(
                                    () ->
                                            admin.cluster()
                                                    .storedSettings(master)
                                                    .orElseThrow()
                                                    .get("transactionCheckMax")));
                    assertTrue(answerTo(() -> admin.users().find(master, "shop").isPresent()));
                    // This group came after the seeding, which must not happen again.
                    assertEquals(
                            master.equals(first),
                            answerTo(() -> admin.groups().config(master, "Radio").isPresent()));
                }
                assertEquals(Set.of("News"), answerTo(() -> BroadcastClient.topics(admin)));
                assertEquals(
                        List.of("unheard"),
                        answerTo(() -> BroadcastClient.next(admin)).message().keys());
            }
            assertEquals(
                    Files.readAllLines(Path.of("salvaged.txt")),
                    answerTo(() -> QueueListing.of(first, List.of("Salvaged/0"))));
            Application.main(args);
        }
    }
}
