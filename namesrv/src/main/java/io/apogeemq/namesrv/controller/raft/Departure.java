package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.remoting.client.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Keeps a member voting until its removal is committed. Ratis would close it at its first election timeout after the change has
 * begun, though the next leader may need its vote. So its own elections are paused while its log does not name it.
 *
 * <p>Threads: safe for any thread.
 */
final class Departure {
    private final Caller client;
    private final Roster roster;
    private final Supplier<RaftServer.Division> division;
    private CompletableFuture<Boolean> isPaused =
            CompletableFuture.completedFuture(false); // guarded by this

    Departure(Caller client, Roster roster, Supplier<RaftServer.Division> division) {
        this.client = client;
        this.roster = roster;
        this.division = division;
    }

    /** Call it whenever a leader may have changed the members. It does not block. */
    synchronized void followLog() {
        RaftServer.Division self = division.get();
        boolean pauses = !roster.isMember();
        if (isPaused.getNow(pauses) == pauses || !isRunning()) {
            return;
        }
        RaftGroupId group = self.getMemberId().getGroupId();
        var request =
                pauses
                        ? LeaderElectionManagementRequest.newPause(
                                ClientId.randomId(), self.getId(), group, 0)
                        : LeaderElectionManagementRequest.newResume(
                                ClientId.randomId(), self.getId(), group, 0);
        isPaused =
                self.getRaftServer()
                        .leaderElectionManagementAsync(request)
                        .handle((reply, failure) -> failure == null ? pauses : !pauses);
    }

    /** Whether the leader has stopped calling a member that is leaving. */
    boolean isWaiting() {
        return division.get().getInfo().isCandidate() && !roster.isMember();
    }

    /** Whether this member has left. While it is leaving, this asks the others and blocks for up to three seconds. */
    boolean isComplete() {
        RaftServer.Division self = division.get();
        return !roster.isMember()
                && isRunning()
                && PeerStatus.ask(client, roster.members()).values().stream()
                        .anyMatch(
                                it ->
                                        it.isLeading()
                                                && !it.isChanging()
                                                && it.committedIndex()
                                                        >= self.getRaftConf().getLogEntryIndex()
                                                && !it.members()
                                                        .containsKey(self.getId().toString()));
    }

    /** One that waits to be added is still starting. */
    private boolean isRunning() {
        return division.get().getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
    }
}
