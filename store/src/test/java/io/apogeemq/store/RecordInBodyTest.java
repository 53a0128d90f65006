package io.apogeemq.store;

import static io.apogeemq.store.Lookalike.HEADER_BYTES;
import static io.apogeemq.store.StoreFixture.append;
import static io.apogeemq.store.StoreFixture.awaitDispatched;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.copyTree;
import static io.apogeemq.store.StoreFixture.open;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.DamagedLog;
import io.apogeemq.store.commitlog.LastRecord;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.file.MappedFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.replica.RecordMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No search for a record ends in the body of a message, the carrier, that holds a valid one. */
class RecordInBodyTest {
    private static final String LOG_FILE = "commitlog/00000000000000000000";
    private static final int BODY_BYTES = 400;
    private static final int END_OF_BODY = HEADER_BYTES + BODY_BYTES - 1;
    private static final int TOPIC_LENGTH = HEADER_BYTES + BODY_BYTES;

    @TempDir private Path root;
    private MessageStore store;
    private long carrier;
    private long behindCarrier;

    @BeforeEach
    void appendAMessageAndTheCarrier() {
        store = open(config(root.resolve("live")));
        append(store, "t", 0, "before");
        appendCarrier();
    }

    /** Its body begins with a record, and a filler behind it. */
    private void appendCarrier() {
        long body = Lookalike.nextBody(store);
        ByteBuffer bytes = ByteBuffer.allocate(BODY_BYTES).put(Lookalike.record("unsent", body));
        bytes.putInt(store.replicaLog().fileBytes() - (int) body - bytes.position());
        carrier = Lookalike.append(store, bytes.putInt(RecordLayout.MAGIC_BLANK).clear());
        behindCarrier = store.offsets().max();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recoveryCutsATornCarrierAsAWhole(boolean isFileShort) throws IOException {
        Path crashed = root.resolve("crashed");
        copyTree(root.resolve("live"), crashed);
        try (FileChannel log = writeLog(crashed)) {
            if (isFileShort) {
                log.truncate(carrier + END_OF_BODY);
            } else {
                log.write(ByteBuffer.allocate(100), carrier + END_OF_BODY);
            }
        }

        try (MessageStore recovered = open(config(crashed))) {
            assertEquals(0, recovered.maxOffset("unsent", 0));
            assertEquals(carrier, recovered.offsets().max());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RecordLayout.TOTAL_SIZE + 2, RecordLayout.FLAG, END_OF_BODY, TOPIC_LENGTH})
    void recoveryGoesOnBehindADamagedCarrier(int position) throws IOException {
        append(store, "t", 0, "behind");
        Path crashed = root.resolve("crashed");
        copyTree(root.resolve("live"), crashed);
        damage(crashed, carrier + position);

        try (MessageStore recovered = open(config(crashed))) {
            assertEquals(0, recovered.maxOffset("unsent", 0));
            assertEquals(List.of("before", "behind"), bodies(recovered, "t", 0, 0));
        }
    }

    @Test
    void aSearchPassesADamagedCarrierBehindOtherDamage() throws IOException {
        append(store, "t", 0, "behind");
        Path crashed = root.resolve("crashed");
        copyTree(root.resolve("live"), crashed);
        for (Path copy : List.of(crashed, root.resolve("live"))) {
            damage(copy, RecordLayout.MAGIC);
            damage(copy, carrier + END_OF_BODY);
        }

        assertEquals(List.of(behindCarrier), replayed());
        try (MessageStore recovered = open(config(crashed))) {
            assertEquals(0, recovered.maxOffset("unsent", 0));
            assertEquals(List.of("behind"), bodies(recovered, "t", 0, 2));
        }
    }

    /** The repair of queue entries, the index and the search for earlier copies read like this. */
    @ParameterizedTest
    @ValueSource(ints = {END_OF_BODY, TOPIC_LENGTH})
    void aReplayGoesOnBehindADamagedCarrier(int position) throws IOException {
        append(store, "t", 0, "behind");
        damage(root.resolve("live"), carrier + position);

        assertEquals(List.of(0L, behindCarrier), replayed());
    }

    @ParameterizedTest
    @CsvSource({END_OF_BODY + ", false", TOPIC_LENGTH + ", false", END_OF_BODY + ", true"})
    void aReplicaGoesOnBehindACarrierThatIsDamagedOnItsMaster(int position, boolean isSecondDamage)
            throws IOException {
        append(store, "t", 0, "behind");
        byte[] log = Files.readAllBytes(root.resolve("live").resolve(LOG_FILE));
        int end = (int) store.offsets().max();
        log[(int) carrier + position] ^= 0x40;
        if (isSecondDamage) {
            log[RecordLayout.MAGIC] ^= 0x40;
        }

        StoreConfig config = config(root.resolve("replica"));
        try (MessageStore replica = MessageStore.open(config, ArrivalListener.NONE, Clock.SYSTEM)) {
            replica.follow();
            replica.start();
            assertThrows(
                    DamagedLog.class,
                    () -> replica.replicaLog().append(ByteBuffer.wrap(log, 0, end)));
            int again = (int) replica.replicaLog().restart();
            assertEquals(
                    end, replica.replicaLog().append(ByteBuffer.wrap(log, again, end - again)));

            awaitDispatched(replica);
            assertEquals(0, replica.maxOffset("unsent", 0));
            assertEquals(3, replica.maxOffset("t", 0));
            assertEquals(List.of("behind"), bodies(replica, "t", 0, 2));
        }
    }

    /** Logs are truncated, and backups cut into chunks, behind such a record. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLastRecordBelowAnOffsetIsNoPartOfAnother(boolean isTopicDeleted) {
        awaitDispatched(store);
        if (isTopicDeleted) {
            store.deleteTopicBelow("t", behindCarrier).join();
        }

        for (long below = carrier; below <= behindCarrier; below++) {
            RecordMark last = store.replicaLog().lastRecord(below).orElseThrow();
            assertEquals(below < behindCarrier ? carrier : behindCarrier, last.endOffset());
        }
    }

    /** Retention takes the age of a file from it. */
    @Test
    void theTimeOfAFileIsThatOfItsLastRecord() throws IOException {
        int fileBytes = store.replicaLog().fileBytes();
        while (Lookalike.nextBody(store) < fileBytes - 2 * BODY_BYTES) {
            append(store, "t", 0, "filling");
        }
        appendCarrier();
        append(store, "t", 0, "x".repeat(2 * BODY_BYTES));

        Path path = root.resolve("live").resolve(LOG_FILE);
        MappedFile file = MappedFile.open(StoreFiles.onDisk(), path, fileBytes);
        try {
            assertEquals(
                    store.storeTimestamp("t", 0, store.maxOffset("t", 0) - 2),
                    new LastRecord().storeTimestamp(file, fileBytes, -1));
        } finally {
            file.release();
        }
    }

    private List<Long> replayed() {
        List<Long> found = new ArrayList<>();
        LogReplay replay = store.replay();
        long end = store.offsets().max();
        for (long at = 0; at < end; at = replay.next()) {
            if (replay.read(at, end)) {
                found.add(at);
            }
        }
        return found;
    }

    private static void damage(Path store, long physicalOffset) throws IOException {
        try (FileChannel log = writeLog(store)) {
            log.write(ByteBuffer.wrap(new byte[] {0x40}), physicalOffset);
        }
    }

    private static FileChannel writeLog(Path store) throws IOException {
        return FileChannel.open(store.resolve(LOG_FILE), StandardOpenOption.WRITE);
    }
}
