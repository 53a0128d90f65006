package io.apogeemq.store.crash;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.commitlog.DamagedLog;
import io.apogeemq.store.crash.CrashScenario.Running;
import io.apogeemq.store.crash.CrashScenario.Trace;
import io.apogeemq.store.crash.StoreModel.QueueName;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.replica.NextOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * One seed: a master lives on while the power of its replica is cut again and again. After each cut
 * the replica's log must be a prefix of the master's, with everything that was reported; in the end
 * both stores must be equal, and the replica must be able to lead.
 *
 * <p>Threads: one of its own for each run, which the caller waits for.
 */
final class ReplicaScenario {

    /** What a broker could do wrong; the scenario must notice each. */
    enum Mistake {
        NONE,
        REPORTS_WHAT_IS_NOT_FLUSHED,
        KEEPS_RECORDS_BEHIND_A_HOLE,
        FORGETS_DELETED_TOPICS
    }

    private final long seed;
    private final Mistake mistake;
    private final Trace trace;
    private final SplittableRandom random;
    private final ManualClock clock = new ManualClock();
    private final StoreConfig masterConfig;
    private final StoreConfig replicaConfig;
    private final StoreModel model = new StoreModel();

    private Running master;
    private Running replica;
    private long next; // offset of the next byte to send
    private long reported; // what the master relies on
    private long flushed; // what the replica had on disk
    private long confirmedAtOpen;
    private long cuts;

    ReplicaScenario(long seed, Mistake mistake, Trace trace) {
        this.seed = seed;
        this.mistake = mistake;
        this.trace = trace;
        this.random = new SplittableRandom(seed);
        this.masterConfig = CrashScenario.config(random);
        this.replicaConfig = CrashScenario.config(random);
    }

    /** Number of power cuts and kills. */
    long cuts() {
        return cuts;
    }

    void run() {
        OwnThread.run(this::play);
    }

    private void play() {
        try {
            SimulatedDisk disk = new SimulatedDisk(random.nextLong());
            disk.createDirectories(CrashScenario.SMALL_FILE.getParent());
            master = open(disk, masterConfig);
            master.store().start();
            if (random.nextInt(4) > 0) {
                master.store().retention().keepForReplicas(() -> next);
            }
            StoreDriver driver =
                    new StoreDriver(master, model, clock, random.split(), masterConfig, trace)
                            .withLightQueues(seed % 2 != 0);
            openReplica(new SimulatedDisk(random.nextLong()));
            int generations = 1 + random.nextInt(5);
            for (int i = 0; i < generations; i++) {
                live(driver);
                crash();
            }
            finish(driver);
            replica.disk().giveBack();
            master.disk().giveBack();
        } catch (RuntimeException | IOException | AssertionError e) {
            throw new Broken(
                    e.getMessage()
                            + "\n  after "
                            + cuts
                            + " cuts; replay: mvn -pl store -am test"
                            + " -Dsurefire.failIfNoSpecifiedTests=false"
                            + " -Dtest=ReplicaCrashTest -Dcrash.seed="
                            + seed,
                    e);
        }
    }

    private Running open(SimulatedDisk disk, StoreConfig config) {
        ManualLoops loops = new ManualLoops(clock);
        return new Running(
                disk, loops, MessageStore.open(config, ArrivalListener.NONE, clock, disk, loops));
    }

    private void openReplica(SimulatedDisk disk) throws IOException {
        if (mistake != Mistake.KEEPS_RECORDS_BEHIND_A_HOLE) {
            ClosedStore closed = new ClosedStore(replicaConfig, disk);
            closed.truncate(closed.wholeBelow());
        }
        replica = open(disk, replicaConfig);
        MessageStore store = replica.store();
        store.follow();
        confirmedAtOpen = store.offsets().max();
        store.confirmUpTo(confirmedAtOpen);
        store.start();
        next = store.replicaLog().restart();
    }

    // ---- a replica at work

    private void live(StoreDriver driver) throws IOException {
        replica.disk().cutPowerAfter(1 + random.nextInt(random.nextInt(600) + 1));
        try {
            int steps = random.nextInt(300);
            for (int i = 0; i < steps; i++) {
                driver.run(random.nextInt(4));
                step();
            }
        } catch (PowerCut cut) {
            trace.say("power cut in operation " + replica.disk().operations());
        }
    }

