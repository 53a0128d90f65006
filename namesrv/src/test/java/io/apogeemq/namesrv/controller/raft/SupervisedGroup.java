package io.apogeemq.namesrv.controller.raft;

import static io.apogeemq.namesrv.controller.raft.RaftConfig.Start.FOUND;
import static io.apogeemq.namesrv.controller.raft.RaftConfig.Start.JOIN;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.namesrv.controller.model.ControllerState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** A group that is restarted and changed as nodes do it. It notes all commits and leaders for the checks. */
abstract class SupervisedGroup extends RaftGroupFixture {
    final SortedMap<String, String> wanted = new TreeMap<>();

    /** Whether more disks may be hit than the group is meant to outlast. */
    boolean mayLoseDecisions;

    private final Set<String> committed = ConcurrentHashMap.newKeySet();
    private final Set<String> missed = ConcurrentHashMap.newKeySet();
    private final List<Set<Map.Entry<Long, String>>> leaders = new ArrayList<>();
    private CompletableFuture<Void> change = CompletableFuture.completedFuture(null);
    private int nextCommand;

    /** Lists the old and the {@link #wanted} members until the change is done. */
    void beginChange() {
        peers.putAll(wanted);
        running.values().forEach(it -> it.node.useAddresses(peers));
        wanted.keySet().forEach(this::tryStart);
        change = CompletableFuture.failedFuture(new IllegalStateException("not asked yet"));
    }

    boolean isChangeDone() {
        return change.isDone() && !change.isCompletedExceptionally();
    }

    void work() {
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
                if (!mayLoseDecisions) {
                    node.ended().join(); // no other fault is a reason to fail
                }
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

    void healAll() {
        for (RaftMember member : running.values()) {
            member.cutOff(false);
            member.lose(to -> false, to -> false);
            member.delayCalls(() -> 0);
            member.delayFlushes(0);
        }
        peers.keySet().forEach(this::tryStart);
    }

    /** Heals the group, and waits until all wanted members vote and have one state with a new decision. */
    void settle() {
        healAll();
        String last = "b" + nextCommand++;
        await().atMost(LONG).pollInSameThread().untilAsserted(() -> assertSettled(last));
    }

    private void assertSettled(String last) {
        peers.keySet().forEach(this::tryStart);
        supervise();
        if (mayLoseDecisions) { // they wait half a minute for a member with decisions that are gone
            running.values().forEach(it -> it.skip(Duration.ofMillis(500)));
        }
        assertTrue(isChangeDone() && running.keySet().equals(wanted.keySet()), this::describe);
        String leaderId =
                running.keySet().stream()
                        .filter(it -> running.get(it).node.isLeading())
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no leader: " + describe()));
        RaftNode leader = running.get(leaderId).node;
        if (leader.state().group(last).isEmpty()) {
            leader.submit(new ApplyBrokerId("c", last, 1, "code"));
        }
        for (RaftMember member : running.values()) {
            RaftNode node = member.node;
            assertTrue(
                    node.leaderId().equals(Optional.of(leaderId))
                            && !node.isNewcomer()
                            && !node.ended().isDone()
                            && node.members().equals(wanted)
                            && node.division().getRaftConf().getLogEntryIndex()
                                    == leader.division().getRaftConf().getLogEntryIndex()
                            && node.state().group(last).isPresent()
                            && node.state().equals(leader.state()),
                    this::describe);
        }
    }

    private String describe() {
        var text = new StringBuilder("wanted=" + wanted.keySet() + " change=" + change);
        for (RaftMember member : running.values()) {
            RaftNode node = member.node;
            text.append(
                    "%nnewcomer=%s decisions=%d %s"
                            .formatted(
                                    node.isNewcomer(),
                                    node.state().groups().size(),
                                    node.division()));
        }
        return text.toString();
    }

    void assertNothingIsLost() {
        check(Set.copyOf(committed), confirmedState());
        assertEquals(Set.of(), missed, "committed, but missing in a later confirmed state");
    }

    void assertOneLeaderInEachTerm() {
        Map<Long, String> byTerm = new HashMap<>();
        for (var leader : leaders.stream().flatMap(Set::stream).toList()) {
            byTerm.putIfAbsent(leader.getKey(), leader.getValue());
            assertEquals(byTerm.get(leader.getKey()), leader.getValue(), "term " + leader.getKey());
        }
    }

    boolean hasData(String id) {
        return RaftNode.hasData(new RaftConfig("test", id, peers, folder.resolve(id), JOIN));
    }

    void tryStart(String id) {
        try {
            if (!running.containsKey(id)) {
                start(id, peers.keySet().stream().anyMatch(this::hasData) ? JOIN : FOUND);
                leaders.add(running.get(id).leaders);
            }
        } catch (MqException e) {
            assertMentions("has no data", e);
        }
    }
}
