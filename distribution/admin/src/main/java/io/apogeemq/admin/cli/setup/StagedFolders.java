package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.NodeKeys;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.tls.CertifiedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The folders of new machines. They stay hidden until their plan is recorded, because a node passes its plan on.
 * Folders of former machines are renamed, and never deleted.
 *
 * <p>Threads: confined to the main thread. Errors: {@link CommandFailed}.
 */
final class StagedFolders implements AutoCloseable {

    private final Invocation call;
    private final Context context;
    private final Plan before;
    private final Plan plan;
    private final Survivors survivors;
    private final Path dir;
    private final Map<Path, Path> moves = new LinkedHashMap<>(); // from, to
    private Scratch scratch; // null until a folder is written

    /** @param plan with the new machines; the same as before if the command is repeated */
    StagedFolders(Invocation call, Context context, Plan before, Plan plan, Survivors survivors) {
        this.call = call;
        this.context = context;
        this.before = before;
        this.plan = plan;
        this.survivors = survivors;
        this.dir = dirOf(call, context);
    }

    private static Path dirOf(Invocation call, Context context) {
        return call.arguments().has("dir")
                ? Path.of(call.arguments().require("dir"))
                : context.folder().getParent();
    }

    /** A dead node can't tell its zone, but the administrator's copy of its folder may. */
    static Zones zonesInFolders(Invocation call, Context context, List<String> nodes) {
        Map<String, String> zones = new HashMap<>();
        for (String node : nodes) {
            zoneIn(dirOf(call, context).resolve(NodeFolder.of(node)))
                    .or(() -> zoneIn(context.folder().resolveSibling(NodeFolder.of(node))))
                    .ifPresent(it -> zones.put(node, it));
        }
        return new Zones(zones);
    }

    private static Optional<String> zoneIn(Path folder) {
        return settingsIn(folder).stream()
                .flatMap(it -> it.typedEntries().stream())
                .filter(it -> it.key().equals(NodeKeys.ZONE.name()))
                .map(it -> it.value().strip())
                .reduce((earlier, later) -> later)
                .filter(it -> Zones.expectedOf(it).isEmpty());
    }

    /**
     * Returns where the node's folder will be. It has the settings of the former machine, if that folder is here, and over
     * them those that all others share.
     */
    Path stage(String former, String node, Optional<String> zone) {
        int generation = plan.generation(node);
        Path folder = dir.resolve(NodeFolder.of(node));
        Optional<Integer> found = settingsIn(folder).map(StagedFolders::generationOf);
        if (found.equals(Optional.of(generation)) && (plan.equals(before) || !plan.isRecorded())) {
            if (zone.isPresent() && !zone.equals(zoneIn(folder))) {
                throw PlanEditor.refusal(
                        "'%s' was written for another zone; set nodeZone=%s in its node.conf, start it, and then run spreadZones"
                                .formatted(folder, zone.get()));
            }
            survivors.requireSecretsOf(
                    folder, NodeSettings.read(folder, Map.of(), List.of()).shared());
            return folder;
        }
        if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)
                && (!before.knows(node) || found.orElse(0) >= generation)) {
            throw new CommandFailed(
                    "'"
                            + folder
                            + "' exists, and is never overwritten; name another folder with --dir");
        }
        for (String name : List.of(former, node)) {
            Path old = dir.resolve(NodeFolder.of(name));
            if (Files.exists(old)) {
                moves.put(old, aside(name, generation));
            }
        }
        ConfigFile settings =
                settingsIn(dir.resolve(NodeFolder.of(former)))
                        .or(() -> settingsIn(aside(former, generation)))
                        .orElseGet(
                                () ->
                                        survivors.withStateDir(
                                                NodeFolder.settings(plan.goal(), node)));
        try {
            if (scratch == null) {
                scratch = Scratch.in(Files.createDirectories(dir));
            }
            filesOf(node, NodeFolder.placed(NodeFolder.inZone(settings, zone), plan, node))
                    .writeInto(scratch.path());
        } catch (IOException e) {
            throw new CommandFailed(
                    "'" + folder + "' can't be written, so the cluster was not changed: " + e);
        }
        moves.put(scratch.path().resolve(NodeFolder.of(node)), folder);
        return folder;
    }

    private Path aside(String node, int generation) {
        return dir.resolve(NodeFolder.of(node) + ".replaced-" + generation);
    }

    private NewFiles filesOf(String node, ConfigFile settings) {
        Path folder = NodeFolder.of(node);
        ConfigFile secrets = ConfigFile.read(context.folder().resolve(NodeFiles.SECRETS));
        ConfigValues meant =
                NodeSettings.of(dir.resolve(folder), settings, secrets).with(plan).shared();
        survivors.requireSecretsOf(context.folder(), meant);
        var files = new NewFiles();
        NodeFolder.copySecrets(files, folder, context.folder());
        SharedNames shared = SharedNames.read(context.folder());
        Authority authority = Authority.of(context.folder(), call.arguments());
        CertifiedKey own = authority.issue(node, shared);
        List<String> others =
                before.now().nodes().stream()
                        .filter(it -> !it.equals(node) && plan.now().nodes().contains(it))
                        .map(ClusterPlan::nameServerOf)
                        .toList();
        NodeTrust trust = NodeTrust.of(call, others, authority.trusted());
        if (!trust.accepts(node, own)) {
            throw new CommandFailed(
                    "nothing was changed: the nodes don't trust the authority of the new certificate; bring one of theirs with --certificates");
        }
        NodeFolder.addCertificates(files, folder, trust.authorities(), own);
        NodeFolder.addSettings(
                files, plan, node, shared.addedTo(survivors.settingsOver(settings, meant)));
        return files;
    }

    private static Optional<ConfigFile> settingsIn(Path folder) {
        return Optional.of(folder.resolve(NodeFiles.SETTINGS))
                .filter(Files::exists)
                .map(ConfigFile::read);
    }

    private static int generationOf(ConfigFile settings) {
        return settings.typedEntries().stream()
                .filter(
                        it ->
                                it.key().equals(NodeKeys.GENERATION.name())
                                        && it.value().matches("\\d{1,9}"))
                .mapToInt(it -> Integer.parseInt(it.value()))
                .reduce(0, (earlier, later) -> later);
    }

    /** Gives the folders their names, once the plan is recorded. */
    void reveal() {
        try {
            for (var move : moves.entrySet()) {
                Files.move(move.getKey(), move.getValue());
                DurableFiles.onDisk().forceDirectory(dir);
                if (!move.getKey().startsWith(scratch.path())) {
                    call.line("Moved " + move.getKey() + " to " + move.getValue() + ".");
                }
            }
        } catch (IOException e) {
            throw new CommandFailed(
                    "the change is recorded, but a new folder is missing; repeat the command, if need be with --dir: "
                            + e);
        }
    }

    @Override
    public void close() {
        if (scratch != null) {
            try {
                scratch.close();
            } catch (IOException e) {
                call.warn("Delete '" + scratch.path() + "', which has secrets: " + e);
            }
        }
    }
}
