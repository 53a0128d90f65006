package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Recipes;
import io.apogeemq.e2e.failover.Network;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.journey.Journey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clients in other languages, Spring's starters and the shell's pipes use three secured nodes. Two waves of
 * them meet a rolling restart and a kill. The nodes require TLS until the first wave restarts them.
 */
@Journey
@GateOnly
class ClientsIT {
    static final String USER = "shop";
    static final String PASSWORD = "password-of-the-shop";
    static final String NAME_SERVERS = "mq1:9876;mq2:9876;mq3:9876";
    static final String NAME_SERVERS_FOR_GO = NAME_SERVERS.replace("mq", "http://mq");
    static final String ENDPOINT = ThreeNodes.SHARED_NAME + ":8081";

    /** It sends back all behind the first failure of a batch, so the last may need 32 retries to be seen. */
    private static final String RETRIES_OF_CPP = "{retryMaxTimes: 64, retryPolicy: 1s}";

    private static final Map<String, String> PERMISSIVE = Map.of("tlsServerMode", "permissive");
    private static final String FOR_THE_ADMINISTRATOR =
            """
            topics:
              Orders: {queues: 2}
              fromSdk: {queues: 2}
              toSdk: {queues: 2}
              ledger: {queues: 2, replicaSets: 3, dedup.window: 1h}
              keyed: {queues: 2}
              goKeyed: {queues: 2}
              prices: {queues: 1}
              go: {queues: 1}
            groups: {Audit: {}, keyed: {}, prices: {}, go: {}}
            """;

    private final Path folder = Install.folderFor(ClientsIT.class);
    private final Network network = new Network(folder.resolve("network"));
    private ThreeNodes nodes;
    private List<PrintedSettings> printed;
    private boolean isPermissive;

    @BeforeAll
    void start() throws IOException {
        // The first builds take minutes and both cores, which the nodes would notice.
        Program.buildAll();
        Stream.of(RealClient.values()).forEach(RealClient::install);
        nodes = ThreeNodes.named(folder, network);
        printed = PrintedSettings.in(Files.readString(folder.resolve("mqadmin.out")));
        nodes.names().forEach(nodes::start);
        nodes.controllers().awaitWhole();
        describeTheShop();
        Files.writeString(folder.resolve("others.yaml"), FOR_THE_ADMINISTRATOR);
        nodes.mqadmin("apply -f shop.yaml others.yaml --wait 120");
    }

    /** The user may use only these topics, each with its group. */
    private void describeTheShop() throws IOException {
        Map<String, String> groupsByTopic = new TreeMap<>(Map.of("orders", "billing"));
        Stream.concat(
                        Stream.of(RealClient.values()).map(Enum::name),
                        Stream.of(CppGroupPassengers.TOPIC, UndecidedPassengers.TOPIC))
                .forEach(it -> groupsByTopic.put(it, it));
        var topics = new StringBuilder("topics:\n");
        var groups = new StringBuilder("groups:\n");
        List<String> rights = new ArrayList<>();
        groupsByTopic.forEach(
                (topic, group) -> {
                    topics.append("  " + topic + ": {queues: 2}\n");
                    String retries =
                            group.equals(RealClient.PYTHON_CPP.name())
                                    ? RETRIES_OF_CPP
                                    : "{retryMaxTimes: 16}";
                    groups.append("  " + group + ": " + retries + "\n");
                    rights.addAll(List.of("Pub, Sub on Topic:" + topic, "Sub on Group:" + group));
                });
        Files.writeString(folder.resolve("secret"), PASSWORD);
        Files.writeString(
                folder.resolve("shop.yaml"),
                topics.append(groups).append("users:\n").append(Recipes.user(USER, rights)));
    }

    @AfterAll
    void stop() {
        try (network) {
            if (nodes != null) {
                nodes.close();
            }
        }
    }

