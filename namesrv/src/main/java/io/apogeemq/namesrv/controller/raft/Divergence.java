package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;

/**
 * Makes a follower give up its data if it has committed entries that the leader lacks. That happens
 * only after most members have lost entries with their disks. Ratis would stop, refuse the leader
 * for ever, or keep another state.
 *
 * <p>The follower asks each leader before Ratis sees its calls, and again every two seconds. If they
 * differ, it ends, and its next start moves the data into {@code diverged/}.
 *
 * <p>Threads: safe for any thread.
 */
final class Divergence {
    /** The folder for such data. A file of this name in the data says that it is to be moved. */
    private static final String NAME = "diverged";

    private static final long REPEAT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long WAIT_MILLIS = 200; // less than the shortest election timeout
    private static final long SILENCE_NANOS = Duration.ofMillis(300).toNanos(); // two heartbeats
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final Path data;
    private final GroupStateMachine machine;
    private final Supplier<RaftServer.Division> division;
    private final Supplier<CompletableFuture<?>> proofOfLeading;
    private final Consumer<String> end;

    private volatile boolean hasGivenUp;
    private String leader = ""; // guarded by this; its id and term
    private long askedNanos; // guarded by this
    private long calledNanos; // guarded by this
    private CompletableFuture<Void> first =
            DONE; // guarded by this; of the questions to that leader
    private CompletableFuture<Void> latest = DONE; // guarded by this

    /** @param data Ratis' directory of the group */
    Divergence(
            Path data,
            GroupStateMachine machine,
            Supplier<RaftServer.Division> division,
            Supplier<CompletableFuture<?>> proofOfLeading,
            Consumer<String> end) {
        this.data = data;
        this.machine = machine;
        this.division = division;
        this.proofOfLeading = proofOfLeading;
        this.end = end;
    }

    /** Also true for the data of a member that the plan of a node has dropped. */
    static boolean isGivenUp(RaftConfig config, Path data) {
        return Files.exists(data.resolve(NAME))
                || (Files.exists(data) && GroupIdentity.isOfFormerMember(config));
    }

    /** Moves data that was given up out of the way. Call it before the data is opened. */
    static void setAside(RaftConfig config, Path data) throws IOException {
        if (!isGivenUp(config, data)) {
            return;
        }
        if (config.peers().size() == 1) { // it would found a group of its own
            throw new IOException(
                    "it must copy the data of the other controllers, so list them in controllerDLegerPeers");
        }
        String why = Files.exists(data.resolve(NAME)) ? NAME : "removed";
        Path folder = Files.createDirectories(config.directory().resolve(why));
        Path kept = Files.createTempDirectory(folder, System.currentTimeMillis() + "-");
        Files.deleteIfExists(Files.move(data, kept.resolve(data.getFileName())).resolve(NAME));
    }

    /**
     * Whether Ratis may see a call of this leader. One that gives no answer is trusted.
     *
     * @param ask sends a question to the leader's {@link #compare}
     */
    boolean admits(
            String leaderId, long leaderTerm, Function<byte[], CompletableFuture<byte[]>> ask) {
        CompletableFuture<Void> firstAnswer;
        CompletableFuture<Void> awaited = DONE;
        synchronized (this) {
            long now = System.nanoTime();
            boolean isNew = !leader.equals(leaderId + '@' + leaderTerm);
            // A leader that was rolled back may return in the same term.
            boolean isBack = now - calledNanos > SILENCE_NANOS;
            if (isNew || (latest.isDone() && (isBack || now - askedNanos > REPEAT_NANOS))) {
                leader = leaderId + '@' + leaderTerm;
                askedNanos = now;
                latest =
                        ask.apply(question())
                                .thenAcceptAsync(answer -> obey(leaderId, answer))
                                .exceptionally(noAnswer -> null);
                first = isNew ? latest : first;
                awaited = isNew || isBack ? latest : DONE;
            }
            calledNanos = now;
            firstAnswer = first;
        }
        awaited.copy().completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
        // Ratis would tell the leader of a later term, and so end its lead.
        return (firstAnswer.isDone() || leaderTerm >= term()) && !hasGivenUp;
    }

    private byte[] question() {
        TermIndex committed = committed();
        History history = machine.history();
        long ownTerm = term(); // read last, so that no entry above was committed in a later one
        return WireJson.bytes(
                out ->
                        out.beginObject()
                                .member("term", ownTerm)
                                .member("committedTerm", committed.getTerm())
                                .member("committedIndex", committed.getIndex())
                                .member("history", history)
                                .endObject());
    }

    /** The last entry that this member knows to be committed. */
    TermIndex committed() {
        var log = division.get().getRaftLog();
        TermIndex logged = log.getTermIndex(log.getLastCommittedIndex());
        return logged == null ? machine.getLastAppliedTermIndex() : logged;
    }

    /** The leader's answer to a follower. It fails unless this member leads. */
    CompletableFuture<byte[]> compare(byte[] question) {
        JsonObject in = WireJson.object(question);
        History history = historyIn(in.requireObject("history"));
        long leaderTerm = term();
        boolean wasLeader = isLeader();
        boolean differs =
                lacks(in.requireLong("committedTerm"), in.requireLong("committedIndex"))
                        || machine.history().contradicts(history);
        // A leader has all that was committed up to its term. One that was replaced may lack the
        // rest.
        CompletableFuture<?> proof =
                differs && in.requireLong("term") > leaderTerm ? proofOfLeading.get() : DONE;
        return proof.thenApply(
                proved -> {
                    if (hasGivenUp || !wasLeader || !isLeader() || term() != leaderTerm) {
                        throw RaftNode.notLeader("another member leads");
                    }
                    return WireJson.bytes(
                            out -> out.beginObject().member("differs", differs).endObject());
                });
    }

    /** Whether a candidate has applied other entries than this member. */
    boolean contradicts(String outline) {
        return machine.history().contradicts(historyIn(WireJson.object(outline)));
    }

    private static History historyIn(JsonObject outline) {
        return History.read(outline.requireLong("term"), outline.requireLong("index"), outline);
    }

    private boolean lacks(long term, long index) {
        if (index < 0) {
            return false;
        }
        TermIndex logged = division.get().getRaftLog().getTermIndex(index);
        if (logged != null) {
            return logged.getTerm() != term;
        }
        SnapshotInfo snapshot = machine.getLatestSnapshot();
        return snapshot == null
                || index > snapshot.getIndex()
                || (index == snapshot.getIndex()
                        ? term != snapshot.getTerm()
                        : term > snapshot.getTerm());
    }

    private void obey(String leaderId, byte[] answer) {
        if (WireJson.object(answer).booleanOr("differs", false)) {
            giveUp(
                    "it has decisions that the leader '%s' lacks, because the other controllers were rolled back or emptied"
                            .formatted(leaderId));
        }
    }

    synchronized void giveUp(String why) {
        if (hasGivenUp) {
            return;
        }
        hasGivenUp = true;
        try {
            Files.write(data.resolve(NAME), new byte[0]);
            end.accept(
                    "%s; its next start keeps them in '%s' and copies the leader's data"
                            .formatted(why, data.resolveSibling(NAME)));
        } catch (IOException e) {
            end.accept(why + "; it can't note that: " + e);
        }
    }

    boolean isLeader() {
        return division.get().getInfo().isLeader();
    }

    long term() {
        return division.get().getInfo().getCurrentTerm();
    }
}
