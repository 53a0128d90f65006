package io.apogeemq.server;

import io.apogeemq.common.config.ConfigFile;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the other installations that an upgrade has left beside this one, and where they keep their data. */
final class Installations {
    /** The scripts name the installation as it was called, which may be a link from another folder. */
    private static final String CALLED_IN = "apogeemq.calledIn";

    private Installations() {}

    static boolean isOne(Path folder) {
        String[] jars = folder.resolve("lib").toFile().list();
        return jars != null && Stream.of(jars).anyMatch(it -> it.startsWith("apogeemq-common-"));
    }

    /**
     * The places for this data of the installations in the same folder, and one level below it.
     *
     * @param settings the server's file. If it is part of the installation, its old copy may name the place.
     */
    static Stream<Path> placesBeside(Path installation, ServerData data, Path settings) {
        Path file = Files.exists(settings) ? real(settings) : settings;
        return Stream.of(installation, Path.of(System.getProperty(CALLED_IN, "" + installation)))
                .map(Path::getParent)
                .filter(Objects::nonNull)
                .distinct()
                .flatMap(Installations::foldersIn)
                .flatMap(
                        it ->
                                isOne(it)
                                        ? Stream.of(it)
                                        : foldersIn(it).filter(Installations::isOne))
                .flatMap(
                        other ->
                                Stream.concat(
                                        file.startsWith(installation)
                                                ? namedBy(
                                                        other, installation.relativize(file), data)
                                                : Stream.empty(),
                                        Stream.of(data.in(other))));
    }

    /** Whether {@code data/} is a link or a mount point, by which an operator has chosen a disk. */
    static boolean hasDataDisk(Path installation) {
        Path data = installation.resolve("data");
        try {
            return Files.isSymbolicLink(data)
                    || (Files.isDirectory(data)
                            && !Files.getFileStore(data).equals(Files.getFileStore(installation)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot tell the disk of '" + data + "'", e);
        }
    }

    private static Stream<Path> namedBy(Path installation, Path settings, ServerData data) {
        Path file = installation.resolve(settings);
        return !Files.isReadable(file)
                ? Stream.empty()
                : ConfigFile.read(file).entries().stream()
                        .filter(it -> it.key().equals(data.key()) && !it.value().isBlank())
                        .map(it -> installation.resolve(it.value().strip()));
    }

    private static Stream<Path> foldersIn(Path folder) {
        File[] folders = folder.toFile().listFiles(File::isDirectory);
        return folders == null ? Stream.empty() : Stream.of(folders).map(File::toPath).sorted();
    }

    private static Path real(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot resolve '" + file + "'", e);
        }
    }
}
