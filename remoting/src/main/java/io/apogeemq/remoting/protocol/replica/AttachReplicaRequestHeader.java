package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of ATTACH_REPLICA (30005), a request that only ApogeeMQ has. The body has records of the
 * replica, newest first, for the master to compare.
 *
 * @param brokerAddr address of the replica for clients
 * @param masterEpoch of the master that the replica wants to follow; 0 without a controller
 * @param logEnd end of the replica's log
 * @param isAtEnd whether the first record in the body is the last one of the replica
 */
public record AttachReplicaRequestHeader(
        String clusterName,
        String brokerName,
        long brokerId,
        String brokerAddr,
        @Wire.Default int masterEpoch,
        long logEnd,
        @Wire.Name("atEnd") boolean isAtEnd)
        implements BoundHeader {}
