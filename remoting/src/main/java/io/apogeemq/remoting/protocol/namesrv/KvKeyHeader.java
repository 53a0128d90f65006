package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_KV_CONFIG (101) and DELETE_KV_CONFIG (102).
 *
 * <p>Source: wire spec, requests-namesrv, section 13.
 */
public record KvKeyHeader(String namespace, String key) implements BoundHeader {}
