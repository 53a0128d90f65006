package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How {@code closeCheck --quiet 3600} judges what a server remembers. */
@Live
class CloseCheckTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ENFORCING | false | 7200 | 7200 |  600 | 1 | 192.0.2.7, 600 s ago: without TLS",
                "ENFORCING | false | 7200 | 7200 | 4000 | 0 | The nodes can be closed",
                "ENFORCING | false |  300 |  300 |      | 1 | knows only the clients of the last 300 s",
                "LOG_ONLY  | true  |  300 |  300 |      | 1 | knows only the clients of the last 300 s",
                "LOG_ONLY  | false | 7200 |      |      | 1 | forgets plaintext clients",
                "OFF       | true  | 7200 | 7200 |      | 1 | accessLogOnly",
                "ENFORCING | true  |    5 |      |      | 0 | The nodes are closed"
            })
    void countsClientsThatHaveLeftAndOnlyTheTimeThatAServerHasSeen(
            String mode,
            boolean enforcesTls,
            long notedSeconds,
            Long plaintextSeconds,
            Long leftSecondsAgo,
            int exitCode,
            String printed) {
        try (var node =
                new ScriptedNameServer(
                        RequestCode.GET_ACCESS_STATE, RequestCode.GET_TOLERATED_CLIENTS)) {
            node.answer(
                    RequestCode.GET_ACCESS_STATE,
                    "{\"mode\":\"%s\",\"enforcesTls\":%b}".formatted(mode, enforcesTls));
            node.answer(
                    RequestCode.GET_TOLERATED_CLIENTS,
                    "{"
                            + (plaintextSeconds == null
                                    ? ""
                                    : "\"plaintextMillis\":" + plaintextSeconds * 1000 + ",")
                            + (leftSecondsAgo == null
                                    ? ""
                                    : "\"formerPlaintext\":{\"192.0.2.7\":"
                                            + leftSecondsAgo * 1000
                                            + "},")
                            + "\"notedMillis\":"
                            + notedSeconds * 1000
                            + "}");

            CommandLineRun run =
                    CommandLineRun.of("closeCheck", "-n", node.address(), "--quiet", "3600");

            assertTrue(run.out().contains(printed), run::toString);
            assertEquals(exitCode, run.exitCode(), run::toString);
        }
    }
}
