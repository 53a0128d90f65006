package io.apogeemq.broker.archive;

import io.apogeemq.store.archive.ObjectReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The archive of one broker in one role: its place, its table and its problems.
 *
 * <p>Threads: safe for any thread.
 */
final class Archive {

    final String place;

    /** What the names of this broker's objects begin with. */
    final String prefix;

    final ChainTable chains;
    final DetachedStore objects;
    final ObjectReader reader;
    final Takeovers takeovers;
    final Problems problems;

    private final Set<String> foundFolders = ConcurrentHashMap.newKeySet();

    Archive(
            String place,
            String prefix,
            ChainTable chains,
            DetachedStore objects,
            Takeovers takeovers) {
        this.place = place;
        this.prefix = prefix;
        this.chains = chains;
        this.objects = objects;
        this.takeovers = takeovers;
        this.reader = new ObjectReader(objects);
        this.problems = new Problems(objects::isClosed);
    }

    /** A chain must not continue in another place than its beginning, as after a wrong {@code archiveLocation}. */
    void requireHere(Chain chain) throws IOException {
        if (chain.isEmpty() || foundFolders.contains(chain.folder())) {
            return;
        }
        String last = chain.nameOf(chain.end() - 1);
        if (!exists(last) && !exists(chain.nameOf(chain.first()))) {
            throw new IOException(
                    "'"
                            + place
                            + "' lacks the objects of topic '"
                            + chain.topic()
                            + "', such as '"
                            + last
                            + "': correct archiveLocation, or run 'mqadmin archiveForget' if they are lost");
        }
        found(chain.folder());
    }

    /** An object of this folder is known to be here. */
    void found(String folder) {
        foundFolders.add(folder);
    }

    private boolean exists(String name) throws IOException {
        try {
            objects.read(name, 0, 1);
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    List<String> allProblems() {
        return place.isEmpty() && !chains.isUnused()
                ? List.of(
                        "topics are archived, but archiveLocation is not set: their old messages can't be read, and log files are kept")
                : problems.all();
    }

    void forget(String folder) {
        foundFolders.remove(folder);
    }
}