    private void step() throws IOException {
        MessageStore store = replica.store();
        int kind = random.nextInt(100);
        if (kind < 45) {
            receive(random.nextInt(20) == 0);
        } else if (kind < 75) {
            replica.loops().takeTurn(random);
        } else if (kind < 90) {
            report();
        } else if (kind < 93) {
            next = store.replicaLog().restart();
        } else if (kind < 96) {
            copyState();
        } else {
            store.retention().followMaster(master.store().offsets().min());
        }
        Broken.unless(
                store.dispatched().value() <= Math.max(confirmedAtOpen, reported),
                "a replica dispatched what is not confirmed");
    }

    /** Returns whether there was anything. */
    private boolean receive(boolean isDamaged) throws IOException {
        if (next < master.store().replicaLog().firstOffset()) {
            beginAgain();
            return true;
        }
        int most = 1 + random.nextInt(random.nextInt(20_000) + 1);
        Optional<MappedSlice> slice = master.store().replicaLog().slice(next, most);
        if (slice.isEmpty()) {
            return false;
        }
        byte[] piece = new byte[slice.get().length()];
        slice.get().buffer().get(0, piece);
        slice.get().close();
        if (isDamaged) {
            piece[random.nextInt(piece.length)] ^= (byte) (1 << random.nextInt(8));
        }
        trace.say("receive " + next + " + " + piece.length + (isDamaged ? " damaged" : ""));
        next += piece.length;
        try {
            long end = replica.store().replicaLog().append(ByteBuffer.wrap(piece));
            Broken.unless(end <= next, "the log ends behind what was received");
        } catch (DamagedLog e) {
            trace.say("  " + e.getMessage());
            next = replica.store().replicaLog().restart();
        }
        return true;
    }

    /** The replica reports, and learns what is confirmed. */
    private void report() {
        MessageStore store = replica.store();
        flushed = store.flushed().value();
        reported =
                mistake == Mistake.REPORTS_WHAT_IS_NOT_FLUSHED
                        ? store.offsets().max()
                        : store.persistedOffset();
        store.confirmUpTo(reported);
    }

    private void copyState() throws IOException {
        if (mistake != Mistake.FORGETS_DELETED_TOPICS) {
            master.store().deletedTopics().forEach(replica.store()::deleteTopicBelow);
        }
        List<NextOffset> offsets = new ArrayList<>();
        master.store()
                .forEachNextOffset(
                        (topic, queueId, offset) ->
                                offsets.add(new NextOffset(topic, queueId, offset)));
        replica.store().raiseNextOffsets(offsets);
    }

    /** The master has deleted what the replica needs next. */
    private void beginAgain() throws IOException {
        trace.say("begin again");
        replica.disk().giveBack();
        SimulatedDisk disk = new SimulatedDisk(random.nextLong());
        reported = 0;
        flushed = 0;
        while (true) {
            disk.cutPowerAfter(random.nextInt(30));
            try {
                new ClosedStore(replicaConfig, disk).beginAt(master.store().offsets().min());
                break;
            } catch (PowerCut cut) {
                cuts++;
                disk = disk.afterPowerCut(random.nextLong());
            }
        }
        disk.cutPowerAfter(0);
        openReplica(disk);
        Broken.unless(
                replica.store().offsets().max() == master.store().offsets().min(),
                "a new log begins at " + replica.store().offsets().max());
    }

    // ---- a crash

    private void crash() throws IOException {
        boolean isKill = random.nextInt(4) == 0;
        flushed = replica.store().flushed().value();
        SimulatedDisk disk = replica.disk();
        if (!disk.isOff() && random.nextBoolean()) {
            stopAndTruncate();
        }
        disk.cutPower();
        while (true) {
            cuts++;
            SimulatedDisk left =
                    isKill
                            ? disk.afterKill(random.nextLong())
                            : disk.afterPowerCut(random.nextLong());
            disk.giveBack();
            disk = left;
            disk.cutPowerAfter(random.nextInt(3) == 0 ? 1 + random.nextInt(60) : 0);
            try {
                openReplica(disk);
                break;
            } catch (PowerCut cut) {
                trace.say("power cut while opening, operation " + disk.operations());
                isKill = false;
            }
        }
        disk.cutPowerAfter(0);
        boolean isKept = isKill || replicaConfig.flush().mode().flushesFirst(false);
        long end = replica.store().offsets().max();
        trace.say("opened, log ends at " + end);
        Broken.unless(
                end >= (isKept ? Math.max(flushed, reported) : flushed),
                "the log ends at " + end + ", flushed " + flushed + ", reported " + reported);
        Broken.unless(
                replica.store().damage().lostBytes() == 0
                        && replica.store().damage().skippedRanges().isEmpty(),
                "the replica's log has a hole");
        reported = Math.min(reported, end);
        isPrefixOfMaster();
    }

