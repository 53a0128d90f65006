package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_CONSUMER_RUNNING_INFO (307).
 *
 * <p>Source: wire spec, requests-admin, "GET_CONSUMER_RUNNING_INFO".
 */
public record GetConsumerRunningInfoRequestHeader(
        String consumerGroup, String clientId, boolean jstackEnable) implements BoundHeader {}
