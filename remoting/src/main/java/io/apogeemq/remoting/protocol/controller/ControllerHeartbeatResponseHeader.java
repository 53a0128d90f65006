package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of a controller's reply to BROKER_HEARTBEAT (904).
 *
 * @param canHandOver whether another member would take over if the master ran short of disk space
 */
public record ControllerHeartbeatResponseHeader(MasterHeader master, boolean canHandOver)
        implements CommandHeader {
    public static ControllerHeartbeatResponseHeader read(HeaderFields in) {
        return new ControllerHeartbeatResponseHeader(
                MasterHeader.read(in), in.booleanOr("canHandOver", false));
    }

    @Override
    public void write(HeaderWriter out) {
        master.write(out);
        out.put("canHandOver", canHandOver);
    }
}
