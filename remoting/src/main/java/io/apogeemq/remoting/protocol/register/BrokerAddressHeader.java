package io.apogeemq.remoting.protocol.register;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of UNREGISTER_BROKER (104) and QUERY_DATA_VERSION (322).
 *
 * <p>Source: wire spec, requests-namesrv, sections 3 and 5.
 */
public record BrokerAddressHeader(
        String brokerName, String brokerAddr, String clusterName, long brokerId)
        implements CommandHeader {

    public BrokerAddressHeader {
        Objects.requireNonNull(brokerName, "brokerName");
        Objects.requireNonNull(brokerAddr, "brokerAddr");
        Objects.requireNonNull(clusterName, "clusterName");
    }

    public static BrokerAddressHeader read(HeaderFields in) {
        return new BrokerAddressHeader(
                in.requireString("brokerName"),
                in.requireString("brokerAddr"),
                in.requireString("clusterName"),
                in.requireLong("brokerId"));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("brokerName", brokerName);
        out.put("brokerAddr", brokerAddr);
        out.put("clusterName", clusterName);
        out.put("brokerId", brokerId);
    }
}
