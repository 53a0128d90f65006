package io.apogeemq.namesrv.controller.raft;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Makes a follower know the members that its log names. Otherwise a majority of the former members could elect it.
 *
 * <p>Threads: the one that serves the leader's call.
 */
final class LoggedMembers {
    private final Supplier<RaftServer.Division> division;

    LoggedMembers(Supplier<RaftServer.Division> division) {
        this.division = division;
    }

    /**
     * Ratis forgets a change that comes in a call that truncates the log, or that follows the entries of a late call. Call this
     * before the next entries are let in. A forged append would not do, since a new term can refuse it.
     */
    void restore(long from) {
        RaftServer.Division self = division.get();
        RaftLog entries = self.getRaftLog();
        long first = Math.max(from, self.getRaftConf().getLogEntryIndex() + 1);
        try {
            for (long index = first; index < entries.getNextIndex(); index++) {
                LogEntryProto entry = entries.get(index);
                if (entry != null && entry.hasConfigurationEntry()) {
                    Object state = method(self, "getState").invoke(self);
                    method(state, "setRaftConf", LogEntryProto.class).invoke(state, entry);
                }
            }
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("can't read the members from the log", e);
        }
    }

    /**
     * A snapshot comes with the leader's latest members. Ratis takes them even if it refuses the snapshot, and lets
     * them outrank all changes at a lower index, though the follower may never get their entry.
     */
    InstallSnapshotRequestProto corrected(InstallSnapshotRequestProto request) {
        RaftServer.Division self = division.get();
        LogEntryProto members = request.getLastRaftConfigurationLogEntryProto();
        long included = request.getSnapshotChunk().getTermIndex().getIndex();
        long index = Math.min(members.getIndex(), included);
        boolean isNews =
                included > self.getRaftLog().getLastCommittedIndex()
                        || index > self.getRaftConf().getLogEntryIndex();
        var corrected = request.toBuilder().clearLastRaftConfigurationLogEntryProto();
        if (isNews
                && members.hasConfigurationEntry()
                && request.getSnapshotChunk().getDone()
                && request.getLeaderTerm() >= self.getInfo().getCurrentTerm()) {
            corrected.setLastRaftConfigurationLogEntryProto(members.toBuilder().setIndex(index));
        }
        return corrected.build();
    }

    private static Method method(Object owner, String name, Class<?>... parameters)
            throws NoSuchMethodException {
        Method method = owner.getClass().getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }
}
