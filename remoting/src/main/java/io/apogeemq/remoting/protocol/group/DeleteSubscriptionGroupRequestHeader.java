package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of DELETE_SUBSCRIPTIONGROUP (207).
 *
 * <p>Source: wire spec, requests-admin, "Consumer groups and progress".
 */
public record DeleteSubscriptionGroupRequestHeader(String groupName, boolean cleanOffset)
        implements BoundHeader {
    /** What RocketMQ 4.9 calls {@code cleanOffset}. */
    public static final String REMOVE_OFFSET = "removeOffset";
}
