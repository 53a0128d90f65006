package io.apogeemq.admin.operations.metadata;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Finds the files that a command line means. Hidden ones count only if they are named, since editors
 * and Kubernetes keep copies there.
 *
 * <p>Errors: {@link MqException}, also for a folder or a pattern without a file.
 */
final class FileNames {
    private static final Pattern WILDCARD = Pattern.compile("[*?\\[{]");

    private FileNames() {}

    /** @param names of files or folders, or patterns that no shell has expanded */
    static List<Path> expand(List<String> names, List<String> endings) {
        if (names.contains("")) {
            throw problem("the name of a file is empty");
        }
        return names.stream()
                .flatMap(it -> matches(it).stream())
                .flatMap(it -> in(it, endings).stream())
                .distinct()
                .toList();
    }

    /** A file itself, or the files with these endings in a folder and below it. */
    static List<Path> in(Path path, List<String> endings) {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        List<Path> files = below(path, endings);
        if (files.isEmpty()) {
            throw problem(
                    "the folder '%s' has no file that ends in %s"
                            .formatted(path, String.join(" or ", endings)));
        }
        return files;
    }

    private static List<Path> below(Path folder, List<String> endings) {
        List<Path> files = new ArrayList<>();
        for (Path entry : entries(folder, "*")) {
            String name = entry.toString().toLowerCase(Locale.ROOT);
            if (!Files.isDirectory(entry)) {
                if (endings.stream().anyMatch(name::endsWith)) {
                    files.add(entry);
                }
            } else if (!isAbove(entry, folder)) {
                files.addAll(below(entry, endings));
            }
        }
        return files;
    }

    /** Whether it is a link that leads in a circle. */
    private static boolean isAbove(Path entry, Path folder) {
        try {
            return folder != null
                    && (Files.isSameFile(entry, folder) || isAbove(entry, folder.getParent()));
        } catch (IOException e) {
            throw problem("can't read '" + entry + "': " + e);
        }
    }

    private static List<Path> matches(String name) {
        var file = new File(name);
        if (file.exists() || !WILDCARD.matcher(name).find()) {
            try {
                return List.of(Path.of(name));
            } catch (InvalidPathException e) {
                throw problem("there is no file '" + name + "'");
            }
        }
        List<Path> found =
                matches(file.getParent() == null ? "" : file.getParent()).stream()
                        .filter(Files::isDirectory)
                        .flatMap(it -> entries(it, file.getName()).stream())
                        .toList();
        if (found.isEmpty()) {
            throw problem("no file matches '" + name + "'");
        }
        return found;
    }

    private static List<Path> entries(Path folder, String pattern) {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(folder, pattern)) {
            all.forEach(entries::add);
        } catch (PatternSyntaxException e) {
            throw problem("'" + pattern + "' is neither a file nor a pattern");
        } catch (IOException e) {
            throw problem("can't read '" + folder + "': " + e);
        }
        entries.removeIf(
                it -> it.getFileName().toString().startsWith(".") && !pattern.startsWith("."));
        entries.sort(null);
        return entries;
    }

    private static MqException problem(String text) {
        return new MqException(ErrorCategory.CALLER, text);
    }
}
