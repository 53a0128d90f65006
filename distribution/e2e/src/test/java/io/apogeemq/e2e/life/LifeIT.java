package io.apogeemq.e2e.life;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static io.apogeemq.e2e.failover.Application.APACHE5;
import static io.apogeemq.e2e.failover.Application.OURS;
import static io.apogeemq.e2e.failover.Application.SDK;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.TestSeed;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.Application;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.failover.Traffic;
import io.apogeemq.e2e.journey.BusyCluster;
import io.apogeemq.e2e.journey.Journey;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Three nodes live through random faults for {@code -Dlife.minutes}, while their files roll and expire.
 * They keep every promise, heal by themselves, log no error, and leak nothing.
 */
@Journey
@GateOnly
class LifeIT {
    /** Longer than a group can be held up by the faults of one round. */
    static final Duration RETENTION = Duration.ofMinutes(3);

    private static final int MINUTES = Integer.getInteger("life.minutes", 10);
    private static final int MINUTES_OF_A_TABLE = 10;
    private static final int VISITS = 9;

    /** Netty then logs an error for a buffer that is collected without a release. */
    private static final String FIND_LEAKS = "JAVA_OPT_EXT=-Dio.netty.leakDetection.level=advanced";

    private static final Map<String, String> SMALL_FILES =
            Map.of(
                    "fileReservedTime", RETENTION.toSeconds() + "s",
                    "deleteWhen",
                            IntStream.range(0, 24)
                                    .mapToObj("%02d"::formatted)
                                    .collect(Collectors.joining(";")),
                    "cleanResourceInterval", "2s",
                    "maxMessageSize", "64k",
                    "mappedFileSizeCommitLog", "512k",
                    "mappedFileSizeConsumeQueue", "4000",
                    "mappedFileSizeTimerLog", "16k",
                    "maxHashSlotNum", "1000",
                    "maxIndexNum", "4000");

    /** Its kind, and its one case or its list of cases. */
    private static final Pattern FINDING =
            Pattern.compile("(?m)^(?!Note)\\S.* (\\[[a-z-]+])\\n(.*(?:\\n  - .*)*)");

    private static final Pattern ERROR = Pattern.compile("^[-0-9]+ [:.0-9]+ ERROR ");

    private final Path folder = Install.folderFor(LifeIT.class);
    private final Random random = new Random(TestSeed.get());
    private BusyCluster cluster;
    private ThreeNodes nodes;
    private Traffic traffic;
    private Jobs jobs;
    private OsProcess visitor;

    static void say(String text) {
        System.out.printf("%tT.%<tL %s%n", System.currentTimeMillis(), text);
    }

    @BeforeAll
    void startAll() throws IOException {
        cluster =
                new BusyCluster(
                        folder, Duration.ofSeconds(2), Application.chosenOr(APACHE5, SDK, OURS));
        cluster.network()
                .obstacle()
                .ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
        cluster.configure(SMALL_FILES);
        cluster.found(
                3, 4, Install.shared(), it -> new Host(it.ip(), it.command("env", FIND_LEAKS)));
        cluster.start(Install.shared());
        cluster.startTraffic(cluster.site().withAllKinds(), "topics.yaml kinds.yaml");
        nodes = cluster.nodes();
        traffic = cluster.traffic();
        jobs = new Jobs(random, cluster);
        visitor =
                cluster.site()
                        .runLightly(Visitor.class, folder, List.of(cluster.site().nameServers()));
    }

    @AfterAll
    void stopAll() {
        if (visitor != null) {
            visitor.close();
        }
        cluster.close();
    }

    @Test
    @Order(1)
    @Timeout(value = 365, unit = TimeUnit.DAYS) // each of its waits has a limit
    void faultsInARowBreakNoPromise() {
        var fate = new Fate(random, traffic, new Faults(random, cluster), jobs);
        visitor.writeLine("roam");
        for (int minute = 0; minute < MINUTES; minute += MINUTES_OF_A_TABLE) {
            fate.play(Duration.ofMinutes(Math.min(MINUTES_OF_A_TABLE, MINUTES - minute)));
            assertTrue(visitor.isAlive(), visitor::toString);
        }
        visit(0);
    }

