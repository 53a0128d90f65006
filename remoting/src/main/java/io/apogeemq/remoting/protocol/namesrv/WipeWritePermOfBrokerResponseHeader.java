package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to WIPE_WRITE_PERM_OF_BROKER (205).
 *
 * <p>Source: wire spec, requests-namesrv, section 12.
 */
public record WipeWritePermOfBrokerResponseHeader(int wipeTopicCount) implements BoundHeader {}
