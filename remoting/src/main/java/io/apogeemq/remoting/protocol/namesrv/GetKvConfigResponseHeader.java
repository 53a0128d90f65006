package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of the reply to GET_KV_CONFIG (101).
 *
 * <p>Source: wire spec, requests-namesrv, section 13.
 */
public record GetKvConfigResponseHeader(String value) implements CommandHeader {

    public GetKvConfigResponseHeader {
        Objects.requireNonNull(value, "value");
    }

    public static GetKvConfigResponseHeader read(HeaderFields in) {
        return new GetKvConfigResponseHeader(in.stringOr("value", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("value", value);
    }
}
