package io.apogeemq.store.retention;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides which log files to delete, and why: a pure function of the files, the time and the disk
 * usage.
 *
 * <pre>
 * oldest files first, as long as one of these holds; never the newest, never what is still needed
 *   somebody asked, and it is expired
 *   it is an hour for deleting, and it is expired
 *   a disk is fuller than cleanRatio, and it is expired
 *   an operator has given up what held it, and nobody else has yet to read it
 *   a disk is fuller than forceRatio, and nobody has yet to read it, or the settings allow that
 * </pre>
 *
 * A file is expired when its newest message is older than the retention time; the file's own
 * timestamps don't matter.
 */
public final class RetentionPlan {

    /** Timestamp of a file whose newest message can't be read. */
    public static final long UNKNOWN_TIME = -1;

    /** Why a file is deleted. */
    public enum Why {
        EXPIRED_AT_DELETE_HOUR,
        EXPIRED_AND_DISK_FILLS,
        EXPIRED_ON_REQUEST,
        GIVEN_UP,
        READ_AND_DISK_FILLS,
        DISK_NEARLY_FULL,
        DELETED_BY_MASTER;

        /** Whether a larger disk would have kept the file. */
        boolean isEarly() {
            return this == READ_AND_DISK_FILLS || this == DISK_NEARLY_FULL;
        }
    }

    /**
     * A log file.
     *
     * @param lastStoreTimestamp store time of its last record, or {@link #UNKNOWN_TIME}
     */
    public record LogFile(long firstOffset, long endOffset, long lastStoreTimestamp) {}

    /**
     * Time, disk usage and progress.
     *
     * @param hourOfDay 0 to 23
     * @param logDisk usage of the log's disk, counting the space of deleted files as free
     * @param rootDisk the same for everything else
     * @param notNeededBelow files that end at or below are flushed, dispatched and covered by the
     *     checkpoint
     * @param replicasFrom attached replicas need the log from here on; kept until the disk fills
     * @param unreadFrom somebody may wait for the messages from here on
     * @param givenUpBelow an operator wants the space of the files below
     * @param isRequested whether deletion was requested
     */
    public record Situation(
            long nowMillis,
            int hourOfDay,
            DiskUsage logDisk,
            DiskUsage rootDisk,
            long notNeededBelow,
            long replicasFrom,
            long unreadFrom,
            long givenUpBelow,
            boolean isRequested) {

        double fullest() {
            return Math.max(logDisk.usedRatio(), rootDisk.usedRatio());
        }
    }

    /** A file to delete. */
    public record Removal(LogFile file, Why why) {}

    private RetentionPlan() {}

    /**
     * The files to delete, oldest first.
     *
     * @param files oldest first, without the newest
     */
    public static List<Removal> of(
            List<LogFile> files, Situation situation, RetentionConfig config) {
        List<Removal> removals = new ArrayList<>();
        Situation now = situation;
        for (LogFile file : files) {
            Optional<Why> why = reason(file, now, config);
            if (why.isEmpty() || removals.size() == config.mostFilesPerRound()) {
                break;
            }
            removals.add(new Removal(file, why.get()));
            boolean queueDiskOnly =
                    why.get().isEarly() && now.logDisk().usedRatio() <= config.forceRatio();
            if (queueDiskOnly) {
                break; // the queue files, on the other disk, are deleted later
            }
            now = without(file, now);
        }
        return removals;
    }

    /**
     * The files that a replica deletes: those that its master has deleted, once they have expired or
     * it needs the space. The master may have had a full disk.
     *
     * @param files oldest first, without the newest
     * @param isRefusing whether the store is out of space, which a small disk can be below any ratio
     */
    public static List<Removal> ofReplica(
            List<LogFile> files,
            Situation situation,
            RetentionConfig config,
            long masterLogStart,
            boolean isRefusing) {
        List<Removal> removals = new ArrayList<>();
        Situation now = situation;
        for (LogFile file : files) {
            boolean needsSpace =
                    now.fullest() > config.limitRatio()
                            || file.endOffset() <= now.givenUpBelow()
                            || (isRefusing && removals.isEmpty());
            if (file.endOffset() > Math.min(now.notNeededBelow(), masterLogStart)
                    || !needsSpace && !isExpired(file, now, config)) {
                break;
            }
            removals.add(new Removal(file, Why.DELETED_BY_MASTER));
            now = without(file, now);
        }
        return removals;
    }

    private static Optional<Why> reason(LogFile file, Situation now, RetentionConfig config) {
        if (file.endOffset() > now.notNeededBelow()) {
            return Optional.empty();
        }
        if (isExpired(file, now, config)) {
            boolean isFree = file.endOffset() <= now.replicasFrom();
            if (isFree && now.isRequested()) {
                return Optional.of(Why.EXPIRED_ON_REQUEST);
            }
            if (isFree && config.deleteHours().contains(now.hourOfDay())) {
                return Optional.of(Why.EXPIRED_AT_DELETE_HOUR);
            }
            if (now.fullest() > config.cleanRatio()) {
                return Optional.of(Why.EXPIRED_AND_DISK_FILLS);
            }
        }
        boolean isRead = file.endOffset() <= now.unreadFrom();
        if (isRead && file.endOffset() <= Math.min(now.givenUpBelow(), now.replicasFrom())) {
            return Optional.of(Why.GIVEN_UP);
        }
        if (now.fullest() <= config.forceRatio()) {
            return Optional.empty();
        }
        return switch (config.early()) {
            case NONE -> Optional.empty();
            case READ -> isRead ? Optional.of(Why.READ_AND_DISK_FILLS) : Optional.empty();
            case ALL -> Optional.of(Why.DISK_NEARLY_FULL);
        };
    }

    private static boolean isExpired(LogFile file, Situation now, RetentionConfig config) {
        return file.lastStoreTimestamp() != UNKNOWN_TIME
                && now.nowMillis() - file.lastStoreTimestamp()
                        >= config.fileReservedTime().toMillis();
    }

    /** The situation after a file was deleted; if both are one disk, its space counts for both. */
    private static Situation without(LogFile file, Situation now) {
        long bytes = file.endOffset() - file.firstOffset();
        boolean isOneDisk = now.logDisk().isSameDiskAs(now.rootDisk());
        return new Situation(
                now.nowMillis(),
                now.hourOfDay(),
                now.logDisk().withFreed(bytes),
                isOneDisk ? now.rootDisk().withFreed(bytes) : now.rootDisk(),
                now.notNeededBelow(),
                now.replicasFrom(),
                now.unreadFrom(),
                now.givenUpBelow(),
                now.isRequested());
    }
}
