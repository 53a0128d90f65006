package io.apogeemq.remoting.protocol.register;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of BROKER_HEARTBEAT (904), to name servers and controllers, usually one-way.
 *
 * <p>Source: wire spec, requests-namesrv, section 4.
 */
public record BrokerHeartbeatRequestHeader(
        String clusterName,
        String brokerAddr,
        String brokerName,
        long brokerId,
        int epoch,
        long maxOffset,
        long confirmOffset,
        long heartbeatTimeoutMillis, // "Mills" on the wire
        int electionPriority)
        implements CommandHeader {

    /** The sender omitted the number. */
    public static final int NO_VALUE = -1;

    public BrokerHeartbeatRequestHeader {
        Objects.requireNonNull(clusterName, "clusterName");
        Objects.requireNonNull(brokerAddr, "brokerAddr");
        Objects.requireNonNull(brokerName, "brokerName");
    }

    public static BrokerHeartbeatRequestHeader read(HeaderFields in) {
        return new BrokerHeartbeatRequestHeader(
                in.requireString("clusterName"),
                in.requireString("brokerAddr"),
                in.requireString("brokerName"),
                in.longOr("brokerId", NO_VALUE),
                in.intOr("epoch", NO_VALUE),
                in.longOr("maxOffset", NO_VALUE),
                in.longOr("confirmOffset", NO_VALUE),
                in.longOr("heartbeatTimeoutMills", NO_VALUE),
                in.intOr("electionPriority", NO_VALUE));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("clusterName", clusterName);
        out.put("brokerAddr", brokerAddr);
        out.put("brokerName", brokerName);
        out.putUnless("brokerId", brokerId, NO_VALUE);
        out.putUnless("epoch", epoch, NO_VALUE);
        out.putUnless("maxOffset", maxOffset, NO_VALUE);
        out.putUnless("confirmOffset", confirmOffset, NO_VALUE);
        out.putUnless("heartbeatTimeoutMills", heartbeatTimeoutMillis, NO_VALUE);
        out.putUnless("electionPriority", electionPriority, NO_VALUE);
    }
}
