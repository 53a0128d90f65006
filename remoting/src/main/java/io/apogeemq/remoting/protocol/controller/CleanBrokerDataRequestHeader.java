package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import java.util.Objects;

/**
 * Header of CLEAN_BROKER_DATA (1011).
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * @param brokerControllerIdsToClean ids separated by {@code ;}, empty for all
 */
public record CleanBrokerDataRequestHeader(
        String clusterName,
        String brokerName,
        String brokerControllerIdsToClean,
        boolean isCleanLivingBroker)
        implements CommandHeader {

    public CleanBrokerDataRequestHeader {
        Objects.requireNonNull(clusterName, "clusterName");
        Objects.requireNonNull(brokerName, "brokerName");
        Objects.requireNonNull(brokerControllerIdsToClean, "brokerControllerIdsToClean");
    }

    public static CleanBrokerDataRequestHeader read(HeaderFields in) {
        return new CleanBrokerDataRequestHeader(
                in.stringOr("clusterName", ""),
                in.requireString("brokerName"),
                in.stringOr("brokerControllerIdsToClean", ""),
                in.booleanOr("isCleanLivingBroker", false));
    }

    @Override
    public void write(HeaderWriter out) {
        out.putUnlessEmpty("clusterName", clusterName);
        out.put("brokerName", brokerName);
        out.putUnlessEmpty("brokerControllerIdsToClean", brokerControllerIdsToClean);
        out.put("isCleanLivingBroker", isCleanLivingBroker);
    }
}
