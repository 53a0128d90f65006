package io.apogeemq.namesrv.controller;

import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.namesrv.controller.raft.RaftListener;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** A member of the group whose next read can be held up after it has got its state. */
class SlowReads implements Consensus {
    private final Consensus raft;
    private final AtomicReference<CompletableFuture<Void>> nextRelease = new AtomicReference<>();

    SlowReads(Consensus raft) {
        this.raft = raft;
    }

    /** The next read waits until the returned future is completed. */
    CompletableFuture<Void> holdNext() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        nextRelease.set(release);
        return release;
    }

    /** Whether that read has come. */
    boolean hasHeld() {
        return nextRelease.get() == null;
    }

    @Override
    public CompletableFuture<ControllerState> confirmedState() {
        return raft.confirmedState()
                .thenCompose(
                        state -> {
                            CompletableFuture<Void> release = nextRelease.getAndSet(null);
                            return release == null
                                    ? CompletableFuture.completedFuture(state)
                                    : release.thenApply(released -> state);
                        });
    }

    @Override
    public void start(RaftListener listener) {
        raft.start(listener);
    }

    @Override
    public void serve(RemotingCommand request, Reply reply) throws IOException {
        raft.serve(request, reply);
    }

    @Override
    public CompletableFuture<Answer> submit(Command command) {
        return raft.submit(command);
    }

    @Override
    public ControllerState state() {
        return raft.state();
    }

    @Override
    public boolean isLeading() {
        return raft.isLeading();
    }

    @Override
    public long term() {
        return raft.term();
    }

    @Override
    public Optional<String> leaderId() {
        return raft.leaderId();
    }

    @Override
    public SortedMap<String, String> members() {
        return raft.members();
    }

    @Override
    public CompletableFuture<Void> addMember(String id, String address) {
        return raft.addMember(id, address);
    }

    @Override
    public CompletableFuture<Void> removeMember(String id) {
        return raft.removeMember(id);
    }

    @Override
    public CompletableFuture<Void> setMembers(Map<String, String> byId) {
        return raft.setMembers(byId);
    }

    @Override
    public CompletableFuture<Void> ended() {
        return raft.ended();
    }

    @Override
    public void close() {
        raft.close();
    }
}
