package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of CONTROLLER_ADD_MEMBER (30020) and CONTROLLER_REMOVE_MEMBER (30021). The response has a
 * {@link ControllerMetadataResponseHeader}.
 *
 * @param address {@code host:port}; empty for a removal
 */
public record ControllerMemberRequestHeader(String id, @Wire.Default String address)
        implements BoundHeader {}
