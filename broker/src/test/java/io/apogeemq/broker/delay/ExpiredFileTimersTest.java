package io.apogeemq.broker.delay;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import io.apogeemq.store.RefusingFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Messages that wait for longer than their log file is kept, on an empty disk. */
@Live
class ExpiredFileTimersTest {
    @TempDir Path directory;

    private static final class EmptyDisk extends RefusingFiles {
        @Override
        public long totalBytes(Path path) {
            return 1L << 40;
        }

        @Override
        public long usableBytes(Path path) {
            return 1L << 40;
        }
    }

    @Test
    void holdNoFileAndArriveOnceUnlessRecalled() {
        try (var broker =
                new BrokerFixture(
                        store ->
                                store.toBuilder().checkpointInterval(Duration.ofMillis(50)).build(),
                        new EmptyDisk(),
                        directory,
                        "mappedFileSizeCommitLog=" + (1 << 20),
                        "fileReservedTime=1h",
                        "cleanResourceInterval=100",
                        "flushIntervalCommitLog=20")) {
            broker.createTopic("Orders", 1, 6);
            broker.createTopic("Bulk", 1, 6);
            broker.send("Orders", 0, "DELAY\00118\2UNIQ_KEY\1level\2");
            broker.send("Orders", 0, "TIMER_DELAY_SEC\001259000\2UNIQ_KEY\1timer\2");
            Answer unwanted = broker.send("Orders", 0, "TIMER_DELAY_SEC\001250000\2UNIQ_KEY\1no\2");
            for (int i = 0; i < 5; i++) {
                broker.send("Bulk", 0, "", new byte[500_000]);
            }

            broker.restartAfter(Duration.ofMinutes(90));
            broker.call(RequestCode.DELETE_EXPIRED_COMMITLOG, out -> {});

            await().atMost(Duration.ofSeconds(30))
                    .until(
                            () ->
                                    Long.parseLong(broker.status().get("commitLogMinOffset"))
                                            >= 2 << 20);
            assertEquals(0, broker.maxOffset("Orders", 0));
            var recall =
                    new RecallMessageRequestHeader(
                            "P", "Orders", unwanted.fields().get("recallHandle"));
            await().until(
                            () ->
                                    broker.call(RequestCode.RECALL_MESSAGE, recall).code()
                                            == ResponseCode.SUCCESS);
            broker.restartAfter(Duration.ofDays(3));
            broker.awaitVisible("Orders", 0, 2);
            assertEquals(
                    List.of("level", "timer"),
                    broker.pull("Orders", 0, 0).messages().stream()
                            .map(MessageExt::msgId)
                            .toList());
        }
    }
}
