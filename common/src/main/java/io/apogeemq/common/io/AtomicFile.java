package io.apogeemq.common.io;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small file that is replaced atomically: after a crash it has either the old or the new content.
 *
 * <pre>
 * replace:  write name.tmp, fsync it, name -> name.bak (atomic), name.tmp -> name (atomic), fsync directory
 * read:     name; when it is missing, empty or refused by the check: name.bak
 * </pre>
 *
 * <p>Threads: confined to one thread at a time.
 */
public final class AtomicFile {

    /** Checks whether content is complete, e.g. by parsing it or by a checksum. */
    public interface Check {
        boolean isWhole(byte[] content);
    }

    private static final Logger log = LoggerFactory.getLogger(AtomicFile.class);

    private final DurableFiles files;
    private final Path file;
    private boolean renamesAreDurable; // once this object has replaced the file

    /** A file in the local file system. */
    public AtomicFile(Path file) {
        this(DurableFiles.onDisk(), file);
    }

    public AtomicFile(DurableFiles files, Path file) {
        this.files = files;
        this.file = file;
    }

    public Path path() {
        return file;
    }

    /** Path of the previous version. */
    public Path backupPath() {
        return sibling(".bak");
    }

    /** Replaces the content durably; keeps the previous version as the backup. */
    public void replace(byte[] content) throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        files.createPrivateDirectory(directory);
        Path temp = sibling(".tmp");
        files.writeForced(temp, content);
        syncRenames(directory);
        renamesAreDurable = false;
        if (files.exists(file)) {
            files.rename(file, backupPath());
        }
        files.rename(temp, file);
        files.forceDirectory(directory);
        renamesAreDurable = true;
    }

    /**
     * A killed process may have left renames that are not durable yet. A power cut could mix them
     * with ours and leave neither version, or undo what was read.
     */
    private void syncRenames(Path directory) throws IOException {
        if (!renamesAreDurable) {
            files.forceDirectory(directory);
            renamesAreDurable = true;
        }
    }

    /**
     * Reads the newest intact version: the file, else its backup, else empty if neither exists. A
     * damaged file, or a directory in place of the backup, is moved to {@code name.unreadable} so
     * that it does not block the next write.
     *
     * @throws AccessDeniedException if this process may not read the file
     * @throws IOException if there are files but no intact version
     */
    public Optional<byte[]> read(Check check) throws IOException {
        Version current = version(file);
        Version backup = version(backupPath());
        boolean currentIsWhole = current.isWhole(check);
        if (!currentIsWhole && !backup.isWhole(check)) {
            if (!current.exists() && !backup.exists()) {
                return Optional.empty();
            }
            throw new IOException(
                    "neither '"
                            + file
                            + "' nor its backup '"
                            + backupPath().getFileName()
                            + "' can be read: restore one of them from a copy");
        }
        syncRenames(file.toAbsolutePath().getParent());
        if (!backup.isReadable) {
            moveAway(backup.path);
        }
        if (currentIsWhole) {
            return current.content;
        }
        log.warn(
                "file is {}, using the previous version file={}",
                current.exists() ? "damaged" : "missing",
                file);
        if (current.exists()) {
            moveAway(current.path); // else it would replace the intact backup
        }
        return backup.content;
    }

    /** Moves both versions aside as damaged, for an owner that can rebuild them. */
    public void moveAway() {
        for (Path path : List.of(file, backupPath())) {
            if (files.exists(path)) {
                moveAway(path);
            }
        }
    }

    private Version version(Path path) throws IOException {
        try {
            return new Version(path, files.read(path), true);
        } catch (IOException e) {
            if (e instanceof AccessDeniedException && path.equals(file)) {
                // It may be whole, and newer than the backup.
                throw new AccessDeniedException(
                        path.toString(),
                        null,
                        "this process may not read it; change its owner or permissions");
            }
            log.warn("file can't be read file={} problem={}", path, e.toString());
            return new Version(path, Optional.empty(), false);
        }
    }

    /** One of the two versions as found on disk. */
    private final class Version {
        private final Path path;
        private final Optional<byte[]> content; // empty: absent or unreadable
        private final boolean isReadable;

        Version(Path path, Optional<byte[]> content, boolean isReadable) {
            this.path = path;
            this.content = content;
            this.isReadable = isReadable;
        }

        boolean exists() {
            return content.isPresent() || !isReadable;
        }

        boolean isWhole(Check check) {
            return content.isPresent() && content.get().length > 0 && check.isWhole(content.get());
        }
    }

    /** If the rename fails the file stays; the content found is valid all the same. */
    private void moveAway(Path path) {
        Path away = path.resolveSibling(path.getFileName() + ".unreadable");
        for (int i = 2; files.exists(away); i++) {
            away = path.resolveSibling(path.getFileName() + ".unreadable" + i);
        }
        try {
            files.rename(path, away);
            files.forceDirectory(path.toAbsolutePath().getParent());
            log.warn("moved aside path={} to={}", path, away);
        } catch (IOException e) {
            log.warn("can't be moved aside path={}", path, e);
        }
    }

    private Path sibling(String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }
}
