package io.apogeemq.broker;

import static io.apogeemq.broker.send.dedup.Sends.batch;
import static io.apogeemq.broker.send.dedup.Sends.receipt;
import static io.apogeemq.broker.send.dedup.Sends.setTopic;
import static io.apogeemq.broker.send.dedup.Sends.single;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.ResponseCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A repeat is as safe as its first copy, and no safer. */
@Live
class RepeatsOnTroubledDiskTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final TroubledDisk disk = new TroubledDisk();
    @TempDir Path directory;
    private BrokerFixture broker;

    @AfterEach
    void stop() {
        disk.heal();
        broker.close();
    }

    private void start(String... settings) {
        broker = new BrokerFixture(disk, directory, settings);
        receipt(setTopic(broker, "T", "+dedup.window=10m"));
    }

    @Test
    void aRepeatWaitsForTheFlushOfTheFirst() {
        start("flushDiskType=SYNC_FLUSH", "syncFlushTimeout=60000");
        Map<String, String> flushed = receipt(broker.call(single("T", 0, "UNIQ_KEY=flushed")));
        disk.holdFlushes();

        CompletableFuture<Answer> first = broker.callAsync(single("T", 0, "UNIQ_KEY=a"));
        CompletableFuture<Answer> repeat = broker.callAsync(single("T", 0, "UNIQ_KEY=a"));
        CompletableFuture<Answer> inBatch =
                broker.callAsync(batch("T", 0, "UNIQ_KEY=a", "UNIQ_KEY=flushed"));

        // Repeats are handled in order, so an early answer would have come before this one.
        assertEquals(flushed, receipt(broker.call(single("T", 0, "UNIQ_KEY=flushed"))));
        assertFalse(first.isDone() || repeat.isDone() || inBatch.isDone());
        disk.heal();
        assertEquals(receipt(BrokerFixture.get(first)), receipt(BrokerFixture.get(repeat)));
        assertEquals("0:1,0:0", BrokerFixture.get(inBatch).fields().get("places"));
    }

    @Test
    void aFullDiskRefusesNewMessagesWithoutRememberingThemAndAnswersRepeats() {
        start("cleanResourceInterval=100");
        Map<String, String> first = receipt(broker.call(single("T", 0, "UNIQ_KEY=a")));
        disk.fillAboveLimit();
        await().atMost(PATIENCE).until(() -> broker.send("T", 0).code() != ResponseCode.SUCCESS);

        assertEquals(first, receipt(broker.call(single("T", 1, "UNIQ_KEY=a"))));
        assertEquals(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                broker.call(batch("T", 1, "UNIQ_KEY=a", "UNIQ_KEY=b")).code());

        disk.heal();
        await().atMost(PATIENCE).until(() -> broker.send("T", 0).code() == ResponseCode.SUCCESS);
        assertEquals(
                "0:0,1:0",
                broker.call(batch("T", 1, "UNIQ_KEY=a", "UNIQ_KEY=b")).fields().get("places"));
    }
}
