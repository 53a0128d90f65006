package io.apogeemq.common;

/** First words for the message of an assumption, which {@code run-tests} understands. */
public final class SkipReasons {
    /** This machine can't run the case, so its class does not count as passed in the gate. */
    public static final String NOT_SHOWN = "not shown: ";

    private SkipReasons() {}
}
