package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of VERIFY_STORE (30001), a request that only ApogeeMQ has.
 *
 * @param action {@link #START}, {@link #STATUS} or {@link #STOP}
 * @param bytesPerSecond maximum read rate; used by {@code start} only
 */
public record VerifyStoreRequestHeader(
        String action, @Wire.Default(Long.MAX_VALUE / 2) long bytesPerSecond)
        implements BoundHeader {

    /** Start a verification, replacing a running one. */
    public static final String START = "start";

    /** Report the running or the latest verification. */
    public static final String STATUS = "status";

    /** Stop the running verification. */
    public static final String STOP = "stop";
}
