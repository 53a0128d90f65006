package io.apogeemq.admin.operations.backup;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.store.file.StoreFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Frees the disk that the backups of a cluster's replica sets share. It deletes what unfinished runs have left, and then the oldest backups.
 * It never deletes a set's newest backup that reads without damage. If the rest would not be enough, it deletes no backup.
 *
 * <p>Threads: confined to one.
 *
 * @param parent has a folder for each set
 * @param ownSets the names of the folders that this run fills; any other without a manifest may be another cluster's
 */
public record BackupRoom(Path parent, List<String> ownSets, Disks disks, Consumer<String> warnings)
        implements BackupRun.Room {

    public interface Disks {
        long usableBytes(Path path) throws IOException;
    }

    /** One set's backups, as they would be after the deletions so far. */
    private static final class Kept {
        final BackupFolder folder;
        final Set<Chunk> wanted;
        final NavigableMap<Integer, Manifest> backups = new TreeMap<>();
        final List<Chunk> chunks;
        int keptCount; // backups whose deletion frees nothing still count
        int verified = -1; // the newest sound backup; 0: none, and -1: not read yet

        Kept(BackupFolder folder, Set<Chunk> wanted) throws IOException {
            this.folder = folder;
            this.wanted = wanted;
            this.chunks = folder.chunks();
            for (int number : folder.numbers()) {
                folder.intactManifest(number).ifPresent(it -> backups.put(number, it));
            }
            this.keptCount = backups.size();
        }

        long freedBytes() {
            Set<Chunk> used = new HashSet<>(wanted);
            backups.values().forEach(it -> used.addAll(it.chunks()));
            return chunks.stream().filter(it -> !used.contains(it)).mapToLong(Chunk::bytes).sum();
        }

        boolean canSpareOldest() throws IOException {
            if (backups.size() > 1 && verified < 0) {
                verified = new BackupList(folder, true).newestSound().orElse(0);
            }
            return backups.size() > 1 && backups.firstKey() < verified;
        }

        void dropOldest() {
            long before = freedBytes();
            backups.pollFirstEntry();
            keptCount = freedBytes() > before ? backups.size() : keptCount;
        }

        boolean isOf(String cluster) {
            return backups.values().stream()
                    .allMatch(it -> cluster.equals(it.settings().get(Manifest.CLUSTER_NAME)));
        }

        long oldestMillis() {
            return backups.firstEntry().getValue().millis();
        }
    }

    @Override
    public void make(BackupFolder own, String cluster, long bytes, Set<Chunk> wanted)
            throws IOException {
        if (disks.usableBytes(own.directory()) >= bytes) {
            return;
        }
        List<Closeable> locks = new ArrayList<>();
        try {
            List<Kept> sets = new ArrayList<>();
            for (Path directory : foldersOn(Files.getFileStore(own.directory()))) {
                boolean isOwn = Files.isSameFile(directory, own.directory());
                var folder = new BackupFolder(directory);
                if (!isOwn) {
                    var seen = new Kept(folder, Set.of());
                    boolean isKnown =
                            !seen.backups.isEmpty()
                                    || ownSets.contains(directory.getFileName().toString());
                    if (!isKnown || !seen.isOf(cluster)) {
                        continue; // another cluster's run may need its lock and its partial file
                    }
                    locks.add(folder.lock());
                }
                folder.deletePartial();
                var set = new Kept(folder, isOwn ? wanted : Set.of());
                // A damaged manifest may come back from a copy, and need any chunk.
                if (set.backups.size() == folder.numbers().size() && set.isOf(cluster)) {
                    sets.add(set);
                }
            }
            plan(sets, bytes - disks.usableBytes(own.directory()));
            for (Kept set : sets) {
                int deleted = set.folder.numbers().size() - set.keptCount;
                set.folder.prune(set.keptCount, set.wanted);
                if (deleted > 0) {
                    warnings.accept(
                            "the disk is full, so '%s' has lost its oldest backups: %d; enlarge the disk"
                                    .formatted(set.folder.directory(), deleted));
                }
            }
        } finally {
            for (Closeable lock : locks) {
                lock.close();
            }
        }
    }

    private List<Path> foldersOn(FileStore disk) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path directory : StoreFiles.onDisk().listDirectories(parent)) {
            if (BackupFolder.isOne(directory) && Files.getFileStore(directory).equals(disk)) {
                found.add(directory);
            }
        }
        return found;
    }

    private void plan(List<Kept> sets, long lackingBytes) throws IOException {
        List<Kept> sparing = new ArrayList<>(sets);
        while (sets.stream().mapToLong(Kept::freedBytes).sum() < lackingBytes) {
            Optional<Kept> oldest =
                    sparing.stream()
                            .filter(it -> !it.backups.isEmpty())
                            .min(Comparator.comparingLong(Kept::oldestMillis));
            if (oldest.isEmpty()) {
                throw new CommandFailed(
                        "the disk of '%s' lacks %d MiB, and deleting old backups would not free that much; enlarge it"
                                .formatted(parent, (lackingBytes >> 20) + 1));
            }
            if (oldest.get().canSpareOldest()) {
                oldest.get().dropOldest();
            } else {
                sparing.remove(oldest.get());
            }
        }
    }
}
