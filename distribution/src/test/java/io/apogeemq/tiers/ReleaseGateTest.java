package io.apogeemq.tiers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.tiers.ClassResult.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The gate on a tiny checkout, in which BTest uses ATest, and CIT reads the manual through a fixture. */
@Live
class ReleaseGateTest {
    private static final String TESTS = "m/src/test/java/io/apogeemq/p/";
    private static final List<String> ALL = List.of("ATest", "BTest", "CIT");

    private final List<String> files = new ArrayList<>();
    @TempDir Path root;
    private ScriptedBuild build;
    private RunReport report;
    private String plan = "part all\ntests p.*\n";

    @BeforeEach
    void createCheckout() throws IOException {
        build = new ScriptedBuild(root);
        append("pom.xml", "<module>m</module>");
        append("docs/page.md", "words");
        append(
                TESTS + "ATest.java",
                "@GateOnly\nclass ATest {\n    @Test\n    void one() {}\n    @Test\n    void two() {}");
        append(TESTS + "BTest.java", "@GateOnly\nATest.help();");
        append(TESTS + "CIT.java", "@Nightly\nPages.read();\n    // unlike ATest");
        append(TESTS + "Pages.java", "read(\"docs/page.md\");");
    }

    @Test
    void repeatsOnlyWhatAChangeCanAffect() throws Exception {
        assertEquals(ALL, run());
        assertEquals(List.of(), run());
        assertEquals(List.of("BTest"), runAfterChanging(TESTS + "BTest.java"));
        assertEquals(List.of("ATest", "BTest"), runAfterChanging(TESTS + "ATest.java"));
        assertEquals(List.of("CIT"), runAfterChanging("docs/page.md"));
        assertEquals(ALL, runAfterChanging(TESTS + "Pages.java"));
        assertEquals(ALL, runAfterChanging("m/src/main/java/New.java"));
    }

    @Test
    void anEndToEndFixtureCountsOnlyForItsUsers() throws Exception {
        String fixture = TESTS.replace("/p/", "/e2e/") + "Nodes.java";
        append(fixture, "class Nodes {}");
        append(TESTS + "CIT.java", "\nio.apogeemq.e2e.Nodes.start();");
        run();

        assertEquals(List.of("CIT"), runAfterChanging(fixture));
    }

    @Test
    void goesOnWhereItWasInterrupted() throws Exception {
        build.interruptedAt = "BTest";
        assertThrows(InterruptedException.class, this::run);
        build.interruptedAt = "";

        assertEquals(List.of("BTest", "CIT"), run());
        assertTrue(hasPassed());
    }

    @Test
    void aPassWithOtherSeedsDoesNotCount() throws Exception {
        run("-Dcrash.points=1");
        assertEquals(ALL, run());

        plan += "    -Dcrash.firstSeed=100";
        assertEquals(ALL, run());
    }

    @Test
    void whatHasNotPassedIsListedAndAFailureStaysUntilItIsMended() throws Exception {
        build.plan("ATest", Outcome.FAILED);
        build.plan("BTest", Outcome.LATE);
        build.plan("CIT", Outcome.NOT_SHOWN);

        run();

        assertEquals(
                List.of(
                        "all 1 of 3 passed",
                        " failed: io.apogeemq.p.ATest",
                        " not shown: io.apogeemq.p.CIT"),
                gate().status(part(), false).replaceAll(" +", " ").lines().toList());
        assertEquals(List.of("CIT"), run());
        assertFalse(report.isGreen());
        assertEquals(List.of("ATest", "BTest"), runAfterChanging(TESTS + "ATest.java"));
        assertTrue(report.isGreen());
    }

    @Test
    void aFailureOfMavenAfterTheTestsIsNotForgotten() throws Exception {
        build.succeeds = false;

        run();

        assertFalse(report.isGreen() || hasPassed());
    }

    @Test
    void stopsWhenTheCheckoutChanges() {
        plan = "part all\ncommand rm " + root.resolve("docs/page.md") + "\ncommand true";

        String message = assertThrows(IllegalArgumentException.class, this::run).getMessage();
        assertTrue(message.contains("page.md has changed"), message);
    }

    @Test
    void aClassThatMavenLeavesOutFailsItsPart() throws Exception {
        build.missing = "BTest";

        run();

        assertFalse(report.isGreen());
        assertFalse(hasPassed());
    }

