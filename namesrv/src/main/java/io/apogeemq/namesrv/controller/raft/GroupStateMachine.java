package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.Decision;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Applies committed commands to the controller's state, and keeps it in snapshots: the state as JSON,
 * with the {@link History} as one more member.
 *
 * <p>Threads: Ratis' updater thread changes the state; any thread reads it.
 */
final class GroupStateMachine extends BaseStateMachine {
    private final LeaderContact contact;
    private final Consumer<Throwable> onLogFailure;
    private final Runnable beforeFlush;
    private final SimpleStateMachineStorage snapshots = new SimpleStateMachineStorage();
    private volatile ControllerState state = ControllerState.EMPTY;
    private volatile History history = History.EMPTY;
    private volatile boolean mayHaveSnapshot;
    private volatile CompletableFuture<Void> loaded = CompletableFuture.completedFuture(null);

    // Set before the member joins its group.
    private volatile Newcomer newcomer;
    private volatile RaftListener listener;

    GroupStateMachine(
            LeaderContact contact, Consumer<Throwable> onLogFailure, Runnable beforeFlush) {
        this.beforeFlush = beforeFlush;
        this.onLogFailure = onLogFailure;
        this.contact = contact;
    }

    void listen(RaftListener newListener, Newcomer thisMember) {
        listener = newListener;
        newcomer = thisMember;
    }

    ControllerState state() {
        return state;
    }

    History history() {
        return history;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage)
            throws IOException {
        super.initialize(server, groupId, storage);
        SnapshotCheck.setDamagedAside(
                storage.getStorageDir().getStateMachineDir().toPath(),
                storage.getStorageDir().getCurrentDir().toPath());
        snapshots.init(storage);
        getLifeCycle().startAndTransition(this::load, IOException.class);
    }

    /** Ratis reloads a snapshot of the leader only while the life cycle says PAUSED. */
    @Override
    public void pause() {
        mayHaveSnapshot = true; // Ratis drops the log before it has the new one loaded
        loaded = new CompletableFuture<>();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(this::load, IOException.class);
        loaded.complete(null);
    }

    /** Completes when the last snapshot of a leader is in use. If that fails, Ratis stops. */
    CompletableFuture<Void> loaded() {
        return loaded;
    }

    private void load() throws IOException {
        SingleFileSnapshotInfo latest = snapshots.loadLatestSnapshot();
        if (latest == null) {
            return;
        }
        mayHaveSnapshot = true;
        Path file = latest.getFile().getPath();
        if (!SnapshotCheck.isSound(file)) {
            throw new IOException("wrong checksum of '" + file + "'");
        }
        JsonObject saved = WireJson.file(Files.readAllBytes(file));
        state = ControllerState.read(saved);
        history = History.read(latest.getTerm(), latest.getIndex(), saved.objectOrEmpty("history"));
        setLastAppliedTermIndex(latest.getTermIndex());
    }

    @Override
    public long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        if (last.getIndex() < 0) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        File file = snapshots.getSnapshotFile(last.getTerm(), last.getIndex());
        // The checksum is written last: a file without one does not count after a crash.
        try (FileChannel out =
                FileChannel.open(
                        file.toPath(),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            ByteBuffer json = StandardCharsets.UTF_8.encode(snapshotText());
            while (json.hasRemaining()) {
                out.write(json);
            }
            out.force(true);
        }
        MD5Hash checksum = MD5FileUtil.computeAndSaveMd5ForFile(file);
        snapshots.updateLatestSnapshot(
                new SingleFileSnapshotInfo(new FileInfo(file.toPath(), checksum), last));
        mayHaveSnapshot = true;
        return last.getIndex();
    }

    /** Ratis asks at each heartbeat, and would list the folder each time while there is none. */
    @Override
    public SnapshotInfo getLatestSnapshot() {
        return mayHaveSnapshot ? super.getLatestSnapshot() : null;
    }

    private String snapshotText() {
        return "{\"history\":" + WireJson.text(history) + ',' + WireJson.text(state).substring(1);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        Command command =
                Command.read(
                        WireJson.object(
                                entry.getStateMachineLogEntry().getLogData().toByteArray()));
        ControllerState before = state;
        Decision decision = before.apply(command);
        state = decision.state();
        String writer =
                HexFormat.of()
                        .formatHex(entry.getStateMachineLogEntry().getClientId().toByteArray());
        history = history.after(entry.getTerm(), entry.getIndex(), writer);
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        listener.decided(command, before, decision);
        return CompletableFuture.completedFuture(
                Message.valueOf(ByteString.copyFrom(decision.answer().toJson())));
    }

    @Override
    public CompletableFuture<Void> flush(long logIndex) {
        beforeFlush.run();
        return CompletableFuture.completedFuture(null);
    }

    /** An entry of Ratis itself was applied. */
    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        history = history.after(term, index, "");
        super.notifyTermIndexUpdated(term, index);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
        listener.leaderChanged();
    }

    @Override
    public void notifyLeaderReady() {
        newcomer.onLeading();
        listener.leaderChanged();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        contact.fail(RaftNode.notLeader("another member leads"));
        listener.leaderChanged();
    }

    /** Ratis may go on answering heartbeats, and refuse every further entry. */
    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
        onLogFailure.accept(cause);
    }
}
