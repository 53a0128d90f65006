package io.apogeemq.node;

import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the closed store of a member that has left, so that no crash leaves half a store.
 *
 * <pre>
 * broker-a.deleted       is being deleted
 * broker-a/isDeleted     the same for a store that can't be renamed, since it is a disk of its own
 * broker-a.kept-MILLIS   has truncated messages, so only an operator deletes it
 * </pre>
 *
 * <p>Threads: one at a time.
 */
final class OldStore {
    private static final Logger log = LoggerFactory.getLogger(OldStore.class);
    static final String LOG = "commitlog";
    private static final String OF_FILE_SYSTEM = "lost+found";

    private final StoreFiles files;
    private final Path store;
    private final Path renamed;
    private final Path marker;

    OldStore(StoreFiles files, Path store) {
        this.files = files;
        this.store = store;
        this.renamed = store.resolveSibling(store.getFileName() + ".deleted");
        this.marker = store.resolve("isDeleted");
    }

    /** Whether a store is in place. An empty folder is none. */
    boolean exists() throws IOException {
        return files.names(store).stream().anyMatch(it -> !it.equals(OF_FILE_SYSTEM));
    }

    /** Whether {@link #finishDeletion} has work to do. */
    boolean isBeingDeleted() {
        return files.exists(renamed) || files.exists(marker);
    }

    /** Makes sure that no broker opens the store again. */
    void setAside(long nowMillis) throws IOException {
        if (!files.names(new StoreLayout(store, store).truncatedDir()).isEmpty()) {
            Path kept = store.resolveSibling(store.getFileName() + ".kept-" + nowMillis);
            files.rename(store, kept);
            log.warn(
                    "the old store is kept, because its folder 'truncated' has messages that the set's log lacks; delete it when nobody needs them folder={}",
                    kept);
        } else {
            try {
                files.rename(store, renamed);
            } catch (IOException mountPoint) {
                files.createMarker(marker);
            }
        }
        files.forceDirectory(store.getParent());
    }

    /** @param pause runs after each file of the log, because deletion keeps the disk busy */
    void finishDeletion(Runnable pause) throws IOException {
        if (files.exists(renamed)) {
            empty(renamed, pause);
            files.deleteDurably(renamed);
        }
        if (files.exists(marker)) {
            empty(store, pause);
            files.forceDirectory(store);
            files.deleteDurably(marker);
        }
    }

    private void empty(Path folder, Runnable pause) throws IOException {
        for (Path child : files.listDirectories(folder)) {
            if (!child.endsWith(OF_FILE_SYSTEM)) {
                empty(child, pause);
                files.delete(child);
            }
        }
        for (Path file : files.listFiles(folder)) {
            if (!file.equals(marker)) {
                files.delete(file);
            }
            if (folder.endsWith(LOG)) {
                pause.run();
            }
        }
    }
}
