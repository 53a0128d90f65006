package io.apogeemq.broker.archive;

import io.apogeemq.common.io.BinarySearch;
import io.apogeemq.store.archive.DamagedObject;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectName;
import io.apogeemq.store.archive.ObjectReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archive of one broker in one role: its place, its table and its problems.
 *
 * <p>Threads: safe for any thread.
 */
final class Archive {

    private static final Logger log = LoggerFactory.getLogger(Archive.class);

    final String place;

    /** What the names of this broker's objects begin with. */
    final String prefix;

    final ChainTable chains;
    final ForeignTable foreign;
    final DetachedStore objects;
    final ObjectReader reader;
    final Takeovers takeovers;
    final Problems problems;

    /** The missing objects, by folder. They keep nothing else from working. */
    final Problems losses;

    private final Set<String> foundFolders = ConcurrentHashMap.newKeySet();

    Archive(
            String place,
            String prefix,
            ChainTable chains,
            ForeignTable foreign,
            DetachedStore objects,
            Takeovers takeovers) {
        this.place = place;
        this.prefix = prefix;
        this.chains = chains;
        this.foreign = foreign;
        this.objects = objects;
        this.takeovers = takeovers;
        this.reader = new ObjectReader(objects);
        this.problems = new Problems(objects::isClosed);
        this.losses = new Problems(objects::isClosed);
    }

    /** A chain must not continue in another place than its beginning, as after a wrong {@code archiveLocation}. */
    void requireHere(Chain chain) throws IOException {
        if (chain.isEmpty() || isFound(chain.folder())) {
            return;
        }
        String last = chain.nameOf(chain.end() - 1);
        if (!exists(last) && !exists(chain.nameOf(chain.first()))) {
            throw lacks(chain);
        }
        found(chain.folder());
    }

    /** For a folder or a term. Later ones are larger, as long as the clocks agree. */
    static String id(long millis, int salt) {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(millis).substring(4) + hex.toHexDigits(salt);
    }

    /** The topic in the name of a folder below {@link #prefix}; empty if there is none. */
    String topicOf(String folder) {
        int end = folder.lastIndexOf('/');
        return end < prefix.length() ? "" : folder.substring(prefix.length(), end);
    }

    IOException lacks(Chain chain) {
        String last = chain.nameOf(chain.end() - 1);
        return new IOException(
                "'"
                        + place
                        + "' lacks the objects of topic '"
                        + chain.topic()
                        + "', such as '"
                        + last
                        + "': correct archiveLocation, or run 'mqadmin archiveForget' if they are lost");
    }

    /** Empty if the object is missing, or its index is damaged. */
    Optional<ObjectIndex> index(Chain chain, long number) throws IOException {
        return index(chain.nameOf(number));
    }

    Optional<ObjectIndex> index(String name) throws IOException {
        try {
            return Optional.of(reader.index(name));
        } catch (NoSuchFileException | DamagedObject e) {
            return Optional.empty();
        }
    }

    /** A binary search from a number on. All objects before the result are too early, but missing ones make it lower. */
    long firstObject(Chain chain, long from, Predicate<ObjectIndex> isTooEarly) throws IOException {
        return BinarySearch.first(
                from, chain.end(), it -> index(chain, it).filter(isTooEarly).isEmpty());
    }

    /** The size of a range of objects, by a listing. */
    long bytes(Chain chain, long from, long end) throws IOException {
        var sum = new LongAdder();
        objects.list(
                chain.folder() + '/',
                object ->
                        ObjectName.parse(object.name())
                                .filter(
                                        it ->
                                                it.number() >= from
                                                        && it.number() < end
                                                        && chain.has(it))
                                .ifPresent(it -> sum.add(object.bytes())));
        return sum.sum();
    }

    void delete(String name, String why) throws IOException {
        objects.delete(name);
        log.info("archived object deleted object={} why={}", name, why);
    }

    /** An object of this folder is known to be here. */
    void found(String folder) {
        foundFolders.add(folder);
    }

    boolean isFound(String folder) {
        return foundFolders.contains(folder);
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
                : Stream.of(
                                objects.silence().stream(),
                                problems.all().stream(),
                                losses.all().stream())
                        .flatMap(it -> it)
                        .toList();
    }

    void forget(String folder) {
        foundFolders.remove(folder);
    }
}
