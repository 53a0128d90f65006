package io.apogeemq.node;

import io.apogeemq.common.config.ConfigKey;
import java.util.Optional;

/** The settings that only a node has. */
public final class NodeKeys {
    public static final ConfigKey NODE_NAME =
            ConfigKey.string("nodeName").means("Which of the nodes this one is.").build();

    public static final ConfigKey NODES =
            ConfigKey.string("nodes")
                    .checkedBy(NodeKeys::expectedOfNodes)
                    .means("Host names or addresses of all nodes, in the same order on each.")
                    .build();

    public static final ConfigKey REPLICA_SETS =
            ConfigKey.integer("replicaSets")
                    .range(1, ClusterPlan.MAX_NODES)
                    .defaultsTo(1)
                    .defaultShownAs("one for each node")
                    .means("Number of replica sets, the same on each node.")
                    .build();

    public static final ConfigKey STATE_DIR =
            ConfigKey.path("stateDir")
                    .defaultShownAs("the node's folder")
                    .means("The parent of data/ and logs/.")
                    .build();

    private NodeKeys() {}

    private static Optional<String> expectedOfNodes(String text) {
        return ClusterPlan.expectedOf(ClusterPlan.split(text));
    }
}
