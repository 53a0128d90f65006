package io.apogeemq.admin.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.Live;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeKeys;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Planner;
import io.apogeemq.node.Replacements;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.server.StandaloneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs addNode, removeNode and replaceNode against four scripted nodes with two real brokers. */
@Live
class ChangeNodesTest {

    private static final String ONE = "127.0.12.1";
    private static final String TWO = "127.0.12.2";
    private static final String THREE = "127.0.12.3";
    private static final String FOUR = "127.0.12.4";
    private static final String NEW = "127.0.12.5";
    private static final String OTHER = "127.0.12.6";
    private static final List<String> FIRST = List.of(ONE, TWO, THREE, FOUR);
    private static final String ADD = "addNode --nodes " + NEW;
    private static final String REMOVE = "removeNode --node " + ONE;
    private static final List<StandaloneServer> BROKERS = new ArrayList<>();
    private static final List<String> MASTERS = new ArrayList<>();

    @TempDir static Path original;
    @TempDir Path cluster;

    private ScriptedNodes nodes;

    @BeforeAll
    static void startBrokers() throws IOException {
        Path dir = original.resolve("cluster");
        CommandLineRun.assertDone(
                CommandLineRun.in(
                        Map.of(), "initCluster", "--nodes", ONE, "--dir", dir.toString()));
        for (String name : List.of("broker-a", "broker-b")) {
            int port = TestPorts.next();
            List<String> words =
                    List.of(
                            "bindAddress=127.0.0.1",
                            "brokerIP1=127.0.0.1",
                            "brokerIP2=127.0.0.1",
                            "listenPort=" + port,
                            "brokerName=" + name,
                            "mappedFileSizeCommitLog=16m",
                            "authorizationEnabled=true");
            ConfigFile secrets = ConfigFile.read(dir.resolve("admin/secrets.conf"));
            BROKERS.add(
                    StandaloneServer.start(
                            original.resolve(name),
                            0,
                            BrokerConfigKeys.SCHEMA.resolver().file(secrets).words(words).resolve(),
                            Optional.empty()));
            MASTERS.add("127.0.0.1:" + port);
        }
    }

    @AfterAll
    static void stopBrokers() {
        BROKERS.forEach(StandaloneServer::close);
    }

