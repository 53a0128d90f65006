package io.apogeemq.store.file;

import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps other accounts out of a store. */
public final class StoreFolders {
    private static final Logger log = LoggerFactory.getLogger(StoreFolders.class);

    private StoreFolders() {}

    /**
     * Creates the store's folder if it is missing, and closes it and that of the log. If it has to stay open, as a volume
     * of another owner does, the folders in it are closed instead.
     */
    public static void close(StoreFiles files, StoreLayout layout) throws IOException {
        if (!files.claimDirectory(layout.rootDir())) {
            log.warn(
                    "other accounts can look into the store; run 'chmod o-rwx' on it as its owner folder={}",
                    layout.rootDir());
            close(
                    files,
                    layout.rootDir().resolve("config"),
                    layout.consumeQueueDir(),
                    layout.indexDir(),
                    layout.truncatedDir());
        }
        close(files, layout.commitLogDir());
    }

    private static void close(StoreFiles files, Path... folders) throws IOException {
        for (Path folder : folders) {
            if (files.exists(folder)) {
                files.closeToOthers(folder, false);
            }
        }
    }
}
