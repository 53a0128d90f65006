package io.apogeemq.broker.send.dedup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchCheck;
import io.apogeemq.store.append.BatchOutcome;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limit of the keys, and first copies in states that a running broker passes quickly. */
@Live
class DeduplicatorTest {
    private static final int MAX_KEYS = 64;

    @TempDir Path directory;
    private DedupStore log;
    private Deduplicator deduplicator;

    @BeforeEach
    void open() {
        log = new DedupStore(directory);
        deduplicator = log.load(MAX_KEYS);
    }

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void theHeapSetsTheLimit() {
        assertEquals(
                1 << 20, Deduplicator.maxKeysFor(240L << 20)); // -Xmx256m, less a survivor space
        assertEquals(1 << 22, Deduplicator.maxKeysFor(1L << 30));
        assertEquals(1 << 24, Deduplicator.maxKeysFor(Long.MAX_VALUE));
    }

    @Test
    void beyondTheLimitTheOldestAreForgottenAndCounted() {
        for (int i = 0; i < MAX_KEYS + 10; i++) {
            assertTrue(isStored(i));
        }

        assertEquals("10", deduplicator.statusRows().get("apogee.dedupForgottenEarly"));
        assertFalse(isStored(10));
        assertTrue(isStored(9));
    }

    @Test
    void loadingKeepsTheNewestOfAllQueuesAndForgetsInTheirOrder() {
        for (int i = 0; i < 3 * MAX_KEYS; i++) {
            assertTrue(isStored(i));
        }

        deduplicator = log.load(MAX_KEYS);

        assertTrue(isStored(2 * MAX_KEYS - 1));
        for (int i = 2 * MAX_KEYS + 1; i < 3 * MAX_KEYS; i++) {
            assertFalse(isStored(i), "message " + i);
        }
    }

    @Test
    void aFirstCopyThatIsOnlyStagedIsWrittenBeforeItCounts() {
        assertTrue(isStored(1));
        assertEquals(0, log.store.offsets().max());

        assertFalse(isStored(1));

        assertTrue(log.store.offsets().max() > 0);
    }

    @Test
    void aDamagedFirstCopyDoesNotCount() throws IOException {
        assertTrue(isStored(1));
        log.awaitDispatched();

        try (var file = new RandomAccessFile(log.firstLogFile().toFile(), "rw")) {
            file.seek(RecordLayout.BORN_TIMESTAMP);
            file.writeLong(42);
        }

        assertTrue(isStored(1));
    }

    @Test
    void loadingWaitsForAFirstCopyThatIsBeingRepaired() throws IOException {
        for (int i = 0; i < 15; i++) {
            assertTrue(isStored(i));
        }
        log.reopenDamaged(1, 1, true);

        deduplicator = log.load(MAX_KEYS);

        for (int i = 0; i < 15; i++) {
            assertFalse(isStored(i), "message " + i);
        }
    }

    @Test
    void loadingLeavesOutOnlyAFirstCopyWhoseRepairTakesTooLong() throws IOException {
        for (int i = 0; i < 15; i++) {
            assertTrue(isStored(i));
        }
        log.reopenDamaged(1, 1, false);
        log.store.repairs().reports().repairedBy(() -> true, () -> false, () -> {}); // by nobody
        Clock fast =
                new Clock() {
                    @Override
                    public long millis() {
                        return SYSTEM.millis();
                    }

                    @Override
                    public long nanoTime() {
                        return SYSTEM.nanoTime() * 100;
                    }
                };

        deduplicator = log.load(MAX_KEYS, fast);

        for (int i = 0; i < 15; i++) {
            assertEquals(i == 6, isStored(i), "message " + i);
        }
    }

    @Test
    void aRepeatIsRefusedUntilTheReplicasHaveConfirmedTheLogOfANewMaster() {
        assertTrue(isStored(1));
        log.store.publish();
        log.store.assumeConfirmed();

        RequestRefused refusal = assertThrows(RequestRefused.class, () -> isStored(1));
        assertEquals(ResponseCode.SERVICE_NOT_AVAILABLE, refusal.responseCode());

        log.store.confirmUpTo(Long.MAX_VALUE);
        assertFalse(isStored(1));
    }

    @Test
    void theCursorReadsExactlyTheBatchesThatTheStoreTakes() {
        long seed = TestSeed.get();
        System.out.println("DeduplicatorTest -Dseed=" + seed);
        Random random = new Random(seed);
        byte[] whole = Sends.encodedBatch(new byte[3], "UNIQ_KEY=a", "UNIQ_KEY=b KEYS=k", "TAGS=t");
        BatchCursor cursor = new BatchCursor();
        for (int i = 0; i < 2000; i++) {
            byte[] bytes =
                    Arrays.copyOf(
                            whole, i % 2 == 0 ? whole.length : 1 + random.nextInt(whole.length));
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            ByteBuffer batch = ByteBuffer.wrap(bytes);
            int count = 0;
            for (cursor.rewind(batch); cursor.next(batch); ) {
                count++;
            }

            BatchOutcome outcome =
                    log.store.stageBatch(
                            new BatchAppendRequest(
                                    "T",
                                    0,
                                    0,
                                    0,
                                    DedupStore.HOST,
                                    DedupStore.HOST,
                                    0,
                                    batch,
                                    BatchCheck.NONE));

            assertEquals(
                    outcome instanceof BatchOutcome.Appended it ? it.physicalOffsets().length : -1,
                    cursor.isAtEnd(batch) ? count : -1);
        }
    }

    /** Stages a message unless it is a repeat, as a send does. */
    private boolean isStored(int number) {
        AppendRequest message =
                DedupStore.message(number % 5, "UNIQ_KEY=" + number, ByteBuffer.allocate(1));
        try (Claim claim = deduplicator.newClaim()) {
            assertTrue(claim.begin(DedupStore.TOPIC, ""));
            if (!claim.tryTake(message) && claim.takeUnlessRepeat(message).isPresent()) {
                return false;
            }
            AppendReceipt receipt = new AppendReceipt();
            log.store.stage(message, receipt);
            claim.stored(receipt);
            return receipt.isStored();
        }
    }
}
