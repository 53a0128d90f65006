package io.apogeemq.remoting.code;

import static io.apogeemq.remoting.code.ResponseCode.NO_PERMISSION;
import static io.apogeemq.remoting.code.ResponseCode.SERVICE_NOT_AVAILABLE;
import static io.apogeemq.remoting.code.ResponseCode.SYSTEM_ERROR;

/**
 * A refusal that another server acts on, and whose response code has other meanings too. The answer
 * names it in the field {@value #FIELD}.
 *
 * <p>RocketMQ's servers don't send that field, and our client goes by the start of the remark, so
 * these texts must stay. {@link Remarks} has the texts for which no field exists.
 */
public enum Reason {
    SLAVE(SERVICE_NOT_AVAILABLE, "this broker is a slave: "),
    /** The master has resigned as planned, so the next one is worth waiting for. */
    HANDING_OVER(SERVICE_NOT_AVAILABLE, SLAVE.text + "it hands over the lead, and "),
    CHANGING_ROLE(SERVICE_NOT_AVAILABLE, "this broker is changing its role, "),
    TOO_FEW_REPLICAS(SYSTEM_ERROR, "in-sync replicas not enough: "),
    NOT_AUTHENTICATED(NO_PERMISSION, "not authenticated: "),
    NOT_AUTHORIZED(NO_PERMISSION, "not authorized: "),
    /** The end of a transaction names no half message. From here on, the words are RocketMQ's. */
    NO_HALF_MESSAGE(SYSTEM_ERROR, "Find prepared transaction message failed: "),
    WRONG_PRODUCER_GROUP(SYSTEM_ERROR, "The producer group wrong: "),
    WRONG_HALF_OFFSET(SYSTEM_ERROR, "The transaction state table offset wrong: "),
    /** Only RocketMQ's broker says this. */
    WRONG_LOG_OFFSET(SYSTEM_ERROR, "The commit log offset wrong: "),
    WRONG_MESSAGE_ID(SYSTEM_ERROR, "The message id wrong: ");

    /** The field of an answer that has the name of a constant. */
    public static final String FIELD = "refusal";

    private final int code;
    private final String text;

    Reason(int code, String text) {
        this.code = code;
        this.text = text;
    }

    /** The start of the remark. */
    public String text() {
        return text;
    }

    /** A refusal whose remark continues with the detail. */
    public RequestRefused refusal(String detail) {
        return new RequestRefused(code, text + detail, this);
    }

    /** The response code. */
    public int code() {
        return code;
    }

    /** For an answer without the field, or a warning in a successful answer. */
    public boolean begins(String remark) {
        int length = text.length() - 2; // RocketMQ's own remarks end before the colon
        return remark.regionMatches(0, text, 0, length);
    }
}
