package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of COPY_JOB (30060). Most actions are answered with a {@link CopyJobList}. Every action can be repeated.
 *
 * @param action one of the constants
 * @param name of the job; empty for the {@link #STATUS} of all
 */
public record CopyJobRequestHeader(String action, @Wire.Default String name)
        implements BoundHeader {
    /** To the source of the {@link CopyOrder} in the body. The answer is a {@link CopySizeHeader}. */
    public static final String SIZE = "size";

    /** Whether the {@link CopyOrder} in the body could start, with copies of that size. Changes nothing. */
    public static final String CHECK = "check";

    /** The body is a {@link CopyOrder}. */
    public static final String START = "start";

    public static final String STATUS = "status";
    public static final String FINISH = "finish";
    public static final String STOP = "stop";
    public static final String FORGET = "forget";

    /** A further field for {@link #FORGET}: the job leaves the list, but its name stays taken. */
    public static final String KEEPS_NAME = "keepsName";

    /** To the source of a job whose own broker is gone: keep nothing for it any more. */
    public static final String RELEASE = "release";
}
