package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.ASYNC_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.SYNC_FLUSH;

import io.apogeemq.store.flush.FlushConfig.FlushMode;
import java.util.List;
import java.util.stream.Stream;

/**
 * The cluster of one seed.
 *
 * @param minCopies the setting {@code minInSyncReplicas}; 0: it is not set
 * @param hasStorageFaults whether messages expire, disks fill, and a store goes stale
 * @param hasPops whether groups pop beside the one that pulls
 */
record Layout(
        Kind kind,
        int brokers,
        int minCopies,
        FlushMode flush,
        boolean hasStorageFaults,
        boolean hasPops) {
    /** How masters are chosen, and what they wait for. */
    enum Kind {
        ELECTED,
        ELECTED_UNCLEANLY,
        SYNC_MASTER,
        ASYNC_MASTER
    }

    static Layout draw(Timeline time) {
        FlushMode flush = drawFlush(time);
        boolean storage = Math.floorMod(time.seed(), 4) == 2;
        boolean pops = Math.floorMod(time.seed(), 8) == 7 || Math.floorMod(time.seed(), 16) == 2;
        return switch (time.random().nextInt(10)) {
            case 0, 1 -> new Layout(Kind.SYNC_MASTER, 2, 1, flush, storage, pops);
            case 2 -> new Layout(Kind.ASYNC_MASTER, 2, 1, flush, storage, pops);
            case 3 -> new Layout(Kind.ELECTED_UNCLEANLY, 2, 1, flush, storage, pops);
            case 4 -> new Layout(Kind.ELECTED, 2, 1, flush, storage, pops);
            default -> new Layout(Kind.ELECTED, 3, time.oneIn(2) ? 1 : 2, flush, storage, pops);
        };
    }

    /** Half of all seeds have the default. */
    static FlushMode drawFlush(Timeline time) {
        if (time.oneIn(3)) {
            return SYNC_FLUSH;
        }
        return Math.floorMod(time.seed() / 3, 4) == 3 ? ASYNC_FLUSH : MASTER_FLUSH;
    }

    /** Empty for the default. */
    static String setting(FlushMode flush) {
        return flush == MASTER_FLUSH ? "" : "flushDiskType=" + flush;
    }

    /** Whether members return with damaged logs. */
    static boolean hasDamage(Timeline time) {
        return Math.floorMod(time.seed(), 4) == 1 || Math.floorMod(time.seed(), 16) == 7;
    }

    boolean isElected() {
        return kind == Kind.ELECTED || kind == Kind.ELECTED_UNCLEANLY;
    }

    /** The settings of a broker; a controller ignores its role. */
    List<String> settings(boolean isMaster) {
        return Stream.of(
                        "enableControllerMode=" + isElected(),
                        "brokerRole=" + (isMaster && !isElected() ? kind : "SLAVE"),
                        "brokerId=" + (isMaster ? 0 : 1),
                        minCopies == 0 ? "" : "minInSyncReplicas=" + minCopies,
                        "fileReservedTime=" + (hasStorageFaults ? 0 : 72),
                        setting(flush))
                .filter(it -> !it.isEmpty())
                .toList();
    }
}
