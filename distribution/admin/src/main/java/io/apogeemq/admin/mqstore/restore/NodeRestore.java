package io.apogeemq.admin.mqstore.restore;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.backup.RestorePoint;
import io.apogeemq.admin.operations.backup.SetBackup;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.node.DataOwner;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.Plan;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreInUse;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** Restores each replica set of a stopped node. No store is replaced until all new ones are written. The chart's {@code restore.sh} reads the output. */
public final class NodeRestore {
    private final NodeSettings node;
    private final Path backups;
    private final boolean dropUnconsumed;
    private final PrintStream out;
    private final Map<SetBackup, StoreSwap> sets = new LinkedHashMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    /**
     * @param backups has a folder for each replica set
     * @param dropUnconsumed whether the restored messages may expire early
     */
    public NodeRestore(NodeSettings node, Path backups, boolean dropUnconsumed, PrintStream out) {
        this.dropUnconsumed = dropUnconsumed;
        this.node = node;
        this.backups = backups;
        this.out = out;
    }

    /** Returns false if a broker's log had damage already when it was copied. */
    public boolean run(OptionalLong until, PrintStream err) throws IOException {
        new DataOwner(node).check();
        // A node that waits for the others has locked no store.
        if (canBind(0) && !canBind(ClusterPlan.NAME_SERVER_PORT)) {
            throw new CommandFailed(
                    "port %s of '%s' is in use: stop the node first"
                            .formatted(ClusterPlan.NAME_SERVER_PORT, node.name()));
        }
        boolean isSound = true;
        try {
            for (SetBackup set : find(until)) {
                sets.put(
                        set,
                        new StoreSwap(
                                new StoreLayout(set.store(), set.broker().store().commitLogDir())));
            }
            requireSpace();
            requireRetention(sets.keySet());
            new DataOwner(node).closeFolder();
            Map<SetBackup, StoreLayout> targets = new LinkedHashMap<>();
            for (var set : sets.entrySet()) {
                targets.put(set.getKey(), set.getValue().begin());
            }
            for (var target : targets.entrySet()) {
                isSound &= write(target.getKey(), target.getValue(), until);
            }
            swap();
        } catch (StoreInUse e) {
            throw new CommandFailed("a broker uses a store in this folder: stop the node first");
        } finally {
            for (StoreSwap swap : sets.values()) {
                swap.close();
            }
        }
        report(err);
        out.println("Start the nodes in any order.");
        out.println(
                "If other nodes still have their stores, the sets wait until 'mqadmin foundCluster --restored' chooses the restored ones.");
        return isSound;
    }

    /** Reads the backups that {@link #run} would restore, and returns the same. It writes nothing, and the node may run. */
    public boolean verify(OptionalLong until, PrintStream err) throws IOException {
        boolean isSound = true;
        List<SetBackup> found = find(until);
        requireRetention(found);
        for (SetBackup set : found) {
            if (set.verify()) {
                out.println(
                        "verified %s: messages up to %s"
                                .formatted(set.name(), TimeText.millis(set.point().millis())));
            } else {
                isSound = false;
                warnings.add(
                        "the log of %s was damaged on the broker; while a member has its store, run 'mqadmin storeVerify', and then 'mqadmin backup --verify'"
                                .formatted(set.name()));
            }
            warnings.addAll(set.misfits());
        }
        report(err);
        out.println(
                isSound
                        ? "The backups can be restored."
                        : "The backups can be restored, but without the damaged messages.");
        return isSound;
    }

    private void report(PrintStream err) throws IOException {
        nameOtherSets();
        comparePlans();
        out.flush();
        warnings.forEach(warning -> err.println("warning: " + warning));
        err.flush();
    }

    private List<SetBackup> find(OptionalLong until) throws IOException {
        List<SetBackup> found = new ArrayList<>();
        for (ReplicaSet own : node.sets()) {
            // A set with a model may have been added after the backup.
            if (own.model().isEmpty() || SetBackup.isIn(backups.resolve(own.brokerName()))) {
                found.add(SetBackup.find(backups, node.broker(own), until));
            }
        }
        if (found.isEmpty() && !node.sets().isEmpty()) {
            throw new CommandFailed(
                    "'%s' has no backup of this node's replica sets; name the folder of 'mqadmin backup -d'"
                            .formatted(backups));
        }
        return found;
    }

