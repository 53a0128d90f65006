package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to GET_ALL_SUBSCRIPTIONGROUP_CONFIG (201).
 *
 * <p>Source: wire spec, requests-ha-controller, section 1.
 */
public record GetAllSubscriptionGroupResponseHeader(@Wire.Default int totalGroupNum)
        implements BoundHeader {}
