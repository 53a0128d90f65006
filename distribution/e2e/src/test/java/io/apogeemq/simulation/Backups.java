package io.apogeemq.simulation;

import io.apogeemq.admin.backup.BackupFolder;
import io.apogeemq.admin.backup.Restore;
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
            Path store = Files.createTempDirectory(deployment.folder, "restored");
            new Restore(
                            BackupFolder.existing(folder.resolve(BrokerHost.NAME)),
                            new StoreLayout(store, store.resolve("commitlog")),
                            silent,
                            stopped)
                    .run(OptionalInt.empty(), OptionalLong.empty());
            return diskWith(store);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SimulatedDisk diskWith(Path store) throws IOException {
        var disk = new SimulatedDisk(deployment.time.random().nextLong());
        disk.stopWritingBack();
        try (Stream<Path> all = Files.walk(store)) {
            for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
                Path copy = BrokerHost.STORE.resolve(store.relativize(file));
                disk.createDirectories(copy.getParent());
                disk.writeForced(copy, Files.readAllBytes(file));
                disk.forceDirectory(copy.getParent());
            }
        }
        return disk;
    }
}
