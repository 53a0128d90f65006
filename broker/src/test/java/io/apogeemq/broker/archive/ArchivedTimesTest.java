package io.apogeemq.broker.archive;

import static io.apogeemq.broker.archive.ArchivingBroker.succeeds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An archive with an object that was written while the clock was wrong. */
@Live
class ArchivedTimesTest {
    @TempDir Path store;
    @TempDir Path archive;

    @ParameterizedTest
    @ValueSource(ints = {-730, 30})
    @GateOnly
    void itNeitherLooksOldNorHidesOtherObjects(int days) {
        try (var broker = new ArchivingBroker(store, archive, "fileReservedTime=1")) {
            broker.create("T", 1, "+retention=400d");
            long start = System.currentTimeMillis() - 60_000;
            int sent = 0;
            for (int step : new int[] {0, days, -days}) {
                broker.fixture.skip(Duration.ofDays(step));
                succeeds(broker.fixture.send("T", 0, "KEYS\1k", new byte[1]));
                broker.fixture.awaitVisible("T", 0, ++sent);
                broker.awaitArchived("T");
                assertTrue(broker.status("T").lastStoreTimestamp() > start, "expiry goes by it");
            }
            broker.create("Other", 1, "");
            for (int i = 0; i < 2; i++) { // a large jump right now would be a second correction
                broker.fixture.skip(Duration.ofMinutes(20));
                broker.send("Other", 0, 1, 1);
            }
            broker.deleteLog();

            Map<String, String> fields =
                    Map.of(
                            "topic", "T",
                            "queueId", "0",
                            "timestamp", "" + start,
                            "key", "k",
                            "maxNum", "8",
                            "beginTimestamp", "" + start,
                            "endTimestamp", "" + System.currentTimeMillis());
            CommandHeader header = out -> fields.forEach(out::put);
            assertEquals(
                    0,
                    broker.fixture
                            .call(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, header)
                            .number("offset"));
            assertEquals(
                    2, broker.fixture.call(RequestCode.QUERY_MESSAGE, header).messages().size());
        }
    }
}
