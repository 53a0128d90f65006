package io.apogeemq.store.file;

import java.nio.file.Path;
import java.util.List;

/**
 * Identifies the page cache that holds the unflushed writes of a store: the boot of the machine and
 * the mounts of its volumes. A volume that fails and is mounted again loses them without a reboot.
 *
 * @param text as stored in the abort file and the queue registry; empty if a part is unknown
 */
public record PageCacheId(String text) {

    /** The current one. */
    public static PageCacheId of(StoreFiles files, StoreLayout layout) {
        Path root = layout.abortFile().toAbsolutePath().getParent();
        List<String> parts =
                List.of(
                        files.bootId(),
                        files.mountId(root),
                        files.mountId(layout.commitLogDir()),
                        files.mountId(layout.consumeQueueDir()));
        return new PageCacheId(parts.contains("") ? "" : String.join(" ", parts));
    }

    /** Whether it is known to be the one of a stored text. */
    public boolean isSameAs(String stored) {
        return !text.isEmpty() && text.equals(stored);
    }
}
