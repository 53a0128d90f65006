package io.apogeemq.remoting.protocol.register;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to REGISTER_BROKER (103); empty for a master.
 *
 * <p>Source: wire spec, requests-namesrv, section 2.
 */
public record RegisterBrokerResponseHeader(
        @Wire.Sparse String haServerAddr, @Wire.Sparse String masterAddr) implements BoundHeader {}
