package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_CONSUMER_LIST_BY_GROUP (38), NOTIFY_CONSUMER_IDS_CHANGED (40),
 * GET_CONSUMER_CONNECTION_LIST (203) and INSPECT_GROUP.
 *
 * <p>Source: wire spec, requests-core and requests-admin, under the names of the requests.
 */
public record ConsumerGroupHeader(String consumerGroup) implements BoundHeader {}