    /** The context knows one node only, as an outdated one may. */
    @BeforeEach
    void startNodes() throws IOException {
        Path from = original.resolve("cluster");
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.skip(1).toList()) {
                Files.copy(path, cluster.resolve(from.relativize(path)));
            }
        }
        Files.writeString(
                cluster.resolve("admin/context.conf"),
                read("admin/context.conf").replaceAll("tls.*\n", ""));
        nodes = new ScriptedNodes(FIRST, MASTERS);
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    @Test
    void addsANodeWhoseFolderAppearsOnlyWithTheRecord() throws IOException {
        List<Boolean> wasVisible = new CopyOnWriteArrayList<>();
        nodes.beforeRecord = () -> wasVisible.add(Files.exists(cluster.resolve(NEW)));

        String said = succeed(ADD);

        assertEquals(List.of(false), wasVisible);
        NodeSettings node = NodeSettings.read(cluster.resolve(NEW), Map.of(), List.of());
        assertEquals(nodes.plan, node.recorded());
        assertEquals(1, node.given().intOf(NodeKeys.GENERATION));
        assertEquals(List.of(ONE, TWO, THREE, FOUR, NEW), context().nodes());
        assertHas(read("admin/prometheus.yml"), NEW + ":5557");
        assertHas(
                said,
                "is copied to " + NEW + " (100.0 MiB)",
                "broker-e begins on",
                "10951",
                "ignore nodes and replicaSets in node.conf",
                "topicExpand",
                "standby",
                "checkNodes --wait");
    }

    @Test
    void aRepeatedCommandFinishesTheFilesAndRecordsNothing() throws IOException {
        nodes.plan = Planner.add(nodes.plan, List.of(NEW), Zones.NONE);

        succeed(ADD);
        String key = read(NEW + "/tls/node.key");
        succeed(ADD);

        assertEquals(1, nodes.plan.version());
        assertEquals(key, read(NEW + "/tls/node.key"));
        assertTrue(context().nodes().contains(NEW));
    }

    @Test
    void aSingleNodePassesOnNoQuorumOfOne() throws IOException {
        nodes.plan = Plan.unrecorded(new ClusterPlan(List.of(ONE)), Replacements.NONE);
        assertRefused(ADD, "add two at once");

        succeed(ADD + ',' + OTHER);

        assertFalse(read(OTHER + "/node.conf").contains("minInSyncReplicas"));
        assertEquals(nodes.plan.text(), read(ONE + "/plan")); // or it would found a cluster of one
        assertEquals(nodes.plan.goal().controllers(), context().controllers().orElseThrow());
    }

    @Test
    void aDryRunChangesNothing() throws IOException {
        List<String> before = files();

        String answer = succeed(ADD + " --dryRun --output json");

        assertHas(answer, "\"newSets\":[\"broker-e\"]", "\"bytes\":104857600");
        assertEquals(before, files());
        assertFalse(nodes.plan.isRecorded());
    }

    @Test
    void looksUpAnAnswerThatWasLostAlsoAfterFurtherSteps() {
        nodes.afterRecord =
                reply -> {
                    nodes.finish();
                    reply.connection().close();
                };

        succeed(REMOVE);

        assertEquals(List.of(TWO, THREE, FOUR), context().nodes());
    }

    @Test
    void asksANodeAgainThatHasMissedTheFirstRequest() {
        nodes.hangUpOnce.addAll(FIRST);

        succeed(REMOVE);

        assertEquals(List.of(ONE), nodes.plan.leaving());
    }

    @Test
    void theSlowerOfTwoOperatorsGetsNoFolder() throws IOException {
        Plan rival = Planner.add(nodes.plan, List.of(OTHER), Zones.NONE);
        nodes.beforeRecord = () -> nodes.plan = rival;
        List<String> before = files();

        CommandLineRun run = run(ADD);

        assertEquals(1, run.exitCode());
        assertHas(run.err(), "has changed meanwhile");
        assertEquals(before, files());
        assertEquals(rival, nodes.plan);
    }

    @Test
    void refusesWrongNames() throws IOException {
        assertRefused("addNode --nodes " + TWO, "is a node already");
        assertRefused(ADD + ',' + NEW, "is repeated");
        assertRefused("addNode --nodes mq4:9876", "without a port");
        assertRefused("addNode", "--nodes");
        assertRefused("removeNode --node " + NEW, "is none of the nodes");
        assertRefused(REMOVE + ',' + TWO, "fewer than three");
        Files.createDirectory(cluster.resolve(NEW));
        assertRefused(ADD, "is never overwritten");
        assertRefused(ADD + " --dir " + cluster.resolve("admin/ca.pem"), "can't be written");
        nodes.start(NEW);
        assertRefused(ADD, "no node runs");
    }

    @Test
    void refusesAClusterThatIsNotReady() throws IOException {
        nodes.ownPlans.put(
                THREE,
                Plan.unrecorded(
                                new ClusterPlan(FIRST, 2, ClusterPlan.USUAL_PREFIX),
                                Replacements.NONE)
                        .text());
        assertRefused(REMOVE, "replicaSets=2");
        nodes.ownPlans.clear();
        nodes.roomBytes = ScriptedNodes.LOG_BYTES / 2;
        assertRefused(REMOVE, "has room for 50.0 MiB");
        nodes.roomBytes = Long.MAX_VALUE;
        nodes.withoutMaster.add("broker-b");
        assertRefused(REMOVE, "broker-b has no master");
        nodes.withoutMaster.clear();
        nodes.stop(FOUR);
        assertRefused(REMOVE, "'" + FOUR + "' does not answer");

        succeed("removeNode --node " + FOUR);
        assertRefused(ADD, "under way");
        assertRefused(ADD + " --stop", "concerns other nodes");
    }

    @Test
    void refusesANewSetWhileTheUsersOfTheOthersDiffer() throws IOException {
        succeed("createUser -b " + MASTERS.get(1) + " -u shop -p only-on-one-set");
        try {
            assertRefused(ADD, "shop");
        } finally {
            succeed("deleteUser -b " + MASTERS.get(1) + " -u shop");
        }
    }

    @Test
    void refusesANewSetWhileItCannotCompareTheOthers() throws IOException {
        nodes.secondBrokerId = 1; // the NameServers don't know yet that it leads
        assertRefused(ADD, "can't be compared");
        nodes.secondBrokerId = 0;

        for (int code :
                List.of(
                        RequestCode.GET_BROKER_RUNTIME_INFO,
                        RequestCode.GET_ACCESS_STATE,
                        RequestCode.AUTH_LIST_USER,
                        RequestCode.COMPARE_PASSWORDS)) {
            nodes.failAtSecondBroker(code);
            assertRefused(ADD, "repeat the command. Not checked");
        }
    }

    @Test
    void anOldContextReachesThePresentNameServersAndNoOthers() throws IOException {
        Path file = cluster.resolve("admin/context.conf");
        String old =
                read("admin/context.conf").replace(ONE + ":9876", ONE + ":9876;" + TWO + ":9876");
        succeed(REMOVE);
        nodes.finish();
        nodes.stop(ONE);
        Files.writeString(file, old);

        for (String line :
                List.of(
                        "updateKvConfig -s shop -k colour -v red",
                        "deleteKvConfig -s shop -k colour",
                        "deleteTopic -t orders")) {
            nodes.told.clear();
            CommandLineRun run = run(line);

            assertEquals(0, run.exitCode(), run.err());
            assertEquals(Set.of(TWO, THREE, FOUR), nodes.told, line);
            assertHas(run.err(), "namesrvAddr=" + nodes.plan.goal().nameServers(), file.toString());
        }
        nodes.told.clear();
        succeed("deleteKvConfig -s shop -k colour -n " + TWO + ":9876");
        assertEquals(Set.of(TWO), nodes.told);
    }

    @Test
    void checkNodesSaysThatTheLeadingControllerHasJustSteppedDown() {
        nodes.stepsDown = true;

        assertHas(run("checkNodes").out(), "no controller leads");
    }

    @Test
    void showsTheProgressAndStops() {
        succeed(REMOVE);
        succeed(REMOVE);
        nodes.progress =
                Optional.of(
                        new PlanProgress(
                                PlanProgress.Stage.COPYING, "broker-a", FOUR, 3L << 20, 300));

        assertHas(succeed("removeNode --status"), FOUR, "broker-a", "3.0 MiB", "5 min");
        assertHas(succeed("removeNode --status --output json"), "\"bytesLeft\":3145728");
        succeed("removeNode --stop");

        assertEquals(FIRST, nodes.plan.goal().nodes());
        assertEquals(FIRST, context().nodes());
        assertEquals(nodes.plan.goal().controllers(), context().controllers().orElseThrow());
    }

    @Test
    void addsARemovedNameAgainAndReplacesItWhileThePlanRuns() throws IOException {
        succeed(REMOVE);
        nodes.finish();
        nodes.stop(ONE);
        String former = read(ONE + "/node.conf");

        succeed("addNode --nodes " + ONE);
        String replace = "replaceNode --node " + ONE + " --with " + NEW;
        succeed(replace);
        Plan replaced = nodes.plan;
        succeed(replace);

        assertEquals(former, read(ONE + ".replaced-1/node.conf"));
        assertEquals(replaced, nodes.plan);
        assertEquals(List.of(NEW), replaced.joining());
        assertEquals(replaced.text(), read(NEW + "/plan"));
        assertHas(read(NEW + "/node.conf"), "nodeGeneration=2");
        assertEquals(List.of(TWO, THREE, FOUR, NEW), context().nodes());
    }

    @Test
    void replacesANodeByItsPositionWhileNoPlanIsRecorded() throws IOException {
        nodes.stop(TWO);

        succeed("replaceNode --node " + TWO + " --with " + NEW);

        List<String> after = List.of(ONE, NEW, THREE, FOUR);
        assertHas(read(NEW + "/node.conf"), "nodes=" + String.join(",", after), "nodeGeneration=1");
        assertEquals(after, context().nodes());
        assertEquals(Set.of(ONE, THREE, FOUR), nodes.told);
        assertEquals(0, nodes.plan.version());
    }

    @Test
    void doesNotReplaceANodeWhoseControllerStillAnswers() throws IOException {
        nodes.silenceNameServer(TWO);

        assertRefused("replaceNode --node " + TWO, "is alive at");
    }

    @Test
    void aBackupKeepsTheRecordedPlan() throws IOException {
        succeed(REMOVE);

        succeed("backup -b " + MASTERS.get(0) + " -d " + cluster.resolve("backups"));

        assertEquals(nodes.plan.text(), read("backups/plan"));
    }

    @Test
    void aNewNodeNeedsAProperZoneOnceTheOthersHaveOne() throws IOException {
        placeIn("a", "a", "b", "b");
        assertRefused(ADD, NEW + "@ZONE");
        assertRefused(ADD + "@", "must have 1 to 63");
        assertRefused(ADD + "@eu/1", "must have 1 to 63");
        assertRefused(ADD + "@B", "differ only in case");
        assertRefused(REMOVE + "@a", "without it");
        assertHas(run(ADD + "@b --dryRun").err(), "third zone");

        assertHas(succeed(ADD + "@c"), "any one zone may fail", NEW + " runs 5 brokers");

        assertEquals("c", NodeSettings.read(cluster.resolve(NEW), Map.of(), List.of()).zone());
        succeed(ADD + "@c");
        assertRefused(ADD + "@d", "written for another zone");
        assertRefused("spreadZones", "under way");
        assertRefused("spreadZones --stop", "adds or removes nodes");
    }

    @Test
    void spreadZonesMendsWhatStatusAndDoctorReport() throws IOException {
        nodes.tellsGone = true;
        assertRefused("spreadZones", "set nodeZone");
        assertFalse(succeed("status").contains("Zone"));
        placeIn("a", "a", "a", "a");
        assertFalse(run("doctor").out().contains("zones-unsafe"));
        placeIn("a", "a", "b", "b");
        assertHas(run("doctor").out(), "[zones-unsafe]", "third zone");
        placeIn("a", "a", "b", "");
        assertRefused("spreadZones", "no zone is known of " + FOUR);
        assertRefused("checkNodes --stopZone a", "no zone is known of " + FOUR);
        assertHas(run("doctor").out(), "none is known of " + FOUR);
        placeIn("a", "a", "b", "c");
        assertHas(
                run("doctor").out(),
                "in one zone: broker-a",
                "Most of the controllers",
                "spreadZones");
        assertHas(succeed("status"), "#Zone", "NOT safe");
        assertHas(
                run("checkNodes --stopZone a").out(),
                "(" + ONE + ", " + TWO + ") must not stop",
                "no majority");
        assertRefused("checkNodes --stopZone d", "the zones are a, b, c");
        succeed("spreadZones --dryRun");
        assertFalse(nodes.plan.isRecorded());
        String formerContext = read("admin/context.conf");

        succeed("spreadZones");
        succeed("spreadZones");
        nodes.finish();

        assertHas(succeed("spreadZones"), "nothing has to move");
        assertEquals(2, nodes.plan.version());
        assertEquals(List.of(ONE, THREE, FOUR), nodes.plan.now().controllerNodes());
        assertFalse(run("doctor").out().contains("zones-unsafe"));
        assertHas(succeed("status --output json"), "\"anyZoneMayFail\":true");
        nodes.stop(TWO);
        assertHas(succeed("status"), "some nodes don't answer");
        Files.writeString(
                cluster.resolve("admin/context.conf"),
                formerContext.replace(ONE + ":9878", TWO + ":9878"));
        succeed("getControllerMetaData");
    }

    @Test
    void onlyIgnoreZonesMakesASafeClusterUnsafe() throws IOException {
        placeIn("a", "a", "b", "c");
        succeed("spreadZones");
        nodes.finish();
        String replace = "replaceNode --node " + FOUR;

        succeed(REMOVE + " --dryRun");
        assertRefused("removeNode --node " + FOUR, "--ignoreZones");
        nodes.stop(FOUR);
        assertRefused("removeNode --node " + FOUR, "--ignoreZones");
        succeed("removeNode --dryRun --ignoreZones --node " + FOUR);
        assertRefused(replace, FOUR + "@ZONE");
        assertRefused(replace + " --with " + NEW + "@b", "--ignoreZones");
        succeed(replace + " --with " + NEW + "@c");
        assertHas(succeed("replaceNode --node " + NEW), "Zone c has " + NEW);
        assertRefused("replaceNode --node " + NEW + " --with " + OTHER, OTHER + "@ZONE");
        succeed("replaceNode --ignoreZones --node " + NEW + " --with " + OTHER + "@b");

        assertHas(read(OTHER + "/node.conf"), "nodeZone=b");
    }

    private void placeIn(String... zones) {
        FIRST.forEach(it -> nodes.zones.put(it, zones[FIRST.indexOf(it)]));
    }

    private void assertRefused(String line, String reason) throws IOException {
        List<String> before = files();
        Plan plan = nodes.plan;

        CommandLineRun run = run(line);

        assertNotEquals(0, run.exitCode(), run.out());
        assertHas(run.err(), reason);
        assertEquals(plan, nodes.plan);
        assertEquals(before, files());
    }

    private static void assertHas(String text, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(text.contains(part), part + " in " + text));
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(cluster)) {
            return all.map(it -> it + (Files.isDirectory(it) ? "/" : " " + it.toFile().length()))
                    .sorted()
                    .toList();
        }
    }

    private Context context() {
        return Context.read(cluster.resolve("admin"));
    }

    private String read(String file) throws IOException {
        return Files.readString(cluster.resolve(file));
    }

    private String succeed(String line) {
        CommandLineRun run = run(line);
        assertEquals(0, run.exitCode(), run.err());
        return run.out();
    }

    private CommandLineRun run(String line) {
        return CommandLineRun.in(
                Map.of(Context.VARIABLE, cluster.resolve("admin").toString()), line.split(" "));
    }
}
