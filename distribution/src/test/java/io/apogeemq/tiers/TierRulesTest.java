package io.apogeemq.tiers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Every test of this checkout has the right tags, and a part of the gate that runs it. */
class TierRulesTest {
    private static final Path ROOT = Path.of("..");

    /** Sockets, servers, processes, and waits for time or for another thread. */
    private static final Pattern REAL_TIME =
            Pattern.compile(
                    "org\\.(awaitility|openqa)\\.|Thread\\.sleep\\(|parkNanos\\(|HttpServer\\.create|SocketChannel\\.open"
                            + "|new (ProcessBuilder|Socket|ServerSocket|EventLoops|BrokerServer|NamesrvServer)\\("
                            + "|EmbeddedBroker\\.(start|builder)\\(|\\n *@WithEmbeddedBroker"
                            + "|(awaitServers|assertFasterThan)\\(");

    private static TestSources sources;

    @BeforeAll
    static void readSources() throws IOException {
        sources = new TestSources(ROOT);
    }

    @Test
    void everyTestBelongsToAPartOfTheGate() throws IOException {
        var plan =
                new GatePlan(Files.readString(ROOT.resolve(GatePlan.FILE)), sources.testClasses());

        assertTrue(
                sources.testClasses().stream()
                        .anyMatch(it -> it.name().equals(getClass().getName())));
        assertEquals(List.of(), plan.forgotten(), "Add these to " + GatePlan.FILE);
    }

    /** The gate finds those tests in the text, so it would skip one that it can't read. */
    @Test
    void everyMarkOfTheGateIsOnATestMethodOrItsClass() {
        Pattern onMember = Pattern.compile("(?m)^ +@(GateOnly|Nightly|Unsteady)\\b");
        assertNone(
                sources.testClasses().stream()
                        .filter(it -> !it.testsOfTheNight().equals(it.name()))
                        .filter(
                                it ->
                                        onMember.matcher(it.code()).results().count()
                                                != it.methodsOfTheNight().size()),
                "Mark the whole class");
    }

    @Test
    void everyTestIsInAClassThatMavenRuns() {
        assertNone(
                sources.all().stream()
                        .filter(it -> !it.isTestClass() && !it.testMethods().isEmpty())
                        .filter(it -> sources.runnersOf(it).isEmpty()),
                "End these names with Test or IT");
    }

    @Test
    void everyModuleWithTestsRecordsItsResults() throws IOException {
        Pattern recorder =
                Pattern.compile("apogeemq-common</artifactId>\\s*<(type>test-jar|name>)");
        Set<String> poms = new TreeSet<>();
        sources.testClasses()
                .forEach(
                        it ->
                                poms.add(
                                        it.file()
                                                .toString()
                                                .replaceFirst("src.test.java.*", "pom.xml")));

        for (String pom : poms) {
            assertTrue(
                    recorder.matcher(Files.readString(Path.of(pom))).find(),
                    pom + " needs the test-jar of common");
        }
    }

    @Test
    void aClassIsLiveIfAndOnlyIfItUsesRealTime() {
        Set<TestSource> real =
                sources.all().stream()
                        .filter(
                                it ->
                                        !it.simpleName()
                                                .equals("Deadlines")) // most take only its constant
                        .filter(it -> REAL_TIME.matcher(it.code()).find())
                        .collect(Collectors.toSet());
        List<String> wrong = new ArrayList<>();
        for (TestSource test : sources.testClasses()) {
            Optional<TestSource> cause =
                    sources.usedBy(test).stream().filter(real::contains).findFirst();
            boolean isLive = cause.isPresent() && !isSimulation(test);
            if (!test.isProcessTest() && isLive != test.isTagged("Live")) {
                wrong.add(
                        isLive
                                ? "Add @Live to "
                                        + test.name()
                                        + ", because of "
                                        + cause.get().simpleName()
                                : "Remove @Live from " + test.name());
            }
        }

        assertEquals("", String.join("\n", wrong));
    }

    /** It counts as steady even if it has threads, so that it never gets a second try. */
    private static boolean isSimulation(TestSource test) {
        return test.packageName().matches("io\\.apogeemq\\.(simulation|store\\.crash)")
                || test.code().contains("store.crash.SimulatedDisk;")
                || test.code().contains("extends OnSimulatedDisk");
    }

    @Test
    void noSteadyTestIsCalledUnsteady() {
        assertNone(
                sources.testClasses().stream()
                        .filter(it -> it.code().contains("@Unsteady\n"))
                        .filter(it -> !it.isProcessTest() && !it.isTagged("Live")),
                "These use no real time, so a failure of theirs is a bug");
    }

    /** The first tier ends before there is a distribution, and the second would skip them. */
    @Test
    void noProcessTestIsInTheFirstTier() {
        assertNone(
                sources.testClasses().stream()
                        .filter(TestSource::isProcessTest)
                        .filter(
                                it ->
                                        it.code().contains("@Quick\n")
                                                || !(it.file()
                                                                .startsWith(
                                                                        ROOT.resolve(
                                                                                "distribution/e2e"))
                                                        || it.isTagged("Slow|GateOnly"))),
                "Remove @Quick from these. Outside distribution/e2e they need @Slow");
    }

    private static void assertNone(Stream<TestSource> wrong, String advice) {
        assertEquals(List.of(), wrong.map(TestSource::name).toList(), advice);
    }
}
