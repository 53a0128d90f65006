package io.apogeemq.node;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The settings that only a node has. */
public final class NodeKeys {
    public static final ConfigKey NODE_NAME =
            ConfigKey.string("nodeName").means("Which of the nodes this one is.").build();

    public static final ConfigKey ZONE =
            ConfigKey.string("nodeZone")
                    .checkedBy(it -> it.isEmpty() ? Optional.empty() : Zones.expectedOf(it))
                    .means(
                            "The availability zone or rack of this machine. Copies move only with spreadZones or a change of the machines.")
                    .build();

    public static final ConfigKey NODES =
            ConfigKey.string("nodes")
                    .checkedBy(NodeKeys::expectedOfNodes)
                    .means("Host names or addresses of all nodes, in the same order on each.")
                    .build();

    public static final ConfigKey LATER_NODES =
            ConfigKey.string("laterNodes")
                    .means(
                            "Machines that may have been added. An empty node founds no cluster without them.")
                    .build();

    public static final ConfigKey REPLICA_SETS =
            ConfigKey.integer("replicaSets")
                    .range(1, ClusterPlan.MAX_NODES)
                    .defaultsTo(1)
                    .defaultShownAs("one for each node")
                    .means("Number of replica sets, the same on each node.")
                    .build();

    public static final ConfigKey PREFIX =
            ConfigKey.string("replicaSetPrefix")
                    .defaultsTo(ClusterPlan.USUAL_PREFIX)
                    .checkedBy(ClusterPlan::expectedOfPrefix)
                    .means(
                            "Begins the names of the replica sets, the same on each node. It can't change later.")
                    .build();
    public static final ConfigKey GENERATION =
            ConfigKey.integer("nodeGeneration")
                    .range(0, Integer.MAX_VALUE)
                    .defaultsTo(0)
                    .means("Set by addNode and replaceNode, to tell apart machines of one name.")
                    .build();
    public static final ConfigKey STATE_DIR =
            ConfigKey.path("stateDir")
                    .defaultShownAs("the node's folder")
                    .means("The parent of data/ and logs/.")
                    .build();

    public static final ConfigKey CONSOLE_PORT =
            ConfigKey.integer("consolePort")
                    .range(-1, 65_535)
                    .defaultsTo(ClusterPlan.CONSOLE_PORT)
                    .means("Port of the web console; -1: no console.")
                    .build();

    public static final ConfigKey CONSOLE_HOSTS =
            ConfigKey.string("consoleHosts")
                    .means("Host names under which browsers reach the console, besides nodeName.")
                    .build();

    private NodeKeys() {}

    public static ConfigKey[] all() {
        return new ConfigKey[] {
            NODE_NAME,
            ZONE,
            NODES,
            LATER_NODES,
            REPLICA_SETS,
            PREFIX,
            GENERATION,
            STATE_DIR,
            CONSOLE_PORT,
            CONSOLE_HOSTS
        };
    }

    /** The parent of a node's data and logs. */
    public static Path stateDir(Path folder, ConfigValues values) {
        return values.path(STATE_DIR).map(folder::resolve).orElse(folder).normalize();
    }

    /** @throws ConfigException if the settings describe no cluster, or one without this node */
    public static ClusterPlan plan(ConfigValues values) {
        List<String> nodes = ClusterPlan.split(values.text(NODES));
        if (nodes.isEmpty()) {
            throw values.refusal(
                    NODES, "list all nodes in " + NodeFiles.SETTINGS + ", as nodes=mq1,mq2,mq3");
        }
        if (!nodes.contains(values.text(NODE_NAME))) {
            throw values.refusal(NODE_NAME, "expected one of the nodes " + nodes);
        }
        try {
            return new ClusterPlan(
                    nodes,
                    values.isSet(REPLICA_SETS) ? values.intOf(REPLICA_SETS) : nodes.size(),
                    values.text(PREFIX));
        } catch (IllegalArgumentException e) {
            throw values.refusal(REPLICA_SETS, e.getMessage());
        }
    }

    private static Optional<String> expectedOfNodes(String text) {
        return ClusterPlan.expectedOf(ClusterPlan.split(text));
    }
}
