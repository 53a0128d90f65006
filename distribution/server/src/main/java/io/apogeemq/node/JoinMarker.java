package io.apogeemq.node;

import io.apogeemq.broker.failover.NodeSeat;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code joined} in a node's folder. It is not in {@code stateDir}, so it tells a node whose volume is missing
 * from a new one. It has a line for each replica set that the node has seen with a master: the name, the store with
 * which it last served, and how much of that log was confirmed.
 *
 * <p>Threads: safe for any thread.
 */
public final class JoinMarker {
    private static final Logger log = LoggerFactory.getLogger(JoinMarker.class);
    private static final String HEADING =
            "# Written by mqnode: what this node has had, so that it notices a missing volume.\n";
    private static final Pattern LINE =
            Pattern.compile(
                    "(?m)^\\h*("
                            + ClusterPlan.PREFIX
                            + "-\\w)(?: (\\p{XDigit}{1,8}) (\\d{1,18}))?");

    private record Note(int store, long confirmed) {
        static final Note NONE = new Note(0, 0);
    }

    private final DurableFiles files;
    private final Path file;
    private final Supplier<NodeSettings> node;
    private final Map<String, Note> sets = new ConcurrentSkipListMap<>();
    private Map<String, Note> saved; // guarded by this
    private volatile String problem = "";

    /** @param node with the present names of the nodes */
    public JoinMarker(DurableFiles files, Supplier<NodeSettings> node) {
        this.files = files;
        this.file = node.get().folder().resolve(NodeFiles.JOINED);
        this.node = node;
        try {
            LINE.matcher(new String(files.read(file).orElse(new byte[0]), StandardCharsets.UTF_8))
                    .results()
                    .forEach(line -> sets.put(line.group(1), noteIn(line)));
        } catch (IOException e) {
            log.warn("'{}' can't be read, so no replica set counts as new", file, e);
            noteAllSets();
        }
        this.saved = Map.copyOf(sets);
    }

    private static Note noteIn(MatchResult line) {
        return line.group(2) == null
                ? Note.NONE
                : new Note(
                        Integer.parseUnsignedInt(line.group(2), 16), Long.parseLong(line.group(3)));
    }

    void noteAllSets() {
        node.get().sets().forEach(it -> sets.putIfAbsent(it.brokerName(), Note.NONE));
    }

    /** The store is gone as planned, so no volume is missing. The line stays, since the set has had a master. */
    void forgetStore(String brokerName) {
        sets.replace(brokerName, Note.NONE);
        save();
    }

    NodeSettings node() {
        return node.get();
    }

    boolean exists() {
        return !sets.isEmpty();
    }

    /** Why the file can't be written; usually empty. */
    String problem() {
        return problem;
    }

    /** What the broker of a replica set learns from this node. */
    public NodeSeat seatOf(String brokerName) {
        return new NodeSeat() {
            @Override
            public List<String> members() {
                return node.get().plan().sets().stream()
                        .filter(set -> set.brokerName().equals(brokerName))
                        .flatMap(set -> set.nodes().stream().map(set::address))
                        .toList();
            }

            @Override
            public ConfigValues settings() {
                return node.get().shared();
            }

            @Override
            public Optional<String> model() {
                return node.get().plan().sets().stream()
                        .filter(set -> set.brokerName().equals(brokerName))
                        .map(ClusterPlan.ReplicaSet::model)
                        .filter(model -> !model.isEmpty())
                        .findAny();
            }

            @Override
            public boolean hasHadMaster() {
                return sets.containsKey(brokerName);
            }

            @Override
            public void noteMaster() {
                if (sets.putIfAbsent(brokerName, Note.NONE) == null) {
                    save();
                }
            }

            @Override
            public void noteConfirmed(int store, long physicalOffset) {
                sets.put(brokerName, new Note(store, physicalOffset));
            }

            @Override
            public long confirmedElsewhere(int store) {
                Note note = sets.getOrDefault(brokerName, Note.NONE);
                return note.store() == store ? 0 : note.confirmed();
            }
        };
    }

    /** Writes only after a change, or a failure. */
    synchronized void save() {
        if (sets.equals(saved)) {
            return;
        }
        Map<String, Note> now = new TreeMap<>(sets);
        var text = new StringBuilder(HEADING);
        now.forEach(
                (set, note) ->
                        text.append(
                                set
                                        + ' '
                                        + Integer.toHexString(note.store())
                                        + ' '
                                        + note.confirmed()
                                        + '\n'));
        Path next = file.resolveSibling(NodeFiles.JOINED + ".tmp");
        try {
            files.writeForced(next, text.toString().getBytes(StandardCharsets.UTF_8));
            files.rename(next, file);
            files.forceDirectory(file.getParent());
            saved = now;
            problem = "";
        } catch (IOException e) {
            if (problem.isEmpty()) {
                log.warn(
                        "'{}' can't be written, so this node would take a missing volume for a new one problem={}",
                        file,
                        e.toString());
            }
            problem = e.toString();
        }
    }
}
