package io.apogeemq.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.LightTargets;
import io.apogeemq.store.crash.DiskMeter;
import io.apogeemq.store.crash.DiskMeter.Work;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.PropertyFilter;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult.Found;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads of what has left the page cache: no io thread waits for it, and no damage gets through. */
class ColdReadTest {
    private static final Path LOG = Path.of("/store/commitlog/00000000000000000000");
    private static final int PER_READ = 32;
    private static final EntryFilter BY_PROPERTIES =
            new EntryFilter() {
                @Override
                public boolean accepts(long tagsCode) {
                    return true;
                }

                @Override
                public boolean readsProperties() {
                    return true;
                }

                @Override
                public PropertyFilter propertyFilter() {
                    return (properties, length) -> true;
                }
            };

    enum Kind {
        PLAIN,
        BATCH,
        FILTERED,
        PACKED,
        LIGHT
    }

    private final ManualClock clock = new ManualClock();
    private final ManualLoops loops = new ManualLoops(clock);
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private MessageStore store = open();

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @EnumSource
    void deliversNoDamagedRecordHoweverNewItIs(Kind kind) {
        fill(kind, PER_READ, 3000);
        long damaged = offsetOf(kind, 5);
        disk.damage(LOG, damaged + 100, new byte[] {'y'});

        assertEquals(5, endOf(readOnAnyThread(kind, 0)));
        var lost = assertInstanceOf(QueueRead.Lost.class, readOnAnyThread(kind, 5));
        assertEquals(damaged, lost.physicalOffset());
        assertEquals(PER_READ, endOf(readOnAnyThread(kind, 6)));
        assertTrue(store.message(damaged).isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void theEndOfAQuietLogAgesToo(Kind kind) {
        fill(kind, PER_READ, 100);
        assertEquals(PER_READ, endOf(readOnAnyThread(kind, 0)));
        age();

        assertEquals(Later.ON_DISK, readOnIoThread(kind, 0));
        assertEquals(PER_READ, endOf(readOnAnyThread(kind, 0)));
        assertEquals(PER_READ, endOf(readOnIoThread(kind, 0)), "it is cached again");
    }

    @ParameterizedTest
    @EnumSource
    void noticesOneMissingPage(Kind kind) throws IOException {
        fill(kind, PER_READ, 9000);
        long missing = offsetOf(kind, 9) / DiskMeter.PAGE_BYTES + 1;
        age();
        loadLogWithout(missing);

        assertEquals(Later.ON_DISK, readOnIoThread(kind, 0));
        assertEquals(PER_READ, endOf(readOnAnyThread(kind, 0)));
    }

    @ParameterizedTest
    @EnumSource
    void ioThreadsMissNoPageOfABacklogAfterAStart(Kind kind) {
        int messages = 20 * PER_READ;
        fill(kind, messages, 100);
        reopenWithEmptyCache();

        for (long at = 0; at < messages; at += PER_READ) {
            assertEquals(at + PER_READ, endOf(readOnAnyThread(kind, at)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "PACKED"})
    void aCachedBacklogIsHandedOverOnlyToLoadItsQueue(Kind kind) throws IOException {
        int messages = 400 * PER_READ;
        fill(kind, messages, 1);
        reopenWithEmptyCache();
        loadLogWithout(-1);

        int handedOver = 0;
        for (long at = 0; at < messages; at += PER_READ) {
            QueueRead read = readOnIoThread(kind, at);
            if (Later.ON_DISK.equals(read)) {
                handedOver++;
                read = store.queues().read(request(kind, at), true);
            }
            assertEquals(at + PER_READ, endOf(read));
            assertEquals(0, disk.meter().count(Work.BYTES_READ, "commitlog"));
        }
        assertTrue(handedOver <= 3, handedOver + " reads");
    }

    @Test
    void aSlowReaderOfALongBacklogLoadsFewEntries() {
        fill(Kind.PLAIN, 400 * PER_READ, 1);
        reopenWithEmptyCache();

        for (long at = 0; at < 3 * PER_READ; at += PER_READ) {
            age();
            assertEquals(at + PER_READ, endOf(readOnAnyThread(Kind.PLAIN, at)));
            long bytes = disk.meter().count(Work.BYTES_READ, "consumequeue");
            assertTrue(bytes > 0 && bytes < 64 << 10, bytes + " bytes");
        }
    }

    private MessageStore open() {
        StoreConfig config =
                StoreFixture.config(Path.of("/store")).toBuilder()
                        .sizes(2 << 20, 100_000, 512 << 10)
                        .build();
        return MessageStore.open(config, ArrivalListener.NONE, clock, disk, loops).start();
    }

    private void reopenWithEmptyCache() {
        store.close();
        store = open();
        disk.emptyCache();
    }

    private void age() {
        clock.advance(Duration.ofSeconds(5));
        disk.emptyCache();
    }

    private void loadLogWithout(long missingPage) throws IOException {
        try (StoreFile file = disk.open(LOG)) {
            for (long page = 0; page * DiskMeter.PAGE_BYTES < file.length(); page++) {
                if (page != missingPage) {
                    file.read(ByteBuffer.allocate(1), page * DiskMeter.PAGE_BYTES);
                }
            }
        }
    }

    private void fill(Kind kind, int messages, int bodyBytes) {
        String body = "x".repeat(bodyBytes);
        for (int i = 0; i < messages; i += kind == Kind.BATCH ? PER_READ : 1) {
            var message =
                    StoreFixture.message(
                            "t", 0, kind == Kind.PACKED ? SysFlag.IN_PACKED_TOPIC : 0, body, "");
            switch (kind) {
                case BATCH ->
                        store.appendBatch(
                                StoreFixture.batch("t", 0, Collections.nCopies(PER_READ, body)));
                case LIGHT ->
                        store.lightQueues()
                                .stage(
                                        message,
                                        new LightTargets(List.of(nameOf(kind)), Set.of(), 1),
                                        new AppendReceipt());
                default -> store.append(message);
            }
        }
        store.publish();
        SplittableRandom random = new SplittableRandom(1);
        while (store.dispatched().value() < store.offsets().max()) {
            clock.advanceMillis(1);
            loops.takeTurns(random);
        }
    }

    private long offsetOf(Kind kind, long queueOffset) {
        return store.physicalOffset(nameOf(kind), 0, queueOffset);
    }

    private QueueRead readOnIoThread(Kind kind, long from) {
        disk.meter().start();
        QueueRead read = store.queues().read(request(kind, from), false);
        assertEquals(0, disk.meter().count(Work.PAGES_MISSED, any -> true));
        assertEquals(0, disk.meter().count(Work.MAPS_FAULTED, any -> true));
        return read;
    }

    private QueueRead readOnAnyThread(Kind kind, long from) {
        QueueRead read = readOnIoThread(kind, from);
        return Later.ON_DISK.equals(read) ? store.queues().read(request(kind, from), true) : read;
    }

    private static long endOf(QueueRead read) {
        try (Found found = assertInstanceOf(Found.class, read)) {
            return found.nextOffset();
        }
    }

    private static ReadRequest request(Kind kind, long from) {
        return new ReadRequest(
                nameOf(kind),
                0,
                from,
                PER_READ,
                1 << 20,
                kind == Kind.FILTERED ? BY_PROPERTIES : EntryFilter.ALL);
    }

    private static String nameOf(Kind kind) {
        return kind == Kind.LIGHT ? "%LMQ%a" : "t";
    }
}
