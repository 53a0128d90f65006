package io.apogeemq.admin.cli.backup;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.ReadRate;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.backup.BackupFolder;
import io.apogeemq.admin.operations.backup.BackupRoom;
import io.apogeemq.admin.operations.backup.BackupRun;
import io.apogeemq.admin.operations.backup.BackupSession;
import io.apogeemq.admin.operations.backup.Manifest;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.OperatorFile;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command that backs up running masters, each into a folder of its name. */
public final class BackupCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private record Taken(Path folder, Manifest backup, long copiedBytes) implements JsonBody {

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("folder", folder.toString())
                    .member("backup", backup.number())
                    .member("timestamp", backup.millis())
                    .member("logStart", backup.logStart())
                    .member("logEnd", backup.logEnd())
                    .member("copiedBytes", copiedBytes)
                    .endObject();
        }

        String text() {
            return String.format(
                    Locale.ROOT,
                    "%s: backup %d of %s has %d bytes of log, %d of them copied",
                    folder,
                    backup.number(),
                    TimeText.seconds(backup.millis()),
                    backup.logEnd() - backup.logStart(),
                    copiedBytes);
        }
    }

    private BackupCommand() {}

    public static Command command() {
        return Command.named("backup", Subject.CLUSTER)
                .destructiveWith("keep", "makeRoom")
                .purpose("copy what is new on running masters into a folder, for mqstore restore")
                .with(OptionTexts.brokerOrCluster())
                .required("d", "dir", "gets one folder per broker name")
                .value("keep", "delete all but so many backups (default: keep all)")
                .flag(
                        null,
                        "makeRoom",
                        "on a full disk, delete the oldest backups, but no set's newest sound one")
                .with(ReadRate.option())
                .flag("v", "verify", "read what was copied before, and fetch damaged parts again")
                .examples(
                        "-c DefaultCluster -d /mnt/backups --keep 168",
                        "-b 192.0.2.1:10911 -d /mnt/backups --verify")
                .runs(BackupCommand::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        Path parent = Path.of(arguments.require("dir"));
        int keep = arguments.intOr("keep", Integer.MAX_VALUE, 1, Integer.MAX_VALUE);
        long bytesPerSecond = ReadRate.bytesPerSecond(arguments);
        List<String> targets = targets(call);
        var choices =
                new BackupRun.Choices(
                        keep,
                        arguments.has("verify"),
                        bytesPerSecond,
                        BackupRun.CHUNK_BYTES,
                        arguments.has("makeRoom")
                                ? new BackupRoom(
                                        parent,
                                        targets.stream().map(BackupCommand::folderName).toList(),
                                        StoreFiles.onDisk()::usableBytes,
                                        call::warn)
                                : BackupRun.Room.AS_IT_IS);
        Map<String, Taken> taken = new TreeMap<>();
        Map<String, String> failures = new TreeMap<>();
        for (String target : targets) {
            try {
                taken.put(target, take(call, target, parent, choices));
                call.line(taken.get(target).text());
            } catch (FileSystemException e) { // its message is only the path
                failures.put(target, e.toString());
            } catch (IOException | MqException | CommandFailed e) {
                failures.put(target, e.getMessage());
            }
        }
        if (!taken.isEmpty() && call.hasNameServers()) {
            savePlan(call, parent.resolve(NodeFiles.PLAN));
        }
        call.answerMembers(
                json -> json.objectsByName("brokers", taken).texts("failed", failures), out -> {});
        if (!failures.isEmpty()) {
            throw new CommandFailed(
                    failures.entrySet().stream()
                            .map(it -> it.getKey() + ": " + it.getValue())
                            .collect(Collectors.joining("; ")));
        }
    }

    /** Once machines were added or removed, the administrator's folders no longer say where the sets belong. */
    private static void savePlan(Invocation call, Path file) {
        Optional<Plan> plan = NodeInventory.askThoroughly(call.admin(), call.fanout()).recorded();
        try {
            if (plan.isPresent()) {
                new OperatorFile(file).replace(plan.get().text().getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            call.warn("'" + file + "' can't be written, so keep a copy of a node's plan: " + e);
        }
    }

    /** One address, or broker names: also those without a master, which must not go unnoticed. */
    private static List<String> targets(Invocation call) {
        if (call.arguments().has("brokerAddr")) {
            return List.of(call.arguments().require("brokerAddr"));
        }
        ReplicaSetInventory sets =
                Targets.inventory(
                        call, call.arguments().text("clusterName"), IfMissing.GO_ON, all -> all);
        return Stream.concat(
                        sets.masters().stream().map(BrokerNode::brokerName),
                        sets.missing().stream().map(ReplicaSetInventory.Missing::name))
                .distinct()
                .toList();
    }

    private static Stream<BrokerNode> members(Invocation call) {
        return call.admin().cluster().brokers(call.arguments().require("clusterName")).stream();
    }

    private static String masterOf(Invocation call, String brokerName) {
        return members(call)
                .filter(node -> node.isMaster() && node.brokerName().equals(brokerName))
                .findFirst()
                .orElseThrow(() -> new CommandFailed("it has no master; try again when it has one"))
                .address();
    }

    private static Taken take(
            Invocation call, String target, Path parent, BackupRun.Choices choices)
            throws IOException {
        String address = call.arguments().has("brokerAddr") ? target : masterOf(call, target);
        Map<String, String> config = call.admin().cluster().brokerConfig(address);
        Path folder = parent.resolve(folderName(config.getOrDefault(Manifest.BROKER_NAME, "")));
        BackupRun run =
                new BackupRun(
                        new BackupFolder(folder),
                        brokerAt(call.admin(), address),
                        config,
                        choices,
                        text -> call.warn(target + ": " + text));
        return new Taken(folder, run.run(), run.copiedBytes());
    }

    /** Whatever a broker calls itself, its folder is right below the given one. */
    public static String folderName(String brokerName) {
        return URLEncoder.encode(brokerName, StandardCharsets.UTF_8).replaceFirst("^\\.|^$", "%2E");
    }

    public static BackupSession.Broker brokerAt(AdminClient admin, String address) {
        return request -> {
            try {
                return admin.connections().call(address, request, TIMEOUT).join();
            } catch (CompletionException e) {
                throw new IOException(
                        e.getCause().getMessage() + "; run the backup again, it continues", e);
            }
        };
    }
}
