package io.apogeemq.simulation;

import io.apogeemq.admin.mqstore.restore.Restore;
import io.apogeemq.admin.operations.backup.BackupFolder;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Takes backups with the real mqadmin, and restores them with the code of mqstore. */
final class Backups {
    private final Deployment deployment;
    private final Path folder;

    Backups(Deployment deployment) {
        this.deployment = deployment;
        this.folder = deployment.folder.resolve("backups");
    }

    boolean take() {
        return deployment.run(deployment.active(), "backup -d " + folder);
    }

    /** A new disk with the newest backup, restored at this time of day. It takes no simulated time. */
    SimulatedDisk restore(long millis) {
        var disk = new SimulatedDisk(deployment.time.random().nextLong());
        disk.stopWritingBack();
        restore(folder.resolve(BrokerHost.NAME), millis, disk, BrokerHost.STORE);
        return disk;
    }

    /** The same for any backup, into a folder of a disk. */
    static void restore(Path backup, long millis, SimulatedDisk disk, Path target) {
        Clock stopped =
                new Clock() {
                    @Override
                    public long millis() {
                        return millis;
                    }

                    @Override
                    public long nanoTime() {
                        return System.nanoTime();
                    }
                };
        var silent =
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        try {
            Path store = Files.createTempDirectory(backup.getParent().getParent(), "restored");
            new Restore(
                            BackupFolder.existing(backup),
                            new StoreLayout(store, store.resolve("commitlog")),
                            silent,
                            stopped)
                    .run(OptionalInt.empty(), OptionalLong.empty());
            copy(store, disk, target);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void copy(Path store, SimulatedDisk disk, Path target) throws IOException {
        try (Stream<Path> all = Files.walk(store)) {
            for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
                Path copy = target.resolve(store.relativize(file));
                disk.createDirectories(copy.getParent());
                disk.writeForced(copy, Files.readAllBytes(file));
                disk.forceDirectory(copy.getParent());
            }
        }
    }
}
