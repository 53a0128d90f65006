package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of WIPE_WRITE_PERM_OF_BROKER (205) and ADD_WRITE_PERM_OF_BROKER (327).
 *
 * <p>Source: wire spec, requests-namesrv, section 12.
 */
public record WritePermRequestHeader(String brokerName) implements CommandHeader {

    public WritePermRequestHeader {
        Objects.requireNonNull(brokerName, "brokerName");
    }

    public static WritePermRequestHeader read(HeaderFields in) {
        return new WritePermRequestHeader(in.requireString("brokerName"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("brokerName", brokerName);
    }
}
