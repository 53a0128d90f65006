package io.apogeemq.admin.mqstore.restore;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.backup.BackupFolder;
import io.apogeemq.admin.operations.backup.BackupRetention;
import io.apogeemq.admin.operations.backup.DamagedBackup;
import io.apogeemq.admin.operations.backup.Manifest;
import io.apogeemq.admin.operations.backup.RestorePoint;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.broker.state.LogEnds;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.broker.state.RestoredUntil;
import io.apogeemq.broker.storage.backup.RestoreMarker;
import io.apogeemq.broker.storage.backup.RestoredRetention;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreFolders;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.replica.RecordMark;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes a new store of a backup. If that fails, nothing of the store is left. */
public final class Restore {

    private final StoreFiles files = StoreFiles.onDisk();
    private final BackupFolder folder;
    private final StoreLayout layout;
    private final Path marker;
    private final PrintStream out;
    private final Clock clock;

    /** @param layout its directories must be empty or absent */
    public Restore(BackupFolder folder, StoreLayout layout, PrintStream out) {
        this(folder, layout, out, Clock.SYSTEM);
    }

    /** The same with the caller's clock, for the simulation. */
    public Restore(BackupFolder folder, StoreLayout layout, PrintStream out, Clock clock) {
        this.clock = clock;
        this.folder = folder;
        this.layout =
                new StoreLayout(
                        layout.rootDir().toAbsolutePath().normalize(),
                        layout.commitLogDir().toAbsolutePath().normalize());
        this.marker = RestoreMarker.in(this.layout.rootDir());
        this.out = out;
    }

    /**
     * @param number of the backup; by default the newest, or the first after the time
     * @param until messages with a later store time are left out
     * @return false if the broker's log had damage already when it was copied
     */
    public boolean run(OptionalInt number, OptionalLong until) throws IOException {
        return run(number, until, false);
    }

    /** @param keepsRetention whether a broker must refuse the store if its messages would expire early there */
    public boolean run(OptionalInt number, OptionalLong until, boolean keepsRetention)
            throws IOException {
        try {
            return run(RestorePoint.find(folder, number, until), until.isPresent(), keepsRetention);
        } catch (DamagedBackup e) {
            throw new IOException(
                    e.getMessage()
                            + "; find a whole backup with 'mqstore backups --verify', and name it with --backup",
                    e);
        }
    }

    private boolean run(RestorePoint point, boolean isCut, boolean keepsRetention)
            throws IOException {
        List<Path> found = contents();
        if (!found.isEmpty()) {
            throw new CommandFailed(
                    "'"
                            + found.get(0).getParent()
                            + "' is not empty: move it away, or name another directory");
        }
        RestoredTables tables = new RestoredTables(folder, point);
        StoreFolders.close(files, layout);
        files.createPrivateDirectory(layout.commitLogDir());
        Files.createFile(marker); // fails for the second of two restores
        files.forceDirectory(layout.rootDir());
        long damagedBytes;
        long hours = 0;
        try {
            damagedBytes = write(point, tables, isCut);
            if (keepsRetention) {
                var retention = BackupRetention.of(folder, point, Optional.empty());
                Duration usual =
                        retention
                                .original()
                                .orElse(
                                        config(point.after())
                                                .values()
                                                .duration(RetentionKeys.FILE_RESERVED_TIME));
                hours = retention.needed(usual, clock.millis()).toHours();
                RestoredRetention.write(files, layout.rootDir(), hours);
            }
        } catch (IOException | RuntimeException e) {
            removeAll();
            throw e;
        }
        files.delete(marker);
        files.forceDirectory(layout.rootDir());
        report(point, hours, damagedBytes);
        return damagedBytes == 0;
    }

