package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of UPDATE_AND_GET_GROUP_FORBIDDEN (353).
 *
 * <p>Source: wire spec, requests-admin, "Consumer groups and progress".
 *
 * @param readable {@code true} or {@code false}; empty to ask without a change
 */
public record UpdateGroupForbiddenRequestHeader(
        String group, String topic, @Wire.Sparse String readable) implements BoundHeader {}
