package io.apogeemq.console.frame;

import io.apogeemq.http.HttpError;

/** What a request may do. There is no sign-in, so it depends on where the console is reachable. */
public enum Policy {
    /** On loopback. */
    FULL,
    /** On loopback, with changes switched off. */
    READ_ONLY,
    /** Reachable from other machines. */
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
                    "the content of messages is shown only by a console on loopback; run"
                            + " mqconsole on your own machine");
        }
    }

    void requireChange() {
        if (this == READ_ONLY) {
            throw new HttpError(403, "this console was started with --readOnly; use mqadmin");
        }
        if (this == PUBLIC) {
            throw new HttpError(
                    403,
                    "a console that other machines can reach is read-only; use mqadmin, or run"
                            + " mqconsole on your own machine");
        }
    }
}
