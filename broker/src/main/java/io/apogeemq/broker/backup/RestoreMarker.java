package io.apogeemq.broker.backup;

import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.store.StoreException;
import java.nio.file.Path;

/** A file that exists while a store is restored, so that no broker serves a part of a backup. */
public final class RestoreMarker {

    private RestoreMarker() {}

    public static Path in(Path storeDir) {
        return storeDir.resolve("isRestoring");
    }

    /** @throws StoreException if a restore is running or was interrupted */
    public static void requireAbsent(DurableFiles files, Path storeDir) {
        if (files.exists(in(storeDir))) {
            throw new StoreException(
                    "the restore of '"
                            + storeDir
                            + "' has not finished: wait for it, or empty the directory and run 'mqstore restore' again");
        }
    }
}