    private void requireRetention(Collection<SetBackup> found) throws IOException {
        if (dropUnconsumed) {
            return;
        }
        long hours = 0;
        for (SetBackup set : found) {
            hours = Math.max(hours, set.lackingHours().orElse(0));
        }
        if (hours > 0) {
            throw new CommandFailed(
                    "the backup's messages would expire early, so nothing was restored; write fileReservedTime=%d into node.conf of all nodes, or add --dropUnconsumed"
                            .formatted(hours));
        }
    }

    private boolean canBind(int port) {
        try (var socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(node.bindAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void requireSpace() throws IOException {
        Map<FileStore, Long> needed = new HashMap<>();
        for (var set : sets.entrySet()) {
            set.getValue().discardNew(); // of an interrupted run
            FileStore disk = set.getValue().logDisk();
            long bytes = needed.merge(disk, set.getKey().neededBytes(), Long::sum);
            if (bytes > disk.getUsableSpace()) {
                throw new CommandFailed(
                        "the disk of '%s' has %s MiB free, but needs at least %s MiB; make room, or move the present stores to another disk"
                                .formatted(
                                        set.getKey().store(),
                                        disk.getUsableSpace() >> 20,
                                        (bytes >> 20) + 1));
            }
        }
    }

    private boolean write(SetBackup set, StoreLayout target, OptionalLong until)
            throws IOException {
        out.println("restoring " + set.name() + " from backup " + set.point().after().number());
        out.flush();
        var silent =
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        boolean isSound =
                new Restore(set.folder(), target, silent)
                        .run(OptionalInt.of(set.point().after().number()), until);
        if (!isSound) {
            warnings.add(
                    "the log of %s was damaged on the broker; see 'mqstore verify %s'"
                            .formatted(set.name(), ShellQuoting.nested(set.store().toString())));
        }
        return isSound;
    }

    private void swap() throws IOException {
        sets.values().forEach(StoreSwap::commit);
        for (var entry : sets.entrySet()) {
            SetBackup set = entry.getKey();
            for (Path kept : entry.getValue().swap()) {
                out.println("set aside what " + set.name() + " had before in " + kept);
            }
            RestorePoint point = set.point();
            out.println(
                    "restored %s: messages up to %s, consumer offsets of %s"
                            .formatted(
                                    set.store(),
                                    TimeText.millis(point.millis()),
                                    TimeText.millis(
                                            point.before().orElse(point.after()).millis())));
            out.flush();
            warnings.addAll(set.misfits());
            warnings.addAll(set.misfitsOfDisk());
        }
        for (StoreSwap swap : sets.values()) {
            swap.finish();
        }
    }

    private void nameOtherSets() throws IOException {
        List<String> names = new ArrayList<>();
        for (Path folder : StoreFiles.onDisk().listDirectories(backups)) {
            if (SetBackup.isIn(folder)) {
                names.add(folder.getFileName().toString());
            }
        }
        for (ReplicaSet set : node.plan().sets()) {
            if (!names.remove(set.brokerName())) {
                warnings.add(
                        "'%s' has no backup of %s, which is on %s"
                                .formatted(
                                        backups, set.brokerName(), String.join(", ", set.nodes())));
            } else if (!set.nodes().contains(node.name())) {
                out.println(
                        "%s belongs on %s: run this command on one of them too"
                                .formatted(
                                        set.brokerName(),
                                        String.join(", ", set.nodes())
                                                .replaceFirst(", (?=[^,]*$)", " or ")));
            }
        }
        for (String name : names) {
            warnings.add(
                    "no node has "
                            + name
                            + ", so its backup is not restored; a new cluster needs as many sets, from 'initCluster --replicaSets'");
        }
    }

    /** A new cluster may have the names of the old one, so only the operator knows whether the saved plan is this node's. */
    private void comparePlans() throws IOException {
        Path file = backups.resolve(NodeFiles.PLAN);
        if (Files.notExists(file)) {
            return;
        }
        Plan saved;
        try {
            saved = Plan.parse(Files.readString(file));
        } catch (RuntimeException e) {
            warnings.add("'" + file + "' is damaged; a node's folder has a copy");
            return;
        }
        if (saved.isNewerThan(node.recorded()) && saved.now().nodes().contains(node.name())) {
            warnings.add(
                    "the backup is of the nodes %s, after a change that this folder does not know. Unless the folder is of a new cluster, copy '%s' into it, and repeat this command"
                            .formatted(String.join(", ", saved.now().nodes()), file));
        }
    }
}
