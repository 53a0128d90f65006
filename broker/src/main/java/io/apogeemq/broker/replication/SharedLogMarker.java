package io.apogeemq.broker.replication;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code sharedWith}: names the broker group whose log equalled this one when they were last
 * compared. Once retention has deleted all common records, nothing else tells an old replica from a
 * store that has the only copy of its messages.
 *
 * <p>Threads: any that may wait for the disk.
 */
final class SharedLogMarker {
    private static final Logger log = LoggerFactory.getLogger(SharedLogMarker.class);

    private final DurableFiles files;
    private final Path path;
    private final byte[] group;

    SharedLogMarker(BrokerIdentity identity, MessageStore store) {
        this.files = store.smallFiles();
        this.path = store.replicaLog().knownConfirmed().path().resolveSibling("sharedWith");
        this.group =
                (identity.clusterName() + '\n' + identity.brokerName() + '\n')
                        .getBytes(StandardCharsets.UTF_8);
    }

    boolean isSet() throws IOException {
        return files.read(path).filter(named -> Arrays.equals(named, group)).isPresent();
    }

    /** A failure stops no replication: it only leaves the start-over to an operator. */
    void set() {
        try {
            if (!isSet()) {
                files.writeForced(path, group);
                files.forceDirectory(path.getParent());
            }
        } catch (IOException e) {
            log.warn("a file can't be written, check the disk file={}", path, e);
        }
    }

    void clear() throws IOException {
        if (files.exists(path)) {
            files.deleteDurably(path);
        }
    }
}
