package io.apogeemq.namesrv.controller.raft;

import static io.apogeemq.common.Deadlines.awaitServers;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Deadlines;
import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Members of one Raft group, on real ports and files. */
abstract class RaftGroupFixture {
    static final Duration LONG = Deadlines.PATIENCE;

    @TempDir Path folder;
    final SortedMap<String, String> peers = new TreeMap<>();
    final SortedMap<String, RaftMember> running = new TreeMap<>();

    @AfterEach
    void stopAll() {
        // Together, because Ratis waits for up to a second in each.
        running.values().stream()
                .map(it -> CompletableFuture.runAsync(it::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
        running.clear();
    }

    static void assertFails(String text, CompletableFuture<?> result) {
        assertMentions(
                text,
                assertThrows(ExecutionException.class, () -> result.get(60, TimeUnit.SECONDS)));
    }

    static void assertMentions(String text, Exception e) {
        assertTrue(e.getMessage().contains(text), e.getMessage());
    }

    /** Waits until every running member has caught up and may vote. */
    void awaitVoters() {
        awaitServers()
                .until(
                        () ->
                                running.keySet().stream()
                                        .noneMatch(
                                                id ->
                                                        Files.exists(
                                                                folder.resolve(id)
                                                                        .resolve("newcomer"))));
    }

    void delete(String id) throws IOException {
        try (Stream<Path> files = Files.walk(folder.resolve(id))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    void rollBack(String id, String copy) throws IOException {
        delete(id);
        copy(copy, id);
    }

    void copy(String from, String to) throws IOException {
        Path source = folder.resolve(from);
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(to).resolve(source.relativize(file)));
            }
        }
    }

    void choosePorts(int members) {
        for (int i = 0; i < members; i++) {
            peers.put("n" + i, "127.0.0.1:" + TestPorts.next());
        }
    }

    void start(String id) {
        start(id, RaftConfig.Start.LISTED);
    }

    void start(String id, RaftConfig.Start how) {
        running.put(id, new RaftMember(new RaftConfig("test", id, peers, folder.resolve(id), how)));
    }

    void stop(String id) {
        running.remove(id).close();
    }

    String leaderId() {
        return awaitServers()
                .until(
                        () ->
                                running.entrySet().stream()
                                        .filter(it -> it.getValue().node.isLeading())
                                        .map(it -> it.getKey())
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    RaftMember leader() {
        return running.get(leaderId());
    }

    /** The state, as the leader knows it; asks again while leaders change. */
    ControllerState confirmedState() {
        return awaitServers()
                .ignoreException(ExecutionException.class)
                .until(() -> leader().node.confirmedState().get(), state -> true);
    }

    /** Creates a broker group; tries again while leaders change. */
    Answer commit(String brokerName) {
        return await().atMost(LONG)
                .ignoreExceptionsMatching(
                        it -> it instanceof ExecutionException || it instanceof TimeoutException)
                .until(
                        () ->
                                leader().node
                                        .submit(new ApplyBrokerId("c", brokerName, 1, "code"))
                                        .get(5, TimeUnit.SECONDS),
                        Answer::isSuccess);
    }

    void startThree() {
        choosePorts(3);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();
    }

    /** Waits until all running members name one leader and have its state. */
    void awaitAgreement() {
        await().atMost(LONG)
                .untilAsserted(
                        () -> {
                            String leader = leaderId();
                            for (RaftMember member : running.values()) {
                                assertEquals(Optional.of(leader), member.node.leaderId());
                                assertEquals(running.get(leader).node.state(), member.node.state());
                            }
                        });
    }

    ControllerState stoppedSingleMember() {
        choosePorts(1);
        start("n0");
        commit("a");
        ControllerState state = confirmedState();
        stop("n0");
        return state;
    }

    /** Repeats a change that is refused for another reason, such as a member that is slow to answer. */
    static void awaitRefusal(String text, Supplier<CompletableFuture<?>> change) {
        await().atMost(LONG).untilAsserted(() -> assertFails(text, change.get()));
    }
}
