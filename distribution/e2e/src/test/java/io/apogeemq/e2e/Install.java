package io.apogeemq.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** An unpacked archive, as users have it. */
public final class Install {
    private final Path home;

    private Install(Path home) {
        this.home = home;
    }

    /** An empty folder for the files of a test class. */
    public static Path folderFor(Class<?> test) {
        Path folder = archive().resolveSibling("e2e").resolve(test.getSimpleName());
        try {
            delete(folder);
            return Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot empty '" + folder + "'", e);
        }
    }

    /**
     * The one that test classes share: unpacked once for each archive, so that all but the first start
     * of a server find its archive of loaded classes.
     */
    public static Install shared() {
        try {
            Path folder =
                    archive()
                            .resolveSibling("e2e")
                            .resolve("install-" + Files.getLastModifiedTime(archive()).toMillis());
            if (!Files.exists(folder)) {
                // Several test JVMs may unpack it at once: the first to finish wins.
                Path unpacked =
                        folder.resolveSibling(
                                folder.getFileName() + "-" + ProcessHandle.current().pid());
                in(unpacked);
                try {
                    Files.move(unpacked, folder);
                } catch (FileSystemException e) {
                    delete(unpacked);
                }
            }
            Install shared = existingIn(folder);
            shared.beginClassArchive();
            return shared;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unpack '" + archive() + "'", e);
        }
    }

    /** Unpacks the archive into a new folder. */
    public static Install in(Path folder) {
        return in(folder, archive());
    }

    /** The same for the archive of any release. */
    public static Install in(Path folder, Path archive) {
        try {
            Files.createDirectories(folder);
            try (OsProcess tar =
                    OsProcess.start(
                            "tar",
                            folder,
                            Map.of(),
                            List.of("tar", "-xzf", archive.toString(), "-C", folder.toString()))) {
                if (tar.awaitExit(Deadline.LONG) != 0) {
                    throw new AssertionError("cannot unpack the archive: " + tar);
                }
            }
            return existingIn(folder);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unpack into '" + folder + "'", e);
        }
    }

    /** Unpacks the zip, which users of Windows take. */
    public static Install fromZip(Path folder) throws IOException {
        try (var zip =
                        FileSystems.newFileSystem(
                                Path.of(archive().toString().replace(".tar.gz", ".zip")));
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            for (Path entry : entries.toList()) {
                Files.copy(entry, Path.of(folder.toString(), entry.toString()));
            }
        }
        return existingIn(folder);
    }

    private static Install existingIn(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return new Install(
                    entries.filter(entry -> Files.isDirectory(entry.resolve("bin")))
                            .findFirst()
                            .orElseThrow());
        }
    }

    private static Path archive() {
        return Path.of(property("apogeemq.archive")).normalize(); // as the servers print it
    }

    /** A system property that the build sets. */
    public static String property(String name) {
        String value = System.getProperty(name);
        if (value == null) {
            throw new IllegalStateException(
                    "system property '" + name + "' is not set; run these tests with 'mvn verify'");
        }
        return value;
    }

    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> entries = Files.walk(folder)) {
            for (Path entry : entries.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(entry);
            }
        }
    }

    /** Waits for the archive of loaded classes, which halves the cost of each later start. */
    public void awaitClassArchive() {
        Deadline.await(
                () -> {
                    beginClassArchive(); // on a busy machine making it may fail
                    return countInLib(".jsa") == 1 && countInLib(".making") == 0;
                },
                () -> "no archive of classes in " + home);
    }

    /**
     * Has a script make the archive, unless one has begun to. With a {@code nice} that does nothing:
     * beside other tests a process of low priority would take minutes.
     */
    private void beginClassArchive() throws IOException {
        if (countInLib(".making") + countInLib(".jsa") > 0) {
            return;
        }
        Path tools = Files.createTempDirectory(home.getParent(), "tools");
        Path nice = Files.writeString(tools.resolve("nice"), "#!/bin/sh\nshift 2\nexec \"$@\"\n");
        Files.setPosixFilePermissions(nice, PosixFilePermissions.fromString("rwx------"));
        Map<String, String> environment =
                Map.of("APOGEE_CLASS_ARCHIVE", "on", "PATH", tools + ":" + System.getenv("PATH"));
        List<String> help = List.of("sh", script("mqnamesrv").toString(), "-h");
        try (OsProcess first = OsProcess.start("help", tools, environment, help)) {
            // Its output ends while the archive is being made.
            if (first.awaitExit(Deadline.LONG) != 0) {
                throw new AssertionError("cannot start: " + first);
            }
        }
    }

    private long countInLib(String ending) throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            return files.filter(file -> file.toString().endsWith(ending)).count();
        }
    }

    public Path home() {
        return home;
    }

    public Path script(String name) {
        return home.resolve("bin").resolve(name);
    }
}
