package io.apogeemq.admin.store;

import io.apogeemq.admin.Arguments;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.dledger.ElectedSettings;
import io.apogeemq.admin.dledger.Position;
import io.apogeemq.admin.dledger.StoppedMember;
import io.apogeemq.admin.dledger.StoreImport;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;

/** The commands that read the store of a DLedger broker. Threads: the main thread. */
final class ImportCommands {
    private ImportCommands() {}

    static StoreCommand importStore() {
        return new StoreCommand(
                "import",
                "make a new store of the stopped store of a DLedger broker",
                new Options()
                        .addOption(
                                OptionTexts.required(
                                        "f",
                                        "from",
                                        "the store of the last leader; it is only read"))
                        .addOption(configOption())
                        .addOption(
                                OptionTexts.value(
                                        "o",
                                        "others",
                                        "what 'mqstore position' prints for the other members, separated by commas"))
                        .addOption(
                                OptionTexts.flag(
                                        null,
                                        "force",
                                        "import a store that may lack confirmed messages"))
                        .addOption(StoreCall.logDirOption()),
                List.of(
                        "import /var/lib/apogeemq/store --from /var/lib/rocketmq/store -c broker-n0.conf --others n1:3:1041,n2:3:1041"),
                ImportCommands::runImport);
    }

    static StoreCommand position() {
        return new StoreCommand(
                "position",
                "print where the log of a stopped DLedger broker ends, for import",
                new Options().addOption(configOption()),
                List.of("position /var/lib/rocketmq/store -c broker-n1.conf"),
                ImportCommands::runPosition);
    }

    static StoreCommand settings() {
        return new StoreCommand(
                "settings",
                "write the file with which a DLedger member goes on under our controller",
                new Options()
                        .addOption(configOption())
                        .addOption(
                                OptionTexts.required(
                                        "a",
                                        "controllerAddr",
                                        "our controllers: host:port;host:port"))
                        .addOption(OptionTexts.required("t", "to", "the new configuration file"))
                        .addOption(StoreCall.logDirOption()),
                List.of(
                        "settings /var/lib/apogeemq/store -c broker-n0.conf -a 192.0.2.7:9878 --to conf/member.conf"),
                ImportCommands::runSettings);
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
