package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_ALL_SUBSCRIPTIONGROUP_CONFIG (201); older peers send none of the fields.
 *
 * <p>Source: wire spec, requests-ha-controller, section 1.
 */
public record GetAllSubscriptionGroupRequestHeader(
        @Wire.Default int groupSeq, // first index
        @Wire.Sparse int maxGroupNum, // 0: all
        @Wire.Sparse String dataVersion) // JSON, version of the caller
        implements BoundHeader {}
