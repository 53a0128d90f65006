package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * The master of a broker group: header of the replies to 1002, 1003, 1004 and 904, and of
 * NOTIFY_BROKER_ROLE_CHANGED (1008). Without a master its fields are absent.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * @param forcedEpoch the latest epoch whose election {@linkplain ElectionReason#acceptsLoss accepted a
 *     loss}; 0: none
 */
public record MasterHeader(
        long masterBrokerId,
        String masterAddress,
        int masterEpoch,
        int syncStateSetEpoch,
        ElectionReason reason,
        int forcedEpoch)
        implements CommandHeader {

    /** There is no master. */
    public static final int NO_VALUE = -1;

    /** The header without a master. */
    public static final MasterHeader NONE =
            new MasterHeader(NO_VALUE, "", NO_VALUE, NO_VALUE, ElectionReason.UNKNOWN, NO_VALUE);

    public MasterHeader {
        Objects.requireNonNull(masterAddress, "masterAddress");
    }

    public static MasterHeader read(HeaderFields in) {
        int epoch = in.intOr("masterEpoch", NO_VALUE);
        ElectionReason reason = ElectionReason.named(in.stringOr("electionReason", ""));
        return new MasterHeader(
                in.longOr("masterBrokerId", NO_VALUE),
                in.stringOr("masterAddress", ""),
                epoch,
                in.intOr("syncStateSetEpoch", NO_VALUE),
                reason,
                in.intOr("forcedEpoch", reason.latestForcedEpoch(epoch)));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnless("masterBrokerId", masterBrokerId, NO_VALUE);
        out.putUnlessEmpty("masterAddress", masterAddress);
        out.putUnless("masterEpoch", masterEpoch, NO_VALUE);
        out.putUnless("syncStateSetEpoch", syncStateSetEpoch, NO_VALUE);
        out.putUnlessEmpty("electionReason", reason.wireName());
        out.putUnless("forcedEpoch", forcedEpoch, reason.latestForcedEpoch(masterEpoch));
    }
}
