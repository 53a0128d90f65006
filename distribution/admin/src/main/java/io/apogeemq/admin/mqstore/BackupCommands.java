package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.mqstore.restore.NodeRestore;
import io.apogeemq.admin.mqstore.restore.Restore;
import io.apogeemq.admin.operations.backup.BackupFolder;
import io.apogeemq.admin.operations.backup.BackupList;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The commands that read a folder of {@code mqadmin backup}. Threads: the main thread. */
final class BackupCommands {

    private BackupCommands() {}

    static StoreCommand restore() {
        return StoreCommand.named("restore")
                .purpose("make a new store of a backup, also up to a point in time")
                .required("f", "from", "the folder with the broker's backups")
                .value("b", "backup", "number of the backup (default: the newest)")
                .with(OptionTexts.time("u", "until", "stored until then"))
                .flag(
                        null,
                        "dropUnconsumed",
                        "go on although the messages expire earlier than they would have")
                .with(StoreCall.logDirOption())
                .examples(
                        "restore /var/lib/apogeemq/store --from /mnt/backups/broker-a",
                        "restore /mnt/copy/store --from /mnt/backups/broker-a --until 2026-01-31#14:05:00:000")
                .runs(BackupCommands::runRestore);
    }

    static StoreCommand restoreNode() {
        return StoreCommand.named("restoreNode")
                .purpose("restore all replica sets of the stopped node whose folder is DIR")
                .required("f", "from", "the folder of 'mqadmin backup -d'")
                .with(OptionTexts.time("u", "until", "stored until then"))
                .flag(
                        null,
                        "dryRun",
                        "only read the backups, and compare them with the node's settings")
                .flag(
                        null,
                        "dropUnconsumed",
                        "go on although the messages expire earlier than they would have")
                .examples(
                        "restoreNode /var/lib/apogeemq/mq1 --from /mnt/backups",
                        "restoreNode /var/lib/apogeemq/mq1 --from /mnt/backups --until 2026-01-31#14:05:00:000")
                .runs(BackupCommands::runRestoreNode);
    }

    static StoreCommand list() {
        return StoreCommand.named("backups")
                .purpose("list and check the backups in the folder DIR")
                .flag("v", "verify", "read every byte, not only the lengths")
                .examples("backups /mnt/backups/broker-a", "backups /mnt/backups/broker-a --verify")
                .runs(BackupCommands::runList);
    }

    private static int runRestore(
            Arguments arguments, StoreLayout layout, PrintStream out, PrintStream err)
            throws IOException {
        OptionalInt number = arguments.optionalInt("backup", 1, Integer.MAX_VALUE);
        OptionalLong until = arguments.plausibleTime("until");
        BackupFolder folder = BackupFolder.existing(Path.of(arguments.require("from")));
        return new Restore(folder, layout, out).run(number, until, !arguments.has("dropUnconsumed"))
                ? MqStore.SOUND
                : MqStore.DAMAGED;
    }

    private static int runRestoreNode(
            Arguments arguments, StoreLayout layout, PrintStream out, PrintStream err)
            throws IOException {
        OptionalLong until = arguments.plausibleTime("until");
        NodeSettings node = NodeSettings.read(layout.rootDir(), System.getenv(), List.of());
        var restore =
                new NodeRestore(
                        node,
                        Path.of(arguments.require("from")),
                        arguments.has("dropUnconsumed"),
                        out);
        boolean isSound =
                arguments.has("dryRun") ? restore.verify(until, err) : restore.run(until, err);
        return isSound ? MqStore.SOUND : MqStore.DAMAGED;
    }

    private static int runList(
            Arguments arguments, StoreLayout layout, PrintStream out, PrintStream err)
            throws IOException {
        BackupList list =
                new BackupList(BackupFolder.existing(layout.rootDir()), arguments.has("verify"));
        TextTable table = new TextTable();
        List.of("#Backup", "#Time", "#LogStart", "#LogEnd", "#State")
                .forEach(it -> table.column(it, 0));
        boolean isSound = list.fill(table);
        table.print(out);
        return isSound ? MqStore.SOUND : MqStore.DAMAGED;
    }
}
