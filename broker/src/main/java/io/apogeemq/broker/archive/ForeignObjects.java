package io.apogeemq.broker.archive;

import io.apogeemq.remoting.protocol.admin.ArchiveStatus.Foreign;
import io.apogeemq.store.archive.ObjectName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The objects under this broker's name that none of its chains has: those of a lost store, of a copy of this one,
 * or of an upload that a crash interrupted. The broker deletes them only on request.
 *
 * <p>Threads: safe for any but the io threads.
 */
final class ForeignObjects {

    private static final int MAX_FOLDERS = 10_000;
    private static final int REMOVED_PER_LISTING = 10_000;

    private final Archive archive;
    private final Supplier<String> uploading;
    private volatile List<Foreign> found = List.of();

    ForeignObjects(Archive archive, Supplier<String> uploading) {
        this.archive = archive;
        this.uploading = uploading;
    }

    /** As of the last {@link #find}. */
    List<Foreign> found() {
        return found;
    }

    /** Lists all objects of the broker, and passes their names on. */
    List<Foreign> find(Consumer<String> each) throws IOException {
        SortedMap<String, Foreign> byFolder = new TreeMap<>();
        archive.objects.list(
                archive.prefix,
                object -> {
                    each.accept(object.name());
                    String folder = folderOf(object.name());
                    if (isForeign(object.name())
                            && !archive.takeovers.isMarker(object.name())
                            && (byFolder.size() < MAX_FOLDERS || byFolder.containsKey(folder))) {
                        byFolder.merge(
                                folder,
                                new Foreign(folder, 1, object.bytes()),
                                (a, b) ->
                                        new Foreign(
                                                folder, a.objects() + 1, a.bytes() + b.bytes()));
                    }
                });
        found = List.copyOf(byFolder.values());
        return found;
    }

    /** Deletes the foreign objects of one folder, but not those of folders below it. */
    void remove(String folder) throws IOException {
        List<String> names = new ArrayList<>();
        do {
            names.clear();
            archive.objects.list(
                    folder + '/',
                    object -> {
                        if (names.size() < REMOVED_PER_LISTING
                                && folderOf(object.name()).equals(folder)
                                && isForeign(object.name())) {
                            names.add(object.name());
                        }
                    });
            for (String name : names) {
                archive.delete(name, "archiveRemove");
            }
        } while (names.size() == REMOVED_PER_LISTING);
    }

    private static String folderOf(String name) {
        return name.substring(0, name.lastIndexOf('/'));
    }

    /** Asks the writer before the table, which has an object by the time that the writer lets go of it. */
    private boolean isForeign(String name) {
        String unrecorded = uploading.get();
        return (unrecorded.isEmpty() || !name.startsWith(unrecorded)) // also its unfinished file
                && ObjectName.parse(name)
                        .flatMap(
                                it ->
                                        archive.chains
                                                .inFolder(it.folder())
                                                .filter(chain -> chain.has(it)))
                        .isEmpty();
    }
}
