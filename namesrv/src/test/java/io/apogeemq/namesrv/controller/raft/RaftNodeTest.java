package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftNodeTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir private Path folder;
    private final SortedMap<String, String> peers = new TreeMap<>();
    private final SortedMap<String, RaftMember> running = new TreeMap<>();

    @AfterEach
    void stopAll() {
        running.values().forEach(RaftMember::close);
    }

    @Test
    void aSingleMemberKeepsItsStateOverRestarts() {
        choosePorts(1);
        start("n0");
        assertTrue(commit("a").isSuccess());

        stop("n0");
        start("n0");

        assertEquals(1, confirmedState().groups().size());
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
    void membersFindEachOtherAtNewAddresses() {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();
        peers.keySet().forEach(this::stop);

        choosePorts(3);
        peers.keySet().forEach(this::start);

        commit("b");
        assertEquals(2, confirmedState().groups().size());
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
    void noPauseIsLongEnoughToCloseRatis() {
        TimeDuration threshold = RaftServerConfigKeys.closeThreshold(RatisSettings.of(folder));

        assertTrue(threshold.compareTo(TimeDuration.valueOf(3650, TimeUnit.DAYS)) > 0);
    }

    @Test
    void aDamagedSnapshotIsReplacedByTheLogOrStopsTheStart() throws IOException {
        ControllerState expected = stoppedSingleMember();
        damageSnapshots();

        start("n0");
        assertEquals(expected, confirmedState());

        stop("n0");
        damageSnapshots();
        for (Path segment : files("log_0-.*")) { // unless Ratis has purged it
            Files.delete(segment);
        }
        assertMentions("wrong checksum", assertThrows(MqException.class, () -> start("n0")));
        for (Path snapshot : files("snapshot.*")) {
            Files.delete(snapshot);
        }
        assertMentions("is missing", assertThrows(MqException.class, () -> start("n0")));
    }

    @Test
    void aCrashDuringTheFirstSnapshotLosesNothing() throws IOException {
        ControllerState expected = stoppedSingleMember();
        Files.delete(files(".*md5").get(0));
        Files.writeString(files("snapshot.*").get(0), "{");

        start("n0");

        assertEquals(expected, confirmedState());
    }

    @Test
    void aMemberEndsWhenItsLogCannotBeWritten() throws IOException {
        choosePorts(1);
        start("n0");
        commit("a");
        RaftNode node = leader().node;
        Path segment = files("log_inprogress_0").get(0);
        for (int i = 1; i < 50; i++) { // wherever the next segment begins
            Files.createSymbolicLink(
                    segment.resolveSibling("log_inprogress_" + i), folder.resolve("no/such"));
        }

        for (int i = 0; i < 6; i++) {
            node.submit(new ApplyBrokerId("c", "a", 1, "x".repeat(900_000)));
        }

        assertFails("log can't be written", node.ended());
        assertFalse(node.isLeading());
    }

    @Test
    void settingsThatContradictTheDataAreRefused() throws IOException {
        ControllerState expected = stoppedSingleMember();
        choosePorts(3);

        assertRefusedStart("addController", "test", "n0");
        assertRefusedStart("controllerDLegerSelfId", "test", "n1");
        assertRefusedStart("controllerDLegerGroup", "other", "n0");
        for (Path identity : files("group.json.*")) { // older releases have none
            Files.delete(identity);
        }
        assertRefusedStart("addController", "test", "n0");

        // The other two found a group, whose leader calls n0.
        start("n1");
        start("n2");
        commit("b");
        awaitVoters();
        stop("n1");
        stop("n2");
        start("n1");
        start("n2");
        commit("c"); // in a later term than n0 knows
        String rival = peers.get("n1");
        peers.tailMap("n1").clear();
        start("n0");
        RaftNode old = running.get("n0").node;
        await().atMost(LONG).until(old::isLeading);
        awaitRefusal("data of another group", () -> old.addMember("n1", rival));
        assertEquals(expected, old.state());
    }

    @Test
    void aGroupChangesOnlyInWaysThatLeaveAMajority() throws Exception {
        ControllerState expected = stoppedSingleMember(); // so there is a snapshot to install
        start("n0");
        RaftNode first = leader().node;
        peers.put("n1", "127.0.0.1:" + TestPorts.next());
        peers.put("n2", "127.0.0.1:" + TestPorts.next());
        assertFails("last controller", first.removeMember("n0"));
        assertFails("none of the controllers", first.removeMember("n1"));
        assertFails("start it first", first.addMember("n1", peers.get("n1")));
        start("n1");
        start("n2");
        awaitRefusal("is controller 'n2'", () -> first.addMember("n1", peers.get("n2")));
        assertFails("choose another id", first.addMember("n0", peers.get("n2")));

        for (String id : List.of("n1", "n2")) {
            await().atMost(LONG)
                    .ignoreException(ExecutionException.class)
                    .untilAsserted(() -> leader().node.addMember(id, peers.get(id)).get());
        }
        awaitVoters();
        stop("n0");
        assertEquals(expected, confirmedState());
        awaitRefusal("no majority", () -> leader().node.removeMember("n1"));

        await().atMost(LONG)
                .until(
                        () -> {
                            RaftNode node = leader().node;
                            return !node.removeMember("n0")
                                    .handle((done, failure) -> node.members())
                                    .get()
                                    .containsKey("n0");
                        });
        start("n0");
        running.get("n0").node.ended().get(60, TimeUnit.SECONDS);

        RaftNode last = leader().node;
        stop(last.equals(running.get("n1").node) ? "n2" : "n1");
        assertFails("not the leader", last.confirmedState());
    }

    @Test
    void aLeaderThatRemovesItselfAnswersTheCommandsThatComeMeanwhile() throws Exception {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();
        String id = leaderId();
        RaftNode leaving = running.get(id).node;
        FutureTask<Void> commands =
                new FutureTask<>(
                        () -> {
                            while (!leaving.ended().isDone()) {
                                leaving.submit(new ApplyBrokerId("c", "a", 1, "code"));
                                LockSupport.parkNanos(1_000_000);
                            }
                        },
                        null);
        Thread thread = new Thread(commands, "commands");
        thread.setDaemon(true);
        thread.start();

        await().atMost(LONG)
                .ignoreException(ExecutionException.class)
                .until(
                        () -> {
                            if (leader().node.members().containsKey(id)) {
                                leader().node.removeMember(id).get();
                            }
                            return leaving.ended().isDone();
                        });

        commands.get(LONG.toSeconds(), TimeUnit.SECONDS);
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

    private ControllerState stoppedSingleMember() {
        choosePorts(1);
        start("n0");
        commit("a");
        ControllerState state = confirmedState();
        stop("n0");
        return state;
    }

    /** Leaves them valid JSON. */
    private void damageSnapshots() throws IOException {
        List<Path> snapshots = files("snapshot[.0-9_]+");
        assertFalse(snapshots.isEmpty());
        for (Path file : snapshots) {
            Files.writeString(file, Files.readString(file).replace("\"code\"", "\"coda\""));
        }
    }

    private List<Path> files(String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve("n0"))) {
            return files.filter(file -> file.getFileName().toString().matches(pattern)).toList();
        }
    }

    private void assertRefusedStart(String text, String group, String id) {
        RaftConfig config = new RaftConfig(group, id, peers, folder.resolve("n0"));
        assertMentions(
                text, assertThrows(ConfigException.class, () -> new RaftMember(config).close()));
    }

    /** Repeats a change that is refused for another reason, such as a member that is slow to answer. */
    private static void awaitRefusal(String text, Supplier<CompletableFuture<?>> change) {
        await().atMost(LONG).untilAsserted(() -> assertFails(text, change.get()));
    }

    private static void assertFails(String text, CompletableFuture<?> result) {
        assertMentions(
                text,
                assertThrows(ExecutionException.class, () -> result.get(60, TimeUnit.SECONDS)));
    }

    private static void assertMentions(String text, Exception e) {
        assertTrue(e.getMessage().contains(text), e.getMessage());
    }

    /** Waits until every running member has caught up and may vote. */
    private void awaitVoters() {
        await().atMost(LONG)
                .until(
                        () ->
                                running.keySet().stream()
                                        .noneMatch(
                                                id ->
                                                        Files.exists(
                                                                folder.resolve(id)
                                                                        .resolve("newcomer"))));
    }

    private void delete(String id) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(id))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void choosePorts(int members) {
        for (int i = 0; i < members; i++) {
            peers.put("n" + i, "127.0.0.1:" + TestPorts.next());
        }
    }

    private void start(String id) {
        running.put(id, new RaftMember(new RaftConfig("test", id, peers, folder.resolve(id))));
    }

    private void stop(String id) {
        running.remove(id).close();
    }

    private String leaderId() {
        return await().atMost(LONG)
                .until(
                        () ->
                                running.entrySet().stream()
                                        .filter(it -> it.getValue().node.isLeading())
                                        .map(it -> it.getKey())
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private RaftMember leader() {
        return running.get(leaderId());
    }

    /** The state, as the leader knows it; asks again while leaders change. */
    private ControllerState confirmedState() {
        return await().atMost(LONG)
                .ignoreException(ExecutionException.class)
                .until(() -> leader().node.confirmedState().get(), state -> true);
    }

    /** Creates a broker group; tries again while leaders change. */
    private Answer commit(String brokerName) {
        return await().atMost(LONG)
                .ignoreException(ExecutionException.class)
                .ignoreException(TimeoutException.class)
                .until(
                        () ->
                                leader().node
                                        .submit(new ApplyBrokerId("c", brokerName, 1, "code"))
                                        .get(5, TimeUnit.SECONDS),
                        Answer::isSuccess);
    }
}
