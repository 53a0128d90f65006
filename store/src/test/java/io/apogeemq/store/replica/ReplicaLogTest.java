package io.apogeemq.store.replica;

import static io.apogeemq.store.StoreFixture.append;
import static io.apogeemq.store.StoreFixture.awaitDispatched;
import static io.apogeemq.store.StoreFixture.batch;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.ForwardingFile;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.commitlog.DamagedLog;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaLogTest {

    @TempDir private Path root;

    private MessageStore master;
    private MessageStore replica;

    @BeforeEach
    void open() {
        master = open(config(root.resolve("master"))).start();
        replica = openReplica();
    }

    @AfterEach
    void close() {
        master.close();
        replica.close();
    }

    @Test
    void aReplicaServesWhatItsMasterHas() throws IOException {
        append(master, "t", 0, "one");
        append(master, "t", 1, "two");
        copy(1000);

        awaitDispatched(replica);
        assertEquals(List.of("one"), bodies(replica, "t", 0, 0));
        assertEquals(List.of("two"), bodies(replica, "t", 1, 0));
    }

    /** Only a collection frees direct memory, and a replica causes few. */
    @Test
    void takesNoNewMemoryForEachLargeRecord() throws IOException {
        close();
        master = open(withLargeFiles("large-master")).start();
        replica = open(withLargeFiles("large-replica"));
        replica.follow();
        replica.start();
        BufferPoolMXBean direct =
                ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .findAny()
                        .orElseThrow();

        int growths = 0;
        for (int i = 0; i < 40; i++) {
            append(master, "t", 0, "x".repeat(150_000));
            long before = direct.getMemoryUsed();
            copy(64 * 1024);
            growths += direct.getMemoryUsed() - before >= 150_000 ? 1 : 0;
        }

        assertTrue(growths < 30, growths + " of 40"); // other tests share the JVM
    }

    private StoreConfig withLargeFiles(String name) {
        return config(root.resolve(name)).toBuilder().sizes(8 << 20, 1000, 200_000).build();
    }

    @Test
    void refusesMessagesUntilItLeads() throws IOException {
        append(master, "t", 0, "one");
        copy(7);
        AppendOutcome.Refused refused =
                assertInstanceOf(
                        AppendOutcome.Refused.class, replica.append(message("t", 0, "mine")));
        assertEquals(RefusalReason.NOT_MASTER, refused.reason());

        replica.lead();

        assertEquals(1, append(replica, "t", 0, "two").queueOffset());
        awaitDispatched(replica);
        assertEquals(List.of("one", "two"), bodies(replica, "t", 0, 0));
    }

    @Test
    void rollsOverWithItsMaster() throws IOException {
        for (int i = 0; i < 100; i++) {
            append(master, "t", 0, i + "x".repeat(5000));
        }
        copy(3000);

        awaitDispatched(replica);
        assertTrue(master.offsets().max() >= 3L * master.replicaLog().fileBytes());
        assertEquals(bodies(master, "t", 0, 0), bodies(replica, "t", 0, 0));
        assertEquals(
                master.replicaLog().lastRecord(Long.MAX_VALUE),
                replica.replicaLog().lastRecord(Long.MAX_VALUE));
    }

    @Test
    void opensWithTheEndItWasTruncatedTo() throws IOException {
        append(master, "t", 0, "one");
        long end = append(master, "t", 0, "two").physicalOffset();
        copy(1000);
        replica.close();

        new ClosedStore(replicaConfig(), StoreFiles.onDisk()).truncate(end);

        replica = openReplica();
        assertEquals(end, replica.offsets().max());
        assertEquals(0, replica.damage().lostBytes());
        assertEquals(List.of("one"), bodies(replica, "t", 0, 0));
        copy(1000);
        awaitDispatched(replica);
        assertEquals(List.of("one", "two"), bodies(replica, "t", 0, 0));
    }

    @Test
    void beginsWhereItsMasterDoes() throws IOException {
        replica.close();
        long begin = 3L * replicaConfig().commitLogFileBytes();

        new ClosedStore(replicaConfig(), StoreFiles.onDisk()).beginAt(begin);

        replica = openReplica();
        assertEquals(begin, replica.offsets().min());
        assertEquals(begin, replica.offsets().max());
    }

    @Test
    void fetchesDamagedBytesAgain() throws IOException {
        append(master, "t", 0, "one");
        long damaged = append(master, "t", 0, "two").physicalOffset();
        append(master, "t", 0, "three");
        byte[] log = logOfMaster();
        byte[] arrived = log.clone();
        arrived[(int) damaged + 90] ^= 1;

        DamagedLog e = assertThrows(DamagedLog.class, () -> receive(arrived, 0));

        assertTrue(e.getMessage().contains("at offset '" + damaged + "'"), e.getMessage());
        assertEquals(damaged, replica.offsets().max());
        assertEquals(damaged, replica.replicaLog().restart());
        receive(log, damaged);
        awaitDispatched(replica);
        assertEquals(List.of("one", "two", "three"), bodies(replica, "t", 0, 0));
    }

    /** In the body, in the size, in the magic; and all of it. */
    @ParameterizedTest
    @CsvSource({"90, 1, 1", "1, 1, 1", "3, 1, 1", "4, 1, 1", "0, 0, 60"})
    void keepsWhatIsDamagedOnItsMaster(int position, int bit, int zeros) throws IOException {
        append(master, "t", 0, "one");
        long damaged = append(master, "t", 0, "two").physicalOffset();
        append(master, "t", 0, "three");
        append(master, "u", 0, "four");
        byte[] log = logOfMaster();
        for (int i = 0; i < zeros; i++) {
            log[(int) damaged + position + i] = 0;
        }
        log[(int) damaged + position] ^= (byte) bit;

        long reached = receiveWithDamage(log, 1);

        assertEquals(log.length, reached);
        awaitDispatched(replica);
        assertEquals(List.of("one", "three"), bodies(replica, "t", 0, 0));
        assertEquals(List.of("four"), bodies(replica, "u", 0, 0));
        assertEquals(master.nextOffset("t", 0), replica.nextOffset("t", 0));
        try (MappedSlice copy = replica.replicaLog().slice(0, log.length).orElseThrow()) {
            assertEquals(ByteBuffer.wrap(log), copy.buffer());
        }
        assertTrue(replica.state() instanceof StoreState.NotWritable);
        replica.lead();
        assertEquals(3, append(replica, "t", 0, "five").queueOffset());
    }

    @Test
    void appendsAClientBatchAsAWhole() throws IOException {
        master.appendBatch(batch("t", 0, List.of("one", "two", "three")));
        byte[] log = logOfMaster();

        replica.replicaLog().append(ByteBuffer.wrap(log, 0, log.length - 1));
        assertEquals(0, replica.offsets().max());

        replica.replicaLog().append(ByteBuffer.wrap(log, log.length - 1, 1));
        awaitDispatched(replica);
        assertEquals(List.of("one", "two", "three"), bodies(replica, "t", 0, 0));
    }

    @Test
    void keepsTheRestOfABatchThatIsDamagedOnItsMaster() throws IOException {
        master.appendBatch(batch("t", 0, List.of("one", "two", "three")));
        byte[] log = logOfMaster();
        log[ByteBuffer.wrap(log).getInt(0) + 90] ^= 1;

        assertEquals(log.length, receiveWithDamage(log, 2));

        awaitDispatched(replica);
        assertEquals(List.of("one", "three"), bodies(replica, "t", 0, 0));
    }

    @Test
    void goesOnWhereAFullDiskStoppedIt() throws IOException {
        append(master, "t", 0, "one");
        replica.close();
        AtomicBoolean isFull = new AtomicBoolean();
        replica =
                MessageStore.open(
                        replicaConfig(),
                        ArrivalListener.NONE,
                        Clock.SYSTEM,
                        new FullFiles(isFull),
                        Loops.threads());
        replica.follow();
        isFull.set(true); // before the first blocks are allocated
        replica.start();
        ByteBuffer log = ByteBuffer.wrap(logOfMaster());

        assertThrows(IOException.class, () -> replica.replicaLog().append(log));
        assertEquals(0, replica.offsets().max());
        isFull.set(false);

        assertEquals(master.offsets().max(), replica.replicaLog().append(log));
        awaitDispatched(replica);
        assertEquals(List.of("one"), bodies(replica, "t", 0, 0));
    }

    /** Fetches again what arrives damaged, in small pieces. */
    private long receiveWithDamage(byte[] log, int fetchedAgain) throws IOException {
        int found = 0;
        long at = 0;
        while (at < log.length) {
            int length = (int) Math.min(100, log.length - at);
            try {
                replica.replicaLog().append(ByteBuffer.wrap(log, (int) at, length));
                at += length;
            } catch (DamagedLog e) {
                assertTrue(++found < 5, "the same damage again and again");
                at = replica.replicaLog().restart();
            }
        }
        assertEquals(fetchedAgain, found);
        return replica.offsets().max();
    }

    private void receive(byte[] log, long from) throws IOException {
        replica.replicaLog().append(ByteBuffer.wrap(log, (int) from, log.length - (int) from));
    }

    private byte[] logOfMaster() {
        try (MappedSlice slice = master.replicaLog().slice(0, 1 << 20).orElseThrow()) {
            byte[] log = new byte[slice.length()];
            slice.buffer().get(0, log);
            return log;
        }
    }

    /** A disk without space for log files when a test says so. */
    private static final class FullFiles extends ForwardingFiles {
        private final AtomicBoolean isFull;

        FullFiles(AtomicBoolean isFull) {
            super(StoreFiles.onDisk());
            this.isFull = isFull;
        }

        @Override
        public StoreFile open(Path path) throws IOException {
            return new Limited(super.open(path));
        }

        @Override
        public StoreFile create(Path path) throws IOException {
            return new Limited(super.create(path));
        }

        private final class Limited extends ForwardingFile {
            Limited(StoreFile file) {
                super(file);
            }

            @Override
            public void write(ByteBuffer source, long position) throws IOException {
                if (isFull.get()) {
                    throw new IOException("No space left on device");
                }
                super.write(source, position);
            }
        }
    }

    private void copy(int mostBytes) throws IOException {
        long at = replica.replicaLog().restart();
        while (at < master.offsets().max()) {
            try (MappedSlice slice = master.replicaLog().slice(at, mostBytes).orElseThrow()) {
                replica.replicaLog().append(slice.buffer().duplicate());
                at += slice.length();
            }
        }
        assertEquals(master.offsets().max(), replica.offsets().max());
    }

    private StoreConfig replicaConfig() {
        return config(root.resolve("replica"));
    }

    private MessageStore openReplica() {
        MessageStore store = open(replicaConfig());
        store.follow();
        return store.start();
    }

    private static MessageStore open(StoreConfig config) {
        return MessageStore.open(config, ArrivalListener.NONE, Clock.SYSTEM);
    }
}
