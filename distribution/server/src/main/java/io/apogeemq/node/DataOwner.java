package io.apogeemq.node;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Notes beside a node's data whose it is, and refuses settings that would misuse or strand it. Until a
 * plan is recorded, a node is known by its position, since a replaced or moved machine may have another name.
 */
public final class DataOwner {
    static final String FILE = "owner";
    private static final ConfigKey CLUSTER =
            ConfigKey.string("clusterFingerprint")
                    .means("Tells clusters with the same nodes apart.")
                    .build();
    private static final ConfigKey KEYS =
            ConfigKey.string("keyFingerprints")
                    .means("The same for each key of a file with several.")
                    .build();
    private static final ConfigSchema SCHEMA =
            ConfigSchema.builder()
                    .add(NodeKeys.all())
                    .add(CLUSTER, KEYS, ConfigSchema.STRICT)
                    .build();

    private final NodeSettings node;
    private final Path file;

    public DataOwner(NodeSettings node) {
        this.node = node;
        this.file = node.dataDir().resolve(FILE);
    }

    /** @throws ConfigException if the data does not fit the settings */
    public void check() {
        Path usual = node.folder().resolve(NodeFiles.DATA);
        if (Files.exists(file)) {
            ConfigValues noted = SCHEMA.resolver().file(ConfigFile.read(file)).resolve();
            requireSameCluster(ClusterPlan.split(noted.text(CLUSTER) + ',' + noted.text(KEYS)));
            requireSamePrefix(noted.text(NodeKeys.PREFIX));
            String owner = noted.text(NodeKeys.NODE_NAME);
            if (!node.recorded().isRecorded()) {
                ClusterPlan before = NodeKeys.plan(noted);
                requireSamePositions(before, owner);
                requireSameSets(before);
            } else if (!owner.equals(node.name()) && node.plan().nodes().contains(owner)) {
                throw ofAnotherNode(owner);
            }
        } else if (Files.exists(usual.resolve(FILE))) {
            throw wrong(
                    NodeKeys.STATE_DIR,
                    "the node's data is in '" + usual + "', so move that folder there first");
        }
    }

    private void requireSamePrefix(String noted) {
        if (!noted.equals(node.plan().prefix())) {
            throw wrong(
                    NodeKeys.PREFIX,
                    "only a new cluster can take another one, so go back to '" + noted + "'");
        }
    }

    /** A key is replaced in two steps, and each keeps a key of the step before. */
    private void requireSameCluster(List<String> noted) {
        List<String> own = fingerprints();
        if (!noted.isEmpty() && !own.isEmpty() && Collections.disjoint(noted, own)) {
            throw new ConfigException(
                    "'%s' has the data of a cluster with another %s. If an old folder was copied over this one, copy that file from a running node. If the file has the cluster's present key, delete '%s'. If the data is of another cluster, move it away"
                            .formatted(node.dataDir(), NodeFiles.PASSWORD_KEY, file));
        }
    }

    /** Of the one file that all nodes share, and then of its keys if it has several. None if they are kept elsewhere. */
    private List<String> fingerprints() {
        try {
            String all = Files.readString(node.folder().resolve(NodeFiles.PASSWORD_KEY)).strip();
            return Stream.concat(Stream.of(all), all.lines().map(String::strip))
                    .filter(it -> !it.isEmpty() && (it.equals(all) || !it.startsWith("#")))
                    .map(it -> UUID.nameUUIDFromBytes(it.getBytes(StandardCharsets.UTF_8)))
                    .map(it -> it.toString().substring(0, 8))
                    .distinct()
                    .toList();
        } catch (IOException missing) {
            return List.of();
        }
    }

    private void requireSamePositions(ClusterPlan before, String owner) {
        List<String> nodes = node.plan().nodes();
        for (String name : before.nodes()) {
            if (nodes.contains(name) && nodes.indexOf(name) != before.nodes().indexOf(name)) {
                throw wrong(
                        NodeKeys.NODES,
                        "ids follow from the order, so keep that of "
                                + String.join(",", before.nodes()));
            }
        }
        if (nodes.indexOf(node.name()) != before.nodes().indexOf(owner)) {
            throw ofAnotherNode(owner);
        }
    }

    private ConfigException ofAnotherNode(String owner) {
        return wrong(
                NodeKeys.NODE_NAME,
                "'%s' has the data of node '%s', so start that node with it, or set stateDir"
                        .formatted(node.dataDir(), owner));
    }

    private void requireSameSets(ClusterPlan before) {
        ClusterPlan now = node.plan();
        for (int i = 0; i < before.replicaSets(); i++) {
            Path store = node.dataDir().resolve(before.sets().get(i).brokerName());
            if (!Files.exists(store)) {
                continue;
            }
            if (i >= now.replicaSets()) {
                throw wrong(
                        node.given().isSet(NodeKeys.REPLICA_SETS)
                                ? NodeKeys.REPLICA_SETS
                                : NodeKeys.NODES,
                        "nobody would serve the messages in '"
                                + store
                                + "', so undo the change, or move that folder away after 'mqadmin brokerDrain'");
            }
            if (!positions(before, i).equals(positions(now, i))) {
                throw wrong(
                        NodeKeys.NODES,
                        "the copies of '%s' would be on other nodes, so go back to %s"
                                .formatted(store, String.join(",", before.nodes())));
            }
        }
    }

    private static List<Integer> positions(ClusterPlan plan, int set) {
        return plan.sets().get(set).nodes().stream().map(plan.nodes()::indexOf).toList();
    }

    private ConfigException wrong(ConfigKey key, String advice) {
        return node.given().refusal(key, advice);
    }

    /** Creates the folder of the data if it is missing, and keeps other accounts out. */
    public void closeFolder() throws IOException {
        StoreFiles files = StoreFiles.onDisk();
        files.createPrivateDirectory(node.dataDir().toAbsolutePath().getParent());
        files.claimDirectory(node.dataDir());
    }

    /** Writes only after a change, so that a node starts on a full disk. */
    public void note() {
        List<String> own = fingerprints();
        ConfigFile note =
                ConfigFile.parse(
                                FILE,
                                "# Written by mqnode: the settings with which this data was last used.")
                        .with(CLUSTER.name(), own.stream().findFirst().orElse(""))
                        .with(NodeKeys.NODE_NAME.name(), node.name())
                        .with(NodeKeys.NODES.name(), String.join(",", node.plan().nodes()))
                        .with(
                                NodeKeys.REPLICA_SETS.name(),
                                Integer.toString(node.plan().replicaSets()));
        if (!node.plan().prefix().equals(ClusterPlan.USUAL_PREFIX)) {
            // Releases that know no prefix then refuse this file, and found no second cluster.
            note =
                    note.with(NodeKeys.PREFIX.name(), node.plan().prefix())
                            .with(ConfigSchema.STRICT.name(), "true");
        }
        if (own.size() > 1) {
            note = note.with(KEYS.name(), String.join(",", own.subList(1, own.size())));
        }
        try {
            closeFolder();
            if (!Files.exists(file) || !ConfigFile.read(file).text().equals(note.text())) {
                note.write(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("'" + file + "' can't be written: " + e.getMessage(), e);
        }
    }
}
