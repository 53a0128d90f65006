package io.apogeemq.simulation;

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
        boolean isSyncFlush,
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
        boolean isSyncFlush = time.oneIn(3);
        boolean storage = Math.floorMod(time.seed(), 4) == 2;
        boolean pops = Math.floorMod(time.seed(), 8) == 7 || Math.floorMod(time.seed(), 16) == 2;
        return switch (time.random().nextInt(10)) {
            case 0, 1 -> new Layout(Kind.SYNC_MASTER, 2, 1, isSyncFlush, storage, pops);
            case 2 -> new Layout(Kind.ASYNC_MASTER, 2, 1, isSyncFlush, storage, pops);
            case 3 -> new Layout(Kind.ELECTED_UNCLEANLY, 2, 1, isSyncFlush, storage, pops);
            case 4 -> new Layout(Kind.ELECTED, 2, 1, isSyncFlush, storage, pops);
            default ->
                    new Layout(Kind.ELECTED, 3, time.oneIn(2) ? 1 : 2, isSyncFlush, storage, pops);
        };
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
                        "flushDiskType=" + (isSyncFlush ? "SYNC_FLUSH" : "ASYNC_FLUSH"))
                .filter(it -> !it.isEmpty())
                .toList();
    }
}
