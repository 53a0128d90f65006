package io.apogeemq.broker.archive;

import io.apogeemq.broker.archive.ForeignTable.Removed;
import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the foreign objects that were given up, once they have waited for {@code archiveDeleteDelay}.
 *
 * <p>Threads: safe for any but the io threads. Deletions and revocations hold the lock of {@link Upkeep}.
 */
final class Removals {
    private static final Logger log = LoggerFactory.getLogger(Removals.class);

    /** So many objects of a folder are given up at once, or deleted in one round. */
    static final int BATCH = 1000;

    private final FeatureHost host;
    private final StateJournal journal;
    private final Archive archive;
    private final ForeignTable table;
    private final long startNanos;
    private final long startMillis;

    Removals(Core core, Archive archive) {
        this.host = core.host();
        this.journal = core.state().journal();
        this.archive = archive;
        this.table = archive.foreign;
        this.startNanos = host.clock().nanoTime();
        this.startMillis = table.timeMillis();
    }

    private long nowMillis() {
        return startMillis + Duration.ofNanos(host.clock().nanoTime() - startNanos).toMillis();
    }

    private long delayMillis() {
        return host.live().values().duration(ArchiveKeys.DELETE_DELAY).toMillis();
    }

    private long millisLeft(Removed object) {
        return Math.max(0, object.sinceMillis() + delayMillis() - nowMillis());
    }

    void add(List<String> objects, String why) {
        long now = nowMillis();
        journal.change(
                () ->
                        Stream.concat(
                                        Stream.of(ForeignTable.timeEntry(now)),
                                        objects.stream().map(it -> new Removed(it, now).entry()))
                                .toList());
        objects.forEach(
                it ->
                        log.info(
                                "archived object given up, it is deleted after archiveDeleteDelay object={} why={}",
                                it,
                                why));
    }

    /** Keeps the objects whose names begin like this. */
    void revoke(String prefix) {
        journal.change(
                () ->
                        table.removed()
                                .filter(it -> it.object().startsWith(prefix))
                                .map(Removed::revocation)
                                .toList());
    }

    /** Returns whether there may be more to delete. */
    boolean deleteDue() throws IOException {
        if (table.removed().findAny().isEmpty() || !journal.isFinal(0)) {
            return false;
        }
        if (nowMillis() - table.timeMillis() >= Expiry.stepMillis(delayMillis())) {
            journal.change(() -> List.of(ForeignTable.timeEntry(nowMillis())));
        }
        List<Removed> due = table.removed().filter(it -> millisLeft(it) == 0).limit(BATCH).toList();
        if (due.isEmpty()) {
            return false;
        }
        archive.takeovers.requireNone();
        for (Removed it : due) {
            if (!archive.chains.has(
                    it.object())) { // an older master revokes nothing when it adopts
                archive.delete(it.object(), "removed");
            }
        }
        return journal.change(() -> due.stream().flatMap(table::lastEntries).toList());
    }

    /** What waits, by folder. */
    List<ArchiveStatus.Removal> status() {
        Map<String, ArchiveStatus.Removal> byFolder = new TreeMap<>();
        for (Removed it : table.removed().toList()) {
            String folder = ForeignObjects.folderOf(it.object());
            byFolder.merge(
                    folder,
                    new ArchiveStatus.Removal(folder, 1, millisLeft(it)),
                    (a, b) ->
                            new ArchiveStatus.Removal(
                                    folder,
                                    a.objects() + 1,
                                    Math.min(a.deleteInMillis(), b.deleteInMillis())));
        }
        return List.copyOf(byFolder.values());
    }
}
