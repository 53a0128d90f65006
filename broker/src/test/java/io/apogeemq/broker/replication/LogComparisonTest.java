package io.apogeemq.broker.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import io.apogeemq.remoting.protocol.replica.AttachReplicaResponseHeader;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.replica.RecordMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica finds the record from which on its log is another one than its master's. */
class LogComparisonTest {
    private static final int MOST_REQUESTS = 7;

    @TempDir private Path root;

    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);
    private MessageStore master;
    private MessageStore replica;
    private int requests;

    @BeforeEach
    void open() {
        master = StoreFixture.open(StoreFixture.config(root.resolve("master")));
        replica = StoreFixture.open(StoreFixture.config(root.resolve("replica")));
        replica.follow();
    }

    @AfterEach
    void close() {
        master.close();
        replica.close();
    }

    @Test
    void aShorterLogIsFollowed() throws IOException {
        append(master, 20);
        copy();
        append(master, 20);

        LogComparison.Result.Follow follow =
                assertInstanceOf(LogComparison.Result.Follow.class, compare());

        assertEquals(master.offsets().max(), follow.logEnd());
        assertEquals(1, requests);
    }

    @Test
    void logsAreCutWhereTheyBeginToDiffer() throws IOException {
        append(master, 1 + random.nextInt(300));
        copy();
        long shared = master.offsets().max();
        replica.lead();
        append(master, random.nextInt(300));
        append(replica, 1 + random.nextInt(300));

        LogComparison.Result.Truncate truncate =
                assertInstanceOf(LogComparison.Result.Truncate.class, compare(), "seed " + seed);

        assertEquals(shared, truncate.logEnd(), "seed " + seed);
        assertTrue(requests <= MOST_REQUESTS, requests + " requests, seed " + seed);
    }

    @Test
    void anEmptyMasterTakesNothingFromItsReplica() throws IOException {
        replica.lead();
        append(replica, 20);

        assertInstanceOf(LogComparison.Result.Foreign.class, compare());
    }

    @Test
    void aShortLogIsCutBehindItsFirstRecord() throws IOException {
        StoreFixture.append(master, "t", 0, "shared");
        copy();
        replica.lead();
        StoreFixture.append(replica, "t", 0, "not shared");

        assertEquals(new LogComparison.Result.Truncate(master.offsets().max()), compare());
    }

    @Test
    void aLogThatEndsWithAFillerIsNoPrefixOfOneWithMoreRecords() throws IOException {
        append(master, 1);
        RecordMark last = master.replicaLog().lastRecord(Long.MAX_VALUE).orElseThrow();
        int fileEnd = master.replicaLog().fileBytes();
        while (master.offsets().max() < fileEnd) {
            append(master, 1);
        }

        assertTrue(master.replicaLog().continues(last, last.endOffset()));
        assertFalse(master.replicaLog().continues(last, fileEnd));
    }

    private void append(MessageStore store, int messages) {
        for (int i = 0; i < messages; i++) {
            StoreFixture.append(store, "t", random.nextInt(4), "x".repeat(random.nextInt(3000)));
        }
    }

    private void copy() throws IOException {
        long at = replica.replicaLog().restart();
        while (at < master.offsets().max()) {
            try (MappedSlice slice = master.replicaLog().slice(at, 10_000).orElseThrow()) {
                replica.replicaLog().append(slice.buffer().duplicate());
                at += slice.length();
            }
        }
    }

    private LogComparison.Result compare() throws IOException {
        return new LogComparison(
                        replica.replicaLog(),
                        replica.offsets().max(),
                        new LogComparison.Origin(true, false),
                        this::answer)
                .run();
    }

    private AttachReplicaResponseHeader answer(List<RecordMark> newestFirst, boolean isAtEnd) {
        requests++;
        int shared = 0;
        while (shared < newestFirst.size() && !master.replicaLog().has(newestFirst.get(shared))) {
            shared++;
        }
        boolean isFollowed = isAtEnd && shared == 0 && !newestFirst.isEmpty();
        return new AttachReplicaResponseHeader(
                shared < newestFirst.size() ? shared : AttachReplicaResponseHeader.NONE,
                master.offsets().min(),
                master.offsets().max(),
                master.replicaLog().fileBytes(),
                "127.0.0.1:1",
                isFollowed ? 1 : AttachReplicaResponseHeader.NO_TICKET,
                false,
                false);
    }
}
