package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to ADD_WRITE_PERM_OF_BROKER (327).
 *
 * <p>Source: wire spec, requests-namesrv, section 12.
 */
public record AddWritePermOfBrokerResponseHeader(int addTopicCount) implements BoundHeader {}
