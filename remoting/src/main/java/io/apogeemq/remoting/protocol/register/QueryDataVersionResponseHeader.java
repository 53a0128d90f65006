package io.apogeemq.remoting.protocol.register;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to QUERY_DATA_VERSION (322).
 *
 * <p>Source: wire spec, requests-namesrv, section 5. Only ApogeeMQ has the last field: a RocketMQ
 * name server reports "unchanged" even if a registered topic was deleted there.
 */
public record QueryDataVersionResponseHeader(
        @Wire.Default(flag = true) boolean changed,
        // "unchanged" also means that no registered topic is missing
        @Wire.Sparse boolean topicsCompared)
        implements BoundHeader {}
