package io.apogeemq.remoting.command;

/**
 * A header field is missing or has the wrong type. The caller gets an error that names the field,
 * and the connection stays open.
 */
public final class HeaderFieldException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_QUOTE = 64;

    private HeaderFieldException(String message) {
        super(message, null, false, false);
    }

    static HeaderFieldException missing(String field) {
        return new HeaderFieldException("header field '" + field + "' is required but missing");
    }

    static HeaderFieldException illTyped(String field, String value, String wanted) {
        String quoted = value.length() <= MAX_QUOTE ? value : value.substring(0, MAX_QUOTE) + "...";
        return new HeaderFieldException(
                "header field '" + field + "' is '" + quoted + "', not " + wanted);
    }
}
