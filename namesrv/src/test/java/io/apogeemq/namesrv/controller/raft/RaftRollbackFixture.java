package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.namesrv.controller.model.ControllerState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;

/** A group of three members whose disks can be copied and rolled back. */
abstract class RaftRollbackFixture extends RaftGroupFixture {
    static final List<String> PAIR = List.of("n0", "n1");

    @BeforeEach
    void found() {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitOneState();
    }

    ControllerState write(String prefix, int restarts, int commands) {
        for (int i = 0; i < restarts; i++) {
            confirmedState();
            restartAll();
        }
        for (int i = 0; i < commands; i++) {
            commit(prefix + i);
        }
        return awaitOneState();
    }

    void restartAll() {
        List<String> ids = List.copyOf(running.keySet());
        stopAll();
        ids.forEach(this::start);
    }

    /** Each copy has one command more than the one before it. */
    void copyAtThreeMoments() throws IOException {
        for (String id : peers.keySet()) {
            commit("before-" + id);
            awaitOneState();
            stop(id);
            copy(id, "old-" + id);
            start(id);
        }
    }

    void stopAndCopyThePair() throws IOException {
        stopAll();
        for (String id : PAIR) {
            copy(id, "old-" + id);
        }
    }

    void stopAndRollBackThePair() throws IOException {
        stopAll();
        for (String id : PAIR) {
            rollBack(id, "old-" + id);
        }
    }

    /** Meanwhile it starts members that have ended, as a node does. */
    ControllerState awaitOneState() {
        return await().atMost(LONG)
                .pollInSameThread()
                .until(
                        () -> {
                            for (String id : List.copyOf(running.keySet())) {
                                if (running.get(id).node.ended().isDone()) {
                                    stop(id);
                                    start(id);
                                }
                            }
                            return running.values().stream().map(it -> it.node).toList();
                        },
                        nodes ->
                                nodes.stream().anyMatch(RaftNode::isLeading)
                                        && nodes.stream().noneMatch(RaftNode::isNewcomer)
                                        && nodes.stream().map(RaftNode::state).distinct().count()
                                                == 1)
                .get(0)
                .state();
    }

    void assertGoesOnWithout(String id) {
        stop(id);
        commit("last");
        assertTrue(awaitOneState().group("last").isPresent());
    }

    List<String> membersThatGaveUp() {
        return peers.keySet().stream()
                .filter(id -> Files.exists(folder.resolve(id).resolve("diverged")))
                .toList();
    }

    void assertKeepsItsOldData(String id, String brokerName) throws IOException {
        StringBuilder snapshots = new StringBuilder();
        try (Stream<Path> files = Files.walk(folder.resolve(id).resolve("diverged"))) {
            for (Path file :
                    files.filter(it -> it.toString().matches(".*snapshot[.0-9_]+")).toList()) {
                snapshots.append(Files.readString(file));
            }
        }
        assertTrue(snapshots.toString().contains(brokerName), snapshots::toString);
    }
}
