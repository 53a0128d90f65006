package io.apogeemq.store.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.index.IndexConfig;
import io.apogeemq.store.retention.RetentionConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/** A store with a history on a simulated disk, and what may happen to it. Confined to one thread. */
final class OldStore implements AutoCloseable {
    static final int LOG_FILE_BYTES = 128 << 10;
    static final int ENTRIES_PER_FILE = 100;

    enum Kind {
        PLAIN,
        PACKED,
        LIGHT
    }

    private record Sent(long physicalOffset, String body) {}

    final ManualClock clock = new ManualClock();
    SimulatedDisk disk = new SimulatedDisk(-1); // no power cut has this seed, which names the boot
    MessageStore store;

    private final StoreConfig config;
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<Integer, List<Sent>> sent = new LinkedHashMap<>();
    private final Kind kind;
    private ManualLoops loops;

    OldStore(Kind kind, int queues) throws IOException {
        this(kind, queues, LOG_FILE_BYTES);
    }

    OldStore(Kind kind, int queues, int logFileBytes) throws IOException {
        this(kind, queues, logFileBytes, false);
    }

    static OldStore withIndex(Kind kind, int queues) throws IOException {
        return new OldStore(kind, queues, LOG_FILE_BYTES, true);
    }

    private OldStore(Kind kind, int queues, int logFileBytes, boolean hasIndex) throws IOException {
        this.config =
                StoreConfig.at(CrashScenario.ROOT)
                        .sizes(logFileBytes, ENTRIES_PER_FILE * 20, 4096)
                        .preallocateBytes(4096)
                        .index(new IndexConfig(hasIndex, 8, 40))
                        .retention(SimulatedDisk.WITHOUT_RESERVE)
                        .build();
        this.kind = kind;
        disk.stopWritingBack();
        for (int id = 0;
                kind == Kind.PACKED && id < queues;
                id++) { // a queue keeps the size of its files
            disk.createDirectories(firstFile(id).getParent());
            disk.writeForced(firstFile(id), new byte[ENTRIES_PER_FILE * 46]);
        }
        start();
    }

    Path firstFile(int queueId) {
        return config.rootDir()
                .resolve(queueFolder() + "/t/" + queueId)
                .resolve(StoreLayout.segmentName(0));
    }

    String queueFolder() {
        return kind == Kind.PACKED ? "batchconsumequeue" : "consumequeue";
    }

    /** Sends to a range of queues in turn, and flushes the log. */
    void send(int messages, int fromQueue, int toQueue) {
        for (int i = 0; i < messages; i++) {
            int id = fromQueue + i % (toQueue - fromQueue);
            String body = store.offsets().max() + "x".repeat(200);
            var message =
                    StoreFixture.message(
                            "t",
                            id,
                            kind == Kind.PACKED ? SysFlag.IN_PACKED_TOPIC : 0,
                            body,
                            (config.index().enabled() ? "KEYS\1k" + i + "\2" : "")
                                    + (kind == Kind.LIGHT
                                            ? "INNER_MULTI_DISPATCH\1%LMQ%" + id + "\2"
                                            : ""));
            long at =
                    assertInstanceOf(AppendOutcome.Appended.class, store.append(message))
                            .physicalOffset();
            sent.computeIfAbsent(id, it -> new ArrayList<>()).add(new Sent(at, body));
        }
        var flushed = store.flush();
        loops.takeTurns(random);
        flushed.join();
    }

    void delete(String topic) {
        var deleted = store.deleteTopicBelow(topic, store.offsets().max());
        loops.takeTurns(random);
        deleted.join();
    }

    void checkpoint() {
        clock.advance(config.checkpointInterval());
        loops.takeTurns(random);
    }

    /** Leaves no work unfinished. */
    void rest() {
        for (int i = 0; i < 3; i++) {
            checkpoint();
        }
    }

    /** Deletes all log files but the newest. */
    void expire() {
        rest();
        store.retention().change(CrashScenario.retention(Duration.ofSeconds(1), 100, 0));
        for (int i = 0; i < 10; i++) {
            rest();
        }
        store.retention().change(config.retention());
        assertEquals(
                store.offsets().max() / LOG_FILE_BYTES * LOG_FILE_BYTES, store.offsets().min());
    }

    /** From now on each log file is deleted as soon as it may be, and no send is refused. */
    void fillDisk() {
        store.retention()
                .change(
                        new RetentionConfig(
                                Duration.ofHours(72),
                                Set.of(4),
                                Duration.ofSeconds(1),
                                0.2,
                                0.3,
                                0.99,
                                RetentionConfig.Early.ALL,
                                10,
                                Duration.ofMillis(10),
                                0));
    }

    void slowDownFlushes(long millis) {
        disk.duringForce(() -> clock.advanceMillis(millis));
    }

    void start() {
        loops = new ManualLoops(clock);
        store = MessageStore.open(config, ArrivalListener.NONE, clock, disk, loops).start();
    }

    /** A clean stop that has time to flush only a few queues. */
    void stop() {
        slowDownFlushes(400);
        store.close();
        slowDownFlushes(0);
    }

    void kill() {
        replaceDisk(disk.afterKill(1));
    }

    void cutPower(long seed) {
        replaceDisk(disk.afterPowerCut(seed));
    }

    private void replaceDisk(SimulatedDisk left) {
        disk.giveBack();
        disk = left;
        disk.stopWritingBack();
    }

    void truncate(long logEnd) throws IOException {
        new ClosedStore(config, disk).truncate(logEnd);
        sent.values().forEach(queue -> queue.removeIf(it -> it.physicalOffset() >= logEnd));
    }

    void assertHasEveryMessage() {
        long logMin = store.offsets().min();
        sent.forEach(
                (id, queue) -> {
                    List<String> kept =
                            queue.stream()
                                    .filter(it -> it.physicalOffset() >= logMin)
                                    .map(Sent::body)
                                    .toList();
                    int first = queue.size() - kept.size();
                    assertEquals(queue.size(), store.nextOffset("t", id), "queue " + id);
                    assertEquals(kept, StoreFixture.bodies(store, "t", id, first), "queue " + id);
                    if (kind == Kind.LIGHT) {
                        assertEquals(kept, StoreFixture.bodies(store, "%LMQ%" + id, 0, first));
                    }
                });
    }

    @Override
    public void close() {
        disk.giveBack();
    }
}
