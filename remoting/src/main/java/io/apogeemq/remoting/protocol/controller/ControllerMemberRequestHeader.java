package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of CONTROLLER_ADD_MEMBER (30020) and CONTROLLER_REMOVE_MEMBER (30021). The response has a
 * {@link ControllerMetadataResponseHeader}.
 *
 * @param address {@code host:port}; empty for a removal
 */
public record ControllerMemberRequestHeader(String id, String address) implements CommandHeader {
    public ControllerMemberRequestHeader {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(address, "address");
    }

    public static ControllerMemberRequestHeader read(HeaderFields in) {
        return new ControllerMemberRequestHeader(
                in.requireString("id"), in.stringOr("address", ""));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("id", id);
        out.put("address", address);
    }
}
