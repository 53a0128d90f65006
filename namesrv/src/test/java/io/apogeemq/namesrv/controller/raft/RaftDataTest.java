package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.namesrv.controller.model.ControllerState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a member makes of damaged, failing and foreign data. */
@Live
class RaftDataTest extends RaftGroupFixture {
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

    /** A node asks for the data of its controller while that starts. */
    @Test
    void aFileThatIsBeingReplacedIsNotReportedAsMissing() throws IOException {
        stoppedSingleMember();
        var config =
                new RaftConfig("test", "n0", peers, folder.resolve("n0"), RaftConfig.Start.JOIN);
        var identity = new GroupIdentity(config, files("current").get(0).getParent());
        var isOver = new AtomicBoolean();
        try (var log = new CapturedLog()) {
            var asking =
                    CompletableFuture.runAsync(
                            () -> {
                                while (!isOver.get()) {
                                    assertTrue(RaftNode.hasData(config));
                                }
                            });
            try {
                for (int i = 0; i < 100; i++) {
                    identity.save();
                }
            } finally {
                isOver.set(true);
            }
            asking.join();

            assertEquals(List.of(), log.warnings());
        }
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
}
