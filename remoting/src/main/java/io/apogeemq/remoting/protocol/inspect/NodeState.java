package io.apogeemq.remoting.protocol.inspect;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Body of the reply to GET_NODE_STATE (30430): what a node has of its cluster. Immutable.
 *
 * @param nodes the names of all nodes
 * @param controllers their addresses, as {@code host:port;host:port}
 * @param hasJoined whether its folder has the marker of a node that has been in a cluster
 * @param markerProblem why that marker can't be written; usually empty
 * @param logEnds by replica set, without the stores that can't be opened
 * @param absent the nodes that it waits for
 * @param plan the text of its plan, also of one that is not recorded
 * @param roomBytes what its disk can take before the stores delete or refuse messages
 * @param logBytes by replica set: what a copy of its log takes
 * @param progress only from the node whose controller leads, while the plan is not done
 * @param zone its {@code nodeZone}; empty if it has none
 */
public record NodeState(
        String name,
        List<String> nodes,
        String controllers,
        boolean hasControllerData,
        boolean hasJoined,
        @Wire.Sparse String markerProblem,
        Map<String, Long> logEnds,
        boolean isWaiting,
        List<String> absent,
        @Wire.Sparse String plan,
        @Wire.Default long roomBytes,
        @Wire.Sparse Map<String, Long> logBytes,
        Optional<PlanProgress> progress,
        @Wire.Sparse String zone)
        implements BoundBody {

    /** In place of the end of a log. */
    public static final long OPENING = -1;

    /** Without a word of the plan. */
    public NodeState(
            String name,
            List<String> nodes,
            String controllers,
            boolean hasControllerData,
            boolean hasJoined,
            String markerProblem,
            Map<String, Long> logEnds,
            boolean isWaiting,
            List<String> absent) {
        this(
                name,
                nodes,
                controllers,
                hasControllerData,
                hasJoined,
                markerProblem,
                logEnds,
                isWaiting,
                absent,
                "",
                0,
                Map.of(),
                Optional.empty(),
                "");
    }

    public NodeState withPlan(
            String text, long room, Map<String, Long> logs, Optional<PlanProgress> moves) {
        return new NodeState(
                name,
                nodes,
                controllers,
                hasControllerData,
                hasJoined,
                markerProblem,
                logEnds,
                isWaiting,
                absent,
                text,
                room,
                logs,
                moves,
                zone);
    }

    public NodeState inZone(String own) {
        return new NodeState(
                name,
                nodes,
                controllers,
                hasControllerData,
                hasJoined,
                markerProblem,
                logEnds,
                isWaiting,
                absent,
                plan,
                roomBytes,
                logBytes,
                progress,
                own);
    }

    public boolean hasLog() {
        return logEnds.values().stream().anyMatch(it -> it > 0);
    }

    /** What it waits for, with the way out. These words follow its name. */
    public String waitText() {
        return absent.isEmpty()
                ? "was in a cluster, but no node has its data. Is the volume of stateDir mounted? If the data is lost, restore a backup, or begin anew with 'mqadmin foundCluster --force'"
                : "has no data of a cluster, and waits for %s, which may have it. Start all nodes. Is the volume of stateDir mounted? If those nodes are lost, go on with 'mqadmin foundCluster --force'"
                        .formatted(String.join(", ", absent));
    }
}
