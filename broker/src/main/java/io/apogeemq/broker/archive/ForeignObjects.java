package io.apogeemq.broker.archive;

import io.apogeemq.remoting.protocol.admin.ArchiveStatus.Foreign;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The objects under this broker's name that none of its chains has: those of a lost store, of a copy of this one,
 * or of an upload that a crash interrupted. The broker deletes them only on request.
 *
 * <p>Threads: safe for any but the io threads.
 */
final class ForeignObjects {

    private static final int MAX_FOLDERS = 10_000;

    private static final int MAX_COUNTED = 20;

    private final Archive archive;
    private final Supplier<String> uploading;
    private volatile List<Foreign> found = List.of();
    private volatile String messages = "";

    ForeignObjects(Archive archive, Supplier<String> uploading) {
        this.archive = archive;
        this.uploading = uploading;
    }

    /** As of the last {@link #find}. */
    List<Foreign> found() {
        return found;
    }

    /** Their messages by topic, as in {@code Orders=3, ?}. The question mark stands for objects that were not read. */
    String messages() {
        return messages;
    }

    /** Lists all objects of the broker, and passes their names on. */
    List<Foreign> find(Consumer<String> each) throws IOException {
        SortedMap<String, Foreign> byFolder = new TreeMap<>();
        List<String> first = new ArrayList<>();
        archive.objects.list(
                archive.prefix,
                object -> {
                    each.accept(object.name());
                    String folder = folderOf(object.name());
                    if (isForeign(object.name())
                            && !archive.takeovers.isMarker(object.name())
                            && (byFolder.size() < MAX_FOLDERS || byFolder.containsKey(folder))) {
                        if (first.size() <= MAX_COUNTED
                                && ObjectName.parse(object.name()).isPresent()) {
                            first.add(object.name());
                        }
                        byFolder.merge(
                                folder,
                                new Foreign(folder, 1, object.bytes()),
                                (a, b) ->
                                        new Foreign(
                                                folder, a.objects() + 1, a.bytes() + b.bytes()));
                    }
                });
        List<Foreign> now = List.copyOf(byFolder.values());
        if (!now.equals(found)) {
            messages = count(first);
        }
        found = now;
        return found;
    }

    /** If the log has lost its end, these may be the last copies. */
    private String count(List<String> objects) {
        SortedMap<String, Long> byTopic = new TreeMap<>();
        boolean isAll = objects.size() <= MAX_COUNTED;
        for (String name : objects) {
            try {
                ObjectIndex index = archive.reader.index(name);
                index.blocks()
                        .forEach(
                                it ->
                                        byTopic.merge(
                                                index.topic(),
                                                it.endOffset() - it.firstOffset(),
                                                Long::sum));
            } catch (IOException e) {
                isAll = false;
                break;
            }
        }
        return Stream.concat(
                        byTopic.entrySet().stream().map(Object::toString),
                        isAll ? Stream.empty() : Stream.of("?"))
                .collect(Collectors.joining(", "));
    }

    /** The foreign files of one folder, but not those of folders below it. */
    NavigableSet<String> filesIn(String folder) throws IOException {
        NavigableSet<String> names = new TreeSet<>();
        archive.objects.list(
                folder + '/',
                object -> {
                    if (folderOf(object.name()).equals(folder) && isForeign(object.name())) {
                        names.add(object.name());
                    }
                });
        return names;
    }

    /** The same without unfinished uploads. */
    NavigableSet<String> objectsIn(String folder) throws IOException {
        NavigableSet<String> names = filesIn(folder);
        names.removeIf(it -> ObjectName.parse(it).isEmpty());
        return names;
    }

    /** Whether any folder of a topic has foreign files. Asks the archive unless the last {@link #find} saw some. */
    boolean hasAnyOf(String topic) throws IOException {
        if (found.stream().anyMatch(it -> archive.topicOf(it.folder()).equals(topic))) {
            return true;
        }
        List<String> names = new ArrayList<>();
        archive.objects.list(archive.prefix + topic + '/', object -> names.add(object.name()));
        return names.stream().anyMatch(this::isForeign);
    }

    static String folderOf(String name) {
        return name.substring(0, name.lastIndexOf('/'));
    }

    /** Asks the writer before the table, which has an object by the time that the writer lets go of it. */
    private boolean isForeign(String name) {
        String unrecorded = uploading.get();
        return (unrecorded.isEmpty() || !name.startsWith(unrecorded)) // also its unfinished file
                && !archive.chains.has(name)
                && !archive.foreign.isRemoved(name);
    }
}