    @Order(1)
    @ParameterizedTest
    @EnumSource
    void theExampleWorks(Example example) throws IOException {
        example.assertWorks(
                nodes.desk(),
                folder,
                Map.of(
                        "NAMESRV_ADDR", NAME_SERVERS,
                        "ENDPOINTS", ENDPOINT,
                        "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", nodes.authority().toString(),
                        "ROCKETMQ_ACCESS_KEY", USER,
                        "ROCKETMQ_SECRET_KEY", PASSWORD));
    }

    @Test
    @Order(2)
    void thePrintedLinesForTlsWork() throws IOException {
        assertEquals(
                List.of("gRPC SDK for Go", "gRPC SDK for C#"),
                printed.stream()
                        .filter(PrintedSettings::isCalledUntested)
                        .map(PrintedSettings::client)
                        .toList());
        assertPrintedLinesWork(false);
    }

    @Test
    @Order(3)
    void pipesMeetOtherClients() throws IOException {
        try (var pipes = new PipePassengers(nodes)) {
            pipes.meetApachesClient();
            pipes.meetTheSdk();
        }
    }

    @Test
    @Order(4)
    void springRustAndPipesLoseNothing() throws IOException {
        nodes.configure(PERMISSIVE);
        ride(
                List.of(new RecipePassengers(nodes), new UndecidedPassengers(nodes)),
                List.of(new PipePassengers(nodes)));
        isPermissive = true;
    }

    @Test
    @Order(5)
    void thePrintedLinesForPlaintextWork() throws IOException {
        admitPlaintext();
        assertPrintedLinesWork(true);
    }

    @Test
    @Order(6)
    void goPythonAndCppLoseNothingAndKeysKeepTheirQueues() throws IOException {
        admitPlaintext();
        ride(
                List.of(new RetryingPassengers(nodes)),
                List.of(new CppGroupPassengers(nodes), new KeyedPassengers(nodes)));
    }

    @Test
    @Order(7)
    void goGetsItsFirstRepliesAndOutlastsASlowHandOver() throws IOException {
        admitPlaintext();
        var go = new GoOnNodes(nodes);
        go.askUntilAReplyTakesAnotherSet();
        nodes.controllers().awaitWhole();
        go.handOverSlowly();
    }

    private void assertPrintedLinesWork(boolean needPlaintext) throws IOException {
        for (PrintedSettings lines : printed) {
            if (!lines.isCalledUntested() && lines.nodeSettings().isEmpty() != needPlaintext) {
                assertEquals(needPlaintext ? PERMISSIVE : Map.of(), lines.nodeSettings());
                PrintedProgram.assertWorks(lines, nodes);
            }
        }
    }

    /** For a step that runs alone. */
    private void admitPlaintext() throws IOException {
        if (!isPermissive) {
            nodes.stopAll();
            nodes.configure(PERMISSIVE);
            nodes.names().forEach(nodes::start);
            nodes.controllers().awaitWhole();
            isPermissive = true;
        }
    }

    /** Plays a rolling restart, and kills the node whose death makes the longest election. */
    private void ride(List<Passengers> throughout, List<Passengers> forTheKill) throws IOException {
        List<Passengers> all = Stream.concat(throughout.stream(), forTheKill.stream()).toList();
        try {
            for (Passengers passengers : throughout) {
                passengers.board();
            }
            for (String node : nodes.names()) {
                System.out.println(node + " stops at " + System.currentTimeMillis());
                nodes.stop(node);
                nodes.boot(node, Install.shared());
                nodes.controllers().awaitInSync();
                throughout.forEach(Passengers::awaitTraffic);
            }

            String victim = nodes.controllers().awaitLeaderWithAMaster();
            for (Passengers passengers : forTheKill) {
                passengers.board();
            }
            List<Runnable> afterwards = all.stream().map(Passengers::brace).toList();
            nodes.process(victim).kill();
            afterwards.forEach(Runnable::run);
            System.out.println(victim + " was killed at " + System.currentTimeMillis());
            for (int i = all.size() - 1; i >= 0; i--) { // the last to board is in full swing
                all.get(i).outlastTheKill();
            }

            nodes.boot(victim, Install.shared());
            nodes.controllers().awaitInSync();
            all.forEach(Passengers::finish);
        } finally {
            all.forEach(Passengers::close);
        }
    }
}
