package io.apogeemq.remoting.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.code.RequestCode;
import org.junit.jupiter.api.Test;

class RequestTimesTest {
    @Test
    void responseCodesThatAClientMakesUpTakeLimitedMemory() {
        var times = new RequestTimes();
        int relayed = RequestCode.GET_CONSUMER_RUNNING_INFO;

        for (int code = 0; code < 3_000; code++) {
            times.record(
                    RequestTimes.kind(relayed, code, RequestTimes.Result.SUCCESS, false), 1_000, 1);
        }

        assertTrue(times.rows().size() < 1_100, () -> times.rows().size() + " kinds");
        assertEquals(3_000, times.sum(row -> row.requestCode() == relayed).count());
    }
}
