package io.apogeemq.namesrv.controller.raft;

import static io.apogeemq.namesrv.controller.raft.RaftConfig.Start.JOIN;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.server.TestPorts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Real members meet random faults, restarts and changes of members. A seed fixes the faults, but not the timing.
 * {@code -Draft.seeds=50} plays more, beginning at {@code -Dseed}.
 */
@Live
@GateOnly
class RaftRandomFaultsTest extends RaftGroupFixture {
    private static final int STEPS = 30;

    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final Set<String> missed = ConcurrentHashMap.newKeySet();
    private final List<Set<Map.Entry<Long, String>>> leaders = new ArrayList<>();
    private final SortedMap<String, String> wanted = new TreeMap<>();
    private CompletableFuture<Void> change = CompletableFuture.completedFuture(null);
    private Random random;
    private int nextId = 3;
    private int nextCommand;

    static LongStream seeds() {
        return LongStream.range(
                TestSeed.get(), TestSeed.get() + Integer.getInteger("raft.seeds", 3));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void eachTermHasOneLeaderAndNothingCommittedIsLost(long seed) {
        random = new Random(seed);
        startThree();
        wanted.putAll(peers);

        for (int step = 0; step < STEPS; step++) {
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
        running.values().forEach(RaftRandomFaultsTest::heal);
        await().atMost(LONG).pollInSameThread().untilAsserted(this::assertSettled);

        commit("last");
        awaitAgreement();
        awaitVoters();
        check(Set.copyOf(committed), confirmedState());
        assertEquals(Set.of(), missed, "committed, but missing in a later confirmed state");
        running.values().forEach(it -> leaders.add(it.leaders));
        Map<Long, String> byTerm = new HashMap<>();
        for (var leader : leaders.stream().flatMap(Set::stream).toList()) {
            byTerm.putIfAbsent(leader.getKey(), leader.getValue());
            assertEquals(byTerm.get(leader.getKey()), leader.getValue(), "term " + leader.getKey());
        }
        System.out.println(
                "seed="
                        + seed
                        + " committed="
                        + committed.size()
                        + " terms="
                        + byTerm.size()
                        + " members="
                        + wanted.keySet());
    }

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
        CHANGE_MEMBERS
    }

    private String playFault() {
        var dice = new Random(random.nextLong()); // so timing can't shift the later steps
        Fault fault = dice.nextInt(5) == 0 ? Fault.HEAL : pick(dice, List.of(Fault.values()));
        if (fault == Fault.HEAL || running.isEmpty()) {
            running.values().forEach(RaftRandomFaultsTest::heal);
            peers.keySet().forEach(this::tryStart);
            return Fault.HEAL.name();
        }
        boolean hitsLeader = dice.nextBoolean();
        String id =
                running.keySet().stream()
                        .filter(it -> hitsLeader && running.get(it).node.isLeading())
                        .findFirst()
                        .orElse(pick(dice, running.keySet()));
        RaftMember member = running.get(id);
        switch (fault) {
            case STOP -> stop(id);
            case RESTART -> {
                stop(id);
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
            default -> planChange(dice);
        }
        return fault + " " + id + " wanted=" + wanted.keySet();
    }

    private static void heal(RaftMember member) {
        member.cutOff(false);
        member.lose(to -> false, to -> false);
        member.delayCalls(() -> 0);
        member.delayFlushes(0);
    }

    /** As the plan of nodes does it: one change at a time, with the old and the new members listed. */
    private void planChange(Random dice) {
        if (!isChangeDone()) {
            return;
        }
        int size = pick(dice, List.of(1, 3, 3, 3, 5));
        int kept = Math.max(0, size - 1 - dice.nextInt(2));
        while (wanted.size() > kept) {
            wanted.remove(pick(dice, wanted.keySet()));
        }
        while (wanted.size() < size) {
            wanted.put("n" + nextId++, "127.0.0.1:" + TestPorts.next());
        }
        peers.putAll(wanted);
        running.values().forEach(it -> it.node.useAddresses(peers));
        wanted.keySet().forEach(this::tryStart);
        change = CompletableFuture.failedFuture(new IllegalStateException("not asked yet"));
    }

    private boolean isChangeDone() {
        return change.isDone() && !change.isCompletedExceptionally();
    }

    private void work() {
        supervise();
        for (RaftMember member : running.values()) {
            if (member.node.isLeading()) {
                String name = "b" + nextCommand++;
                Set<String> before = Set.copyOf(committed);
                member.node.confirmedState().thenAccept(state -> check(before, state));
                CompletableFuture.completedFuture(new ApplyBrokerId("c", name, 1, "code"))
                        .thenComposeAsync(member.node::submit)
                        .thenRun(() -> committed.add(name));
            }
        }
    }

    private void check(Set<String> names, ControllerState state) {
        names.stream().filter(it -> state.group(it).isEmpty()).forEach(missed::add);
    }

    /** Repeats the change until it is confirmed, and only then switches the former members off. */
    private void supervise() {
        if (isChangeDone()) {
            peers.keySet().retainAll(wanted.keySet());
        }
        for (String id : List.copyOf(running.keySet())) {
            RaftNode node = running.get(id).node;
            if (!peers.containsKey(id)) {
                stop(id);
            } else if (node.ended().isDone()) {
                node.ended().join(); // none of these faults is a reason to fail
                stop(id);
                tryStart(id);
            } else if (change.isCompletedExceptionally() && node.isLeading()) {
                change =
                        CompletableFuture.completedFuture(Map.copyOf(wanted))
                                .thenComposeAsync(node::setMembers)
                                .orTimeout(20, TimeUnit.SECONDS);
            }
        }
    }

    private void assertSettled() {
        peers.keySet().forEach(this::tryStart);
        supervise();
        assertTrue(
                isChangeDone() && running.keySet().equals(wanted.keySet()),
                () ->
                        change
                                + " "
                                + running.values().stream().map(it -> it.node.division()).toList());
    }

    private void tryStart(String id) {
        try {
            if (!running.containsKey(id)) {
                start(id, JOIN);
            }
        } catch (MqException e) {
            assertMentions("has no data", e);
        }
    }

    @Override
    void stop(String id) {
        leaders.add(running.get(id).leaders);
        super.stop(id);
    }

    private static <T> T pick(Random dice, Collection<T> choices) {
        return List.copyOf(choices).get(dice.nextInt(choices.size()));
    }
}
