package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of ACKNOWLEDGE_LOSS (30035), a request that only ApogeeMQ has.
 *
 * @param upTo number of the newest loss that the operator has seen
 */
public record AcknowledgeLossHeader(long upTo) implements CommandHeader {

    public static AcknowledgeLossHeader read(HeaderFields in) {
        return new AcknowledgeLossHeader(in.requireLong("upTo"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("upTo", upTo);
    }
}
