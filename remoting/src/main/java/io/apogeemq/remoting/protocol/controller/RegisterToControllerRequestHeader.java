package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of CONTROLLER_REGISTER_BROKER (1003): a broker process has started.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * @param generation of its store, which grows with each registration; 0 if the broker keeps none
 */
public record RegisterToControllerRequestHeader(
        String clusterName, String brokerName, long brokerId, String brokerAddress, long generation)
        implements CommandHeader {

    public RegisterToControllerRequestHeader {
        Objects.requireNonNull(clusterName, "clusterName");
        Objects.requireNonNull(brokerName, "brokerName");
        Objects.requireNonNull(brokerAddress, "brokerAddress");
    }

    public static RegisterToControllerRequestHeader read(HeaderFields in) {
        return new RegisterToControllerRequestHeader(
                in.requireString("clusterName"),
                in.requireString("brokerName"),
                in.requireLong("brokerId"),
                in.requireString("brokerAddress"),
                in.longOr("generation", 0));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("clusterName", clusterName);
        out.put("brokerName", brokerName);
        out.put("brokerId", brokerId);
        out.put("brokerAddress", brokerAddress);
        out.putUnless("generation", generation, 0);
    }
}
