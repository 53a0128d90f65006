package io.apogeemq.broker.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.FakeConnection;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.Crc31;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.flush.FlushConfig;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import io.apogeemq.store.index.IndexConfig;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.retention.RetentionConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Consumers during power cuts of an ASYNC_FLUSH broker on a simulated disk. Two clients of a group
 * take turns with a queue, each with its offsets in memory, like RocketMQ's clients. In the end the
 * group must have processed everything that is left in the log.
 */
class PowerCutConsumersTest {
    private static final int SEEDS = 20;
    private static final int POWER_CUTS = 3;
    private static final int STEPS = 250;
    private static final String GROUP = "G";
    private static final String TOPIC = "T";
    private static final long NOWHERE = -1;

    private static final StoreConfig CONFIG =
            StoreConfig.at(Path.of("/store"))
                    .sizes(70 * 1024, 400, 3500)
                    .preallocateBytes(4096)
                    .flush(new FlushConfig(FlushMode.ASYNC_FLUSH, Duration.ofMillis(40)))
                    .checkpointInterval(Duration.ofMillis(50))
                    .index(new IndexConfig(false, 8, 40))
                    .retention(keepEverything())
                    .build();

    private static RetentionConfig keepEverything() {
        Duration hour = Duration.ofHours(1);
        return new RetentionConfig(
                hour,
                Set.of(),
                hour,
                0.9,
                0.9,
                0.9,
                RetentionConfig.Early.NONE,
                1,
                Duration.ZERO,
                0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Timeout(60)
    void processEverythingThatIsInTheLog(boolean reboots) throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            Scenario scenario = new Scenario(seed);
            assertEquals(List.of(), scenario.play(reboots), "never processed, seed " + seed);
        }
    }

    private static final class Scenario {
        private final SplittableRandom random;
        private final ManualClock clock = new ManualClock();
        private final Set<Integer> processed = new HashSet<>();
        private final List<Client> clients = List.of(new Client(), new Client());
        private SimulatedDisk disk;
        private ManualLoops loops;
        private MessageStore store;
        private ConsumerOffsets offsets;
        private LogTruncation truncation;
        private ConsumerOffsetTable savedOffsets;
        private Client owner = clients.get(0);
        private int lastMessage;
        private int lastPort = 1000;

        Scenario(long seed) throws IOException {
            random = new SplittableRandom(seed);
            disk = new SimulatedDisk(seed);
            disk.createDirectories(Path.of("/config"));
            start();
        }

        private void start() {
            loops = new ManualLoops(clock);
            store = MessageStore.open(CONFIG, ArrivalListener.NONE, clock, disk, loops).start();
            offsets = new ConsumerOffsets(store::nextOffset, Clock.SYSTEM);
            if (savedOffsets != null) {
                offsets.restore(savedOffsets, Map.of(), new ArrayList<>());
            }
            savedOffsets = offsets.snapshot();
            ConsumerGroups noHeartbeats =
                    new ConsumerGroups(Duration.ofMinutes(2), clock, group -> {});
            truncation =
                    LogTruncation.open(
                            disk,
                            Path.of("/config"),
                            store,
                            offsets,
                            noHeartbeats,
                            store.mayHaveLostMessages(),
                            clock);
            clients.forEach(client -> client.connection = new FakeConnection(++lastPort));
        }

        /** Returns the messages in the log that nobody has processed. */
        List<Integer> play(boolean reboots) {
            for (int cut = 0; cut < POWER_CUTS; cut++) {
                takeSteps();
                disk.cutPower();
                long seed = random.nextLong();
                disk = reboots ? disk.afterPowerCut(seed) : disk.afterRemount(seed);
                start();
            }
            takeSteps();
            loops.takeTurns(random);
            clients.stream().filter(client -> client != owner).forEach(Client::leave);
            while (owner.position < store.maxOffset(TOPIC, 0) || !owner.held.isEmpty()) {
                owner.pull();
                owner.process();
                owner.begin();
            }
            List<Integer> missed = new ArrayList<>();
            List<MessageExt> all = new ArrayList<>();
            for (long at = 0; at < store.maxOffset(TOPIC, 0); ) {
                at = read(at, 32, all);
            }
            all.forEach(message -> missed.add(message.flag()));
            missed.removeAll(processed);
            disk.giveBack();
            return missed;
        }

