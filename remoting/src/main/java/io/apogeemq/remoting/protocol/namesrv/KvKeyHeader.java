package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of GET_KV_CONFIG (101) and DELETE_KV_CONFIG (102).
 *
 * <p>Source: wire spec, requests-namesrv, section 13.
 */
public record KvKeyHeader(String namespace, String key) implements CommandHeader {

    public KvKeyHeader {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(key, "key");
    }

    public static KvKeyHeader read(HeaderFields in) {
        return new KvKeyHeader(in.requireString("namespace"), in.requireString("key"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("namespace", namespace);
        out.put("key", key);
    }
}
