package io.apogeemq.console.frame;

import io.apogeemq.http.HttpError;

/** What the console lets a request do. The brokers decide the rest, by the rights of its user. */
public enum Policy {
    /** On loopback, or for a user whom all brokers hold to their rules. */
    FULL,
    /** The same, with changes switched off. */
    READ_ONLY,
    /** For others who come from another machine. */
    PUBLIC;

    /** Whether actions are allowed. */
    public boolean mayChange() {
        return this == FULL;
    }

    /**
     * Whether content may be shown: bodies, keys and users' properties, and whatever would reveal
     * them, such as a search by text or SQL92.
     */
    public boolean showsContent() {
        return this != PUBLIC;
    }

    /** Refuses the request unless content may be shown. */
    public void requireContent() {
        if (!showsContent()) {
            throw new HttpError(
                    403,
                    "without access control on all brokers, only a console on loopback shows the content of messages; run mqconsole on your own machine");
        }
    }

    void requireChange() {
        if (this == READ_ONLY) {
            throw new HttpError(403, "this console was started with --readOnly; use mqadmin");
        }
        if (this == PUBLIC) {
            throw new HttpError(
                    403,
                    "without access control on all brokers, a console that other machines can reach is read-only; use mqadmin, or run mqconsole on your own machine");
        }
    }
}
