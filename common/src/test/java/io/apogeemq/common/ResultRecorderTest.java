package io.apogeemq.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.net.BindException;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;
import net.jqwik.api.Example;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.opentest4j.TestAbortedException;

/** Runs sample classes with both engines, and reads what is recorded. */
@Live
class ResultRecorderTest {
    private static final Throwable LOSS = new AssertionError("missing k7");

    private static Throwable inTest;
    private static Throwable afterTest;
    private static Throwable inProperty;

    @TempDir Path folder;

    @AfterEach
    void letTheSamplesPass() {
        inTest = null;
        afterTest = null;
        inProperty = null;
    }

    @Test
    void aClassHasPassedOnlyWhenBothEnginesAreDone() throws IOException {
        assertEquals(
                List.of("UNFINISHED 0 0 0", "UNFINISHED 1 0 0", "PASSED 2 0 0"),
                record(LiveSample.class));
    }

    @Test
    void aLiveClassThatRunsOutOfTimeIsLate() throws IOException {
        inTest = new MissedDeadline("no master");
        inProperty = new CompletionException(new HttpTimeoutException("no answer"));

        assertEquals("LATE 0 2 0", outcome(LiveSample.class));
    }

    @Test
    void aSteadyClassIsNeverLate() throws IOException {
        inTest = new MissedDeadline("no master");

        assertEquals("FAILED 1 1 0", outcome(SteadySample.class));
    }

    @Test
    void whatMayBeALossOrAnAccessDecisionIsFinal() throws IOException {
        for (Throwable failure :
                List.of(
                        LOSS,
                        new AssertionError("not refused", new HttpTimeoutException("no answer")),
                        new ConditionTimeoutException("no message", new BindException()),
                        new MissedDeadline("no response from 'a' to request 11 within 5 ms"),
                        new TimeoutException("the pull is still parked"),
                        new BindException().initCause(new SSLHandshakeException("refused")),
                        new IndexOutOfBoundsException("no first\n\tmessage \ud800"))) {
            inTest = failure;

            assertEquals("FAILED 1 1 0", outcome(LiveSample.class), failure.getClass().getName());
        }
    }

    @Test
    void aTimeoutHidesNoLossInAnotherTest() throws IOException {
        inTest = new MissedDeadline("no master");
        inProperty = LOSS;

        assertEquals("FAILED 0 2 0", outcome(LiveSample.class));
    }

    @Test
    void aTimeoutHidesNoLossThatIsFoundAfterIt() throws IOException {
        inTest = new MissedDeadline("no master");
        afterTest = LOSS;

        assertEquals("FAILED 1 1 0", outcome(LiveSample.class));
    }

    @Test
    void aCaseThatIsNotShownKeepsItsClassFromPassing() throws IOException {
        inTest = new TestAbortedException("4.9 can't pop");
        assertEquals("PASSED 1 0 1", outcome(LiveSample.class));

        inTest = new TestAbortedException(SkipReasons.NOT_SHOWN + "it needs four cores");
        assertEquals("NOT_SHOWN 1 0 1", outcome(LiveSample.class));
    }

    private String outcome(Class<?> sample) throws IOException {
        List<String> lines = record(sample);
        return lines.get(lines.size() - 1);
    }

    /** The outcome and the counts of each line. */
    private List<String> record(Class<?> sample) throws IOException {
        Path file = Files.createTempFile(folder, "results", ".tsv");
        var config =
                LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build();
        var request =
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectClass(sample))
                        .configurationParameter("jqwik.database", "")
                        .build();
        LauncherFactory.create(config).execute(request, new ResultRecorder(file.toString()));
        return Files.readAllLines(file).stream()
                .map(line -> String.join(" ", List.of(line.split("\t", -1)).subList(1, 5)))
                .toList();
    }

    static class SteadySample {
        @Test
        void test() throws Throwable {
            raise(inTest);
        }

        @AfterEach
        void check() throws Throwable {
            raise(afterTest);
        }

        @Example
        void property() throws Throwable {
            raise(inProperty);
        }

        private static void raise(Throwable failure) throws Throwable {
            if (failure != null) {
                throw failure;
            }
        }
    }

    @Live
    static class LiveSample extends SteadySample {}
}
