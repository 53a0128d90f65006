package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of PUT_KV_CONFIG (100).
 *
 * <p>Source: wire spec, requests-namesrv, section 13.
 */
public record PutKvConfigRequestHeader(String namespace, String key, String value)
        implements BoundHeader {}
