package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import io.apogeemq.remoting.protocol.WireText;
import java.util.Objects;

/**
 * The master of a broker group: header of the replies to 1002, 1003, 1004 and 904, and of
 * NOTIFY_BROKER_ROLE_CHANGED (1008). Without a master its fields are absent.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 */
public record MasterHeader(
        long masterBrokerId,
        String masterAddress,
        int masterEpoch,
        int syncStateSetEpoch,
        ElectionReason reason)
        implements CommandHeader {

    /** There is no master. */
    public static final int NO_VALUE = -1;

    /** The header without a master. */
    public static final MasterHeader NONE =
            new MasterHeader(NO_VALUE, "", NO_VALUE, NO_VALUE, ElectionReason.UNKNOWN);

    public MasterHeader {
        Objects.requireNonNull(masterAddress, "masterAddress");
    }

    public static MasterHeader read(HeaderFields in) {
        return new MasterHeader(
                in.longOr("masterBrokerId", NO_VALUE),
                in.stringOr("masterAddress", ""),
                in.intOr("masterEpoch", NO_VALUE),
                in.intOr("syncStateSetEpoch", NO_VALUE),
                ElectionReason.named(in.stringOr("electionReason", "")));
    }

    @Override
    public void write(HeaderWriter out) {
        if (masterBrokerId != NO_VALUE) {
            out.put("masterBrokerId", masterBrokerId);
        }
        out.put("masterAddress", WireText.orAbsent(masterAddress));
        if (masterEpoch != NO_VALUE) {
            out.put("masterEpoch", masterEpoch);
        }
        if (syncStateSetEpoch != NO_VALUE) {
            out.put("syncStateSetEpoch", syncStateSetEpoch);
        }
        out.put("electionReason", WireText.orAbsent(reason.wireName()));
    }
}
