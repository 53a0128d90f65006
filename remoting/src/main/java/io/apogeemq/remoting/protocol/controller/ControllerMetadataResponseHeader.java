package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;
import java.util.List;
import java.util.stream.Stream;

/**
 * Header of the reply to CONTROLLER_GET_METADATA_INFO (1005): who leads the controllers.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4. Without a
 * leader its fields are empty.
 *
 * @param peers {@code id:host:port;} for each member
 * @param term of Raft; 0 from RocketMQ's controllers
 * @param isNewcomer whether it began without data, and has no vote yet
 */
public record ControllerMetadataResponseHeader(
        String group,
        @Wire.Sparse String controllerLeaderId,
        @Wire.Sparse String controllerLeaderAddress,
        boolean isLeader,
        String peers,
        @Wire.Sparse long term,
        @Wire.Name("newcomer") @Wire.Sparse boolean isNewcomer)
        implements BoundHeader {

    /** Each member as {@code id:host:port}. */
    public List<String> peerList() {
        return Stream.of(peers.split(";")).filter(it -> !it.isEmpty()).toList();
    }

    public List<String> peerAddresses() {
        return peerList().stream().map(it -> it.substring(it.indexOf(':') + 1)).toList();
    }
}
