package io.apogeemq.store.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.SampleStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicates stores that Apache RocketMQ 5.4.0 wrote, in random pieces. */
class ReplicatedStoresTest {

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "clean-5.4.0",
                "killed-5.4.0",
                "variants-5.4.0",
                "poison-batch-5.4.0",
                "poison-lmq-5.4.0"
            })
    void aReplicaOfThePeersStoreHasTheSameQueues(String name) throws IOException {
        long seed = TestSeed.get();
        System.out.println("replicated store=" + name + " seed=" + seed);
        Random random = new Random(seed);
        StoreConfig of = config(SampleStore.unpack(name, directory));
        try (MessageStore master = MessageStore.open(of, ArrivalListener.NONE, Clock.SYSTEM)) {
            master.start();
            try (MessageStore replica = openReplica()) {
                copy(master, replica, random);
                StoreFixture.awaitDispatched(replica);

                assertEquals(queues(master), queues(replica), "queues, seed " + seed);
                assertEquals(nextOffsets(master), nextOffsets(replica), "next, seed " + seed);
            }
            try (MessageStore replica = openReplica()) {
                assertEquals(master.offsets().max(), replica.offsets().max());
                assertEquals(0, replica.recordsScannedAtOpen(), "records read after a clean stop");
                assertEquals(queues(master), queues(replica), "opened again, seed " + seed);
            }
        }
    }

    private MessageStore openReplica() {
        MessageStore replica =
                MessageStore.open(
                        config(directory.resolve("replica")), ArrivalListener.NONE, Clock.SYSTEM);
        replica.follow();
        return replica.start();
    }

    private static StoreConfig config(Path root) {
        return StoreFixture.config(root).toBuilder().sizes(1024 * 1024, 6000, 512 * 1024).build();
    }

    private static void copy(MessageStore master, MessageStore replica, Random random)
            throws IOException {
        long end = master.offsets().max();
        long at = replica.offsets().max();
        while (at < end) {
            int most = 1 + random.nextInt(1 + random.nextInt(300_000));
            try (MappedSlice slice = master.replicaLog().slice(at, most).orElseThrow()) {
                try {
                    replica.replicaLog().append(slice.buffer().duplicate());
                    at += slice.length();
                } catch (io.apogeemq.store.commitlog.DamagedLog e) {
                    at = replica.replicaLog().restart(); // the master's own damage comes again
                }
            }
        }
        assertEquals(end, replica.offsets().max());
        assertEquals(
                master.replicaLog().lastRecord(Long.MAX_VALUE),
                replica.replicaLog().lastRecord(Long.MAX_VALUE));
        assertTrue(replica.replicaLog().has(master.replicaLog().lastRecord(end / 2).orElseThrow()));
    }

    /** Bounds and messages of every queue. */
    private static Map<String, List<String>> queues(MessageStore store) {
        Map<String, List<String>> all = new TreeMap<>();
        store.queueCounts()
                .forEach(
                        (topic, count) -> {
                            for (int queueId = 0; queueId < count; queueId++) {
                                all.put(topic + '/' + queueId, messages(store, topic, queueId));
                            }
                        });
        store.lightQueues()
                .list("", "", 100)
                .forEach(it -> all.put(it.name() + "/0", messages(store, it.name(), 0)));
        return all;
    }

    private static List<String> messages(MessageStore store, String topic, int queueId) {
        long min = store.minOffset(topic, queueId);
        long max = store.maxOffset(topic, queueId);
        List<String> found = new ArrayList<>(List.of(min + ".." + max));
        for (long at = min; at < max; at++) {
            ReadResult result =
                    store.read(new ReadRequest(topic, queueId, at, 1, 1, EntryFilter.ALL));
            if (result instanceof ReadResult.Found one) {
                try (one) {
                    for (MappedSlice slice : one.slices()) {
                        ByteBuffer record = slice.buffer().duplicate();
                        found.add(at + " at " + slice.physicalOffset() + " " + record.hashCode());
                    }
                }
            } else {
                found.add(at + " none");
            }
        }
        return found;
    }

    private static Map<String, Long> nextOffsets(MessageStore store) {
        Map<String, Long> all = new TreeMap<>();
        store.forEachNextOffset((topic, queueId, next) -> all.put(topic + '/' + queueId, next));
        store.lightQueues()
                .list("", "", 100)
                .forEach(it -> all.put(it.name() + "/0", store.nextOffset(it.name(), 0)));
        return all;
    }
}
