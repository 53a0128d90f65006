package io.apogeemq.remoting.protocol.user;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of DELETE_ACL_CONFIG (51).
 */
public record DeleteAccountRequestHeader(String accessKey) implements BoundHeader {}
