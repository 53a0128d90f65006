package io.apogeemq.remoting.protocol;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * The version of a table that is registered, replicated or stored; every change of the table
 * changes it. Versions are equal or not; they have no order.
 *
 * <p>Source: wire spec, requests-namesrv, section 2.
 */
@Wire.Default
public record DataVersion(
        long stateVersion, // term of the master that made the change
        long timestamp, // ms of the last change
        long counter) // changes since the table began
        implements BoundBody {

    /** The version of an unchanged table. */
    public static final DataVersion NONE = new DataVersion(0, 0, 0);

    /** The version after the next change. */
    public DataVersion next(long stateVersionNow, long nowMillis) {
        return new DataVersion(stateVersionNow, nowMillis, counter + 1);
    }
}