    @Test
    void aCommandThatHasPassedIsNotRepeated() throws Exception {
        plan = "part all\ncommand mkdir " + root.resolve("once");
        run();
        run();
        assertTrue(report.isGreen() && Files.exists(root.resolve("once")));

        plan = "part all\ncommand false";
        run();
        assertFalse(report.isGreen() || hasPassed());
    }

    @Test
    void findsTheClassesAndMethodsThatNoPartRuns() throws IOException {
        plan = "part a\ntests p.*Test\npart b\ntests ATest#one\nexplore CIT";

        assertEquals(
                List.of("io.apogeemq.p.ATest#two", "io.apogeemq.p.CIT"),
                new GatePlan(plan, new TestSources(root).testClasses()).forgotten());
    }

    @Test
    void aPatternLeavesOutWhatCiHasRunAndANameDoesNot() throws IOException {
        String byDay = "\n    @Test\n    void byDay() {}\n";
        append(TESTS + "DayTest.java", byDay);
        append(TESTS + "MixedTest.java", byDay + "\n    @Test\n    @GateOnly\n    void more() {}");
        plan = "part all\ntests p.*y*";
        assertThrows(IllegalArgumentException.class, this::part);

        plan = "part all\ntests p.M* DayTest";
        assertEquals(
                List.of("io.apogeemq.p.MixedTest#more", "io.apogeemq.p.DayTest"),
                List.copyOf(part().steps().get(0).tests().values()));
    }

    @Test
    void aSuiteStandsForItsParts() throws IOException {
        plan = "part a\ntests ATest\nsuite long\npart b\ntests BTest\npart c\ntests CIT";
        var read = new GatePlan(plan, new TestSources(root).testClasses());

        assertEquals(List.of("a"), names(read.parts(List.of(GatePlan.GATE))));
        assertEquals(List.of("a", "b", "c"), names(read.parts(List.of("long", "a"))));
        assertThrows(IllegalArgumentException.class, () -> read.parts(List.of("d")));
    }

    private static List<String> names(List<GatePlan.Part> parts) {
        return parts.stream().map(GatePlan.Part::name).toList();
    }

    @Test
    void refusesNamesThatAreGone() {
        for (String name : List.of("DTest", "ATest#three", "q.*")) {
            plan = "part all\ntests " + name;

            String message = assertThrows(IllegalArgumentException.class, this::part).getMessage();
            assertTrue(message.contains("'" + name + "'"), message);
        }
    }

    @Test
    void anyPlanIsReadOrRefusedWithItsName() throws IOException {
        Random random = new Random(TestSeed.get());
        List<TestSource> classes = new TestSources(root).testClasses();
        String[] pieces =
                "\nsuite ,\npart ,\r\ntests ,\ncommand ,\n, ,ATest,#,one,+,*,p.,-Dx,(,\\E"
                        .split(",", -1);
        for (int round = 0; round < 2000; round++) {
            String text =
                    random.ints(6, 0, pieces.length)
                            .mapToObj(it -> pieces[it])
                            .collect(Collectors.joining("", "part a\ntests ", ""));
            try {
                assertFalse(
                        new GatePlan(text, classes).parts(List.of("a")).get(0).hasCommands(), text);
            } catch (IllegalArgumentException e) {
                assertTrue(e.getMessage().startsWith(GatePlan.FILE), text);
            }
        }
    }

    private List<String> runAfterChanging(String file) throws Exception {
        append(file, "\n");
        return run();
    }

    private List<String> run(String... options) throws Exception {
        build.ran.clear();
        report = new RunReport(System.out, root);
        gate(options)
                .run(
                        part(),
                        List.of(),
                        new TestRun(build, root, root.resolve("logs"), report),
                        report);
        return build.ran;
    }

    private ReleaseGate gate(String... options) throws IOException {
        var hashes = new InputHashes(root, files, new TestSources(root));
        return new ReleaseGate(hashes, root.resolve("gate"), List.of(options));
    }

    private GatePlan.Part part() throws IOException {
        return new GatePlan(plan, new TestSources(root).testClasses()).parts(List.of("all")).get(0);
    }

    private boolean hasPassed() throws IOException {
        return gate().hasPassed(part());
    }

    private void append(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, (Files.exists(file) ? Files.readString(file) : "") + text);
        files.add(name);
    }
}
