package io.apogeemq.namesrv.controller.raft;

import java.util.Arrays;
import java.util.Optional;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/**
 * Finds a thread that a member needs in its role, and that has died. Ratis at most logs that, and keeps answering.
 *
 * <p>Threads: any; may wait for Ratis' lock, and so for the disk.
 */
final class RatisThreads {
    private RatisThreads() {}

    /** A part of the thread's name. */
    static Optional<String> findDead(RaftServer.Division self) {
        if (missing(self).isEmpty()) {
            return Optional.empty();
        }
        synchronized (self) { // Ratis changes a role and its thread under this lock
            return missing(self);
        }
    }

    private static Optional<String> missing(RaftServer.Division self) {
        DivisionInfo info = self.getInfo();
        String needed =
                switch (info.getCurrentRole()) {
                    case LEADER -> "LeaderStateImpl";
                    case CANDIDATE -> isLeaving(self) ? "" : "LeaderElection";
                    default -> "FollowerState";
                };
        ThreadGroup group = self.getThreadGroup();
        Thread[] threads = new Thread[2 * group.activeCount() + 16];
        boolean isAlive =
                Arrays.stream(threads, 0, group.enumerate(threads))
                        .anyMatch(it -> it.getName().contains(needed));
        return isAlive || info.getLifeCycleState() != LifeCycle.State.RUNNING
                ? Optional.empty()
                : Optional.of(needed);
    }

    /** {@link Departure} lets such a member begin no election. */
    private static boolean isLeaving(RaftServer.Division self) {
        return self.getRaftConf().getCurrentPeers().stream()
                .noneMatch(it -> it.getId().equals(self.getId()));
    }
}