    /** What is in both directories, each of which may be the root of a file system. */
    private List<Path> contents() throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path directory : List.of(layout.rootDir(), layout.commitLogDir())) {
            if (Files.exists(directory)) {
                try (Stream<Path> entries = Files.list(directory)) {
                    entries.forEach(found::add);
                }
            }
        }
        found.removeIf(path -> path.endsWith("lost+found") || path.equals(layout.commitLogDir()));
        return found;
    }

    private void removeAll() throws IOException {
        for (Path path : contents()) {
            if (Files.isDirectory(path)) {
                files.deleteTree(path);
            } else if (!path.equals(marker)) {
                files.delete(path);
            }
        }
        files.delete(marker);
    }

    /** Returns the number of damaged bytes in the log. */
    private long write(RestorePoint point, RestoredTables tables, boolean isCut)
            throws IOException {
        BrokerConfig config = config(point.after());
        long logEnd = new RestoredLog(files, config.store(), point).write(folder);
        if (point.before().isEmpty() && logEnd == point.logStart()) {
            throw point.tooEarly();
        }
        new QueueRegistry(files, layout.queuesFile())
                .write(new QueueRegistry.Content(0, "", List.of(), tables.deletions(logEnd)));
        long damagedBytes;
        try (MessageStore store = MessageStore.open(config.store(), ArrivalListener.NONE, clock)) {
            tables.write(store, config.configDir());
            if (isCut) {
                long end = store.offsets().max();
                new RestoredUntil(files, config.configDir())
                        .mark(
                                store.replicaLog()
                                        .lastRecord(end)
                                        .map(RecordMark::endOffset)
                                        .orElse(end));
            }
            // A backup has only confirmed messages, so this store must keep them as a slave too.
            store.replicaLog().knownConfirmed().advance(store.offsets().max());
            store.replicaLog().knownConfirmed().create();
            damagedBytes =
                    store.damage().skippedBytes() + Math.max(0, logEnd - store.offsets().max());
        }
        if (files.exists(layout.abortFile())) {
            throw new IOException("the queues of the store can't be written, check the disk");
        }
        // A promoted slave creates topics that only the log has, and redirects consumers that are
        // ahead of it.
        files.createMarker(config.configDir().resolve("isSlave"));
        files.createMarker(MemberStore.restoredMarker(config.configDir()));
        // A slave that still runs must not lose what is newer than the backup.
        files.createMarker(config.configDir().resolve("isReplicated"));
        new LogEnds(files, config.configDir()).expect(LogEnds.Cause.LOSS);
        // The backup may have followed one.
        new RecentCut(files, config.store().rootDir()).mark(RecentCut.SOMEWHERE);
        return damagedBytes;
    }

    private BrokerConfig config(Manifest backup) {
        List<String> words = settings(backup);
        words.add("storePathRootDir=" + layout.rootDir());
        words.add("storePathCommitLog=" + layout.commitLogDir());
        words.add("brokerIP1=127.0.0.1"); // unused, but otherwise looked up
        return BrokerConfig.of(
                BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                Optional.empty(),
                layout.rootDir());
    }

    private static List<String> settings(Manifest backup) {
        return Manifest.SETTINGS.stream()
                .filter(backup.settings()::containsKey)
                .map(key -> key + "=" + backup.settings().get(key))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private void report(RestorePoint point, long hours, long damagedBytes) {
        Manifest ofOffsets = point.before().orElse(point.after());
        out.println("restored " + layout.rootDir());
        out.println(
                "messages up to "
                        + TimeText.millis(point.millis())
                        + ", from backup "
                        + point.after().number());
        out.println(
                "consumer offsets of "
                        + TimeText.millis(ofOffsets.millis())
                        + ", from backup "
                        + ofOffsets.number());
        out.println("start the broker with these settings:");
        settings(point.after()).forEach(setting -> out.println("  " + setting));
        if (hours > 0) {
            out.println("  " + Manifest.RETENTION + "=" + hours);
        }
        if (damagedBytes > 0) {
            out.println(
                    damagedBytes
                            + " bytes of the log were damaged on the broker; see 'mqstore verify'");
        }
    }
}
