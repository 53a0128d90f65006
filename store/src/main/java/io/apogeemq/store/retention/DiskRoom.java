package io.apogeemq.store.retention;

/** How close the disks of a store are to losing or refusing messages. */
public enum DiskRoom {
    AMPLE,
    /** Near the limit, about to get space back, or not measured yet. */
    TIGHT,
    /** A master would delete unexpired files, or refuse messages. */
    SHORT,
    /** Short for a while: the oldest file is held, or up to a master elsewhere. */
    STUCK;

    /** Keeps members with nearly equal disks from handing over to each other again and again. */
    private static final double MARGIN = 0.05;

    public boolean isShort() {
        return this == SHORT || this == STUCK;
    }

    /** @param isFreeing whether files are due whose deletion loses nothing */
    static DiskRoom of(
            double usedRatio, boolean isRefusing, boolean isFreeing, RetentionConfig config) {
        if (isRefusing || usedRatio > config.limitRatio()) {
            return isFreeing ? TIGHT : SHORT;
        }
        return usedRatio > config.limitRatio() - MARGIN ? TIGHT : AMPLE;
    }
}
