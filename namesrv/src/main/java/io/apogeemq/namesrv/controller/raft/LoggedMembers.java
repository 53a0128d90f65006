package io.apogeemq.namesrv.controller.raft;

import java.io.IOException;
import java.lang.reflect.Method;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Makes a follower know the members that its log names. Ratis forgets a change that comes in a call that truncates the log,
 * or that follows the entries of a late call. Such a follower could be elected by a majority of the former members.
 *
 * <p>Threads: only one that has just appended, before the next entries are let in.
 */
final class LoggedMembers {
    private LoggedMembers() {}

    /** Tells Ratis again of the changes from this index on. A forged append would not do, since a new term can refuse it. */
    static void restore(RaftServer.Division self, long from) {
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

    private static Method method(Object owner, String name, Class<?>... parameters)
            throws NoSuchMethodException {
        Method method = owner.getClass().getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }
}
