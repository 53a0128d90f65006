package io.apogeemq.remoting.protocol.admin;

/**
 * The rows of a broker's status (28) by which tools judge its health. A missing row reads as healthy, so the broker and
 * the tools take the names from here. {@link SettingRows} has the rows about settings.
 */
public final class StatusKeys {
    // Apache's brokers have these too.
    public static final String BOOT_TIMESTAMP = "bootTimestamp";
    public static final String COMMIT_LOG_DIR_CAPACITY = "commitLogDirCapacity";
    public static final String COMMIT_LOG_DISK_RATIO = "commitLogDiskRatio";
    public static final String COMMIT_LOG_MAX_OFFSET = "commitLogMaxOffset";
    public static final String COMMIT_LOG_MIN_OFFSET = "commitLogMinOffset";
    public static final String CONSUME_QUEUE_DISK_RATIO = "consumeQueueDiskRatio";
    public static final String EARLIEST_MESSAGE_TIMESTAMP = "earliestMessageTimeStamp";
    public static final String RUNTIME = "runtime";

    // The state of the broker and its disk.
    public static final String DISK_FREE_BYTES = "apogee.diskFreeBytes";
    public static final String EARLY_REASON = "apogee.earlyMessageReason";
    public static final String EARLY_TOPIC = "apogee.earlyMessageTopic";
    public static final String LOG_DISK_ID = "apogee.logDiskId";
    public static final String REFUSED_CLIENT = "apogee.refusedClient";
    public static final String RELEASE = "apogee.release";
    public static final String STORE_AHEAD_MILLIS = "apogee.storeAheadMillis";
    public static final String STORE_STATE = "apogee.storeState";

    /** Begins the value of {@link #STORE_STATE} while sends are refused. The reason follows. */
    public static final String STORE_REFUSES = "takes no messages: ";

    // Damage and losses.
    public static final String DAMAGED_LOG_BYTES = "apogee.damagedLogBytes";
    public static final String LAST_LOSS = "apogee.lastLoss";
    public static final String LOST_LOG_BYTES = "apogee.lostLogBytes";
    public static final String REBUILT_FILES = "apogee.rebuiltFiles";
    public static final String REBUILT_TIMESTAMP = "apogee.rebuiltTimestamp";
    public static final String REPAIRED_LOG_BYTES = "apogee.repairedLogBytes";
    public static final String REPAIRED_TIMESTAMP = "apogee.repairedTimestamp";
    public static final String SALVAGEABLE_END = "apogee.salvageableEnd";
    public static final String SKIPPED_MESSAGES = "apogee.skippedMessages";
    public static final String AWAITED_MESSAGES = "apogee.awaitedMessages";
    public static final String AWAITED_MEMBERS = "apogee.awaitedMembers";
    public static final String UNREPAIRED_LOG = "apogee.unrepairedLog";
    public static final String UNREPAIRED_LOG_BYTES = "apogee.unrepairedLogBytes";

    /** Followed by the cause of the loss. */
    public static final String LOST_MESSAGES = "apogee.lostMessages.";

    // The archive.
    public static final String ARCHIVE_FOREIGN_MESSAGES = "apogee.archiveForeignMessages";
    public static final String ARCHIVE_FOREIGN_OBJECTS = "apogee.archiveForeignObjects";
    public static final String ARCHIVE_MOSTLY_EXPIRED = "apogee.archiveMostlyExpired";
    public static final String ARCHIVE_PROBLEM = "apogee.archiveProblem";
    public static final String ARCHIVE_RESCUED_MESSAGES = "apogee.archiveRescuedMessages";
    public static final String ARCHIVE_RESTORED = "apogee.archiveRestored";
    public static final String ARCHIVE_SKIPPED_MESSAGES = "apogee.archiveSkippedMessages";

    // The standby.
    public static final String OTHER_SITE_ACTIVE = "apogee.otherSiteActive";
    public static final String STANDBY_CONNECTED = "apogee.standbyConnected";
    public static final String STANDBY_HANDED_OVER = "apogee.standbyHandedOver";
    public static final String STANDBY_LAG_SECONDS = "apogee.standbyLagSeconds";
    public static final String STANDBY_MISSING = "apogee.standbyMissing";
    public static final String STANDBY_OF = "apogee.standbyOf";
    public static final String STANDBY_PROBLEMS = "apogee.standbyProblems";
    public static final String STANDBY_REPLACED = "apogee.standbyReplaced";

    private StatusKeys() {}
}
