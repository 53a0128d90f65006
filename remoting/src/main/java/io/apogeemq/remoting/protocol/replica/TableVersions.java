package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.DataVersion;

/**
 * Body of COPY_TABLES (30006), a request that only ApogeeMQ has: the versions of the tables that a
 * replica has already.
 *
 * @param isFirst whether the replica also needs what changes only in its absence
 */
@Wire.Default
@Wire.InOrder
public record TableVersions(
        @Wire.Name("first") boolean isFirst,
        DataVersion topics,
        DataVersion groups,
        DataVersion consumerOffsets,
        DataVersion delayOffsets)
        implements BoundBody {}
