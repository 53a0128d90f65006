package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of CONTROLLER_ALTER_SYNC_STATE_SET (1001). The body is the wanted {@link SyncStateSet}, with
 * the epoch of the present one.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 */
public record AlterSyncStateSetRequestHeader(
        String brokerName, long masterBrokerId, int masterEpoch) implements BoundHeader {}
