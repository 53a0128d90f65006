package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Set;

/**
 * Header of a controller's reply to BROKER_HEARTBEAT (904).
 *
 * @param canHandOver whether another member would take over if the master ran short of disk space
 * @param absent members of the in-sync set that are silent or have given up
 * @param uncleanCandidates members that the controller may elect even if they are not in sync
 * @param hasPreferred whether a member has the setting {@code preferredMaster}
 * @param canReturn whether that member would be elected if the master yielded now
 * @param mustYield whether the master is sick or short of disk space, or an operator has named another. A successor is elected when it has yielded
 * @param sick members on sick nodes
 * @param hearsDisputes whether the logs would decide if a member disputed this master
 * @param members the number of brokers in the set, running or not; 0 if the controller does not tell it
 */
public record ControllerHeartbeatResponseHeader(
        MasterHeader master,
        boolean canHandOver,
        Set<Long> absent,
        Set<Long> uncleanCandidates,
        boolean hasPreferred,
        boolean canReturn,
        boolean mustYield,
        Set<Long> sick,
        boolean hearsDisputes,
        int members)
        implements CommandHeader {

    /** The reply while a master is disputed. It names none, and all members show their logs. */
    public static final CommandHeader DISPUTED =
            out -> {
                MasterHeader.NONE.write(out);
                out.put("disputed", true);
            };

    /** Whether this is the reply {@link #DISPUTED}. */
    public static boolean isDisputed(HeaderFields in) {
        return in.booleanOr("disputed", false);
    }

    public static ControllerHeartbeatResponseHeader read(HeaderFields in) {
        return new ControllerHeartbeatResponseHeader(
                MasterHeader.read(in),
                in.booleanOr("canHandOver", false),
                ControllerHeartbeatRequestHeader.ids(in.stringOr("absent", "")),
                ControllerHeartbeatRequestHeader.ids(in.stringOr("uncleanCandidates", "")),
                in.booleanOr("hasPreferred", false),
                in.booleanOr("canReturn", false),
                in.booleanOr("mustYield", false),
                ControllerHeartbeatRequestHeader.ids(in.stringOr("sick", "")),
                in.booleanOr("hearsDisputes", false),
                in.intOr("members", 0));
    }

    @Override
    public void write(HeaderWriter out) {
        master.write(out);
        out.put("canHandOver", canHandOver);
        ControllerHeartbeatRequestHeader.putIds(out, "absent", absent);
        ControllerHeartbeatRequestHeader.putIds(out, "uncleanCandidates", uncleanCandidates);
        out.put("hasPreferred", hasPreferred);
        out.put("canReturn", canReturn);
        out.put("mustYield", mustYield);
        ControllerHeartbeatRequestHeader.putIds(out, "sick", sick);
        out.put("hearsDisputes", hearsDisputes);
        out.put("members", members);
    }
}
