package io.apogeemq.store.append;

/** Why the store refused a message. */
public enum RefusalReason {
    /** Body, or the whole batch, is larger than allowed. */
    MESSAGE_TOO_LARGE,
    /** More than 32,767 bytes of properties. */
    PROPERTIES_TOO_LARGE,
    /** Topic is empty or longer than 255 bytes, or the queue id is out of range. */
    BAD_ADDRESS,
    /** Lengths inside a batch contradict each other, or the batch is empty. */
    MALFORMED_BATCH,

    /** The message would create more light queues than are allowed. */
    TOO_MANY_LIGHT_QUEUES,
    /** The disk has no room for the record; service resumes when there is. */
    DISK_FULL,
    /** The disk is nearly full; service resumes when it is not. */
    DISK_SPACE_LOW,
    /** The store follows a master: messages go there. */
    NOT_MASTER,
    /** A flush or a write failed: the store refuses messages until it is reopened. */
    FAIL_STOP,
    /** The store is closed or closing. */
    CLOSED;

    /** Whether the message itself is the reason: this store will never accept it. */
    public boolean isAboutMessage() {
        return switch (this) {
            case MESSAGE_TOO_LARGE, PROPERTIES_TOO_LARGE, BAD_ADDRESS, MALFORMED_BATCH -> true;
            case TOO_MANY_LIGHT_QUEUES, DISK_FULL, DISK_SPACE_LOW, NOT_MASTER, FAIL_STOP, CLOSED ->
                    false;
        };
    }
}
