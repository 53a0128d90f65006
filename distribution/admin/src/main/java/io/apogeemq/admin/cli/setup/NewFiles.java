package io.apogeemq.admin.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.common.io.DurableFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Folders with files, collected in memory and then written all or not at all. Only the owner can enter
 * the folders and read the secrets.
 *
 * <p>Threads: confined to one. Errors: {@link CommandFailed}.
 */
final class NewFiles {
    private record Content(String text, String mode) {}

    private final DurableFiles disk = DurableFiles.onDisk();
    private final Map<Path, Content> files = new LinkedHashMap<>();

    /** @param file relative, and inside a folder */
    void add(Path file, String text) {
        files.put(file, new Content(text, "rw-r--r--"));
    }

    void addSecret(Path file, String text) {
        files.put(file, new Content(text, "rw-------"));
    }

    /** Fails if one of the folders exists there. */
    void writeInto(Path parent) {
        try {
            disk.createDirectories(parent.toAbsolutePath());
            try (var scratch = Scratch.in(parent)) {
                for (var file : files.entrySet()) {
                    write(scratch.path().resolve(file.getKey()), file.getValue());
                }
                moveFolders(scratch.path(), parent);
            }
        } catch (IOException e) {
            String reason =
                    e instanceof AccessDeniedException
                            ? "this user may not write to " + e.getMessage()
                            : e.toString();
            throw new CommandFailed("nothing was written to '" + parent + "': " + reason);
        }
    }

    private void write(Path file, Content content) throws IOException {
        disk.createDirectories(file.toAbsolutePath().getParent());
        setMode(Files.createFile(file), content.mode());
        disk.writeForced(file, content.text().getBytes(UTF_8));
        disk.forceDirectory(file.getParent());
    }

    private void moveFolders(Path from, Path to) throws IOException {
        List<Path> moved = new ArrayList<>();
        try {
            for (Path folder :
                    files.keySet().stream().map(it -> it.getName(0)).distinct().toList()) {
                setMode(from.resolve(folder), "rwx------");
                Files.move(from.resolve(folder), to.resolve(folder));
                moved.add(folder);
            }
            disk.forceDirectory(to);
        } catch (IOException e) {
            for (Path folder : moved) {
                Files.move(to.resolve(folder), from.resolve(folder));
            }
            throw e;
        }
    }

    private static void setMode(Path path, String mode) throws IOException {
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
        }
    }
}
