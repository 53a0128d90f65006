package io.apogeemq.store.file;

import io.apogeemq.common.topic.TopicName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tells whether a new topic can have a folder of its own. The file systems of Windows and macOS ignore
 * case, also as volumes of a container, and Windows has no '|' and reserves names such as NUL.
 *
 * <p>Threads: one at a time, while the store is open. Only those file systems are asked for each name.
 */
public final class TopicFolders {
    private final StoreFiles files;
    private final StoreLayout layout;
    private final boolean ignoresCase;

    public TopicFolders(StoreFiles files, StoreLayout layout) {
        this.files = files;
        this.layout = layout;
        Path lock = layout.lockFile();
        String upperCase = lock.getFileName().toString().toUpperCase(Locale.ROOT);
        this.ignoresCase =
                WindowsFiles.IS_NEEDED
                        || (files.exists(lock.resolveSibling(upperCase))
                                && !lists(lock.getParent(), upperCase));
    }

    private boolean lists(Path directory, String name) {
        return names(directory).contains(name);
    }

    /**
     * Why the topic can't be stored; empty if it can.
     *
     * @param others topics that may have no folder yet
     */
    public Optional<String> problem(String topic, Stream<String> others) {
        if (!ignoresCase) {
            return Optional.empty();
        }
        if (!canBeFolder(topic)) {
            return Optional.of("the broker's file system can't create a folder of that name");
        }
        Stream<String> folders =
                Stream.of(layout.consumeQueueDir(), layout.batchConsumeQueueDir())
                        .flatMap(it -> names(it).stream());
        Stream<String> internal =
                Stream.of(topic.toLowerCase(Locale.ROOT), topic.toUpperCase(Locale.ROOT))
                        .filter(it -> TopicName.isSystem(it) && !TopicName.isSystem(topic));
        return Stream.concat(others, Stream.concat(folders, internal))
                .filter(other -> other.equalsIgnoreCase(topic) && !other.equals(topic))
                .findFirst()
                .map(
                        "the broker's file system ignores case, and can't keep it apart from '%s'"
                                ::formatted);
    }

    private boolean canBeFolder(String name) {
        Path trials = layout.nameTrialDir();
        try {
            files.makeDirectories(trials.resolve(name));
            boolean isKept = lists(trials, name);
            files.deleteTree(trials);
            return isKept;
        } catch (InvalidPathException | IOException e) {
            return false;
        }
    }

    private List<String> names(Path directory) {
        try {
            return files.names(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("folder '" + directory + "' can't be listed", e);
        }
    }
}