    @Test
    @Order(2)
    void theClusterHealsAndNoLagIsLeft() throws IOException {
        cluster.finish();
        Deadline.await(Duration.ofSeconds(5), () -> findings().isEmpty(), () -> "" + findings());
        Deadline.await(
                Duration.ofSeconds(5), () -> groupsBehind().isEmpty(), () -> "" + groupsBehind());
        for (Application application : traffic.applications()) {
            try (var diary = Files.lines(folder.resolve(application + "/diary.txt"), ISO_8859_1)) {
                assertEquals(
                        List.of(),
                        diary.filter(it -> it.contains("secret key is wrong")).limit(1).toList());
            }
        }
    }

    /** The sends have ended, so that whatever rises has come with the churn. */
    @Test
    @Order(3)
    void churnLeavesNothingBehind() {
        var leaks = new Leaks(cluster, visitor);
        leaks.assertNone(() -> visit(VISITS), 2, VISITS / Visitor.KINDS_OF_CONSUMERS);
        // Each member gets two new terms in a round. It takes a few until all clients have met it.
        leaks.assertNone(this::passTheLeadAround, 6, 2);
    }

    private void passTheLeadAround() {
        SyncStateData.Group set = nodes.controllers().sets().get("broker-a");
        Stream<String> slaves =
                set.recordedSet().stream()
                        .map(SyncStateData.Replica::brokerAddress)
                        .filter(it -> !it.equals(set.masterAddress()));
        Stream.concat(slaves, Stream.of(set.masterAddress()))
                .forEach(it -> cluster.elect("broker-a", HostAndPort.parse(it).host()));
    }

    @Test
    @Order(4)
    void theStoresAreSound() throws IOException {
        traffic.close();
        nodes.stopAll();
        for (String node : cluster.members()) {
            try (Stream<Path> stores = Files.list(nodes.home(node).resolve("data"))) {
                for (Path store :
                        stores.filter(it -> Files.exists(it.resolve("commitlog"))).toList()) {
                    String verdict = nodes.mqstore("verify " + store);
                    assertTrue(verdict.contains("the store is sound"), verdict);
                }
            }
        }
    }

    /** None of these faults is a reason for one. */
    @Test
    @Order(5)
    void noLogHasAnError() {
        List<String> errors =
                nodes.logLines(" ERROR ").stream().filter(ERROR.asPredicate()).toList();
        assertEquals("", String.join("\n", errors));
    }

    /** It comes last, since the nodes move to disks that end with them. */
    @Test
    @Order(6)
    void disksThatFillTogetherCauseNoElection() {
        traffic.close();
        nodes.stopAll();
        var disks = new SmallDisks(cluster);
        disks.start();
        Map<String, Integer> epochs = nodes.controllers().epochs();

        disks.fill();
        assertEquals(epochs, nodes.controllers().epochs());
    }

    @Test
    @Order(7)
    void aFloodCostsNoUnreadMessageAndSendsResume() {
        new SmallDisks(cluster).flood(folder);
    }

    /** The cases of {@code doctor}, except those of the groups that fail on purpose. */
    private List<String> findings() {
        String diagnosis = nodes.outputOf("doctor");
        assertFalse(diagnosis.isBlank(), "doctor says nothing");
        return FINDING.matcher(diagnosis)
                .results()
                .flatMap(it -> it.group(2).lines().map(line -> it.group(1) + line))
                .filter(it -> !it.contains("-failing"))
                .toList();
    }

    private List<String> groupsBehind() {
        return nodes.mqadmin("groupList")
                .lines()
                .skip(1)
                .filter(it -> !it.split(" +", -1)[3].equals("0"))
                .toList();
    }

    private void visit(int times) {
        int lines = visitor.out().size();
        visitor.writeLine(Integer.toString(times));
        Awaitility.await()
                .atMost(RETENTION.multipliedBy(2))
                .until(() -> visitor.out().size() > lines || !visitor.isAlive());
        say("visits: " + visitor.awaitLine(lines, it -> it.startsWith("done "), "of its visits"));
    }
}
