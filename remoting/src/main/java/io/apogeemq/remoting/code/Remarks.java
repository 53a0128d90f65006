package io.apogeemq.remoting.code;

/**
 * Recognises the remarks that have no {@link Reason}. Either RocketMQ's servers send them too, or
 * they only decide how a refusal is counted or shown. Their senders must keep these words.
 */
public final class Remarks {
    /** Ends the answer to a group that is stopped on purpose. */
    public static final String PAUSED = "it is paused until 'mqadmin resumeGroup'";

    /** Ends the answer about a topic that is closed while it grows or moves. */
    public static final String MOVING = "fetch the route and try again";

    /** Answers a slave that wants to follow another slave. */
    public static final String SLAVE_TOO =
            "this broker is a slave too, only a master can fetch its log";

    private Remarks() {}

    public static boolean isPaused(String remark) {
        return remark.endsWith(PAUSED);
    }

    public static boolean isMoving(String remark) {
        return remark.endsWith(MOVING);
    }

    /** To a slave that wants to follow: the broker may become the master in a moment. */
    public static boolean isNotYetMaster(String remark) {
        return remark.equals(SLAVE_TOO) || Reason.CHANGING_ROLE.begins(remark);
    }

    /** With SYSTEM_BUSY: the server has not begun the request. */
    public static boolean isOverload(String remark) {
        return remark.contains("]system busy");
    }

    /** With SERVICE_NOT_AVAILABLE: it is about the broker's role, and not its disk or its site. */
    public static boolean isAboutRole(String remark) {
        return remark.contains("master")
                || remark.contains("slave")
                || remark.endsWith("is starting")
                || remark.endsWith("try again");
    }

    /** With SYSTEM_ERROR: the change may or may not last. */
    public static boolean isUnconfirmed(String remark) {
        return remark.startsWith("the change is in force")
                || remark.contains("not known whether it takes effect");
    }

    /** A bug of the server caused the refusal. */
    public static boolean isInternalError(String remark) {
        return remark.startsWith("internal error");
    }

    /** The broker or the topic is closed for writing. */
    public static boolean isClosedForSends(String remark) {
        return remark.contains("sending message is forbidden");
    }

    /** Older requests have no response code for an object that is missing. */
    public static boolean isNotFound(String remark) {
        return remark.contains("not exist");
    }

    /** As in RocketMQ, a wrong attribute is refused with the code of a fault. */
    public static boolean isWrongAttribute(String remark) {
        return remark.startsWith("topic attribute");
    }

    /** A search by key has found nothing because the index is switched off. */
    public static boolean lacksKeyIndex(String remark) {
        return remark.contains("messageIndexEnable");
    }

    /** RocketMQ 4 tells only in words that access control has refused a request. */
    public static boolean isDeniedByRocketMq4(String remark) {
        return remark.contains("AclException");
    }

    /** RocketMQ 5.5.1 with access control does not know the request. */
    static boolean isUnknownToAccessControl(String remark) {
        return remark.startsWith("authorization context is empty");
    }
}
