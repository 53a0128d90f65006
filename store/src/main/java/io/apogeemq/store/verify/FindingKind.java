package io.apogeemq.store.verify;

/** All kinds of findings, each with its meaning and advice. */
public enum FindingKind {
    // the log
    RECORD_DAMAGED(
            Severity.LOST,
            "a part of the log is damaged, valid records follow",
            "a running broker repairs it from another member; otherwise use 'mqstore repair --from',"
                    + " or readers skip the damaged part"),
    LOG_UNREADABLE(
            Severity.LOST,
            "a part of the log can't be read from the disk",
            "copy the store to another disk and replace this one"),
    LOG_MISSING(
            Severity.LOST,
            "a part of the log is missing",
            "restore its files from a backup; without one their messages are lost"),
    LOG_FILE_LENGTH(
            Severity.LOST,
            "a log file has another length than the others",
            "restore the file from a backup; 'mqstore repair' fills a short one up with zeros, so"
                    + " that the store can be opened"),
    MESSAGE_LOST(
            Severity.LOST,
            "messages of a queue are missing or damaged in the log",
            "consumers skip them; restore them from a replica or a backup"),
    OFFSET_TWICE(
            Severity.LOST,
            "two records have the same queue offset, only one of them can be consumed",
            "compare them with 'mqstore dump'; resend the one that is not in the queue"),

    // what is derived from it
    QUEUE_DAMAGED(
            Severity.DERIVED,
            "a queue does not match the log",
            "'mqstore repair' rebuilds it from the log; replace a failing disk first"),
    INDEX_DAMAGED(
            Severity.DERIVED,
            "the index does not match the log: messages may not be found by key",
            "'mqstore repair' rebuilds it from the log; replace a failing disk first"),

    // small files
    CHECKPOINT_WRONG(
            Severity.STATE,
            "the checkpoint is damaged, missing or ahead of the log",
            "'mqstore repair' creates a new one; without it the next start reads the whole log"),
    REGISTRY_DAMAGED(
            Severity.STATE,
            "the list of queues is damaged",
            "'mqstore repair' moves it to the quarantine; queues without files then restart"
                    + " at offset 0"),
    CONFIG_DAMAGED(
            Severity.STATE,
            "a settings file is damaged, the broker uses its backup",
            "'mqstore repair' restores the backup; check the latest changes"),
    CONFIG_LOST(
            Severity.STATE,
            "a settings file is damaged and has no valid backup",
            "restore it from a backup, or delete it to start without its settings"),

    // worth knowing
    NOT_CLOSED(
            Severity.NOTE,
            "the store was not closed: its process was killed, or the machine lost power",
            "the next start of the broker recovers it"),
    TORN_TAIL(
            Severity.NOTE,
            "invalid bytes follow the last record",
            "the next start of the broker zeroes them; they hold no message that was"
                    + " acknowledged as flushed"),
    QUEUE_BEHIND(
            Severity.NOTE,
            "the end of a queue does not match the end of the log, because the store was not closed or its last records were not yet confirmed",
            "the next start of the broker adds missing entries and removes surplus ones"),
    INDEX_BEHIND(
            Severity.NOTE,
            "the newest records are not in the index yet",
            "the next start of the broker adds them, unless the index is disabled"),
    TOPIC_GONE(Severity.NOTE, "records belong to a deleted topic", "nothing"),
    RECORD_NOT_QUEUED(
            Severity.NOTE,
            "a record has an invalid queue, so it was never consumed",
            "inspect it with 'mqstore dump'"),
    FOREIGN_FILE(Severity.NOTE, "not a file of the store", "nothing, or delete it");

    private final Severity severity;
    private final String meaning;
    private final String advice;

    FindingKind(Severity severity, String meaning, String advice) {
        this.severity = severity;
        this.meaning = meaning;
        this.advice = advice;
    }

    public Severity severity() {
        return severity;
    }

    /** What the finding means. */
    public String meaning() {
        return meaning;
    }

    /** What to do about it. */
    public String advice() {
        return advice;
    }
}
