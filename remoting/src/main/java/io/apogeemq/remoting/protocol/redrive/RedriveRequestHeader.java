package io.apogeemq.remoting.protocol.redrive;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of REDRIVE_DEAD_LETTERS (30002), a request that only ApogeeMQ has. The answer is a {@link
 * RedriveList}.
 *
 * @param action {@link #START}, {@link #FETCH}, {@link #START_OPEN}, {@link #STATUS} or {@link #STOP}
 * @param group group whose dead letters are meant
 */
public record RedriveRequestHeader(String action, String group) implements BoundHeader {

    /** Start a redrive; the body is a {@link RedriveOrder}. Answered with the new redrive. */
    public static final String START = "start";

    /** Like {@link #START}, for an order with a source broker. */
    public static final String FETCH = "fetch";

    /** Like both, for an order that takes only open letters. */
    public static final String START_OPEN = "start-open";

    /** Report the latest redrives of the group. */
    public static final String STATUS = "status";

    /** Stop the running redrive of the group, and report as {@link #STATUS} does. */
    public static final String STOP = "stop";
}
