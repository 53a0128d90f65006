package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Real members meet random faults, restarts, changes of members, and emptied or rolled-back disks. At first a disk is hit only when the
 * group must outlast that. Then any disks are hit, and the members must still come to agree.
 *
 * <p>A seed fixes the faults, but not the timing. {@code -Draft.seeds=50} plays more, beginning at {@code -Dseed}.
 */
@Live
@GateOnly
@Execution(ExecutionMode.CONCURRENT) // only if JUnit's parallel execution is switched on
class RaftRandomFaultsTest extends SupervisedGroup {
    private static final int STEPS = 36;
    private static final int STEPS_WITH_LOSS = 12;

    private enum Fault {
        HEAL,
        STOP,
        RESTART,
        CUT_OFF,
        LOSE_LINK,
        LOSE_SOME,
        SLOW_CALLS,
        SLOW_DISK,
        HAND_OVER,
        CHANGE_MEMBERS,
        EMPTY_DISK,
        ROLL_BACK_DISK
    }

    private final Map<String, List<String>> copies = new HashMap<>(); // folders by member
    private long seed;
    private Random random;
    private int nextId;
    private int nextCopy;

    static LongStream seeds() {
        return LongStream.range(
                TestSeed.get(), TestSeed.get() + Integer.getInteger("raft.seeds", 3));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void eachTermHasOneLeaderAndNothingCommittedIsLost(long chosen) throws IOException {
        seed = chosen;
        random = new Random(seed);
        wantAtLeast(3);
        settle();

        play(STEPS);
        assertNothingIsLost();
        assertOneLeaderInEachTerm();

        wantAtLeast(3);
        settle();
        mayLoseDecisions = true;
        play(STEPS_WITH_LOSS);
        System.out.println("seed=" + seed + " passed");
    }

    private void play(int steps) throws IOException {
        // If most disks went back to before a change, only the plan of nodes could mend that.
        copies.clear();
        stopAll();
        for (String id : peers.keySet()) {
            keepCopy(id);
        }
        settle();
        for (int step = 0; step < steps; step++) {
            System.out.println("seed=" + seed + " step=" + step + " " + playFault());
            var turns = new AtomicInteger(1 + random.nextInt(10));
            await().atMost(LONG)
                    .pollInSameThread()
                    .until(
                            () -> {
                                work();
                                return turns.decrementAndGet() == 0;
                            });
        }
        settle();
    }

    private Fault chooseFault(Random dice) {
        Fault fault = dice.nextInt(5) == 0 ? Fault.HEAL : pick(dice, List.of(Fault.values()));
        return mayLoseDecisions && (fault == Fault.CHANGE_MEMBERS || dice.nextInt(3) == 0)
                ? pick(dice, List.of(Fault.EMPTY_DISK, Fault.ROLL_BACK_DISK))
                : fault;
    }

    private String playFault() throws IOException {
        var dice = new Random(random.nextLong()); // so timing can't shift the later steps
        Fault fault = chooseFault(dice);
        if (fault == Fault.HEAL || running.isEmpty()) {
            healAll();
            return Fault.HEAL.name();
        }
        if (fault == Fault.ROLL_BACK_DISK && !mayLoseDecisions) {
            settle(); // among other faults, the group hardly ever has to outlast it
        }
        boolean hitsLeader = dice.nextBoolean();
        String id =
                running.keySet().stream()
                        .filter(it -> hitsLeader && running.get(it).node.isLeading())
                        .findFirst()
                        .orElse(pick(dice, running.keySet()));
        RaftMember member = running.get(id);
        switch (fault) {
            case STOP -> stopAndCopy(id);
            case RESTART -> {
                stopAndCopy(id);
                tryStart(id);
            }
            case CUT_OFF -> member.cutOff(true);
            case LOSE_LINK ->
                    member.lose(
                            pick(dice, peers.values())::equals, pick(dice, peers.values())::equals);
            case LOSE_SOME -> member.lose(to -> dice.nextInt(3) == 0, to -> dice.nextInt(3) == 0);
            case SLOW_CALLS ->
                    member.delayCalls(() -> dice.nextInt(8) == 0 ? dice.nextInt(2_000) : 0);
            case SLOW_DISK -> member.delayFlushes(dice.nextInt(4_000));
            case HAND_OVER -> member.node.handOver();
            case CHANGE_MEMBERS -> planChange(dice);
            default -> {
                if (!hitDisk(id, fault, dice)) {
                    fault = Fault.RESTART;
                }
            }
        }
        return fault + " " + id + " wanted=" + wanted.keySet();
    }

    /** On a copy from a time when it was alone, a member would lead beside the group. */
    private void stopAndCopy(String id) throws IOException {
        RaftServer.Division stopped = running.get(id).node.division();
        stop(id);
        if (stopped.getRaftConf().getCurrentPeers().size() >= 3) {
            keepCopy(id);
        }
    }

    private void keepCopy(String id) throws IOException {
        String name = "copy" + nextCopy++;
        copy(id, name);
        copies.computeIfAbsent(id, any -> new ArrayList<>()).add(name);
    }

    /** Returns false if it has only restarted the member. */
    private boolean hitDisk(String id, Fault fault, Random dice) throws IOException {
        RaftServer.Division stopped = running.get(id).node.division();
        stop(id);
        boolean isHit =
                (fault == Fault.EMPTY_DISK || copies.containsKey(id))
                        && (mayLoseDecisions || mustOutlast(fault, stopped));
        if (isHit && fault == Fault.EMPTY_DISK) {
            delete(id);
        } else if (isHit) {
            rollBack(id, pick(dice, copies.get(id)));
        }
        tryStart(id);
        return isHit;
    }

    /**
     * An emptied member may have been needed for a majority, but must not meet a leader that was replaced. A rolled-back one
     * can't know what it has lost, so the others must have its entries and be done with its election.
     */
    private boolean mustOutlast(Fault fault, RaftServer.Division stopped) {
        List<String> others = new ArrayList<>(wanted.keySet());
        others.remove(stopped.getId().toString());
        if (!isChangeDone()
                || !peers.equals(wanted)
                || others.size() < 2
                || !others.stream().allMatch(this::hasData)) {
            return false;
        }
        long term = stopped.getInfo().getCurrentTerm();
        long flushed = stopped.getRaftLog().getFlushIndex();
        var infos = running.values().stream().map(it -> it.node.division().getInfo());
        return fault == Fault.EMPTY_DISK
                ? infos.noneMatch(it -> it.isLeader() && it.getCurrentTerm() < term)
                : running.keySet().containsAll(others)
                        && infos.allMatch(
                                it ->
                                        it.getCurrentTerm() >= term
                                                && it.getLeaderId() != null
                                                && it.getLastAppliedIndex() >= flushed);
    }

    /** One change at a time, as in the plan of nodes. */
    private void planChange(Random dice) {
        if (!isChangeDone()) {
            return;
        }
        int size = pick(dice, List.of(1, 3, 3, 3, 5));
        int kept = Math.max(0, size - 1 - dice.nextInt(2));
        while (wanted.size() > kept) {
            wanted.remove(pick(dice, wanted.keySet()));
        }
        wantAtLeast(size);
    }

    /** Ids name the seed, since seeds that run side by side share the log. */
    private void wantAtLeast(int size) {
        while (wanted.size() < size) {
            wanted.put("s" + seed + "n" + nextId++, "127.0.0.1:" + TestPorts.next());
        }
        beginChange();
    }

    private static <T> T pick(Random dice, Collection<T> choices) {
        return List.copyOf(choices).get(dice.nextInt(choices.size()));
    }
}
