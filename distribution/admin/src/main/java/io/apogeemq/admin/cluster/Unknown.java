package io.apogeemq.admin.cluster;

import java.util.Locale;

/** Why a fact is not known. */
public enum Unknown {
    /** The server or client did not answer, or answered with an error. */
    NO_ANSWER,
    /** The server does not know the request, like Apache RocketMQ's. */
    NOT_SUPPORTED,
    /** The server wants credentials, or a user with more rights. */
    NOT_ALLOWED;

    /** The stable name in JSON. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
