package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.mqstore.dledger.ElectedSettings;
import io.apogeemq.admin.mqstore.dledger.Position;
import io.apogeemq.admin.mqstore.dledger.StoppedMember;
import io.apogeemq.admin.mqstore.dledger.StoreImport;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.commons.cli.Option;

/** The commands that read the store of a DLedger broker. Threads: the main thread. */
final class ImportCommands {
    private ImportCommands() {}

    static StoreCommand importStore() {
        return StoreCommand.named("import")
                .purpose("make a new store of the stopped store of a DLedger broker")
                .required("f", "from", "the store of the last leader; it is only read")
                .with(configOption())
                .value(
                        "o",
                        "others",
                        "what 'mqstore position' prints for the other members, separated by commas")
                .flag(null, "force", "import a store that may lack confirmed messages")
                .with(StoreCall.logDirOption())
                .examples(
                        "import /var/lib/apogeemq/store --from /var/lib/rocketmq/store -c broker-n0.conf --others n1:3:1041,n2:3:1041")
                .runs(ImportCommands::runImport);
    }

    static StoreCommand position() {
        return StoreCommand.named("position")
                .purpose("print where the log of a stopped DLedger broker ends, for import")
                .with(configOption())
                .examples("position /var/lib/rocketmq/store -c broker-n1.conf")
                .runs(ImportCommands::runPosition);
    }

    static StoreCommand settings() {
        return StoreCommand.named("settings")
                .purpose("write the file with which a DLedger member goes on under our controller")
                .with(configOption())
                .required("a", "controllerAddr", "our controllers: host:port;host:port")
                .required("t", "to", "the new configuration file")
                .with(StoreCall.logDirOption())
                .examples(
                        "settings /var/lib/apogeemq/store -c broker-n0.conf -a 192.0.2.7:9878 --to conf/member.conf")
                .runs(ImportCommands::runSettings);
    }

    private static int runSettings(
            Arguments arguments, StoreLayout layout, PrintStream out, PrintStream err)
            throws IOException {
        ElectedSettings.write(
                Path.of(arguments.require("configFile")),
                layout,
                arguments.require("controllerAddr"),
                Path.of(arguments.require("to")),
                out);
        return MqStore.SOUND;
    }

    private static Option configOption() {
        return OptionTexts.required(
                "c", "configFile", "the configuration file of the DLedger broker");
    }

    private static int runImport(
            Arguments arguments, StoreLayout layout, PrintStream out, PrintStream err)
            throws IOException {
        List<Position> others =
                arguments.text("others").stream()
                        .flatMap(text -> Arrays.stream(text.split(",")))
                        .map(Position::parse)
                        .toList();
        try (StoppedMember source = member(Path.of(arguments.require("from")), arguments)) {
            new StoreImport(source, StoreFiles.onDisk(), layout, arguments.has("force"), out)
                    .run(others);
        }
        return MqStore.SOUND;
    }

    private static int runPosition(
            Arguments arguments, StoreLayout layout, PrintStream out, PrintStream err)
            throws IOException {
        try (StoppedMember member = member(layout.rootDir(), arguments)) {
            member.requireItsEnd();
            out.println(member.position());
        }
        return MqStore.SOUND;
    }

    private static StoppedMember member(Path root, Arguments arguments) throws IOException {
        return new StoppedMember(root, Path.of(arguments.require("configFile")));
    }
}
