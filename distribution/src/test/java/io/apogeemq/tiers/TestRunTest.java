package io.apogeemq.tiers;

import static io.apogeemq.tiers.ClassResult.Outcome.FAILED;
import static io.apogeemq.tiers.ClassResult.Outcome.LATE;
import static io.apogeemq.tiers.ClassResult.Outcome.UNFINISHED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class TestRunTest {
    @TempDir Path root;
    private ScriptedBuild build;
    private String printed;

    @BeforeEach
    void createBuild() {
        build = new ScriptedBuild(root);
    }

    @Test
    void aLateClassRunsAgainAloneAndIsNamedWithItsFirstLogs() throws Exception {
        build.plan("AIT", LATE);
        Files.createDirectories(root.resolve("distribution/target/e2e/AIT/broker"));

        assertTrue(run("AIT", "BIT"));

        assertEquals(List.of("AIT", "BIT", "AIT"), build.ran);
        assertTrue(build.lastArguments.contains("-Dtest.forks=1"));
        assertFalse(build.lastArguments.contains("-T2"));
        assertTrue(printed.contains("SECOND TRY: AIT"), printed);
        assertTrue(printed.endsWith("2 passed, 0 failed, 0 skipped"), printed);
        assertEquals("LATE", Files.readString(root.resolve("logs/first-try-1-AIT/AIT.txt")));
        assertTrue(Files.exists(root.resolve("logs/first-try-1-AIT/servers/broker")));
    }

    @Test
    void thereIsNoThirdTry() throws Exception {
        build.plan("ATest", LATE, LATE);

        assertFalse(run("ATest"));
        assertEquals(List.of("ATest", "ATest"), build.ran);
    }

    @Test
    void aFailedCheckAndADeadJvmAreFinal() throws Exception {
        build.plan("ATest", FAILED);
        build.plan("BTest", UNFINISHED);

        assertFalse(run("ATest", "BTest"));
        assertEquals(List.of("ATest", "BTest"), build.ran);
        assertTrue(printed.endsWith("0 passed, 2 failed, 0 skipped"), printed);
    }

    @Test
    void fiveClassesMayBeLateButNotSix() throws Exception {
        assertTrue(run(late(5)));
        assertFalse(run(late(6)));
        assertEquals(2 * 5 + 6, build.ran.size());
    }

    @Test
    void anExceededBudgetOnlyWarns() throws Exception {
        assertTrue(run("ATest"));
        assertTrue(printed.contains("more than the budget"), printed);
    }

    @Test
    void aRunWithoutTestsFails() throws Exception {
        assertFalse(run());
    }

    @Test
    void aSimulationMayBeNeitherSkippedNorMissing() throws Exception {
        build.plan("BTest", ClassResult.Outcome.NOT_SHOWN);
        build.missing = "CTest";

        for (String name : List.of("ATest", "BTest", "CTest")) {
            var report =
                    new RunReport(new PrintStream(new ByteArrayOutputStream(), true, UTF_8), root);
            new TestRun(build, root, root, report).runWithoutSkips(List.of(), Map.of(name, name));
            assertEquals(name.equals("ATest"), report.isGreen(), name);
        }
    }

    @Test
    void aFailureThatOnlyMavenHasSeenCounts() {
        String log = "[ERROR] Tests run: 2, Failures: 1 <<< FAILURE! -- in a.BTest";
        ClassResult recorded = ClassResult.parse("a.BTest\tLATE\t1\t1\t0\t5\t5\tstore\t");

        assertFalse(MavenBuild.hasUnrecordedFailure(log, List.of(recorded)));
        assertTrue(MavenBuild.hasUnrecordedFailure(log, List.of()));
        assertTrue(MavenBuild.hasUnrecordedFailure("There was a timeout in the fork", List.of()));
    }

    private String[] late(int count) {
        String[] names =
                IntStream.range(0, count).mapToObj("A%sTest"::formatted).toArray(String[]::new);
        Stream.of(names).forEach(name -> build.plan(name, LATE));
        return names;
    }

    private boolean run(String... classes) throws Exception {
        var out = new ByteArrayOutputStream();
        var report = new RunReport(new PrintStream(out, true, UTF_8), root);
        List<String> arguments = new ArrayList<>(Build.only(List.of(classes)));
        arguments.add("-T2");
        new TestRun(build, root, root.resolve("logs"), report).run(arguments);
        report.print(Duration.ZERO);
        printed = out.toString(UTF_8).strip();
        return report.isGreen();
    }
}
