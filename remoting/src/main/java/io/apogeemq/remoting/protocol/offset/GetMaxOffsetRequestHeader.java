package io.apogeemq.remoting.protocol.offset;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_MAX_OFFSET (30).
 *
 * <p>Source: wire spec, requests-core, "GET_MAX_OFFSET".
 */
public record GetMaxOffsetRequestHeader(
        String topic, int queueId, @Wire.Default(flag = true) boolean committed)
        implements BoundHeader {}
