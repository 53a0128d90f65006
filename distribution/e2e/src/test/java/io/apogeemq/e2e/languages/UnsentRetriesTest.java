package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.languages.UnsentRetries.Copy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The excuse for a lost retry must hide no other loss. The lines are shortened from those of the real client. */
class UnsentRetriesTest {
    private static final List<String> LOG =
            List.of(
                    "[2027-Jan-02 03:57:01.8]its msgId is:EARLY, index is:0, reconsume times is:1[",
                    "[2027-Jan-02 03:57:26.8]its msgId is:DROPPED, index is:6, reconsume times is:1[",
                    "[2027-Jan-02 03:57:26.9](error):msg: response is null[sendMessageBack:252]",
                    "[2027-Jan-02 03:57:28.1]its msgId is:LATE, index is:0, reconsume times is:1[");
    private static final String WRITES =
            """
            7 writev(28, [{iov_base="{'code':36,'extFields':{'offset':'296'}}{'code':36,'extFields':{'off", \
            iov_len=9}, {iov_base="set':'768'}}", iov_len=9}], 2) = 18
            """
                    .replace("'", "\\\"");

    private final UnsentRetries unsent = UnsentRetries.of(LOG, WRITES);

    @Test
    void excusesWhatTheClientGaveUpAndNeverWrote() {
        assertTrue(unsent.includes(new Copy("k1", "DROPPED", 1, 29)));
    }

    @Test
    void excusesNothingThatWasWritten() {
        assertFalse(unsent.includes(new Copy("k1", "DROPPED", 1, 296)));
        assertFalse(unsent.includes(new Copy("k1", "DROPPED", 1, 768)));
    }

    @Test
    void excusesNothingWithoutAFailureInTheLog() {
        List.of("EARLY", "LATE", "UNKNOWN")
                .forEach(it -> assertFalse(unsent.includes(new Copy("k1", it, 1, 29)), it));
    }

    @Test
    void excusesNoRetryThatTheClientNeverGot() {
        assertFalse(unsent.includes(new Copy("k1", "DROPPED", 2, 29)));
    }

    @Test
    void refusesAnEmptyTrace() {
        assertThrows(AssertionError.class, () -> UnsentRetries.of(LOG, ""));
    }
}