        private void takeSteps() {
            int steps = random.nextInt(STEPS);
            for (int i = 0; i < steps; i++) {
                Client client = clients.get(random.nextInt(clients.size()));
                switch (random.nextInt(12)) {
                    case 0, 1, 2 -> append();
                    case 3, 4 -> loops.takeTurns(random);
                    case 5 -> clock.advanceMillis(random.nextInt(20));
                    case 6, 7 -> client.pull();
                    case 8 -> client.process();
                    case 9 -> client.commit();
                    case 10 -> client.begin();
                    default -> administer(client);
                }
            }
        }

        private void administer(Client client) {
            switch (random.nextInt(3)) {
                case 0 -> savedOffsets = offsets.snapshot();
                case 1 -> owner = client;
                default -> {
                    if (client != owner) {
                        client.leave();
                    }
                }
            }
        }

        private void append() {
            ByteBuffer body = ByteBuffer.wrap(new byte[random.nextInt(600)]);
            HostAddress host = HostAddress.of(new byte[4], 1);
            AppendRequest request =
                    new AppendRequest(
                            TOPIC,
                            0,
                            ++lastMessage,
                            0,
                            1,
                            host,
                            host,
                            0,
                            0,
                            body,
                            Crc31.of(body),
                            new byte[0],
                            0,
                            0);
            assertInstanceOf(AppendOutcome.Appended.class, store.append(request));
        }

        /** Returns the next offset; a cut may leave gaps in a queue, even at its beginning. */
        private long read(long offset, int most, Collection<MessageExt> target) {
            ReadRequest request = new ReadRequest(TOPIC, 0, offset, most, 1 << 20, EntryFilter.ALL);
            ReadResult result = store.read(request);
            if (result instanceof ReadResult.NoMatchUntil gap) {
                return gap.nextOffset();
            }
            if (result instanceof ReadResult.OutOfRange range) {
                return offset < range.minOffset() ? range.minOffset() : range.maxOffset();
            }
            if (result instanceof ReadResult.Found found) {
                try (found) {
                    for (MappedSlice slice : found.slices()) {
                        ByteBuffer records = slice.buffer().duplicate();
                        while (records.hasRemaining()) {
                            target.add(RecordDecoder.decode(records));
                        }
                    }
                }
                return found.nextOffset();
            }
            return offset;
        }

        /** Reads the queue as long as it believes to own it. */
        private final class Client {
            private final Deque<MessageExt> held = new ArrayDeque<>();
            private FakeConnection connection;
            private long position = NOWHERE;
            private long done = NOWHERE;

            /** Takes over the queue at the group's offset. */
            void begin() {
                if (this == owner && position == NOWHERE) {
                    position = Math.max(0, offsets.committed(GROUP, TOPIC, 0));
                    done = position;
                }
            }

            void pull() {
                if (position == NOWHERE) {
                    return;
                }
                long target = truncation.redirect(GROUP, TOPIC, 0, position, connection);
                if (target != ConsumerOffsets.NO_OFFSET) {
                    held.clear();
                    position = NOWHERE;
                    commit(); // the old offset again, as 4.9 clients do for ten seconds
                    done = target;
                    commit();
                    return;
                }
                position = read(position, 1 + random.nextInt(8), held);
            }

            void process() {
                for (int i = random.nextInt(8); i >= 0 && !held.isEmpty(); i--) {
                    MessageExt message = held.poll();
                    processed.add(message.flag());
                    done = message.queueOffset() + 1;
                }
            }

            void commit() {
                if (done != NOWHERE && !truncation.isObsolete(GROUP, TOPIC, 0, done, connection)) {
                    offsets.commit(GROUP, TOPIC, 0, done);
                }
            }

            /** Notices that another client owns the queue. */
            void leave() {
                commit();
                held.clear();
                position = NOWHERE;
                done = NOWHERE;
            }
        }
    }
}
