package io.apogeemq.admin.mqstore.restore;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.storage.backup.RestoreMarker;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreFolders;
import io.apogeemq.store.file.StoreLayout;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces the store in a folder by a new one, and keeps the old one. The folder and its log may be
 * links or mount points, so only their content moves. After an interruption, begin again.
 *
 * <pre>
 * restoring/          the new store, until it is complete
 * before-restore/     the old store, while it is moved
 * before-restore-1/   the old store, if it can't be beside the folder
 * </pre>
 */
final class StoreSwap implements Closeable {
    private static final String NEW = "restoring";
    private static final String OLD = "before-restore";

    private final StoreFiles files = StoreFiles.onDisk();
    private final StoreLayout layout;
    private final Path marker;
    private final List<Path> folders =
            new ArrayList<>(); // the store's, and a log's that can't move
    private Closeable lock; // null until taken
    private boolean mayStartAgain; // whether the old store is whole, and the marker ours

    /** Changes nothing. */
    StoreSwap(StoreLayout layout) throws IOException {
        this.layout = layout;
        this.marker = RestoreMarker.in(layout.rootDir());
        for (Path path = layout.commitLogDir(); path != null; path = path.getParent()) {
            if (Files.isSymbolicLink(path) && !Files.exists(path)) {
                throw new CommandFailed(
                        "the link '" + path + "' leads nowhere; is its disk mounted?");
            }
        }
        folders.add(layout.rootDir());
        if (isFixed(layout.commitLogDir())) {
            folders.add(layout.commitLogDir());
        }
        if (Files.exists(layout.lockFile())) {
            lock = files.lock(layout.lockFile());
        }
    }

    private static boolean isFixed(Path folder) throws IOException {
        return Files.isSymbolicLink(folder) || !diskOf(folder).equals(diskOf(folder.getParent()));
    }

    private static FileStore diskOf(Path path) throws IOException {
        return Files.exists(path) ? Files.getFileStore(path) : diskOf(path.getParent());
    }

    FileStore logDisk() throws IOException {
        return diskOf(layout.commitLogDir());
    }

    /** Deletes a new store that was never put in place. */
    void discardNew() throws IOException {
        for (Path folder : folders) {
            files.deleteTree(folder.resolve(NEW));
        }
    }

    /** Keeps brokers out, and returns where to write the new store. */
    StoreLayout begin() throws IOException {
        StoreFolders.close(files, layout);
        if (lock == null) {
            lock = files.lock(layout.lockFile());
        }
        mayStartAgain = !Files.exists(marker);
        files.createMarker(marker);
        Path root = layout.rootDir().resolve(NEW);
        Path log = layout.commitLogDir();
        return new StoreLayout(
                root, folders.contains(log) ? log.resolve(NEW) : root.resolve(log.getFileName()));
    }

    /** From now on only a finished swap lets a broker start. */
    void commit() {
        mayStartAgain = false;
    }

    /** Returns where the old store is now; empty if there was none. */
    List<Path> swap() throws IOException {
        List<Path> kept = new ArrayList<>();
        for (Path folder : folders) {
            Path old = folder.resolve(OLD);
            move(folder, old);
            if (Files.exists(old)) {
                Path place = unusedPlace(folder);
                files.rename(old, place);
                files.forceDirectory(place.getParent());
                kept.add(place);
            }
            move(folder.resolve(NEW), folder);
        }
        discardNew();
        return kept;
    }

    private void move(Path from, Path to) throws IOException {
        for (String name : files.names(from)) {
            Path entry = from.resolve(name);
            boolean stays =
                    name.startsWith(OLD)
                            || List.of(NEW, "lost+found").contains(name)
                            || entry.endsWith(layout.lockFile().getFileName())
                            || entry.equals(marker)
                            || folders.contains(entry);
            if (!stays) {
                files.createPrivateDirectory(to);
                files.rename(entry, to.resolve(name));
            }
        }
        if (Files.exists(to)) {
            files.forceDirectory(to);
        }
        files.forceDirectory(from);
    }

    private static Path unusedPlace(Path folder) throws IOException {
        String prefix = isFixed(folder) ? folder.resolve(OLD).toString() : folder + "." + OLD;
        int number = 1;
        while (Files.exists(Path.of(prefix + '-' + number))) {
            number++;
        }
        return Path.of(prefix + '-' + number);
    }

    /** Lets a broker start. */
    void finish() throws IOException {
        files.delete(marker);
        files.forceDirectory(layout.rootDir());
    }

    /** Before {@link #commit}, this leaves the old store as it was. */
    @Override
    public void close() throws IOException {
        if (mayStartAgain) {
            discardNew();
            finish();
        }
        if (lock != null) {
            lock.close();
        }
    }
}