    /** A stop that has no time to flush all queues. Then the replica drops some of what it has not reported. */
    private void stopAndTruncate() throws IOException {
        long end = Math.max(Math.max(reported, confirmedAtOpen), replica.store().offsets().min());
        trace.say("stop, and truncate at " + end);
        flushed = Math.min(flushed, end);
        replica.disk().duringForce(() -> clock.advanceMillis(400));
        try {
            replica.store().close();
            new ClosedStore(replicaConfig, replica.disk()).truncate(end);
        } catch (PowerCut cut) {
            trace.say("power cut in operation " + replica.disk().operations());
        }
    }

    private void isPrefixOfMaster() {
        long end = replica.store().offsets().max();
        Broken.unless(
                end <= master.store().offsets().max(), "the replica has more than its master");
        long at = Math.max(replica.store().offsets().min(), master.store().offsets().min());
        while (at < end) {
            int most = (int) Math.min(1 << 20, end - at);
            try (MappedSlice one = master.store().replicaLog().slice(at, most).orElseThrow();
                    MappedSlice other =
                            replica.store().replicaLog().slice(at, most).orElseThrow()) {
                int differs = one.buffer().mismatch(other.buffer());
                Broken.unless(
                        differs < 0 || differs == Math.min(one.length(), other.length()),
                        "the logs differ at " + (at + differs));
                at += Math.min(one.length(), other.length());
            }
        }
    }

    // ---- the end

    private void finish(StoreDriver driver) throws IOException {
        master.loops().takeTurns(random); // producers go on while the log is flushed
        driver.remembersWhatWasPromised();
        while (replica.store().offsets().max() < master.store().offsets().max()) {
            Broken.unless(receive(false), "the replica lacks the end of the log");
        }
        copyState();
        replica.store().confirmUpTo(Long.MAX_VALUE);
        deletesWhatItsMasterHasDeleted();
        isPrefixOfMaster();
        for (QueueName queue : model.queueNames()) {
            isSame(queue);
        }
        new StoreCheck(model, true, true).check(replica.store());

        replica.store().lead();
        StoreDriver clients =
                new StoreDriver(replica, model, clock, random.split(), replicaConfig, trace)
                        .withLightQueues(seed % 2 != 0);
        replica.disk().createDirectories(CrashScenario.SMALL_FILE.getParent());
        clients.run(60);
        replica.loops().takeTurns(random);
        clients.remembersWhatWasPromised();
        new StoreCheck(model, true, true).check(replica.store());
    }

    /** A topic deletion is forgotten with the last record that it concerns. */
    private void deletesWhatItsMasterHasDeleted() {
        long begin = master.store().offsets().min();
        // With room on its disk it deletes only what has expired by its own setting.
        replica.store()
                .retention()
                .change(
                        CrashScenario.retention(
                                Duration.ZERO,
                                replicaConfig.retention().mostFilesPerRound(),
                                replicaConfig.retention().reserveBytes()));
        for (int i = 0; i < 100; i++) {
            replica.store().retention().followMaster(begin);
            replica.loops().takeTurns(random);
            clock.advanceMillis(100);
        }
        replica.store().retention().change(replicaConfig.retention());
        long own = replica.store().offsets().min();
        Broken.unless(
                own == begin, "the log begins at " + own + ", that of the master at " + begin);
    }

    private void isSame(QueueName queue) {
        StoreView one = StoreView.of(master.store(), queue);
        StoreView other = StoreView.of(replica.store(), queue);
        String where = " " + queue + ", master " + bounds(one) + ", replica " + bounds(other);
        Broken.unless(
                one.messages().size() == other.messages().size()
                        && one.tagsCodes().equals(other.tagsCodes()),
                "a queue of the replica has other entries" + where);
        for (int i = 0; i < one.messages().size(); i++) {
            Broken.unless(
                    one.messages().get(i).isSame(other.messages().get(i)),
                    "a queue of the replica has another message" + where);
        }
        Broken.unless(
                one.messages().isEmpty() || bounds(one).equals(bounds(other)),
                "a queue of the replica has other bounds" + where);
        long next = master.store().nextOffset(queue.topic(), queue.queueId());
        long replicated = replica.store().nextOffset(queue.topic(), queue.queueId());
        Broken.unless(
                next == replicated, "next offset " + next + ", replica " + replicated + where);
    }

    private static String bounds(StoreView view) {
        return view.minOffset() + ".." + view.maxOffset();
    }
}
