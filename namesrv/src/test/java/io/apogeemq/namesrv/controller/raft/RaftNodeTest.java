package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Live
class RaftNodeTest extends RaftGroupFixture {
    @Test
    void aSingleMemberKeepsItsStateOverRestarts() {
        choosePorts(1);
        start("n0");
        assertTrue(commit("a").isSuccess());

        stop("n0");
        start("n0");

        assertEquals(1, confirmedState().groups().size());
    }

    /** Its port opens before the start, and is served by the thread that sends the heartbeats of a node's brokers. */
    @Test
    void aMemberAnswersWithoutWaitingBeforeItsStart() {
        choosePorts(1);
        var config = new RaftConfig("test", "n0", peers, folder, RaftConfig.Start.LISTED);
        try (var loops = new EventLoops("io", 1, EventLoops.Transport.NIO);
                Caller client = Machine.of(loops).client()) {
            waitsOfThisThread(); // loads the classes
            try (var node = new RaftNode(config, client)) {
                long before = waitsOfThisThread();

                List<?> answers = List.of(node.isLeading(), node.isNewcomer(), node.members());

                assertEquals(before, waitsOfThisThread());
                assertEquals(List.of(false, true, peers), answers);
            }
        }
    }

    /** Ratis would only say NON_EXISTENT. Not even root may write to that folder. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aMemberNamesTheFolderOfAnotherUser() throws IOException {
        choosePorts(1);
        Path denied =
                Files.createSymbolicLink(folder.resolve("denied"), Path.of("/proc/sys/kernel"));
        var config = new RaftConfig("test", "n0", peers, denied, RaftConfig.Start.LISTED);
        try (var loops = new EventLoops("io", 1, EventLoops.Transport.NIO);
                Caller client = Machine.of(loops).client()) {
            var refusal = assertThrows(MqException.class, () -> new RaftNode(config, client));

            assertEquals(
                    denied.toString(),
                    assertInstanceOf(AccessDeniedException.class, refusal.getCause()).getFile());
        }
    }

    private static long waitsOfThisThread() {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(Thread.currentThread().getId())
                .getWaitedCount();
    }

    @Test
    void theStateSurvivesLeadersAndALostDirectory() throws Exception {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();

        String first = leaderId();
        stop(first);
        commit("b");

        delete(first);
        start(first);
        commit("c");
        ControllerState expected = confirmedState();
        assertEquals(3, expected.groups().size());
        await().atMost(LONG)
                .untilAsserted(() -> assertEquals(expected, running.get(first).node.state()));

        awaitVoters();
        stop(leaderId());
        commit("d");
        assertEquals(4, confirmedState().groups().size());
    }

    @Test
    void aLeaderHandsOverWhileItStillRuns() {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();
        String first = leaderId();

        await().atMost(LONG)
                .until(
                        () -> {
                            running.get(first).node.handOver(); // gives up on a busy machine
                            return !leaderId().equals(first);
                        });

        assertTrue(commit("b").isSuccess());
    }

    @Test
    void membersFindEachOtherAtNewAddresses() {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();
        stopAll();

        choosePorts(3);
        peers.keySet().forEach(this::start);

        commit("b");
        assertEquals(2, confirmedState().groups().size());
    }

    @Test
    void membersFindEachOtherAfterTheirNamesLedToTheWrongOnes() {
        startThree();
        List<String> addresses = List.copyOf(peers.values());
        for (RaftMember member : running.values()) {
            member.resolve(address -> addresses.get((addresses.indexOf(address) + 1) % 3));
            member.dropConnections();
        }
        await().during(Duration.ofSeconds(1))
                .atMost(LONG)
                .until(() -> running.values().stream().noneMatch(it -> it.node.isLeading()));

        running.values().forEach(it -> it.resolve(address -> address));

        commit("b");
        awaitAgreement();
    }

    @Test
    void aMemberEndsIfAThreadOfRatisHasDied() {
        choosePorts(3);
        start("n0");
        RaftNode node = running.get("n0").node;

        await().atMost(LONG)
                .until(
                        () -> {
                            Thread[] threads = new Thread[64];
                            Arrays.stream(
                                            threads,
                                            0,
                                            node.division().getThreadGroup().enumerate(threads))
                                    .filter(it -> it.getName().contains("FollowerState"))
                                    .forEach(Thread::interrupt);
                            return node.ended().isDone();
                        });

        assertFails("FollowerState", node.ended());
    }

    @Test
    void aMemberThatLostItsDataDoesNotHelpAStaleOneToLead() throws Exception {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();
        stop("n1");
        commit("b"); // n1 does not know it
        stop("n0");
        stop("n2");
        delete("n2");

        start("n1");
        start("n2");
        await().during(Duration.ofSeconds(2))
                .atMost(LONG)
                .until(() -> running.values().stream().noneMatch(it -> it.node.isLeading()));

        start("n0");
        assertEquals(2, confirmedState().groups().size());
    }

    @Test
    void twoEmptyMembersCopyTheOneThatHasData() throws Exception {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        ControllerState expected = confirmedState();
        awaitVoters();
        awaitEverywhere(expected);
        for (String id : List.of("n1", "n2")) {
            stop(id);
            delete(id);
        }
        await().atMost(LONG).until(() -> !running.get("n0").node.isLeading());

        start("n1");
        start("n2");

        assertEquals(expected, confirmedState());
        awaitEverywhere(expected);
    }

    @Test
    void anEmptiedFollowerCatchesUpInAQuietGroup() throws Exception {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();
        awaitEverywhere(confirmedState());
        String follower = leaderId().equals("n0") ? "n1" : "n0";

        stop(follower);
        delete(follower);
        start(follower);

        awaitEverywhere(confirmedState());
    }

    private void awaitEverywhere(ControllerState expected) {
        await().atMost(LONG)
                .untilAsserted(
                        () ->
                                running.values()
                                        .forEach(it -> assertEquals(expected, it.node.state())));
    }

    @Test
    void ratisAsksUsForEachElectionTimeout() throws Exception {
        choosePorts(3);
        start("n0");
        RaftNode node = running.get("n0").node;
        assertEquals("", node.timeoutProblem());

        RatisSettings.useTimeout(node.division(), () -> 70_000);

        var draw = node.division().getClass().getDeclaredMethod("getRandomElectionTimeout");
        draw.setAccessible(true);
        assertTrue(((TimeDuration) draw.invoke(node.division())).toLong(TimeUnit.SECONDS) >= 70);
    }

    @Test
    void aHeartbeatDoesNotCommitTheFirstEntryOfAnotherLeader() {
        choosePorts(3);
        start("n0");
        RaftMember member = running.get("n0");
        var entry =
                LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setMetadataEntry(MetadataProto.getDefaultInstance());
        member.hear(
                "n1",
                AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(1)
                        .setLeaderCommit(-1)
                        .addEntries(entry));

        member.hear(
                "n2", AppendEntriesRequestProto.newBuilder().setLeaderTerm(2).setLeaderCommit(1));

        assertEquals(2, member.node.term());
        assertEquals(1, member.node.division().getRaftLog().getNextIndex());
        assertEquals(-1, member.node.division().getRaftLog().getLastCommittedIndex());
    }

    @Test
    void noPauseIsLongEnoughToCloseRatis() {
        TimeDuration threshold = RaftServerConfigKeys.closeThreshold(RatisSettings.of(folder));

        assertTrue(threshold.compareTo(TimeDuration.valueOf(3650, TimeUnit.DAYS)) > 0);
    }

    @Test
    void aMemberThatIsStuckStillStops() throws Exception {
        choosePorts(1);
        start("n0");
        RaftMember member = leader();
        CompletableFuture<Void> release = member.holdDecisions();
        member.node.submit(new ApplyBrokerId("c", "a", 1, "code"));
        await().atMost(LONG).until(() -> !member.node.state().groups().isEmpty());

        try {
            assertFalse(member.node.close(Duration.ofMillis(200)));
        } finally {
            release.complete(null);
        }
        assertTrue(member.node.close(LONG));
    }
}
