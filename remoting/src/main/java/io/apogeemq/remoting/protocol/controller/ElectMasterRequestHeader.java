package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of CONTROLLER_ELECT_MASTER (1002), from a broker without a master or from an operator.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * @param designateElect whether this broker shall become master; else the best one does
 */
public record ElectMasterRequestHeader(
        String clusterName, String brokerName, long brokerId, boolean designateElect)
        implements CommandHeader {

    /** No broker is named. */
    public static final long NO_BROKER = -1;

    public ElectMasterRequestHeader {
        Objects.requireNonNull(clusterName, "clusterName");
        Objects.requireNonNull(brokerName, "brokerName");
    }

    public static ElectMasterRequestHeader read(HeaderFields in) {
        return new ElectMasterRequestHeader(
                in.stringOr("clusterName", ""),
                in.requireString("brokerName"),
                in.longOr("brokerId", NO_BROKER),
                in.booleanOr("designateElect", false));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("clusterName", clusterName);
        out.put("brokerName", brokerName);
        out.putUnless("brokerId", brokerId, NO_BROKER);
        out.put("designateElect", designateElect);
    }
}
