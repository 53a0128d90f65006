package io.apogeemq.remoting.protocol.heartbeat;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to HEART_BEAT (34).
 *
 * <p>Source: wire spec, requests-core, "HEART_BEAT".
 */
public record HeartbeatResponseHeader(
        @Wire.Name("IS_SUPPORT_HEART_BEAT_V2") boolean supportsHeartbeatV2,
        @Wire.Name("IS_SUB_CHANGE") @Wire.Default(flag = true) boolean subscriptionChanged)
        implements BoundHeader {}
