package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.BoundHeader;
import java.util.Objects;

/**
 * Header of PUT_KV_CONFIG (100).
 *
 * <p>Source: wire spec, requests-namesrv, section 13.
 */
public record PutKvConfigRequestHeader(String namespace, String key, String value)
        implements BoundHeader {

    public PutKvConfigRequestHeader {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(value, "value");
    }
}
