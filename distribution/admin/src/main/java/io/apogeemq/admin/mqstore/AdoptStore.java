package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.mqstore.adopt.Adoption;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigResolver;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The command line of an {@link Adoption}. Threads: the main thread. */
final class AdoptStore {
    private AdoptStore() {}

    static StoreCommand command() {
        return StoreCommand.named("adopt")
                .purpose("replace what Apache's broker keeps in RocksDB by files")
                .required("c", "configFile", "the broker's file")
                .value("tables", "folder of 'mqadmin exportMetadata --forStore' of this broker")
                .value("discard", "what may be lost: " + String.join(",", Adoption.DISCARDABLE))
                .flag("d", "dry-run", "only check the store")
                .examples("adopt /home/rocketmq/store -c conf/broker.conf --tables export")
                .runs(AdoptStore::run);
    }

    private static int run(
            Arguments arguments, StoreLayout layout, PrintStream out, PrintStream err)
            throws IOException {
        Set<String> discarded =
                new HashSet<>(
                        arguments
                                .text("discard")
                                .map(it -> List.of(it.split(",")))
                                .orElse(List.of()));
        if (!Adoption.DISCARDABLE.containsAll(discarded)) {
            throw new UsageProblem(
                    "--discard '"
                            + arguments.require("discard")
                            + "' must be some of "
                            + String.join(",", Adoption.DISCARDABLE));
        }
        Path root = layout.rootDir().toAbsolutePath().normalize();
        if (!Files.isDirectory(root.resolve("config"))) {
            throw new UsageProblem("'" + root + "' is not a store: it has no directory 'config'");
        }
        new Adoption(
                        config(Path.of(arguments.require("configFile")), root),
                        Rebuild.quarantine(root),
                        out)
                .run(arguments.text("tables").map(Path::of), discarded, arguments.has("dry-run"));
        return MqStore.SOUND;
    }

    /** The queues depend on the broker's file sizes and delay levels. */
    private static BrokerConfig config(Path file, Path root) {
        try {
            ConfigResolver settings =
                    BrokerConfigKeys.SCHEMA.resolver().file(ConfigFile.read(file));
            // The address is not used, but would be looked up.
            settings.words(List.of("storePathRootDir=" + root, "brokerIP1=127.0.0.1"));
            if (Files.isDirectory(
                    root.resolve("commitlog"))) { // a copy must not get the log of its original
                settings.words(List.of("storePathCommitLog=" + root.resolve("commitlog")));
            }
            return BrokerConfig.of(settings.resolve(), Optional.empty(), root);
        } catch (ConfigException e) {
            throw new CommandFailed(e.getMessage());
        }
    }
}
