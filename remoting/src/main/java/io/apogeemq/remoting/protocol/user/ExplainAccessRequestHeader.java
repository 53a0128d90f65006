package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of EXPLAIN_ACCESS (30110).
 *
 * @param resource like {@code Topic:orders}
 * @param sourceIp by default the address of who asks
 */
public record ExplainAccessRequestHeader(
        String username, String action, String resource, @Wire.Sparse String sourceIp)
        implements BoundHeader {}
