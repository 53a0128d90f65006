package io.apogeemq.broker.archive;

import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.retention.DiskRoom;
import java.util.function.BooleanSupplier;

/**
 * Keeps the log files with messages that are not archived yet.
 *
 * <p>Threads: confined to {@code retention}.
 */
final class ArchiveHold {

    /** Completes "the oldest files are held by" in the answer to a refused send. */
    static final String NAME = "messages that wait for the archive (see 'mqadmin archiveStatus')";

    private final FeatureHost host;
    private final MessageStore store;
    private final Unarchived unarchived;
    private final MissingObjects missing;
    private final BooleanSupplier isWriterStuck;
    private long givenUpBelow;

    ArchiveHold(
            FeatureHost host,
            Unarchived unarchived,
            MissingObjects missing,
            BooleanSupplier isWriterStuck) {
        this.host = host;
        this.store = host.store();
        this.unarchived = unarchived;
        this.missing = missing;
        this.isWriterStuck = isWriterStuck;
    }

    /** Asks the store for the role: a slave's hold must work from its promotion until the next term replaces it. */
    long oldestNeeded() {
        if (isRefusing(RefusalReason.NOT_MASTER)) {
            return Long.MAX_VALUE; // it deletes only what its master has deleted
        }
        if (host.live().values().bool(ArchiveKeys.PREFERS_NEW_MESSAGES)
                && store.retention().room() != DiskRoom.AMPLE
                && (isWriterStuck.getAsBoolean() || isRefusing(RefusalReason.DISK_SPACE_LOW))) {
            givenUpBelow = Math.max(givenUpBelow, store.retention().holds().wantedBelow());
        }
        long inDoubt = missing.oldestNeeded(); // first, since it ends when its messages wait again
        long waiting =
                unarchived.all().stream()
                        .findFirst()
                        .map(it -> it.oldest().physicalOffset())
                        .orElse(Long.MAX_VALUE);
        return Math.max(givenUpBelow, Math.min(inDoubt, waiting));
    }

    private boolean isRefusing(RefusalReason reason) {
        return store.state() instanceof StoreState.NotWritable state && state.reason() == reason;
    }
}
