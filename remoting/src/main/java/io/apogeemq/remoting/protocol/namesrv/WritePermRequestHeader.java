package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of WIPE_WRITE_PERM_OF_BROKER (205) and ADD_WRITE_PERM_OF_BROKER (327).
 *
 * <p>Source: wire spec, requests-namesrv, section 12.
 */
public record WritePermRequestHeader(String brokerName) implements BoundHeader {}
