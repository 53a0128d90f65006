package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of the reply to GET_BROKER_CONFIG (26).
 *
 * <p>Source: wire spec, requests-admin, "GET_BROKER_CONFIG".
 */
public record GetBrokerConfigResponseHeader(String version) // data version as JSON text
        implements CommandHeader {

    public GetBrokerConfigResponseHeader {
        Objects.requireNonNull(version, "version");
    }

    public static GetBrokerConfigResponseHeader read(HeaderFields in) {
        return new GetBrokerConfigResponseHeader(in.stringOr("version", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("version", version);
    }
}
