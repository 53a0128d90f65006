package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of READ_LOG (30034), a request that only ApogeeMQ has.
 *
 * @param from physical offset
 */
public record ReadLogRequestHeader(String clusterName, String brokerName, long from, int maxBytes)
        implements BoundHeader {}
