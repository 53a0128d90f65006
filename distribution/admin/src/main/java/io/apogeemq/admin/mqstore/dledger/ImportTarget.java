package io.apogeemq.admin.mqstore.dledger;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.storage.backup.RestoreMarker;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreFolders;
import io.apogeemq.store.file.StoreInUse;
import io.apogeemq.store.file.StoreLayout;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The directory of the new store, and how far its import is.
 *
 * <pre>
 * isImporting  importedFrom
 *   no           no           not begun; the directory must be empty
 *   yes          either       running or interrupted; no broker starts
 *   no           yes          done
 * </pre>
 *
 * <p>Threads: confined to one.
 */
final class ImportTarget {
    private final StoreFiles files;
    private final StoreLayout layout;
    private final Path marker;
    private final Path originFile;
    private final String origin;

    /** @throws CommandFailed if the directory is not free for this source */
    ImportTarget(StoreFiles files, StoreLayout layout, StoppedMember source) throws IOException {
        this.files = files;
        this.layout = layout;
        this.marker = RestoreMarker.ofImport(layout.rootDir());
        this.originFile = layout.rootDir().resolve("importedFrom");
        this.origin =
                "%s, bytes %s to %s"
                        .formatted(
                                source.position(),
                                source.log().startOffset(),
                                source.log().endOffset());
        requireOutside(source.directories());
        Optional<String> earlier =
                files.read(originFile)
                        .map(text -> new String(text, StandardCharsets.UTF_8).strip());
        if (earlier.isPresent() && !earlier.get().equals(origin)) {
            throw new CommandFailed(
                    "'%s' holds an import of the log %s, but the source is now %s: name an empty directory"
                            .formatted(layout.rootDir(), earlier.get(), origin));
        }
        if (earlier.isEmpty() && !files.exists(marker)) {
            requireEmpty(layout.rootDir());
            requireEmpty(layout.commitLogDir());
        }
    }

    private void requireOutside(List<Path> sources) throws IOException {
        for (Path source : sources) {
            for (Path own : List.of(layout.rootDir(), layout.commitLogDir())) {
                if (real(own).startsWith(real(source))) {
                    throw new CommandFailed(
                            "'"
                                    + own
                                    + "' lies in the source '"
                                    + source
                                    + "': name another directory");
                }
            }
        }
    }

    /** Without links, also if its last parts don't exist yet. */
    private static Path real(Path path) throws IOException {
        Path whole = path.toAbsolutePath();
        return Files.exists(whole)
                ? whole.toRealPath()
                : real(whole.getParent()).resolve(whole.getFileName()).normalize();
    }

    /** Either directory may be the root of a file system. */
    private void requireEmpty(Path directory) throws IOException {
        for (String name : files.names(directory)) {
            if (!name.equals("lost+found")
                    && !directory.resolve(name).equals(layout.commitLogDir())) {
                throw new CommandFailed(
                        "'"
                                + directory
                                + "' is not empty: move it away, or name another directory");
            }
        }
    }

    boolean isDone() {
        return files.exists(originFile) && !files.exists(marker);
    }

    /** Keeps brokers out until {@link #finish}, and other imports until the result is closed. */
    Closeable begin() throws IOException {
        StoreFolders.close(files, layout);
        Closeable lock;
        try {
            lock = files.lock(marker);
        } catch (StoreInUse e) {
            throw new CommandFailed(
                    "another import is writing '" + layout.rootDir() + "': wait for it");
        }
        try {
            files.forceDirectory(layout.rootDir());
            Path temporary = originFile.resolveSibling("importedFrom.tmp");
            files.writeForced(temporary, (origin + '\n').getBytes(StandardCharsets.UTF_8));
            files.rename(temporary, originFile);
            files.forceDirectory(layout.rootDir());
            files.createPrivateDirectory(layout.commitLogDir());
            return lock;
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    void finish() throws IOException {
        files.delete(marker);
        files.forceDirectory(layout.rootDir());
    }
}
