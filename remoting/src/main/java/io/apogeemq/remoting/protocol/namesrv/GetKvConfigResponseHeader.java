package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to GET_KV_CONFIG (101).
 *
 * <p>Source: wire spec, requests-namesrv, section 13.
 */
public record GetKvConfigResponseHeader(@Wire.Sparse String value) implements BoundHeader {}
