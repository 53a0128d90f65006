package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of QUERY_CONSUME_TIME_SPAN (303) and QUERY_SUBSCRIPTION_BY_CONSUMER (345).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record GroupTopicHeader(String group, String topic) implements BoundHeader {}
