package io.apogeemq.namesrv.controller;

import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.server.RequestTimes;
import java.util.List;

/**
 * What a controller knows at one moment. Only the leader's groups are certain to be current.
 *
 * @param members number of controllers in its Raft group
 */
public record ControllerStatus(
        RaftConfig raft,
        boolean isLeading,
        boolean knowsLeader,
        int members,
        List<Group> groups,
        List<SickNode> sickNodes,
        List<RequestTimes.Row> requests) {

    public ControllerStatus {
        groups = List.copyOf(groups);
        sickNodes = List.copyOf(sickNodes);
        requests = List.copyOf(requests);
    }

    /**
     * The brokers of one name.
     *
     * @param alive members that are connected and send heartbeats
     * @param elections those that this controller has run since its start
     */
    public record Group(
            String cluster,
            String name,
            int alive,
            boolean hasLiveMaster,
            int inSync,
            int epoch,
            Outcomes elections) {}

    /**
     * How elections ended.
     *
     * @param failed an election that fails again for the same reason counts once
     */
    public record Outcomes(long elected, long failed) {
        static final Outcomes NONE = new Outcomes(0, 0);
        static final Outcomes ELECTED = new Outcomes(1, 0);
        static final Outcomes FAILED = new Outcomes(0, 1);

        Outcomes plus(Outcomes other) {
            return new Outcomes(elected + other.elected, failed + other.failed);
        }
    }
}
