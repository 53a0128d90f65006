package io.apogeemq.remoting.protocol.offset;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.DataVersion;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Progress of each delay level: body of the reply to GET_ALL_DELAY_OFFSET (45) and content of
 * delayOffset.json.
 *
 * <p>Source: wire spec, requests-ha-controller, section 1. Only ApogeeMQ has copiedBelow; RocketMQ
 * ignores it, and drops it when it writes the file.
 */
@Wire.InOrder
public record DelayOffsetTable(
        @Wire.Default DataVersion dataVersion,
        SortedMap<Integer, Long> offsetTable, // queue offset by level
        @Wire.Default(UNKNOWN) @Wire.Sparse
                long copiedBelow) // they count all copies below this physical offset, or UNKNOWN
        implements BoundBody {

    /** {@link #copiedBelow} in a table of RocketMQ. */
    public static final long UNKNOWN = -1;

    public DelayOffsetTable {
        offsetTable = Collections.unmodifiableSortedMap(new TreeMap<>(offsetTable));
    }
}
